package io.synod.examples.exchange.itch;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedSubscriber;
import io.synod.client.HistoryChangedException;
import io.synod.client.QueryTimeoutException;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.BookPageDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.log.Warnings;
import io.synod.examples.exchange.protocol.Messages;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Sends the live stream. It starts at the end of the feed, because subscribers request all earlier
 * messages from a {@link RequestServer}. It never waits for more messages to fill a packet.
 */
public final class Publisher implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
  private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);

  private final MoldPacket packet;
  private final DatagramChannel channel;
  private final List<InetSocketAddress> destinations;
  private final Warnings warnings;
  private final ClientContext cluster;

  private FeedSubscriber feed;
  private long nextSequence;
  private long sentNs;

  /**
   * Creates a publisher, which connects while it is polled.
   *
   * @param session 1 to 10 letters or digits, the same for all servers of the cluster.
   * @param channel sends the packets. The caller sets its multicast options and closes it.
   * @param destinations the multicast groups or subscribers.
   */
  public Publisher(
      final ClientContext cluster,
      final String session,
      final DatagramChannel channel,
      final List<InetSocketAddress> destinations,
      final Consumer<String> logger) {
    packet = new MoldPacket(session);
    this.channel = channel;
    this.destinations = List.copyOf(destinations);
    warnings = new Warnings(logger);
    this.cluster = cluster.readOnly(true).conclude();
    sentNs = System.nanoTime() - HEARTBEAT_NS;
  }

  /**
   * Sends the messages that have arrived, or a heartbeat if one is due. Until a node has answered,
   * each call blocks for some seconds.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws IllegalStateException if the nodes have no event feed, or if the cluster has lost
   *     messages that may have been sent.
   */
  public int poll() {
    if (feed == null) {
      start();
      return 0;
    }
    final int work;
    try {
      work = feed.poll();
    } catch (final HistoryChangedException e) {
      throw new IllegalStateException(
          "the cluster has lost commands, and the last safe event is "
              + e.lastSafeEvent()
              + ". It reuses the sequence numbers of later messages, so restart all publishers with a"
              + " new session",
          e);
    }
    flush();
    if (System.nanoTime() - sentNs >= HEARTBEAT_NS) {
      if (feed.connectionProblem().isEmpty()) {
        packet.begin(nextSequence);
        send();
      } else if (System.nanoTime() - sentNs >= 3 * HEARTBEAT_NS) {
        // The missing heartbeats tell subscribers that this stream is stale.
        warnings.warn(feed.connectionProblem() + "; this warning repeats until a node answers");
      }
    }
    return work;
  }

  @Override
  public void close() {
    CloseHelper.close(feed);
  }

  /** Asks any node where the feed ends, and which sequence number follows there. */
  private void start() {
    final ExchangeCommands query = new ExchangeCommands();
    query.bookPageQuery(0);
    try (SynodClient client = SynodClient.connect(cluster)) {
      final DirectBuffer result =
          client.query(query.buffer(), 0, query.length(), ReadConsistency.STALE, START_TIMEOUT);
      final BookPageDecoder page =
          new BookPageDecoder().wrapAndApplyHeader(result, 0, new MessageHeaderDecoder());
      nextSequence = page.lastSequence() + 1;
      feed = FeedSubscriber.connect(cluster, page.lastEvent() + 1, new Listener());
    } catch (final QueryTimeoutException e) {
      warnings.warn(e.getMessage() + "; this warning repeats until a node answers");
    }
  }

  private void flush() {
    if (packet.count() > 0) {
      send();
    }
  }

  private void send() {
    for (int i = 0; i < destinations.size(); i++) {
      try {
        channel.send(packet.toSend(), destinations.get(i));
      } catch (final IOException e) {
        warnings.warn("cannot send to " + destinations.get(i) + ": " + e.getMessage());
      }
    }
    packet.begin(0);
    sentNs = System.nanoTime();
  }

  private final class Listener implements FeedListener {
    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final long sequence = Messages.marketDataSequence(buffer, offset, length);
      if (sequence == 0) {
        return;
      }
      if (!packet.hasRoomFor(length - Messages.ITCH_OFFSET)) {
        send();
      }
      if (packet.count() == 0) {
        packet.begin(sequence);
      }
      packet.append(buffer, offset + Messages.ITCH_OFFSET, length - Messages.ITCH_OFFSET);
      nextSequence = sequence + 1;
    }

    /** Subscribers see the gap, and may have received its messages from another publisher. */
    @Override
    public void onLost(final long from, final long through) {
      flush();
      warnings.warn("no node retains events " + from + " to " + through + ": raise feed.max.bytes");
    }
  }
}
