package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.net.protocol.Endpoint;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pauses the leader's process with SIGSTOP while another leader is elected and commits writes, and
 * then resumes it with queries queued. No result may be older than a reply that was received before
 * the query was sent.
 */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class StoppedLeaderTest implements ConnectionListener {
  private static final long SUSPEND_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long SUSPEND_POLL_NS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final int ROUNDS = 3;
  private static final int WRITES = 50;
  private static final int QUERIES = 64;
  private static final int CLIENT_WINDOW = 1024;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
  private static final ReadConsistency[] KINDS = {
    ReadConsistency.LINEARIZABLE, ReadConsistency.LEASE
  };

  @TempDir private Path directory;

  private final ExchangeCommands commands = new ExchangeCommands();

  /** The number of replies that had been received when each query was sent, by query number. */
  private final Map<Long, Long> expected = new HashMap<>();

  private long offered;
  private long replied;
  private long answered;
  private int leader;

  @Test
  void shouldNeverReturnAStaleResultAfterTheLeaderIsPaused() throws Exception {
    final Map<String, String> settings = Map.of("lease.ms", "200");
    try (LoopbackCluster cluster =
            LoopbackCluster.processes(directory, TestPorts.cluster(), settings, List.of());
        SynodClient writer = SynodClient.connect(context(cluster).connectionListener(this))) {
      write(writer, null);
      for (int round = 0; round < ROUNDS; round++) {
        final int stopped = leader;
        final Endpoint endpoint = cluster.endpoints().get(stopped - 1);
        try (SynodClient reader =
            SynodClient.connect(
                context(cluster)
                    .ingressEndpoints(endpoint.toString())
                    .readOnly(true)
                    .leaderTimeoutMs(TimeUnit.NANOSECONDS.toMillis(TIMEOUT_NS))
                    .queryListener(this::onAnswer))) {
          await(writer, reader, () -> reader.isConnected());
          ask(reader);
          await(writer, reader, expected::isEmpty);
          suspend(cluster, stopped);
          try {
            ask(reader);
            write(writer, reader);
            assertTrue(leader != stopped, "no other leader");
            ask(reader);
          } finally {
            cluster.signal("CONT", List.of(stopped));
          }
          await(writer, reader, expected::isEmpty);
          write(writer, reader);
        }
      }
      assertEquals(3L * ROUNDS * QUERIES, answered);
    }
  }

  @Test
  void shouldKeepTheLeaderWhenAFollowerIsPausedRepeatedly() throws Exception {
    // Longer than the pauses of a loaded machine, but shorter than the follower's pause.
    final Map<String, String> settings = Map.of("election.timeout.ms", "1000");
    try (LoopbackCluster cluster =
            LoopbackCluster.processes(directory, TestPorts.cluster(), settings, List.of());
        SynodClient writer =
            SynodClient.connect(context(cluster).leaderTimeoutMs(1000).connectionListener(this))) {
      // Two nodes can commit before the third has started, but the pauses need it for a quorum.
      await(writer, null, () -> LoopbackCluster.IDS.stream().allMatch(cluster::isReady));
      write(writer, null);
      final int first = leader;
      final int follower = first % LoopbackCluster.NODES + 1;
      for (int round = 0; round < 2; round++) {
        suspend(cluster, follower);
        try {
          writeFor(writer, 1_600);
        } finally {
          cluster.signal("CONT", List.of(follower));
        }
        writeFor(writer, 400);
      }
      assertEquals(first, leader);
      assertEquals(1, writer.connectionCount(), "the leader was deposed");
    }
  }

  private void writeFor(final SynodClient writer, final long milliseconds) {
    final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(milliseconds);
    while (System.nanoTime() - endNs < 0) {
      write(writer, null);
    }
  }

  @Override
  public void onConnected(final int leaderId, final long ballot) {
    leader = leaderId;
  }

  @Override
  public void onDisconnected(final String reason) {}

  private ClientContext context(final LoopbackCluster cluster) {
    return new ClientContext()
        .clusterId(LoopbackCluster.CLUSTER_ID)
        .ingressEndpoints(
            cluster.endpoints().stream().map(Endpoint::toString).toArray(String[]::new))
        .maxInFlightCommands(CLIENT_WINDOW)
        .replyListener((sequence, instance, buffer, offset, length) -> replied++);
  }

  /**
   * Sets an account's limit to the sequence of each of several commands, and awaits the replies.
   */
  private void write(final SynodClient writer, final SynodClient reader) {
    for (int i = 0; i < WRITES; i++) {
      commands.defineAccount(
          "", new AccountLimits(offered + 1, 0, 0, 0, Long.MAX_VALUE, Integer.MAX_VALUE));
      await(writer, reader, () -> writer.offer(commands.buffer(), 0, commands.length()) > 0);
      offered++;
    }
    await(writer, reader, () -> replied == offered);
  }

  private void ask(final SynodClient reader) {
    commands.accountQuery("");
    for (int i = 0; i < QUERIES; i++) {
      final long number =
          reader.offerQuery(commands.buffer(), 0, commands.length(), KINDS[i % KINDS.length]);
      assertTrue(number > 0, () -> "the query was not accepted: " + reader.connectionProblem());
      expected.put(number, replied);
    }
    reader.poll();
  }

  private void onAnswer(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final long limit =
        new AccountStateDecoder()
            .wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder())
            .maxOrderQuantity();
    final long least = expected.remove(number);
    assertTrue(limit >= least, () -> "stale: limit=" + limit + " of at least " + least);
    assertTrue(limit <= offered, () -> "limit=" + limit + " of at most " + offered);
    answered++;
  }

  private static void await(
      final SynodClient writer, final SynodClient reader, final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
    while (!condition.getAsBoolean()) {
      writer.poll();
      if (reader != null) {
        reader.poll();
      }
      assertTrue(System.nanoTime() - deadlineNs < 0, writer::connectionProblem);
    }
  }

  /** Sends SIGSTOP to a node process and waits until all of its threads have stopped. */
  private static void suspend(final LoopbackCluster cluster, final int id)
      throws IOException, InterruptedException {
    cluster.signal("STOP", List.of(id));
    final long deadlineNs = System.nanoTime() + SUSPEND_TIMEOUT_NS;
    while (!isSuspended(cluster.pid(id)) && System.nanoTime() - deadlineNs < 0) {
      LockSupport.parkNanos(SUSPEND_POLL_NS);
    }
  }

  /** Returns true if every thread is stopped, or if the system has no {@code /proc}. */
  private static boolean isSuspended(final long pid) throws IOException {
    final Path tasks = Path.of("/proc", Long.toString(pid), "task");
    if (!Files.exists(tasks)) {
      return true;
    }
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(tasks)) {
      for (final Path thread : threads) {
        final String stat = Files.readString(thread.resolve("stat"));
        // The state follows the thread name, which may itself contain parentheses.
        if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
          return false;
        }
      }
    }
    return true;
  }
}
