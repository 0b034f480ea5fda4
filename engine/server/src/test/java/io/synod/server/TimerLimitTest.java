package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit on timers is replicated state, so nodes that declare different limits still agree. */
class TimerLimitTest {
  private static final int DEFAULT = Declaration.DEFAULT.maxTimers();

  @TempDir private Path directory;

  /** Sets as many new timers as a command asks for, and replies with the number that were set. */
  private static final class Orders extends StatelessMachine {
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final int maxTimers;

    Orders(final int maxTimers) {
      this.maxTimers = maxTimers;
    }

    @Override
    public void onCommand(
        final CommandContext context, final DirectBuffer buffer, final int offset, final int end) {
      final long deadlineNs = context.clusterTimeNs() + TimeUnit.DAYS.toNanos(1);
      int set = 0;
      for (int i = 0; i < buffer.getInt(offset); i++) {
        set += context.schedule(context.instance() << Integer.SIZE | i, deadlineNs) ? 1 : 0;
      }
      reply.putInt(0, set);
      context.reply(reply, 0, Integer.BYTES);
    }

    @Override
    public void onTimer(final EventContext context, final long timerId) {}

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withMaxTimers(maxTimers);
    }
  }

  @Test
  @Tag("thorough")
  void shouldRaiseTheLimitByARollingRestart() {
    try (TestCluster cluster = cluster(0, "server", "server", "server")) {
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, true, new Orders(10));
      }
      final SynodClient client = cluster.connect(cluster.clientContext(1, 2, 3));
      place(cluster, client, 15);
      cluster.await("the refusals", () -> cluster.metric(1, Metric.TIMERS_REFUSED) == 5);
      assertTrue(warns(cluster, 1));

      final int follower = cluster.awaitLeader() % 3 + 1;
      cluster.stop(follower);
      cluster.start(follower, false, new Orders(20));
      place(cluster, client, 15);
      awaitTimers(cluster, 10, 1, 2, 3);

      for (int id = 1; id <= 3; id++) {
        cluster.stop(id);
        cluster.start(id, false, new Orders(20));
      }
      cluster.await("the new limit", () -> cluster.metric(1, Metric.TIMER_LIMIT) == 20);
      assertFalse(warns(cluster, 1));
      place(cluster, client, 15);
      awaitTimers(cluster, 20, 1, 2, 3);
    }
  }

  @Test
  void shouldAllowMoreTimersAfterFormatVersion2IsActivated() {
    try (TestCluster cluster = cluster(1, "server")) {
      cluster.start(1, true, new Orders(DEFAULT));
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      place(cluster, client, 70_000);
      awaitTimers(cluster, 65_536, 1);
      assertTrue(cluster.node(1).warnings().toString().contains("activate format version 2"));

      cluster.change(new MembershipChange().activateFormatVersion(2));
      place(cluster, client, 70_000);
      awaitTimers(cluster, 135_536, 1);
      assertFalse(warns(cluster, 1));

      cluster.stop(1);
      cluster.start(1, false, new Orders(DEFAULT));
      awaitTimers(cluster, 135_536, 1);
    }
  }

  private TestCluster cluster(final int format, final String... roles) {
    return new TestCluster(
        directory, TestPorts.reserve(), context -> context.set("format.version", format), roles);
  }

  private static void place(final TestCluster cluster, final SynodClient client, final int count) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[Integer.BYTES]);
    command.putInt(0, count);
    cluster.await("an accepted offer", () -> client.offer(command, 0, Integer.BYTES) > 0);
    cluster.await("the reply", () -> !client.hasInFlightCommands());
  }

  private static void awaitTimers(final TestCluster cluster, final int count, final int... ids) {
    for (final int id : ids) {
      cluster.await(count + " timers", () -> cluster.metric(id, Metric.TIMERS) == count);
    }
    assertEquals(1, cluster.awaitHashes(ids).stream().distinct().count());
  }

  private static boolean warns(final TestCluster cluster, final int id) {
    return cluster.node(id).warnings().toString().contains("has refused to set a timer");
  }
}
