package io.synod.server.internal.peers.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.driver.NetworkPublication;
import io.aeron.driver.buffer.RawLog;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.Position;

/**
 * Checks the control frames that the receiver sends to one publication. Only the driver's sender
 * thread uses this class.
 */
final class OutboundStream {

  /**
   * A publication earns this much retransmission credit for each new byte, plus one term per
   * second.
   */
  private static final int RETRANSMITS_PER_BYTE = 4;

  private static final long TERM_CREDIT_INTERVAL_MS = 1000;

  private final RawLog log;
  private final Position senderPosition;
  private final int initialTermId;
  private final int termLength;
  private final int positionBits;

  private long creditBytes;
  private long creditedPosition;
  private long creditedMs;

  OutboundStream(final NetworkPublication publication, final long nowNs) {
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

  private long position(final int termId, final int termOffset) {
    return LogBufferDescriptor.computePosition(termId, termOffset, positionBits, initialTermId);
  }
}
