package io.synod.net.protocol;

/**
 * Bounds the memory by which a group of {@link ByteQueue}s grows. A budget may be a share of a
 * larger one, so that one principal cannot use up the memory of all.
 */
public final class BufferBudget {
  private final long limit;
  private final BufferBudget total;
  private long used;

  /** Creates a budget of {@code limit} bytes. {@code total} is null unless this is a share. */
  public BufferBudget(final long limit, final BufferBudget total) {
    this.limit = limit;
    this.total = total;
  }

  /** Returns a budget without a limit, for queues that their owner bounds by other means. */
  public static BufferBudget unlimited() {
    return new BufferBudget(Long.MAX_VALUE, null);
  }

  /** Returns the bytes in use. */
  public long used() {
    return used;
  }

  /** Returns true if this many more bytes stay within the limit. */
  public boolean allows(final long bytes) {
    return used + bytes <= limit && (total == null || total.allows(bytes));
  }

  /** Returns true if this many more bytes stay within half of the limit. */
  public boolean isAmpleFor(final long bytes) {
    return used + bytes <= limit / 2 && (total == null || total.isAmpleFor(bytes));
  }

  void add(final long bytes) {
    used += bytes;
    if (total != null) {
      total.add(bytes);
    }
  }
}
