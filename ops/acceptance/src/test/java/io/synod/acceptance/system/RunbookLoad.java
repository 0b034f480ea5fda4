package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.conformance.Adapter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Clients that take turns to deposit one dollar into the example account, each in a single session.
 * Each reply must show exactly as many dollars as there were deposits, so a lost or repeated
 * command fails the load, and so does the end of a session.
 *
 * <p>The Java client always takes part. The property {@code synod.test.adapters} adds the commands
 * of other clients' conformance adapters, separated by commas.
 */
final class RunbookLoad implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long PAUSE_MS = 5;
  private static final String DOLLAR = "0100000000000000";
  private static final Pattern REPLY =
      Pattern.compile("version=([0-9]+) (?:dollars=([0-9]+)|cents=([0-9]+) fees=([0-9]+))");

  private final List<List<String>> commands = adapterCommands();
  private final AtomicLong deposits = new AtomicLong();
  private volatile boolean isRunning;
  private volatile int version;
  private FutureTask<Void> task;

  /** Waits for a command that each client sends after this call. A stopped load starts again. */
  void awaitProgress(final RunbookHosts hosts) throws InterruptedException, ExecutionException {
    if (task == null) {
      final Path client = hosts.clientDirectory();
      isRunning = true;
      task = new FutureTask<>(() -> deposit(client));
      new Thread(task, "runbook-load").start();
    }
    final long target = deposits.get() + 1 + commands.size();
    polling(PAUSE_MS)
        .atMost(Duration.ofMinutes(10))
        .until(
            () -> {
              final boolean isDone = deposits.get() >= target;
              if (!isDone && task.isDone()) {
                stop();
              }
              return isDone;
            });
  }

  void assertVersion(final int expected) {
    assertEquals(expected, version);
  }

  /** Ends the sessions, and throws if the load has failed. */
  void stop() throws InterruptedException, ExecutionException {
    final FutureTask<Void> running = task;
    task = null;
    isRunning = false;
    if (running != null) {
      running.get();
    }
  }

  @Override
  public void close() throws ExecutionException {
    try {
      stop();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static List<List<String>> adapterCommands() {
    return Stream.concat(
            Stream.of(Adapter.javaCommand()),
            Stream.of(System.getProperty("synod.test.adapters", "").split(","))
                .filter(command -> !command.isEmpty())
                .map(command -> List.of(command.split(" "))))
        .toList();
  }

  private Void deposit(final Path client) throws InterruptedException {
    final List<Adapter> adapters = new ArrayList<>();
    try {
      for (final List<String> command : commands) {
        final Adapter adapter = new Adapter(command, client.resolve("../../adapters.log"));
        adapters.add(adapter);
        adapter.send("connect " + client);
        expect("connected", adapters.size() - 1, adapter);
      }
      for (int turn = 0; isRunning; turn++) {
        final int index = turn % adapters.size();
        adapters.get(index).send("command " + (turn + 1) + " 0 " + DOLLAR);
        final String reply = expect("reply", index, adapters.get(index))[3];
        check(new String(Adapter.bytes(reply), StandardCharsets.US_ASCII));
        Thread.sleep(PAUSE_MS);
      }
    } finally {
      CloseHelper.closeAll(adapters);
    }
    return null;
  }

  private String[] expect(final String kind, final int index, final Adapter adapter)
      throws InterruptedException {
    final String line = adapter.poll(TIMEOUT);
    assertTrue(line != null && line.startsWith(kind), commands.get(index).get(0) + ": " + line);
    return line.split(" ");
  }

  private void check(final String text) {
    final Matcher fields = REPLY.matcher(text);
    assertTrue(fields.matches(), text);
    final long cents =
        fields.group(2) == null
            ? Long.parseLong(fields.group(3)) + Long.parseLong(fields.group(4))
            : 100 * Long.parseLong(fields.group(2));
    assertEquals(100 * (deposits.get() + 1), cents, text);
    version = Integer.parseInt(fields.group(1));
    deposits.incrementAndGet();
  }
}
