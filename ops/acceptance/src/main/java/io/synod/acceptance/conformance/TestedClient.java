package io.synod.acceptance.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/** The client under test, as its adapter shows it. It checks the rules that hold in every case. */
final class TestedClient implements AutoCloseable {
  private static final String BYTES = "(-|\\p{XDigit}+)";
  private static final Pattern LINE =
      Pattern.compile(
          "connected (-|synod1-[0-9a-f]{72}) \\d+|detached synod1-[0-9a-f]{72}|probes \\d+|error .+"
              + "|failed \\d+ (not-sent|unknown|rejected|threw|evicted|too-long|timeout)( .*)?"
              + "|unsafe \\d+ \\d+|(missed|lost) \\d+ [1-9]\\d*|(push|(reply|event) \\d+) \\d+ "
              + BYTES);

  /** The pushes or the events by their numbers. One that was reported as lost has null. */
  final Map<Long, String> stream = new HashMap<>();

  /** The number of the next push or event, or 0 before the first. */
  long next;

  private final CaseRun trial;
  private final String name;
  private final Path errorFile;
  private final Adapter adapter;
  private final ExecutorService input = Executors.newSingleThreadExecutor();
  private final List<String> payloads = new ArrayList<>();
  private final Map<Integer, String[]> outcomes = new HashMap<>();
  private final Map<String, String> lastLines = new HashMap<>();
  private boolean isEnding;
  private int status = -1;

