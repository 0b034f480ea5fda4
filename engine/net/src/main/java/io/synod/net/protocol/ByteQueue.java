package io.synod.net.protocol;

import java.nio.ByteBuffer;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A queue of contiguous bytes that grows on demand and keeps its capacity, so that it allocates
 * nothing in the steady state. It charges its growth to a budget, which its owner must check first.
 */
public final class ByteQueue {
  /** The capacity in bytes that is not charged to the budget. */
  public static final int FREE_CAPACITY = 512;

  private static final byte[] EMPTY = {};

  private final UnsafeBuffer buffer = new UnsafeBuffer(EMPTY);
  private ByteBuffer view;
  private BufferBudget budget;
  private int head;
  private int tail;

  public ByteQueue(final BufferBudget budget) {
    this.budget = budget;
  }

  /** Returns the number of queued bytes. */
  public int size() {
    return tail - head;
  }

  public boolean isEmpty() {
    return head == tail;
  }

  public BufferBudget budget() {
    return budget;
  }

  /** Charges the queue's capacity to another budget from now on. */
  public void moveTo(final BufferBudget next) {
    budget.add(-charge(buffer.capacity()));
    budget = next;
    budget.add(charge(buffer.capacity()));
  }

  /** Returns the bytes that the budget would be charged if this many were appended. */
  public int growthFor(final int length) {
    return length <= room() ? 0 : charge(capacityFor(length)) - charge(buffer.capacity());
  }

  /** Gives back the memory of an empty queue. */
  public void trim() {
    if (isEmpty() && buffer.capacity() > FREE_CAPACITY) {
      budget.add(-charge(buffer.capacity()));
      buffer.wrap(EMPTY);
      view = null;
    }
  }

  /** Returns the number of bytes that can be appended without growing. */
  int room() {
    return buffer.capacity() - size();
  }

  /** Returns the buffer in which the queued bytes start at {@link #head}. */
  public UnsafeBuffer buffer() {
    return buffer;
  }

  public int head() {
    return head;
  }

  /** Returns a view of the first queued bytes, at most {@code maxLength}. There must be some. */
  public ByteBuffer view(final int maxLength) {
    return view.limit(head + Math.min(size(), maxLength)).position(head);
  }

  /** Makes room for this many more bytes after the queued ones. */
  void reserve(final int length) {
    if (length <= buffer.capacity() - tail) {
      return;
    }
    final byte[] source = buffer.byteArray();
    if (length > room()) {
      budget.add(growthFor(length));
      view = ByteBuffer.allocate(capacityFor(length));
      buffer.wrap(view.array());
    }
    System.arraycopy(source, head, buffer.byteArray(), 0, size());
    tail = size();
    head = 0;
  }

  /** Appends bytes that the caller must write, and returns their offset in {@link #buffer}. */
  public int claim(final int length) {
    reserve(length);
    tail += length;
    return tail - length;
  }

  void append(final DirectBuffer source, final int offset, final int length) {
    buffer.putBytes(claim(length), source, offset, length);
  }

  /** Removes the first bytes. They stay readable until the next call that appends or trims. */
  public void remove(final int length) {
    head += length;
    if (head == tail) {
      head = 0;
      tail = 0;
    }
  }

  private int capacityFor(final int length) {
    return Math.max(FREE_CAPACITY, BitUtil.findNextPositivePowerOfTwo(size() + length));
  }

  private static int charge(final int capacity) {
    return Math.max(0, capacity - FREE_CAPACITY);
  }
}
