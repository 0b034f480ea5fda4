package io.synod.examples.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.examples.guide.ResumingDeposits.Checkpoint;
import io.synod.test.TestPorts;
import io.synod.testkit.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the samples of the clients guide against three real nodes. */
@Tag("slow")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientSamplesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Every node blocks before it applies this deposit, until the test releases it. */
  private static final long BLOCKING_AMOUNT = 1_000_000;

  private final AtomicLong highestReceived = new AtomicLong();
  private final Semaphore gate = new Semaphore(0);
  private LocalCluster cluster;
  private String[] endpoints;

  @BeforeEach
  void startNodes() {
    // The samples name this cluster id.
    cluster = LocalCluster.start(3, Account::new, context -> context.clusterId(7));
    endpoints = cluster.nodeIds().stream().map(cluster::endpoint).toArray(String[]::new);
  }

  @AfterEach
  void stopNodes() {
    gate.release();
    cluster.close();
  }

  @Test
  void shouldDepositWithTheAsyncClientAndClassifyTimeouts() {
    assertEquals(200, AsyncDeposits.depositTwice(endpoints));

    final CompletableFuture<Long> lateReply = new CompletableFuture<>();
    final ClientContext context =
        context().replyListener((s, i, reply, at, length) -> lateReply.complete(reply.getLong(at)));
    try (AsyncClient client = AsyncClient.launch(context)) {
      assertEquals("balance = 205", AsyncDeposits.deposit(client, command(5), TIMEOUT));
      String outcome;
      do {
        // The command is not sent if an election happens to outlast the short timeout.
        outcome = AsyncDeposits.deposit(client, command(BLOCKING_AMOUNT), Duration.ofMillis(100));
      } while (outcome.equals("failed"));
      assertEquals("pending as 2", outcome);
      gate.release();
      assertEquals(BLOCKING_AMOUNT + 205, lateReply.join());
    }
    try (AsyncClient client =
        AsyncClient.launch(context().ingressEndpoints(TestPorts.endpoint()))) {
      assertEquals("failed", AsyncDeposits.deposit(client, command(5), Duration.ofMillis(50)));
    }
  }

  @Test
  void shouldDepositFromAPollLoopThroughBackPressure() {
    final PollingDeposits sample = new PollingDeposits();
    final SleepingIdleStrategy idle = new SleepingIdleStrategy();
    assertEquals(500_500, sample.run(context().maxInFlightCommands(16), 1000, idle));

    try (SynodClient client = SynodClient.connect(context())) {
      while (sample.claim(client, 7) < 0) {
        idle.idle(client.poll());
      }
      assertEquals(500_507, client.call(command(0), 0, Long.BYTES, TIMEOUT).getLong(0));
    }
    assertThrows(IllegalStateException.class, () -> sample.run(context().clusterId(8), 1, idle));
  }

  @Test
  void shouldApplyEachDepositOnceAcrossARestartWithCommandsInFlight() {
    final List<Long> deposits = new ArrayList<>(LongStream.rangeClosed(1, 100).boxed().toList());
    deposits.add(50, BLOCKING_AMOUNT);

    final Checkpoint stopped =
        new ResumingDeposits()
            .run(
                context(),
                Checkpoint.NONE,
                deposits,
                () -> highestReceived.get() == BLOCKING_AMOUNT);
    assertTrue(stopped.firstUnanswered() <= 51, stopped::toString);
    gate.release();
    final Checkpoint done = new ResumingDeposits().run(context(), stopped, deposits, () -> false);

    assertEquals(102, done.firstUnanswered());
    try (SynodClient client = SynodClient.connect(context())) {
      assertEquals(
          BLOCKING_AMOUNT + 5050, client.call(command(0), 0, Long.BYTES, TIMEOUT).getLong(0));
    }
  }

  private ClientContext context() {
    return new ClientContext().clusterId(7).ingressEndpoints(endpoints);
  }

  private static DirectBuffer command(final long amount) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
    command.putLong(0, amount);
    return command;
  }

  private final class Account implements StateMachine {
    private final UnsafeBuffer balance = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer command,
        final int offset,
        final int length) {
      final long amount = command.getLong(offset);
      highestReceived.accumulateAndGet(amount, Math::max);
      if (amount == BLOCKING_AMOUNT) {
        gate.acquireUninterruptibly();
        gate.release();
      }
      balance.putLong(0, balance.getLong(0) + amount);
      context.reply(balance, 0, Long.BYTES);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(balance, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(balance, 0, Long.BYTES);
    }
  }
}
