package io.synod.acceptance.chaos;

import io.synod.simulator.internal.history.History;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Follows the history files of the clients. A call is written before it is sent, and a reply after
 * it has arrived. All times are from the same monotonic clock, so the merged files give a valid
 * real-time order.
 */
final class ClientHistories {
  /** The kinds of line in a history file. */
  enum Kind {
    COMMAND,
    REPLY,
    QUERY,
    ANSWER,
    /** The client has sent a tail-loss probe. */
    PROBE
  }

  /**
   * One line of a history file.
   *
   * @param number the sequence of a command, or the number of a query; both count per client.
   * @param instance the log instance that a reply or answer names; otherwise 0.
   * @param text the command, query, reply or answer.
   */
  record Event(long timeNs, int client, Kind kind, long number, long instance, String text) {
    static Event parse(final String line) {
      final String[] fields = line.split(" ", 6);
      return new Event(
          Long.parseLong(fields[0]),
          Integer.parseInt(fields[1]),
          Kind.valueOf(fields[2]),
          Long.parseLong(fields[3]),
          Long.parseLong(fields[4]),
          fields[5]);
    }

    String format() {
      return timeNs + " " + client + " " + kind + " " + number + " " + instance + " " + text;
    }
  }

  private record Call(int client, boolean isQuery, long number) {}

  private final List<LineFile.Reader> readers;
  private final List<Event> events = new ArrayList<>();
  private final Map<Integer, Long> lastServedNs = new HashMap<>();

  ClientHistories(final Path directory) {
    readers =
        Schedule.CLIENTS.stream().map(id -> new LineFile.Reader(file(directory, id))).toList();
  }

  static Path file(final Path directory, final int client) {
    return directory.resolve("client-" + client + ".history");
  }

  void poll() throws IOException {
    for (final LineFile.Reader reader : readers) {
      for (final String line : reader.poll()) {
        final Event event = Event.parse(line);
        events.add(event);
        if (event.kind == Kind.REPLY
            || (event.client == Schedule.READER && event.kind == Kind.ANSWER)) {
          lastServedNs.put(event.client, event.timeNs);
        }
      }
    }
  }

  /** Whether a writer has received a reply, or the reader an answer, after the given time. */
  boolean isServedSince(final int client, final long timeNs) {
    return lastServedNs.containsKey(client) && lastServedNs.get(client) > timeNs;
  }

  /** Returns the time since a client, which has been served before, was last served. */
  Duration unservedFor(final int client) {
    return Duration.ofNanos(System.nanoTime() - lastServedNs.get(client));
  }

  /** The times, in no particular order, at which any client received the reply to a command. */
  long[] commitTimesNs() {
    return events.stream().filter(e -> e.kind == Kind.REPLY).mapToLong(Event::timeNs).toArray();
  }

  /** The number of tail-loss probes that all clients have sent. */
  long probes() {
    return events.stream().filter(e -> e.kind == Kind.PROBE).count();
  }

  List<Event> events() {
    return events;
  }

  /** Merges the events for the checkers. Each client has one session, named by the client's id. */
  History toHistory() {
    final History history = new History();
    final Map<Call, Integer> operations = new HashMap<>();
    events.sort(Comparator.comparingLong(Event::timeNs));
    for (final Event e : events) {
      final Call call = new Call(e.client, e.kind == Kind.QUERY || e.kind == Kind.ANSWER, e.number);
      final byte[] text = UpgradeCheck.withoutSerial(e.text).getBytes(StandardCharsets.ISO_8859_1);
      switch (e.kind) {
        case COMMAND ->
            operations.put(call, history.invoke(e.client, e.client, e.number, e.timeNs, text));
        case QUERY -> operations.put(call, history.query(e.client, e.timeNs, true, text));
        case REPLY, ANSWER -> history.complete(operations.get(call), e.timeNs, e.instance, text);
        case PROBE -> {}
      }
    }
    return history;
  }
}
