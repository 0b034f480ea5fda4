package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.admin.internal.TestSecrets;
import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.CounterMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients and feed subscribers outlive every node that they started with. */
@Timeout(180)
@Tag("slow")
class MovingClusterTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int MAPPED_PORT = TestPorts.reserve(1);
  private static final int COMMAND_LENGTH = 500;

  /** Counts the commands, and publishes and replies with the count. */
  private static final class Counter extends CounterMachine {
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      super.onCommand(context, buffer, offset, length);
      message.putLong(0, count);
      context.publish(message, 0, Long.BYTES);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      message.putLong(0, count);
      context.reply(message, 0, Long.BYTES);
    }
  }

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);

  @TempDir private Path directory;

  private TestCluster cluster;
  private SynodClient client;
  private FeedSubscriber feed;
  private long sent;
  private long replied;
  private long events;
  private long queryResult;

  @Test
  void shouldKeepSessionsAndEventsAfterAllOriginalNodesAreGone() throws Exception {
    try (TestCluster started = start();
        TcpProxy mapping = new TcpProxy("127.0.0.1:" + MAPPED_PORT, cluster.endpoint(1));
        AsyncClient mapped =
            AsyncClient.launch(
                cluster.clientContext().ingressEndpoints("127.0.0.1:" + MAPPED_PORT));
        FeedSubscriber subscriber =
            FeedSubscriber.connect(cluster.clientContext(1), 1, this::onEvent)) {
      feed = subscriber;
      client =
          started.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .maxInFlightCommands(16)
                  .replyListener(
                      (sequence, instance, buffer, offset, length) ->
                          assertEquals(++replied, buffer.getLong(offset))));
      final SynodClient reader =
          cluster.connect(
              cluster
                  .clientContext(2)
                  .readOnly(true)
                  .queryListener(
                      (number, instance, buffer, offset, length) ->
                          queryResult = buffer.getLong(offset)));
      sendUntil(
          "a compacted log",
          () ->
              Stream.of(1, 2, 3)
                  .allMatch(id -> cluster.metric(id, Metric.JOURNAL_COMPACTED_INSTANCE) > 0));
      sendUntil("all connections", () -> mapped.isConnected() && reader.isConnected());
      final List<String> tokens = List.of(client.sessionToken(), mapped.sessionToken());

      for (int id = 4; id <= 6; id++) {
        cluster.change(new MembershipChange().addObserver(cluster.endpoint(id)));
        cluster.join(id, 1, new Counter());
      }
      sendUntil(
          "a subscriber that knows them", () -> feed.endpoints().contains(cluster.endpoint(6)));

      // Only the promotion waits for the new nodes to fetch the earlier events.
      cluster.change(
          new MembershipChange().promote(4).promote(5).promote(6).remove(1).remove(2).remove(3));
      assertTrue(cluster.metric(4, Metric.SNAPSHOTS_FETCHED) > 0);
      final List<String> endpoints = Stream.of(4, 5, 6).map(cluster::endpoint).toList();
      cluster.await("the reader's new endpoints", () -> reader.endpoints().equals(endpoints));
      Stream.of(1, 2, 3).forEach(cluster::stop);
      mapping.block(true);
      cluster.stop(cluster.awaitLeader());
      final long target = sent + 100;
      final long liveEvents = feed.liveEvents();
      sendUntil("live events", () -> replied > target && feed.liveEvents() > liveEvents + 100);
      cluster.await("all events", () -> feed.poll() >= 0 && events == sent && replied == sent);

      assertEquals(endpoints, client.endpoints());
      cluster.await(
          "a query", () -> reader.offerQuery(command, 0, 1, ReadConsistency.LINEARIZABLE) > 0);
      cluster.await("its result", () -> queryResult == sent);
      final CompletableFuture<DirectBuffer> reply =
          mapped.send(command, 0, 1, Duration.ofMinutes(1));
      cluster.await("a reply to the mapped client", reply::isDone);
      assertEquals(sent + 1, reply.join().getLong(0));
      assertEquals(tokens, List.of(client.sessionToken(), mapped.sessionToken()));
      assertTrue(mapped.endpoints().containsAll(endpoints));

      // The new nodes have fetched the events that precede their snapshots.
      events = 0;
      try (FeedSubscriber late =
          FeedSubscriber.connect(cluster.clientContext(4, 5, 6), 1, this::onEvent)) {
        cluster.await("all events again", () -> late.poll() >= 0 && events > sent);
      }
    }
  }

  /** Joining and the feed must work whatever protects the admin API. */
  private TestCluster start() {
    final Map<String, String> secure = new TestSecrets(directory).settings();
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node -> {
              secure.forEach(node::set);
              node.set("http.port", "auto")
                  .feedMaxBytes(64 << 20)
                  .set("disk.reserve.bytes", 1 << 20)
                  .set("segment.length", 128 << 10)
                  .snapshotIntervalBytes(300_000)
                  .set("history.max.bytes", 0);
            },
            "server",
            "server",
            "server");
    for (int id = 1; id <= 3; id++) {
      cluster.start(id, true, new Counter());
    }
    return cluster;
  }

  private void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    assertEquals(++events, number);
    assertEquals(number, buffer.getLong(offset));
  }

  private void sendUntil(final String what, final BooleanSupplier condition) {
    cluster.await(
        what,
        () -> {
          feed.poll();
          // Without the pause, the nodes would replace their snapshots faster than they are
          // fetched.
          LockSupport.parkNanos(100_000);
          sent += client.offer(command, 0, COMMAND_LENGTH) > 0 ? 1 : 0;
          return condition.getAsBoolean();
        });
  }
}
