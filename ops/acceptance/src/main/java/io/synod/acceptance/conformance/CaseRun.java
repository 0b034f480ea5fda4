package io.synod.acceptance.conformance;

import io.synod.pki.TemporaryAuthority;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;

/**
 * One run of one case. Its monitor guards all state of the case and of its scripted nodes. A script
 * releases the monitor only while it waits, so the nodes see each of its steps as atomic.
 */
final class CaseRun {
  interface Script {
    void run(CaseRun trial) throws Exception;
  }

  /** The longest wait for one step. Only a case that fails waits for so long. */
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final int LOG_LINES = 60;
  private static final int LOG_WIDTH = 200;

  final Path directory;
  final Random random;
  final List<AutoCloseable> resources = new ArrayList<>();

  /** The payloads of all commands that have reached a scripted node. */
  final List<String> arrived = new ArrayList<>();

  private final List<String> adapter;
  private final List<TestedClient> clients = new ArrayList<>();
  private final Deque<String> log = new ArrayDeque<>();
  private final long startNs = System.nanoTime();
  private String violation;
  private int directories;

  CaseRun(final List<String> adapter, final Path directory, final long seed) {
    this.adapter = adapter;
    this.directory = directory;
    random = new Random(seed);
  }

  /** Runs a script, and returns the report of its failure, or an empty string. */
  synchronized String run(final Script script) {
    try {
      script.run(this);
      clients.forEach(TestedClient::finish);
      require(true, "");
      return "";
    } catch (final Exception | AssertionError e) {
      final StringBuilder report =
          new StringBuilder(
              e instanceof AssertionError ? e.getMessage() : "The suite failed: " + e);
      log.forEach(line -> report.append('\n').append(line));
      clients.forEach(client -> report.append(client.standardError()));
      return report.toString();
    } finally {
      CloseHelper.quietCloseAll(resources);
    }
  }

  /** Starts an adapter, and gives it its first line. */
  TestedClient start(final String line) {
    return start(adapter, line);
  }

  TestedClient start(final List<String> command, final String line) {
    final TestedClient client = new TestedClient(this, command, "client " + (clients.size() + 1));
    clients.add(client);
    resources.add(client);
    client.send(line);
    return client;
  }

  Path newDirectory() {
    return directory.resolve(Integer.toString(++directories));
  }

  /** Adds {@code cluster.properties} to a directory, which may have TLS files. */
  static Path describe(
      final Path directory, final long clusterId, final String members, final boolean hasTls) {
    final String tls = "tls.certificate.file=tls.crt\ntls.key.file=tls.key\ntls.ca.file=ca.crt\n";
    final String text = "# members=none:1\n\n cluster.id = %d \nlater.name=a=b\nmembers=%s\n%s";
    TemporaryAuthority.write(
        directory, "cluster.properties", text.formatted(clusterId, members, hasTls ? tls : ""));
    return directory;
  }

  synchronized void log(final String line) {
    if (violation == null) {
      final long ms = (System.nanoTime() - startNs) / 1_000_000;
      final String shown = line.length() > LOG_WIDTH ? line.substring(0, LOG_WIDTH) + "..." : line;
      log.add("%6d ms  %s".formatted(ms, shown));
      if (log.size() > LOG_LINES) {
        log.remove();
      }
    }
  }

  /** Fails the case, from any thread, unless the client has kept this rule. */
  synchronized void require(final boolean isKept, final String rule) {
    if (!isKept && violation == null) {
      violation = rule;
    }
    if (violation != null) {
      throw new AssertionError(violation);
    }
  }

  /** Reads the adapters' output and lets the nodes work until the client has kept this rule. */
  synchronized void await(final String rule, final BooleanSupplier isKept) {
    final long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
    try {
      while (!isKept.getAsBoolean()) {
        require(System.nanoTime() - deadlineNs < 0, "Timed out: " + rule);
        wait(5);
        for (final TestedClient client : clients) {
          client.drain();
        }
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      require(false, "The suite was interrupted.");
    }
  }

  /** Gives a client the opportunity to do something wrong. */
  void pause(final long ms) {
    final long endNs = System.nanoTime() + ms * 1_000_000;
    await("", () -> System.nanoTime() - endNs >= 0);
  }
}
