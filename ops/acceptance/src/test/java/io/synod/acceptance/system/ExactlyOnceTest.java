package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.bench.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.Venue;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.net.protocol.Endpoint;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends orders with unique ids to three node processes while the leader is repeatedly killed. Each
 * order takes one unit from one large resting order, so the remaining quantity and the number of
 * reports reveal an order that was applied twice or never.
 *
 * <p>Set {@code synod.exactlyOnce.commands} and {@code synod.exactlyOnce.killMs} for a longer run.
 */
@Tag("slow")
@Tag("essential")
class ExactlyOnceTest {
  private static final long COMMANDS = Long.getLong("synod.exactlyOnce.commands", 5_000);
  private static final long KILL_MS = Long.getLong("synod.exactlyOnce.killMs", 1_500);
  private static final int MIN_KILLS = 2;

  /** Without this many replies between two faults, a slow host would only ever restart nodes. */
  private static final int MIN_REPLIES_BETWEEN_FAULTS = 1_000;

  private static final long UNITS = 1_000_000_000;
  private static final int PRICE = 100;
  private static final int WINDOW = 64;
  private static final int SET_UP_COMMANDS = 3;
  private static final int COMMANDS_PER_DAY = 100;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

  @TempDir private Path directory;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ResultDecoder result = new ResultDecoder();
  private final Leader leader = new Leader();
  private long offered;
  private long replied;
  private long trades;
  private long lastInstance;
  private int killed;
  private int kills;

  @Test
  void shouldApplyEveryOrderOnceAndReplyInOrderWhenLeadersAreKilled() {
    try (LoopbackCluster cluster =
            LoopbackCluster.processes(directory, TestPorts.cluster(), Map.of(), List.of());
        SynodClient client = connect(cluster)) {
      commands.defineAccount("", Venue.LIMITS);
      offer(client);
      commands.defineInstrument(Venue.SPEC);
      offer(client);
      commands.newOrder(ClientOrderId.of("large"), Venue.ACME, Side.BUY, PRICE, UNITS);
      offer(client);
      awaitReplies(client, SET_UP_COMMANDS);
      long killNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KILL_MS);
      long killReplied = 0;
      while (offered <= COMMANDS || kills < MIN_KILLS) {
        if (isOrder(offered + 1)) {
          commands.newOrder(new ClientOrderId().set(offered), Venue.ACME, Side.SELL, PRICE, 1);
        } else {
          commands.setDayEnd(Messages.END_DAY_NOW);
        }
        offer(client);
        if (System.nanoTime() - killNs >= 0 && replied >= killReplied) {
          awaitReplies(client, replied + 1);
          disturb(cluster);
          killReplied = replied + MIN_REPLIES_BETWEEN_FAULTS;
          killNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KILL_MS);
        }
      }
      awaitReplies(client, offered);

      commands.depthQuery(Venue.ACME, 1);
      final DirectBuffer depth =
          client.query(
              commands.buffer(),
              0,
              commands.length(),
              ReadConsistency.LINEARIZABLE,
              Duration.ofNanos(TIMEOUT_NS));
      assertEquals(
          UNITS - trades,
          new DepthDecoder().wrapAndApplyHeader(depth, 0, header).levels().next().quantity());
      assertTrue(client.connectionCount() > 1, "no failover");
    }
  }

  /**
   * Restarts the previously killed node and kills the leader, so that two nodes are always running.
   */
  private void disturb(final LoopbackCluster cluster) {
    if (killed != 0) {
      cluster.start(killed);
      killed = 0;
    } else if (leader.id != 0) {
      killed = leader.id;
      leader.id = 0;
      cluster.kill(killed);
      kills++;
    }
  }

  private SynodClient connect(final LoopbackCluster cluster) {
    return SynodClient.connect(
        new ClientContext()
            .clusterId(LoopbackCluster.CLUSTER_ID)
            .ingressEndpoints(
                cluster.endpoints().stream().map(Endpoint::toString).toArray(String[]::new))
            .maxInFlightCommands(WINDOW)
            .connectionListener(leader)
            .replyListener(this::onReply));
  }

  private static boolean isOrder(final long sequence) {
    return sequence > SET_UP_COMMANDS && sequence % COMMANDS_PER_DAY != 0;
  }

  private void offer(final SynodClient client) {
    final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
    while (client.offer(commands.buffer(), 0, commands.length()) < 0) {
      client.poll();
      assertTrue(System.nanoTime() - deadlineNs < 0, client::connectionProblem);
    }
    offered++;
  }

  private void awaitReplies(final SynodClient client, final long count) {
    final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
    while (replied < Math.min(count, offered)) {
      client.poll();
      assertTrue(System.nanoTime() - deadlineNs < 0, client::connectionProblem);
    }
  }

  private void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    assertEquals(++replied, sequence, "replies are out of order");
    assertTrue(instance >= lastInstance, "instances went backwards");
    lastInstance = instance;
    assertEquals(Reason.NONE, result.wrapAndApplyHeader(buffer, offset, header).reason());
    if (isOrder(sequence)) {
      trades++;
      assertEquals(1 + trades, result.orderId(), "the reply to another order");
      assertEquals(1, result.filledQuantity(), "wrong traded quantity");
      assertEquals(1 + 3 * trades, result.lastSequence(), "wrong number of reports");
    }
  }

  private static final class Leader implements ConnectionListener {
    private int id;

    @Override
    public void onConnected(final int leaderId, final long ballot) {
      id = leaderId;
    }

    @Override
    public void onDisconnected(final String reason) {
      id = 0;
    }
  }
}
