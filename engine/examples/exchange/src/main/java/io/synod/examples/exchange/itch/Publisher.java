package io.synod.examples.exchange.itch;

import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedSubscriber;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Sends the live stream. It starts at the end of the feed, because subscribers request all earlier
 * messages from a {@link RequestServer}. It never waits for more messages to fill a packet.
 */
public final class Publisher implements AutoCloseable {
  private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);

  private final MoldPacket packet;
  private final DatagramChannel channel;
  private final List<InetSocketAddress> destinations;
  private final Warnings warnings;
  private final FeedSubscriber feed;
  private long sentNs;

  /**
   * Creates a publisher, which connects while it is polled.
   *
   * @param session 1 to 10 letters or digits, the same for all servers of the cluster.
   * @param channel sends the packets. The caller sets its multicast options and closes it.
   * @param destinations the multicast groups or subscribers.
   * @param logger receives warnings.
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
    feed = FeedSubscriber.connect(cluster, FeedSubscriber.NOW, new Listener());
    sentNs = System.nanoTime() - HEARTBEAT_NS;
  }

  /**
   * Sends the messages that have arrived, or a heartbeat if one is due.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws IllegalStateException if the nodes have no event feed.
   */
  public int poll() {
    final int work = feed.poll();
    flush();
    if (System.nanoTime() - sentNs >= HEARTBEAT_NS) {
      if (feed.connectionProblem().isEmpty()) {
        packet.begin(feed.nextEventNumber());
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
    feed.close();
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
      MoldPacket.checkLength(number, length);
      if (!packet.hasRoomFor(length)) {
        send();
      }
      if (packet.count() == 0) {
        packet.begin(number);
      }
      packet.append(buffer, offset, length);
    }

    /** Subscribers see the gap, and may have received its messages from another publisher. */
    @Override
    public void onLost(final long from, final long through) {
      flush();
      warnings.warn(
          "no node retains messages " + from + " to " + through + ": raise feed.max.bytes");
    }
  }
}
