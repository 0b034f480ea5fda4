package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.protocol.Messages;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The unacknowledged execution reports of one account, in a ring buffer. They are part of the
 * replicated state, so a client can fetch them from any later leader.
 */
final class ReportRing {
  private UnsafeBuffer ring = new UnsafeBuffer(new byte[0]);
  private int capacity;
  private long firstSequence = 1;
  private long lastSequence;

  /** The slot of the first report. An empty log starts again at slot 0, which is in the cache. */
  private int firstSlot;

  /** Makes room for the given number of reports, which must not decrease. */
  void reserve(final int reports) {
    final UnsafeBuffer larger = new UnsafeBuffer(new byte[reports * Messages.REPORT_LENGTH]);
    for (long sequence = firstSequence; sequence <= lastSequence; sequence++) {
      final int offset = (int) (sequence - firstSequence) * Messages.REPORT_LENGTH;
      larger.putBytes(offset, ring, offset(sequence), Messages.REPORT_LENGTH);
    }
    ring = larger;
    capacity = reports;
    firstSlot = 0;
  }

  /** Sets the state from a snapshot. The caller then fills in the reports. */
  void restore(final long first, final long last) {
    firstSequence = first;
    lastSequence = last;
  }

  long firstSequence() {
    return firstSequence;
  }

  long lastSequence() {
    return lastSequence;
  }

  int size() {
    return (int) (lastSequence - firstSequence + 1);
  }

  UnsafeBuffer buffer() {
    return ring;
  }

  /** Returns the position of a report in {@link #buffer()}. */
  int offset(final long sequence) {
    final int slot = firstSlot + (int) (sequence - firstSequence);
    return (slot < capacity ? slot : slot - capacity) * Messages.REPORT_LENGTH;
  }

  /** Returns the offset at which the caller encodes the next report before it commits it. */
  int claim() {
    if (size() == capacity) {
      // Stopping the node is better than overwriting a report. See Account for the bound.
      throw new IllegalStateException("the report log is full: capacity=" + capacity);
    }
    return offset(lastSequence + 1);
  }

  void commit() {
    lastSequence++;
  }

  /** Discards the reports up to and including a sequence, which is at most the last one. */
  void acknowledge(final long sequence) {
    if (sequence >= firstSequence) {
      firstSlot = sequence == lastSequence ? 0 : offset(sequence + 1) / Messages.REPORT_LENGTH;
      firstSequence = sequence + 1;
    }
  }
}
