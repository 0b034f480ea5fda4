package io.synod.session;

import io.synod.service.SnapshotOutput;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replies of a session that its client has not confirmed: those of an unbroken run of commands.
 * The ring grows to what is needed, and then allocates nothing.
 */
final class KeptReplies {
  private static final int MIN_REPLIES = 8;
  private static final int MIN_BYTES = 256;
  private static final int MAX_BYTES = 1 << 30;
  private static final int LANES = 4;
  private static final VarHandle NUMBERS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[MIN_BYTES]);
  private long[] instances = new long[MIN_REPLIES];
  private long[] starts = new long[MIN_REPLIES];
  private int[] lengths = new int[MIN_REPLIES];
  private boolean[] refusals = new boolean[MIN_REPLIES];
  private long[] hashes = new long[MIN_REPLIES];
  private long hash;

  /** The first reply that is not in the hash yet. */
  private long unhashed;

  private long first;
  private long next;
  private long tail;

  /**
   * Makes an empty ring.
   *
   * @param through the first reply will be that of the command behind this one.
   */
  KeptReplies(final long through) {
    first = through + 1;
    next = first;
    unhashed = first;
  }

  /** Every reply up to this command was let go. */
  long confirmedThrough() {
    return first - 1;
  }

  /** The last command whose reply was added. */
  long appliedThrough() {
    return next - 1;
  }

  boolean holds(final long sequence) {
    return sequence >= first && sequence < next;
  }

  /** Adds the next command's reply, or why it was refused. */
  void add(
      final long instance,
      final boolean isRefusal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    makeRoom(length);
    final int slot = slot(next);
    final long start = start(tail, length, bytes.capacity());
    final int index = (int) start & (bytes.capacity() - 1);
    bytes.putBytes(index, buffer, offset, length);
    instances[slot] = instance;
    starts[slot] = start;
    lengths[slot] = length;
    refusals[slot] = isRefusal;
    tail = start + length;
    next++;
  }

  /** Lets go of replies; of none that is not there yet. */
  void confirm(final long through) {
    final long end = Math.max(first, Math.min(through, next - 1) + 1);
    for (; first < Math.min(end, unhashed); first++) {
      hash -= hashes[slot(first)];
    }
    first = end;
    unhashed = Math.max(unhashed, end);
  }

  /** A hash of all that is kept. Each reply is hashed once at most: most are let go before. */
  long hash() {
    for (; unhashed < next; unhashed++) {
      final long term =
          hashOf(
              isRefusal(unhashed) ? ~unhashed : unhashed,
              instance(unhashed),
              bytes.byteArray(),
              offset(unhashed),
              length(unhashed));
      hashes[slot(unhashed)] = term;
      hash += term;
    }
    return hash;
  }

  long instance(final long sequence) {
    return instances[slot(sequence)];
  }

  /** Whether the command was not applied, and the bytes say why. */
  boolean isRefusal(final long sequence) {
    return refusals[slot(sequence)];
  }

  DirectBuffer buffer() {
    return bytes;
  }

  int offset(final long sequence) {
    return (int) starts[slot(sequence)] & (bytes.capacity() - 1);
  }

  int length(final long sequence) {
    return lengths[slot(sequence)];
  }

  /** Writes a reply's bytes. */
  void write(final long sequence, final SnapshotOutput output) {
    if (length(sequence) > 0) {
      output.write(bytes, offset(sequence), length(sequence));
    }
  }

  private void makeRoom(final int length) {
    if (next - first == lengths.length) {
      growSlots();
    }
    final long head = first == next ? tail : starts[slot(first)];
    if (start(tail, length, bytes.capacity()) + length - head > bytes.capacity()) {
      growBytes(length);
    }
  }

  private void growSlots() {
    final int capacity = 2 * lengths.length;
    final long[] newInstances = new long[capacity];
    final long[] newStarts = new long[capacity];
    final int[] newLengths = new int[capacity];
    final boolean[] newRefusals = new boolean[capacity];
    final long[] newHashes = new long[capacity];
    for (long sequence = first; sequence < next; sequence++) {
      final int to = (int) sequence & (capacity - 1);
      newInstances[to] = instances[slot(sequence)];
      newStarts[to] = starts[slot(sequence)];
      newLengths[to] = lengths[slot(sequence)];
      newRefusals[to] = refusals[slot(sequence)];
      newHashes[to] = hashes[slot(sequence)];
    }
    instances = newInstances;
    starts = newStarts;
    lengths = newLengths;
    refusals = newRefusals;
    hashes = newHashes;
  }

  private void growBytes(final int length) {
    long needed = length;
    for (long sequence = first; sequence < next; sequence++) {
      needed += length(sequence);
    }
    if (2 * needed > MAX_BYTES) {
      throw new IllegalStateException(
          "more bytes of unconfirmed replies than a session may keep: bytes=" + needed);
    }
    final int capacity = BitUtil.findNextPositivePowerOfTwo((int) (2 * needed));
    final UnsafeBuffer wider = new UnsafeBuffer(new byte[capacity]);
    int at = 0;
    for (long sequence = first; sequence < next; sequence++) {
      wider.putBytes(at, bytes, offset(sequence), length(sequence));
      starts[slot(sequence)] = at;
      at += length(sequence);
    }
    tail = at;
    bytes.wrap(wider);
  }

  private static long hashOf(
      final long sequence,
      final long instance,
      final byte[] buffer,
      final int offset,
      final int length) {
    long value = Hash.add(Hash.add(sequence, instance), length);
    int at = 0;
    if (length >= LANES * Long.BYTES) {
      // Side by side: one after the other, each number would wait for the one before.
      long second = 1;
      long third = 2;
      long fourth = 3;
      for (; at + LANES * Long.BYTES <= length; at += LANES * Long.BYTES) {
        value = Hash.add(value, number(buffer, offset + at));
        second = Hash.add(second, number(buffer, offset + at + Long.BYTES));
        third = Hash.add(third, number(buffer, offset + at + 2 * Long.BYTES));
        fourth = Hash.add(fourth, number(buffer, offset + at + 3 * Long.BYTES));
      }
      value = Hash.add(Hash.add(Hash.add(value, second), third), fourth);
    }
    for (; at + Long.BYTES <= length; at += Long.BYTES) {
      value = Hash.add(value, number(buffer, offset + at));
    }
    for (; at < length; at++) {
      value = Hash.add(value, buffer[offset + at]);
    }
    return Hash.mix(value);
  }

  private static long number(final byte[] buffer, final int offset) {
    return (long) NUMBERS.get(buffer, offset);
  }

  private int slot(final long sequence) {
    return (int) sequence & (lengths.length - 1);
  }

  /** Where a reply goes: it is never split at the ring's end. */
  private static long start(final long tail, final int length, final int capacity) {
    final int index = (int) tail & (capacity - 1);
    return index + length > capacity ? tail - index + capacity : tail;
  }
}
