package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.MessageChannel;
import io.synod.server.internal.wire.RelaySegment;
import io.synod.server.internal.wire.RelaySender;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * One end of a reliable, ordered channel between two nodes, which carries one client's connection.
 * Peer messages may be lost, duplicated or reordered, so each direction works like a small TCP: a
 * byte stream with cumulative acknowledgements, a receive window and go-back-N retransmission. A
 * receiver therefore sees a prefix of the messages that were sent, each once.
 *
 * <p>The window passes back pressure from the leader to the client and back. Each client has its
 * own tunnel, so a slow client does not delay another.
 */
final class Tunnel implements MessageChannel {
  /** The owner of an end. */
  interface Receiver {
    /** Handles a message. Returns false if it must be offered again later. */
    boolean onMessage(DirectBuffer buffer, int offset, int length);

    /** Called once, in the poll after either end has closed the tunnel. */
    void onClosed();
  }

  /** The bytes that a direction buffers at each end, unless a single message is longer. */
  static final int WINDOW = 128 << 10;

  /** A tunnel is closed if the other end is silent for this long. */
  static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

  /** The transport repairs most losses itself, so this is long enough for a link between sites. */
  private static final long MIN_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(40);

  /**
   * The longest retransmission timeout, and the interval at which an idle end shows that it lives.
   */
  private static final long MAX_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Keep-alives alone take many seconds to move this many bytes. */
  private static final int PROGRESS_BYTES = 8 << 10;

  private static final int PREFIX = Integer.BYTES;

  final long id;
  final int peer;

  private final int maxReceivedLength;
  private final ByteQueue outbound;
  private final ByteQueue inbound;
  private Receiver receiver;
  private long nonce;
  private boolean isClosed;
  private long heardNs;
  private long reportedBytes;

  // The outbound stream. Its queue starts at the acknowledged position.
  private long acknowledged;
  private long sent;
  private long sendLimit = WINDOW;
  private int claimedLength;
  private long progressNs;
  private long retryNs = MIN_RETRY_NS;

  // The inbound stream. Its queue ends at the received position.
  private long received;
  private boolean isAckDue;

  /**
   * Creates an end.
   *
   * @param nonce identifies the leader's end; 0 at the follower, which learns it.
   * @param maxReceivedLength a longer message from the other end closes the tunnel.
   */
  Tunnel(
      final long id,
      final int peer,
      final long nonce,
      final int maxReceivedLength,
      final ByteQueue outbound,
      final ByteQueue inbound,
      final long nowNs) {
    this.id = id;
    this.peer = peer;
    this.nonce = nonce;
    this.maxReceivedLength = maxReceivedLength;
    this.outbound = outbound;
    this.inbound = inbound;
    heardNs = nowNs;
    progressNs = nowNs;
  }

  void receiver(final Receiver value) {
    receiver = value;
  }

  long nonce() {
    return nonce;
  }

  /** Returns true if no message can be sent until the other end has taken earlier ones. */
  boolean isFull() {
    return outbound.size() >= WINDOW;
  }

  /** Returns true if many bytes have crossed the tunnel since this method last returned true. */
  boolean takeProgress() {
    if (acknowledged + received - reportedBytes < PROGRESS_BYTES) {
      return false;
    }
    reportedBytes = acknowledged + received;
    return true;
  }

  /** Handles a segment from the other end. */
  void onSegment(final RelaySegment segment, final long nowNs) {
    nonce = nonce == 0 ? segment.nonce : nonce;
    // A late duplicate can make the leader open a second end, whose stream starts again at 0.
    final boolean isOtherEnd = segment.nonce != 0 && segment.nonce != nonce;
    if (isOtherEnd
        || segment.window == RelaySegment.CLOSED
        || segment.received > acknowledged + outbound.size()) {
      close();
      return;
    }
    heardNs = nowNs;
    sendLimit = Math.max(sendLimit, segment.received + segment.window);
    if (segment.received > acknowledged) {
      outbound.remove((int) (segment.received - acknowledged));
      acknowledged = segment.received;
      sent = Math.max(sent, acknowledged);
      progressNs = nowNs;
      retryNs = MIN_RETRY_NS;
    }
    if (segment.length > 0) {
      isAckDue = true;
      receive(segment);
    }
  }

