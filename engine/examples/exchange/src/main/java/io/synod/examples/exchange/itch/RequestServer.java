package io.synod.examples.exchange.itch;

import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedReader;
import io.synod.examples.exchange.log.Warnings;
import io.synod.examples.exchange.protocol.Messages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Answers MoldUDP64 requests for any message that a node retains. It blocks while it reads from the
 * nodes, so it needs a thread of its own. The protocol has no error reply, so a request that cannot
 * be answered is dropped.
 *
 * <p>A response can be 70 times as long as its request, whose source address may be forged. The
 * server therefore answers only the listed networks, with one packet, and at a limited rate.
 */
public final class RequestServer implements Runnable {
  private static final int CACHED_MESSAGES = 1 << 16;
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

  /** A read from the nodes counts as this many requests, plus one for each packet that it fills. */
  private static final int READ_COST = 10;

  private static final int MESSAGES_PER_PACKET = 40;
  private static final int MAX_READS_PER_REQUEST = 64;
  private static final int MAX_LANDMARKS = 1 << 16;

  // A direct-mapped cache. A read fills it with the messages of about a hundred responses.
  private final long[] sequences = new long[CACHED_MESSAGES];
  private final byte[] lengths = new byte[CACHED_MESSAGES];
  private final UnsafeBuffer messages =
      new UnsafeBuffer(new byte[CACHED_MESSAGES * MoldPacket.MAX_MESSAGE_LENGTH]);

  /** The additional byte reveals a datagram that is too long. */
  private final ByteBuffer request = ByteBuffer.allocateDirect(MoldPacket.HEADER_LENGTH + 1);

  private final Map<InetAddress, Integer> requestsThisSecond = new HashMap<>();

  /**
   * Maps the sequences of a few messages to event numbers that are not after theirs. A later
   * message is at least as many events further on, because each has an event of its own.
   */
  private final TreeMap<Long, Long> landmarks = new TreeMap<>();

  private final FeedListener cache = new Cache();
  private final MoldPacket response;
  private final FeedReader reader;
  private final DatagramChannel channel;
  private final List<Network> subscribers;
  private final int maxRate;
  private final Warnings warnings;

  /** The message and the event that follow those of the latest read. */
  private long nextSequence;

  private long nextEvent;
  private long secondStartNs = System.nanoTime();

  /**
   * Creates a server.
   *
   * @param session the session of the {@link Publisher}.
   * @param channel a bound channel in blocking mode. Closing it ends {@link #run}.
   * @param subscribers the networks whose requests are answered.
   * @param maxRate the largest number of requests per second from one address.
   */
  public RequestServer(
      final ClientContext cluster,
      final String session,
      final DatagramChannel channel,
      final List<Network> subscribers,
      final int maxRate,
      final Consumer<String> logger) {
    response = new MoldPacket(session);
    reader = FeedReader.create(cluster);
    this.channel = channel;
    this.subscribers = List.copyOf(subscribers);
    this.maxRate = maxRate;
    warnings = new Warnings(logger);
  }

  /** Answers requests until the channel is closed or the thread is interrupted. */
  @Override
  public void run() {
    try (reader) {
      serve();
    }
  }

  private void serve() {
    while (true) {
      try {
        final InetSocketAddress source = (InetSocketAddress) channel.receive(request.clear());
        if (isAdmitted(source.getAddress())) {
          answer(source);
        }
      } catch (final ClosedChannelException | InterruptedException e) {
        return;
      } catch (final IOException | IllegalStateException e) {
        warnings.warn("cannot answer a request: " + e.getMessage());
      }
    }
  }

  private boolean isAdmitted(final InetAddress source) {
    if (subscribers.stream().noneMatch(network -> network.contains(source))) {
      return refuse(source, "its network is not allowed");
    }
    if (request.position() != MoldPacket.HEADER_LENGTH || !response.hasSessionOf(request)) {
      return refuse(source, "it is malformed or names another session");
    }
    if (System.nanoTime() - secondStartNs >= SECOND_NS) {
      secondStartNs = System.nanoTime();
      requestsThisSecond.clear();
    }
    return requestsThisSecond.merge(source, 1, Integer::sum) <= maxRate
        || refuse(source, "the address exceeds the rate limit");
  }

  private boolean refuse(final InetAddress source, final String reason) {
    warnings.warn("dropped a request from " + source.getHostAddress() + ", because " + reason);
    return false;
  }

  private void answer(final InetSocketAddress source) throws IOException, InterruptedException {
    final long first = request.getLong(MoldPacket.SEQUENCE_OFFSET);
    final int count = Short.toUnsignedInt(request.getShort(MoldPacket.COUNT_OFFSET));
    if (first < 1 || first > Long.MAX_VALUE / 2 || count == 0) {
      return;
    }
    nextEvent = 1;
    for (int i = 0; i < MAX_READS_PER_REQUEST && sequences[slot(first)] != first; i++) {
      requestsThisSecond.merge(source.getAddress(), READ_COST, Integer::sum);
      final int read = readTowards(first);
      requestsThisSecond.merge(source.getAddress(), read / MESSAGES_PER_PACKET, Integer::sum);
      if (read == 0 || nextSequence > first) {
        break;
      }
    }
    response.begin(first);
    for (long next = first; response.count() < count; next++) {
      final int slot = slot(next);
      if (sequences[slot] != next || !response.hasRoomFor(lengths[slot])) {
        break;
      }
      response.append(messages, slot * MoldPacket.MAX_MESSAGE_LENGTH, lengths[slot]);
    }
    if (response.count() > 0) {
      channel.send(response.toSend(), source);
    }
  }

  /** Reads from the earliest event that can be the given message, and returns the event count. */
  private int readTowards(final long sequence) throws InterruptedException {
    if (landmarks.size() == MAX_LANDMARKS) {
      landmarks.clear();
    }
    final Map.Entry<Long, Long> landmark = landmarks.floorEntry(sequence);
    final long distance = landmark == null ? 0 : landmark.getValue() - landmark.getKey();
    final long from = Math.max(nextEvent, sequence + distance);
    nextSequence = 0;
    final int count = reader.read(from, cache);
    if (nextSequence > 0) {
      landmarks.put(nextSequence, nextEvent);
    } else if (count > 0 && nextEvent == from + count && from == sequence + distance) {
      // No event was skipped as lost, so the message comes after all of these.
      landmarks.put(sequence, nextEvent);
    }
    return count;
  }

  private final class Cache implements FeedListener {
    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      final long sequence = Messages.marketDataSequence(buffer, offset, length);
      nextEvent = number + 1;
      if (sequence > 0) {
        final int slot = slot(sequence);
        nextSequence = sequence + 1;
        sequences[slot] = sequence;
        lengths[slot] = (byte) (length - Messages.ITCH_OFFSET);
        messages.putBytes(
            slot * MoldPacket.MAX_MESSAGE_LENGTH,
            buffer,
            offset + Messages.ITCH_OFFSET,
            lengths[slot]);
      }
    }

    /** The search may begin before the oldest event, although the wanted message is retained. */
    @Override
    public void onLost(final long from, final long through) {}
  }

  private static int slot(final long sequence) {
    return (int) sequence & (CACHED_MESSAGES - 1);
  }
}
