package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.ClientHistories.Event;
import io.synod.acceptance.chaos.ClientHistories.Kind;
import io.synod.acceptance.conformance.Adapter;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends key-value commands and linearizable reads at a fixed rate through a client's adapter, and
 * records the history. The faults hit the adapter's process, which this object outlives. Each new
 * adapter resumes the session by its token, and sends the commands again that have no reply.
 */
final class AdapterClient {
  private static final int KEYS = 16;

  /** Bounds the concurrency on each key, which the search for a linearization is exponential in. */
  private static final int MAX_IN_FLIGHT = 16;

  private static final long PROBES_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

  private final int id;
  private final Path directory;
  private final long intervalNs;
  private final SplittableRandom random;
  private final LineFile.Writer history;
  private final NavigableMap<Long, String> unanswered = new TreeMap<>();
  private final Map<Integer, String> lastWritten = new HashMap<>();
  private Adapter adapter;
  private Thread thread;
  private String token;
  private long lastCommand;
  private long lastQuery;

  // These three describe the current adapter.
  private boolean isConnected;
  private final Map<Long, String> queries = new HashMap<>();
  private long probes;

  private volatile String failure;

  /** Creates a client whose adapters load the given client directory. */
  AdapterClient(final int id, final Path directory, final RoundPlan plan, final Path output)
      throws IOException {
    this.id = id;
    this.directory = directory;
    intervalNs = TimeUnit.SECONDS.toNanos(1) / plan.rate();
    random = new SplittableRandom(31 * plan.seed() + id);
    history = new LineFile.Writer(ClientHistories.file(output, id));
  }

  /** Drives a new adapter on a new thread, after the output of the previous one has been read. */
  void attach(final Process process) {
    final Thread previous = thread;
    thread = new Thread(() -> run(previous, process), "client-" + id);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits until the history holds all output of the last adapter, which must have exited. */
  void awaitEnd() throws InterruptedException {
    if (thread != null) {
      thread.join();
    }
  }

  /** Throws a {@link UserException} if the client has failed a request or broken a guarantee. */
  void check() {
    if (failure != null) {
      throw new UserException("client " + id + ": " + failure);
    }
  }

  private void run(final Thread previous, final Process process) {
    try {
      if (previous != null) {
        previous.join();
      }
      connect(process);
      drive();
    } catch (final InterruptedException | RuntimeException e) {
      failure = Objects.requireNonNullElse(e.getMessage(), e.toString());
    }
  }

  private void connect(final Process process) {
    adapter = new Adapter(process);
    isConnected = false;
    queries.clear();
    probes = 0;
    final String session =
        id == Schedule.READER
            ? " read-only"
            : token == null
                ? ""
                : " resume=" + token + " resume-from=" + (lastCommand + 1 - unanswered.size());
    adapter.send("connect " + directory + " window=" + MAX_IN_FLIGHT + session);
    unanswered.forEach(this::send);
  }

  private void drive() throws InterruptedException {
    long dueNs = System.nanoTime();
    long probesDueNs = dueNs;
    while (!adapter.hasEnded()) {
      final String line = adapter.poll(Duration.ofNanos(dueNs - System.nanoTime()));
      final long nowNs = System.nanoTime();
      if (line != null) {
        onOutput(line);
      } else if (nowNs - dueNs >= 0) {
        dueNs = Math.max(dueNs, nowNs - MAX_IN_FLIGHT * intervalNs) + intervalNs;
        generate();
      }
      if (nowNs - probesDueNs >= 0) {
        probesDueNs = nowNs + PROBES_INTERVAL_NS;
        adapter.send("probes");
      }
    }
  }

  private void generate() {
    final int key = random.nextInt(KEYS);
    final boolean isQuery = id == Schedule.READER || random.nextInt(4) == 0;
    if (isConnected && isQuery && queries.size() < MAX_IN_FLIGHT) {
      final String text = "get k" + key;
      record(Kind.QUERY, ++lastQuery, 0, text);
      final String bytes = Adapter.hex(text.getBytes(StandardCharsets.ISO_8859_1));
      final long requestId = 2 * lastQuery + 1;
      queries.put(requestId, "query " + requestId + " 0 linearizable " + bytes);
      adapter.send(queries.get(requestId));
    } else if (isConnected && !isQuery && unanswered.size() < MAX_IN_FLIGHT) {
      final String text = command(key);
      record(Kind.COMMAND, ++lastCommand, 0, text);
      unanswered.put(lastCommand, text);
      send(lastCommand, text);
    }
  }

  /** Every value is written only once, so a read identifies the write that it saw. */
  private String command(final int key) {
    final String value = id + "." + (lastCommand + 1);
    final String previous = lastWritten.getOrDefault(key, "nil");
    lastWritten.put(key, value);
    return switch (random.nextInt(8)) {
      case 0 -> "delete k" + key;
      case 1, 2, 3 -> "cas k" + key + " " + previous + " " + value;
      default -> "put k" + key + " " + value;
    };
  }

  private void send(final long sequence, final String text) {
    adapter.send(
        "command " + 2 * sequence + " 0 " + Adapter.hex(new Payload(id, text).encode(sequence)));
  }

  private void onOutput(final String line) {
    final String[] words = line.split(" ", -1);
    switch (words[0]) {
      case "connected" -> {
        token = words[1];
        isConnected = true;
      }
      case "probes" -> {
        while (probes < Long.parseLong(words[1])) {
          record(Kind.PROBE, ++probes, 0, "-");
        }
      }
      case "reply" ->
          onReply(
              Long.parseLong(words[1]),
              Long.parseLong(words[2]),
              new String(Adapter.bytes(words[3]), StandardCharsets.ISO_8859_1));
      default -> repeatTimedOutQuery(line, words);
    }
  }

  /** An outage may outlast a query's deadline. Any other failure fails the round. */
  private void repeatTimedOutQuery(final String line, final String[] words) {
    if (!words[0].equals("failed") || !words[2].equals("timeout")) {
      throw new IllegalStateException("its adapter printed: " + line);
    }
    adapter.send(queries.get(Long.parseLong(words[1])));
  }

  /** The id of a command is twice its sequence, and that of a query is twice its number plus 1. */
  private void onReply(final long requestId, final long instance, final String text) {
    final long number = requestId / 2;
    if (requestId % 2 == 1) {
      queries.remove(requestId);
      record(Kind.ANSWER, number, instance, text);
    } else if (!unanswered.isEmpty() && number == unanswered.pollFirstEntry().getKey()) {
      record(Kind.REPLY, number, instance, text);
    } else {
      throw new IllegalStateException("reply " + number + " is out of order or repeated");
    }
  }

  private void record(final Kind kind, final long number, final long instance, final String text) {
    history.append(new Event(System.nanoTime(), id, kind, number, instance, text).format());
  }
}