  /** Passes complete messages to the receiver, up to a limit, and returns their number. */
  int deliver(final int limit) {
    int count = 0;
    while (count < limit && inbound.size() >= PREFIX) {
      final int length = nextLength();
      if (length < 0 || length > maxReceivedLength) {
        close();
        break;
      }
      if (inbound.size() < PREFIX + length
          || !receiver.onMessage(inbound.buffer(), inbound.head() + PREFIX, length)) {
        break;
      }
      inbound.remove(PREFIX + length);
      isAckDue = true;
      count++;
    }
    return count;
  }

  /** Checks the timers. Returns true if unacknowledged bytes will be sent again. */
  boolean checkTimers(final long nowNs) {
    if (nowNs - heardNs > TIMEOUT_NS) {
      close();
    }
    outbound.trim();
    inbound.trim();
    final boolean isWaiting = sent > acknowledged;
    if (nowNs - progressNs < (isWaiting ? retryNs : MAX_RETRY_NS)) {
      return false;
    }
    retryNs = isWaiting ? Math.min(2 * retryNs, MAX_RETRY_NS) : retryNs;
    progressNs = nowNs;
    sent = acknowledged;
    isAckDue = true;

    return isWaiting;
  }

  /** Sends the next segment if one is due. Returns false if none is, or if it was refused. */
  boolean send(
      final RelaySender sender, final RelaySegment segment, final int maxLength, final long nowNs) {
    final long end = Math.min(acknowledged + outbound.size(), sendLimit);
    final int length = (int) Math.min(end - sent, maxLength);
    if (length == 0 && !isAckDue) {
      return false;
    }
    segment.tunnel = id;
    segment.nonce = nonce;
    segment.position = sent;
    segment.received = received;
    segment.window = window();
    segment.buffer = outbound.buffer();
    segment.offset = outbound.head() + (int) (sent - acknowledged);
    segment.length = length;
    if (!sender.relay(peer, segment)) {
      return false;
    }
    progressNs = sent == acknowledged ? nowNs : progressNs;
    sent += length;
    isAckDue = false;
    return true;
  }

  /** Frees the memory of a closed tunnel, and tells the receiver. */
  void dispose() {
    outbound.free();
    inbound.free();
    receiver.onClosed();
  }

  @Override
  public int maxPayloadLength() {
    return Integer.MAX_VALUE;
  }

  @Override
  public long tryClaim(final int length) {
    if (isClosed) {
      return NOT_CONNECTED;
    }
    claimedLength = length;
    return !isFull() && outbound.reserve(PREFIX + length) ? PREFIX + length : BACK_PRESSURED;
  }

  @Override
  public MutableDirectBuffer buffer() {
    return outbound.buffer();
  }

  @Override
  public int offset() {
    return outbound.tail() + PREFIX;
  }

  @Override
  public void commit() {
    outbound.buffer().putInt(outbound.tail(), claimedLength, ByteOrder.LITTLE_ENDIAN);
    outbound.commit(PREFIX + claimedLength);
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return offer(buffer, 0, buffer, offset, length);
  }

  @Override
  public long offer(
      final DirectBuffer head,
      final int headLength,
      final DirectBuffer body,
      final int offset,
      final int length) {
    final long result = tryClaim(headLength + length);
    if (result > 0) {
      buffer().putBytes(offset(), head, 0, headLength);
      buffer().putBytes(offset() + headLength, body, offset, length);
      commit();
    }
    return result;
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public void close() {
    isClosed = true;
  }

  /** Keeps the bytes that continue the stream. The sender repeats any others. */
  private void receive(final RelaySegment segment) {
    final long known = received - segment.position;
    if (known < 0 || known >= segment.length) {
      return;
    }
    final int length = Math.min(segment.length - (int) known, window());
    // Reserve the whole message, so that half-received messages cannot use up the budget together.
    if (inbound.reserve(Math.max(length, headBytes() - inbound.size()))) {
      inbound
          .buffer()
          .putBytes(inbound.tail(), segment.buffer, segment.offset + (int) known, length);
      inbound.commit(length);
      received += length;
    }
  }

  private int window() {
    return Math.max(WINDOW, headBytes()) - inbound.size();
  }

  /** Returns the bytes that the oldest inbound message takes, or 0 if that is not known yet. */
  private int headBytes() {
    return inbound.size() < PREFIX
        ? 0
        : PREFIX + Math.max(0, Math.min(nextLength(), maxReceivedLength));
  }

  private int nextLength() {
    return inbound.buffer().getInt(inbound.head(), ByteOrder.LITTLE_ENDIAN);
  }
}
