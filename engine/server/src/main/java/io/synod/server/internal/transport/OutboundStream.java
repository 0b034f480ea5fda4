package io.synod.server.internal.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.driver.NetworkPublication;
import io.aeron.driver.buffer.RawLog;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.Position;

/**
 * Checks the control frames that receivers send to one publication. Only the driver's sender thread
 * uses this class.
 */
final class OutboundStream {
  /** One host can take at most half of these slots. */
  static final int MAX_RECEIVERS = 256;

  private static final long RECEIVER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A publication earns this much retransmission credit for each new byte, plus one term per
   * second.
   */
  private static final int RETRANSMITS_PER_BYTE = 4;

  private static final long TERM_CREDIT_INTERVAL_MS = 1000;

  private static final class Receiver {
    private final InetSocketAddress address;
    private final long id;
    private long heardNs;

    Receiver(final InetSocketAddress address, final long id, final long nowNs) {
      this.address = address;
      this.id = id;
      heardNs = nowNs;
    }
  }

  final int sessionId;
  final int streamId;

  private final RawLog log;
  private final Position senderPosition;
  private final int initialTermId;
  private final int termLength;
  private final int positionBits;
  private final List<Receiver> receivers = new ArrayList<>();

  private long creditBytes;
  private long creditedPosition;
  private long creditedMs;

  OutboundStream(final NetworkPublication publication, final long nowNs) {
    sessionId = publication.sessionId();
    streamId = publication.streamId();
    log = AeronInternals.log(publication);
    senderPosition = AeronInternals.senderPosition(publication);
    initialTermId = LogBufferDescriptor.initialTermId(log.metaData());
    termLength = log.termLength();
    positionBits = LogBufferDescriptor.positionBitsToShift(termLength);
    creditBytes = termLength;
    creditedPosition = senderPosition.get();
    creditedMs = TimeUnit.NANOSECONDS.toMillis(nowNs);
  }

  /**
   * Validates a status message. A receiver cannot have consumed more than was sent. A window is at
   * most half a term, and a larger one would disable flow control permanently.
   */
  boolean isValid(final StatusMessageFlyweight status) {
    final long position = position(status.consumptionTermId(), status.consumptionTermOffset());
    return Frames.isOffset(status.consumptionTermOffset(), termLength)
        && position >= 0
        && position <= senderPosition.get()
        && status.receiverWindowLength() >= 0
        && status.receiverWindowLength() <= termLength / 2;
  }

  /** Returns true, and notes the time, if the receiver is known. */
  boolean refresh(final InetSocketAddress address, final long receiverId, final long nowNs) {
    for (int i = 0; i < receivers.size(); i++) {
      final Receiver receiver = receivers.get(i);
      if (receiver.id == receiverId && receiver.address.equals(address)) {
        final boolean isLive = nowNs - receiver.heardNs <= RECEIVER_TIMEOUT_NS;
        receiver.heardNs = isLive ? nowNs : receiver.heardNs;
        return isLive;
      }
    }
    return false;
  }

  /** Adds a receiver, and returns false if its host has used up its share of the slots. */
  boolean add(final InetSocketAddress address, final long receiverId, final long nowNs) {
    receivers.removeIf(receiver -> nowNs - receiver.heardNs > RECEIVER_TIMEOUT_NS);
    int ofHost = 0;
    for (final Receiver receiver : receivers) {
      ofHost += ReplyLimiter.isSameHost(receiver.address, address) ? 1 : 0;
    }
    return ofHost < MAX_RECEIVERS - receivers.size()
        && receivers.add(new Receiver(address, receiverId, nowNs));
  }

  long[] receiverIdsAt(final InetSocketAddress address) {
    return receivers.stream()
        .filter(receiver -> receiver.address.equals(address))
        .mapToLong(receiver -> receiver.id)
        .toArray();
  }

