package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.bench.jmh.RingStore;
import java.lang.management.ManagementFactory;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** In the steady state the core allocates nothing. */
class DutyCycleTest {
  private static final int BATCHES = 50;
  private static final int CYCLES_PER_BATCH = 10_000;
  private static final Configuration CONFIGURATION = Configuration.servers(1, 2, 3);

  private final UnsafeBuffer value = new UnsafeBuffer(new byte[64]);

  @Test
  void shouldAllocateNothingWhenItLeads() {
    final Replica replica = replica(1);
    replica.campaign();
    replica.doWork(0);
    final long ballot = replica.status().ballot();
    replica.inbox().onPromise(2, 1, ballot, 0, 0, 0, 1, new VoteRanges());
    replica.doWork(0);
    checkAllocatesNothing(
        cycle -> {
          final long instance = replica.propose(value, 0, value.capacity());
          replica.inbox().onAccepted(2, 1, ballot, instance, instance - 1, 0);
          replica.inbox().onAccepted(3, 1, ballot, instance, instance - 1, 0);
          replica.doWork(cycle);
        });
    assertEquals(replica.status().tail(), replica.status().appliedThrough());
  }

  @Test
  void shouldAllocateNothingWhenItFollows() {
    final Replica replica = replica(1);
    final long ballot = Ballot.of(1, 2);
    checkAllocatesNothing(
        cycle -> {
          replica.inbox().onAccept(2, ballot, 1, cycle, cycle - 1, value, 0, value.capacity());
          replica.doWork(cycle);
        });
    assertEquals(replica.status().tail() - 1, replica.status().appliedThrough());
  }

  @Test
  void shouldAllocateNothingWhenItIsIdle() {
    final Replica replica = replica(1);
    checkAllocatesNothing(
        cycle -> {
          replica
              .inbox()
              .onHeartbeat(2, Ballot.of(1, 2), 1, 0, 0, cycle, PeerSender.NO_INCARNATIONS);
          replica.doWork(cycle);
        });
  }

  private Replica replica(final int id) {
    final ReplicaSettings settings =
        new ReplicaSettings(id, CONFIGURATION, 1024, 1 << 20, 1 << 20, 1 << 30, 1 << 20, 64);
    final Replica replica =
        new Replica(
            settings,
            new SilentSender(),
            new RingStore(),
            new Ignoring(),
            new SplittableRandom(1),
            ReplicaTracer.IGNORED);
    replica.start(0, 0, null);
    return replica;
  }

  /**
   * The JVM itself allocates occasionally, whereas an allocation in the core would show in every
   * batch.
   */
  private static void checkAllocatesNothing(final LongConsumer body) {
    final var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long cycle = 1;
    long least = Long.MAX_VALUE;
    for (int batch = 0; batch < BATCHES && least > 0; batch++) {
      final long before = threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < CYCLES_PER_BATCH; i++) {
        body.accept(cycle++);
      }
      least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
    }
    assertEquals(0, least);
  }

  private static final class Ignoring implements ReplicaListener {
    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {}

    @Override
    public void onLeading(final long ballot) {}

    @Override
    public void onFollowing(final int leader, final long ballot) {}
  }
}
