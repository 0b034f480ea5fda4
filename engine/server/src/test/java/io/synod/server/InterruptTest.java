package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application's interrupts must not harm its nodes. */
@Tag("slow")
@Tag("essential")
class InterruptTest {
  private static final int LENGTH = 8_192;
  private static final int COMMANDS_PER_SEGMENT = 1_024;

  private final Set<Thread> otherThreads = Thread.getAllStackTraces().keySet();
  private long replies;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"invoker,replicated", "dedicated,durable"})
  void shouldIgnoreInterruptsOfItsThreads(final String driver, final String durability) {
    try (TestCluster cluster =
        cluster(
            Mode.OWN_THREADS,
            node -> node.set("driver.mode", driver).set("durability", durability))) {
      cluster.startAll(1);
      cluster.awaitLeader();
      final Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
      threads.removeAll(otherThreads);
      // Chronicle's own threads belong to the whole JVM.
      threads.removeIf(thread -> thread.getName().contains("~"));

      fillASegment(cluster, () -> threads.forEach(Thread::interrupt));

      cluster.awaitResult("a snapshot", cluster.node(1).takeSnapshot());
      assertEquals(List.of(), threads.stream().filter(Thread::isInterrupted).toList());
    }
  }

  @ParameterizedTest
  @CsvSource({"OWN_THREADS", "CALLER_THREAD"})
  void shouldSurviveCallbacksThatLeaveTheirThreadInterrupted(final Mode mode) {
    final Runnable interrupt = () -> Thread.currentThread().interrupt();
    try (TestCluster cluster = cluster(mode, node -> {})) {
      for (int start = 0; start < 2; start++) {
        final EchoMachine machine = new EchoMachine().whenLoading(interrupt);
        machine.whenSaving(output -> interrupt.run());
        machine.whenApplying(interrupt);
        final SynodNode node = cluster.start(1, start == 0, machine);
        fillASegment(cluster, () -> {});
        cluster.awaitResult("a snapshot", node.takeSnapshot());
        fillASegment(cluster, () -> {});
        assertEquals(replies, machine.commands());
        cluster.stop(1);
      }
    }
  }

  @Test
  void shouldElectAndCloseOnAnInterruptedThreadAndKeepItsStatus() {
    try (TestCluster cluster = threeNodes()) {
      cluster.await(
          "a leader",
          () -> {
            Thread.currentThread().interrupt();
            for (int i = 0; i < 1_000; i++) {
              cluster.doWork();
            }
            assertTrue(Thread.interrupted());
            return cluster.leader() != TestCluster.NO_LEADER;
          });
      Thread.currentThread().interrupt();
      cluster.stop(1);
      final String refusal =
          assertThrows(
                  IllegalStateException.class, () -> cluster.start(1, false, new EchoMachine()))
              .getMessage();
      assertTrue(Thread.interrupted());
      assertTrue(refusal.contains("interrupted"), refusal);

      cluster.start(1, false, new EchoMachine());
      cluster.awaitLeader();
    }
  }

  @Test
  void shouldSurviveInterruptsInTheMiddleOfADutyCycle() {
    final Thread caller = Thread.currentThread();
    try (TestCluster cluster = threeNodes();
        ThreadWorker storm = new ThreadWorker("storm")) {
      storm.start(
          () -> {
            while (!Thread.currentThread().isInterrupted()) {
              caller.interrupt();
              LockSupport.parkNanos(200_000);
            }
          });
      fillASegment(cluster, () -> {});
    }
  }

  @AfterEach
  void clearInterrupt() {
    Thread.interrupted();
  }

  private TestCluster threeNodes() {
    final TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            node -> node.set("election.timeout.ms", TestCluster.LONG_ELECTION_TIMEOUT_MS),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    return cluster;
  }

  private TestCluster cluster(final Mode mode, final Consumer<NodeContext> settings) {
    return new TestCluster(
        mode,
        directory,
        TestPorts.reserve(),
        settings.andThen(node -> node.feedMaxBytes(16 << 20)),
        "server");
  }

  /** The cluster's own waits end at an interrupt, so this has a loop of its own. */
  private void fillASegment(final TestCluster cluster, final Runnable disturbance) {
    final SynodClient client =
        cluster.connect(
            cluster
                .clientContext(1)
                .replyListener((sequence, instance, buffer, offset, length) -> replies++));
    final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);
    final long end = replies + COMMANDS_PER_SEGMENT;
    final long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    long sent = replies;
    while (replies < end) {
      disturbance.run();
      if (sent < end && client.offer(command, 0, LENGTH) > 0) {
        sent++;
      }
      cluster.doWork();
      assertEquals("", cluster.node(1).failure());
      assertTrue(System.nanoTime() - deadlineNs < 0, cluster::describe);
    }
    Thread.interrupted();
  }
}