  TestedClient(final CaseRun trial, final List<String> command, final String name) {
    this.trial = trial;
    this.name = name;
    try {
      errorFile = Files.createDirectories(trial.directory).resolve(name + ".err");
      adapter = new Adapter(command, errorFile);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String hex(final String bytes) {
    return Adapter.hex(bytes.getBytes(ISO_8859_1));
  }

  /**
   * Sends a line from another thread, so that an adapter that does not read cannot block a case.
   */
  void send(final String line) {
    trial.log(name + " <- " + line);
    input.execute(() -> adapter.send(line));
  }

  /** Submits a command, and returns its id. */
  int command(final int timeoutMs, final String payload) {
    payloads.add(payload);
    send("command " + payloads.size() + " " + timeoutMs + " " + hex(payload));
    return payloads.size();
  }

  int query(final int timeoutMs, final String consistency, final String payload) {
    payloads.add(null);
    send("query " + payloads.size() + " " + timeoutMs + " " + consistency + " " + hex(payload));
    return payloads.size();
  }

  /** Submits commands with distinct payloads of many lengths, and returns their ids. */
  List<Integer> commands(final int count) {
    final List<Integer> ids = new ArrayList<>();
    while (ids.size() < count) {
      ids.add(command(0, name + "/" + payloads.size() + "\377".repeat(trial.random.nextInt(9))));
    }
    return ids;
  }

  String payload(final int id) {
    return payloads.get(id - 1);
  }

  /** Returns how many requests have an outcome so far. */
  int outcomeCount() {
    return outcomes.size();
  }

  /** Waits for the fields of a request's {@code reply} or {@code failed}. */
  String[] outcome(final int id) {
    trial.await("Request " + id + " must get an outcome.", () -> outcomes.containsKey(id));
    return outcomes.get(id);
  }

  /** Requires this reply, and returns its instance. */
  long expectReply(final int id, final String reply) {
    final String[] outcome = outcome(id);
    final String hex = hex(reply);
    trial.require(
        outcome[0].equals("reply") && outcome[3].equalsIgnoreCase(hex),
        "Request %d must get the node's reply %.80s.".formatted(id, hex));
    return Long.parseLong(outcome[2]);
  }

  /** Requires the replies of a scripted node, which are the commands after a {@code =}. */
  void expectEchoes(final List<Integer> ids) {
    ids.forEach(id -> expectReply(id, "=" + payload(id)));
  }

  void roundTrip() {
    expectEchoes(commands(1));
  }

  /** Requires a failure whose kind matches a regular expression, and returns its text. */
  String expectFailure(final int id, final String kind) {
    final String[] outcome = outcome(id);
    trial.require(
        outcome[0].equals("failed") && outcome[2].matches(kind),
        "Request " + id + " must fail as " + kind + ".");
    return outcome.length > 3 ? outcome[3] : "";
  }

  /** Submits commands, which must not be sent, until the client has found this cause. */
  void expectCause(final String word) {
    final long deadlineNs = System.nanoTime() + CaseRun.PATIENCE.toNanos();
    String text;
    do {
      trial.require(System.nanoTime() - deadlineNs < 0, "The failure must mention '" + word + "'.");
      text = expectFailure(command(200, "refused"), "not-sent");
      trial.pause(20);
    } while (!text.toLowerCase(Locale.ROOT).contains(word));
  }

  /** Returns what follows this word in the last line that began with it, or null. */
  String last(final String word) {
    return lastLines.get(word);
  }

  String await(final String word) {
    trial.await("The adapter must print '" + word + "'.", () -> last(word) != null);
    return last(word);
  }

  void awaitStream(final long through) {
    trial.await(
        "Every push or event through " + through + " must be reported.", () -> next > through);
  }

  /**
   * Ends the adapter with {@code close} or {@code detach}, or with null by the end of its input.
   */
  void end(final String line) {
    isEnding = true;
    if (line == null) {
      input.execute(adapter::endInput);
    } else {
      send(line);
    }
    trial.await("The adapter must exit.", () -> status >= 0);
    trial.require(status == 0, "The adapter must exit with 0, but its status is " + status + ".");
  }

  void finish() {
    if (!isEnding) {
      end(null);
    }
    outcomes.forEach(
        (id, outcome) ->
            trial.require(
                !outcome[2].equals("not-sent") || !trial.arrived.contains(payload(id)),
                "Command " + id + " has reached a node, so it must not fail as not-sent."));
  }

  void drain() throws InterruptedException {
    for (String line; (line = adapter.poll(Duration.ZERO)) != null; ) {
      trial.log(name + " -> " + line);
      trial.require(LINE.matcher(line).matches(), "The adapter's last line is malformed.");
      onLine(line, line.split(" ", 4));
    }
    status = adapter.hasEnded() ? adapter.awaitExit(Duration.ZERO) : -1;
    trial.require(isEnding || status < 0, "The adapter has exited by itself with " + status + ".");
  }

  String standardError() {
    try {
      final String text = new String(Files.readAllBytes(errorFile), UTF_8);
      final String tail = text.substring(Math.max(0, text.length() - 8000));
      return text.isEmpty() ? "" : "\nThe standard error of " + name + ":\n" + tail;
    } catch (final IOException e) {
      return "\n" + e;
    }
  }

  @Override
  public void close() {
    input.shutdownNow();
    adapter.kill();
  }

  private void onLine(final String line, final String[] fields) {
    final boolean isRepeated = lastLines.put(fields[0], line.split(" ", 2)[1]) != null;
    switch (fields[0]) {
      case "connected" -> trial.require(!isRepeated, "Only the first admission is 'connected'.");
      case "reply", "failed" -> {
        final int id = Integer.parseInt(fields[1]);
        trial.require(
            id >= 1 && id <= payloads.size() && outcomes.put(id, fields) == null,
            "Request " + id + " must get exactly one outcome.");
      }
      case "push", "event" -> advance(fields[1], 1, line.split(" ", 3)[2].toLowerCase(Locale.ROOT));
      case "missed", "lost" -> advance(fields[1], Long.parseLong(fields[2]), null);
      default -> {}
    }
  }

  private void advance(final String first, final long count, final String content) {
    final long number = Long.parseLong(first);
    trial.require(
        (next == 0 || number == next) && count < 1_000_000,
        "Pushes and events must be reported once and in order, and number " + next + " is due.");
    for (next = number; next < number + count; next++) {
      stream.put(next, content);
    }
  }
}