  boolean hasReceiverAt(final InetSocketAddress address) {
    for (int i = 0; i < receivers.size(); i++) {
      if (receivers.get(i).address.equals(address)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Shortens a NAK to frames that have been sent. The driver would follow the frame lengths from
   * any offset, including one inside a payload.
   *
   * @return false if there is nothing to retransmit at the NAK's position.
   */
  boolean trim(final NakFlyweight nak) {
    final int termOffset = nak.termOffset();
    final long position = position(nak.termId(), termOffset);
    final long lag = senderPosition.get() - position;
    if (!Frames.isOffset(termOffset, termLength) || position < 0 || lag <= 0 || lag >= termLength) {
      return false;
    }
    final UnsafeBuffer term =
        log.termBuffers()[LogBufferDescriptor.indexByPosition(position, positionBits)];
    final long sentLimit = Math.min(termLength, termOffset + lag);
    final long limit = Math.min(sentLimit, (long) termOffset + nak.length());
    int offset = termOffset;
    while (offset < limit
        && Frames.length(term, offset) >= HEADER_LENGTH
        && offset + Frames.alignedLength(term, offset) <= sentLimit) {
      offset += (int) Frames.alignedLength(term, offset);
    }
    nak.length(offset - termOffset);
    return offset > termOffset;
  }

  /** Returns true if the budget for retransmissions allows another one. */
  boolean mayRetransmit(final long nowNs) {
    final long nowMs = TimeUnit.NANOSECONDS.toMillis(nowNs);
    final long position = senderPosition.get();
    final long elapsedMs = Math.min(nowMs - creditedMs, TERM_CREDIT_INTERVAL_MS);
    creditBytes += RETRANSMITS_PER_BYTE * (position - creditedPosition);
    creditBytes += termLength * elapsedMs / TERM_CREDIT_INTERVAL_MS;
    creditBytes = Math.min(creditBytes, termLength);
    creditedPosition = position;
    creditedMs = nowMs;
    return creditBytes > 0;
  }

  void onRetransmit(final int length) {
    creditBytes -= length;
  }

  /** Returns a SETUP frame for the sender's position. */
  ByteBuffer setupFrame() {
    final ByteBuffer bytes = ByteBuffer.allocate(SetupFlyweight.HEADER_LENGTH);
    new SetupFlyweight(bytes)
        .sessionId(sessionId)
        .streamId(streamId)
        .initialTermId(initialTermId)
        .activeTermId(activeTermId())
        .termOffset(activeTermOffset())
        .termLength(termLength)
        .mtuLength(LogBufferDescriptor.mtuLength(log.metaData()))
        .version(HeaderFlyweight.CURRENT_VERSION)
        .flags(SetupFlyweight.GROUP_FLAG)
        .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
        .frameLength(SetupFlyweight.HEADER_LENGTH);
    return bytes;
  }

  /** Returns the status message with which a receiver leaves the stream. */
  StatusMessageFlyweight endOfStream(final long receiverId) {
    final StatusMessageFlyweight status =
        new StatusMessageFlyweight(ByteBuffer.allocate(StatusMessageFlyweight.HEADER_LENGTH));
    status
        .sessionId(sessionId)
        .streamId(streamId)
        .consumptionTermId(activeTermId())
        .consumptionTermOffset(activeTermOffset())
        .receiverId(receiverId)
        .flags(StatusMessageFlyweight.END_OF_STREAM_FLAG)
        .frameLength(StatusMessageFlyweight.HEADER_LENGTH);
    return status;
  }

  private int activeTermId() {
    return LogBufferDescriptor.computeTermIdFromPosition(
        senderPosition.get(), positionBits, initialTermId);
  }

  private int activeTermOffset() {
    return (int) senderPosition.get() & (termLength - 1);
  }

  private long position(final int termId, final int termOffset) {
    return LogBufferDescriptor.computePosition(termId, termOffset, positionBits, initialTermId);
  }
}
