package io.synod.server.internal.peers.transport;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;

import io.aeron.Aeron;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.media.ImageConnection;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * Decides which data may enter the log buffer of one image. The driver's receiver thread calls all
 * methods, unless a method says otherwise.
 */
final class InboundStream {
  /**
   * A stream is stuck if its sender keeps sending for this many intervals and nothing advances it.
   * Intervals are counted instead of time, so that a pause of this process counts as one.
   */
  private static final int MAX_STUCK_INTERVALS = 25;

  private static final long STUCK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(80);

  final int sessionId;
  final InetSocketAddress source;
  final long joinPosition;
  final long createdNs;

  /** The destination of NAKs, in the form that Aeron expects. */
  final ImageConnection[] connections;

  private final int initialTermId;
  private final int termLength;
  private final int positionBits;
  private final int mtu;
  private final ReceivedRanges received;

  private volatile ReservedTermBuffers log;
  private volatile long correlationId = Aeron.NULL_VALUE;
  private PublicationImage image;

  private long start;
  private long end;
  private int acceptedLength;
  private int stuckIntervals;
  private long stuckNs;

  /** The end of all received data before the datagram that was inserted last. */
  private long previousEnd;

  /** The end of the first gap, whose requests {@link #isNakDue} repeats. */
  private long firstGapEnd;

  private long datagramsAfterGap;

  /** The start of the gap that {@link #isNakDue} has reported last. */
  private long gapStart;

  InboundStream(final SetupFlyweight setup, final InetSocketAddress source, final long nowNs) {
    this.source = source;
    sessionId = setup.sessionId();
    connections = new ImageConnection[] {new ImageConnection(nowNs, source)};
    initialTermId = setup.initialTermId();
    termLength = setup.termLength();
    positionBits = LogBufferDescriptor.positionBitsToShift(termLength);
    mtu = setup.mtuLength();
    joinPosition = position(setup.activeTermId(), setup.termOffset());
    received = new ReceivedRanges(joinPosition);
    createdNs = nowNs;
    stuckNs = nowNs;
  }

  /** Called by the driver's conductor when it has created the log buffer. */
  void bind(final long imageCorrelationId, final ReservedTermBuffers imageLog) {
    log = imageLog;
    correlationId = imageCorrelationId;
  }

  boolean isBound() {
    return log != null;
  }

  /** Returns true if the log buffer has been created and freed again. Any thread may call this. */
  boolean isFreed() {
    return log != null && log.isFreed();
  }

  /** Returns true if the image is the one that was created from this stream's SETUP frame. */
  boolean owns(final PublicationImage candidate) {
    if (image == null
        && candidate.correlationId() == correlationId
        && log.termLength() == termLength
        && LogBufferDescriptor.initialTermId(log.metaData()) == initialTermId
        && AeronInternals.overrunPosition(candidate) == joinPosition + termLength / 2) {
      image = candidate;
    }
    return image == candidate;
  }

  /**
   * Checks a well-formed datagram against this stream and reserves the memory for it.
   *
   * @return null if the driver may use the first {@link #acceptedLength} bytes.
   */
  DatagramDrop check(
      final DataHeaderFlyweight header, final DirectBuffer datagram, final int length) {
    final int termOffset = header.termOffset();
    start = position(header.termId(), termOffset);
    end = start;
    acceptedLength = length;
    if (length > mtu || start < 0 || !Frames.isOffset(termOffset, termLength)) {
      return DatagramDrop.MALFORMED;
    }
    if (header.frameLength() != 0) {
      final DatagramDrop drop = fitIntoGap(datagram, length);
      if (drop != null) {
        return drop;
      }
      if (termOffset + (end - start) > termLength || end - start > maxExtent()) {
        return DatagramDrop.MALFORMED;
      }
    }
    return reserve();
  }

  int acceptedLength() {
    return acceptedLength;
  }

  /** Records that the driver has inserted the datagram that was checked last. */
  void onInserted() {
    if (start == received.frontier()) {
      stuckIntervals = 0;
    }
    previousEnd = received.end();
    if (end > start) {
      received.add(start, end);
    }
  }

  /**
   * Returns true if a gap should be requested now. Call this after {@link #onInserted}.
   *
   * <p>The driver needs several full duty cycles to send a NAK, and at least 10 ms to repeat a lost
   * retransmission. It also requests only the first gap, so a long link would repair one gap in
   * each round trip. Every gap is therefore requested with the datagram that opens it. The first
   * gap is requested again with the 2nd, 4th, 8th datagram after it, and so on.
   */
  boolean isNakDue() {
    if (!received.hasGap()) {
      return false;
    }
    final long frontier = received.frontier();
    gapStart = frontier;
    if (frontier >= firstGapEnd) {
      firstGapEnd = frontier + gapLength();
      datagramsAfterGap = 1;
      return true;
    }
    if (end > start && start > previousEnd) {
      gapStart = previousEnd;
      return true;
    }
    return start > frontier && Long.bitCount(++datagramsAfterGap) == 1;
  }

  int gapTermId() {
    return LogBufferDescriptor.computeTermIdFromPosition(gapStart, positionBits, initialTermId);
  }

  int gapTermOffset() {
    return (int) gapStart & (termLength - 1);
  }

  /** A NAK cannot reach beyond the end of its term. */
  int gapLength() {
    return (int) Math.min(received.nextBoundary(gapStart) - gapStart, termLength - gapTermOffset());
  }

  /**
   * Returns true if the stream is stuck. It is called before each datagram of the sender. A stream
   * gets stuck if a forged frame has moved the frontier to a position that the sender does not
   * know, or if lost data cannot be retransmitted.
   */
  boolean isStuck(final long nowNs) {
    if (nowNs - stuckNs >= STUCK_INTERVAL_NS) {
      stuckNs = nowNs;
      stuckIntervals++;
    }
    return stuckIntervals > MAX_STUCK_INTERVALS;
  }

  /** Accepts the leading frames that fit. A retransmission may be longer than the gap it fills. */
  private DatagramDrop fitIntoGap(final DirectBuffer datagram, final int length) {
    final long boundary = received.nextBoundary(start);
    int offset = 0;
    while (offset < length && end < boundary) {
      final long frameLength = Frames.alignedLength(datagram, offset);
      end += frameLength;
      final boolean isPadding = Frames.type(datagram, offset) == DataHeaderFlyweight.HDR_TYPE_PAD;
      offset += isPadding ? HEADER_LENGTH : (int) frameLength;
    }
    acceptedLength = offset;
    if (end > boundary) {
      return DatagramDrop.OVERLAPPING;
    }
    if (received.contains(start)) {
      return DatagramDrop.DUPLICATE;
    }
    return received.hasCapacityAt(start) ? null : DatagramDrop.OVER_LIMIT;
  }

  /**
   * Padding replaces at most one message, which takes a quarter of a term with the smallest MTU.
   * Longer padding could move the reader into a term that the driver has not yet cleaned.
   */
  private int maxExtent() {
    return termLength / 4 + mtu;
  }

  private DatagramDrop reserve() {
    final long sentThrough = end == start ? start : start + acceptedLength;
    if (sentThrough > AeronInternals.overrunPosition(image)) {
      // The driver drops it and counts the overrun, which tells the reader that it lags.
      start = -1;
      end = -1;
      return null;
    }
    return log.reserveThrough(end + HEADER_LENGTH) ? null : DatagramDrop.NO_SPACE;
  }

  private long position(final int termId, final int termOffset) {
    return LogBufferDescriptor.computePosition(termId, termOffset, positionBits, initialTermId);
  }
}
