package io.synod.examples.exchange.engine;

/**
 * Divides the heap for the day's ids and outcomes among the accounts. An account is charged for its
 * {@link Account#history}, and in advance for reducing each open order once and closing it, so that
 * both always succeed.
 *
 * <p>An account may hold twice as many bytes as are still free (Choudhury and Hahne, "Dynamic Queue
 * Length Thresholds for Shared-Memory Packet Switches", 1998). The last third of the pool is only
 * for accounts that hold less than a sixteenth of it. Beyond its share, an account can still reduce
 * its orders. It then borrows from a separate reserve, up to an eighth of what remains there.
 */
final class HistoryQuota {
  /** The most that an order's outcome and the ids of its cancel and of one reduction can take. */
  private static final int PREPAID_BYTES = 240;

  /** The unused ends of the last pages of an {@link IdTable}. */
  private static final int SLACK_BYTES = 2 * PagedMemory.PAGE_LENGTH;

  /** What an order with an id of 16 characters and no label takes. */
  private static final int TYPICAL_BYTES_PER_ID = 48;

  private static final long MAX_BORROWED_BYTES = 16 << 20;

  /** The positions in an {@link IdTable} have 31 bits. */
  private static final long MAX_ACCOUNT_BYTES = Integer.MAX_VALUE - 2 * MAX_BORROWED_BYTES;

  /** The heap has this many parts. One is the reserve, and one holds page tables and headers. */
  private static final int PARTS = 32;

  private static final int POOL_PARTS = PARTS - 2;

  /** The heap that the accounts, the instruments and the open orders leave. */
  long heapBytes;

  /** The most bytes that were ever charged. Their pages are never given back to the heap. */
  long peakBytes;

  private long heldBytes;
  private long borrowedBytes;

  /** The account that held most when it was last charged. It affects only {@link #usedPercent}. */
  private Account largest;

  /** Returns the least value of {@link #heapBytes} that covers the peak. */
  long peakHeapBytes() {
    return peakBytes / POOL_PARTS * PARTS;
  }

  /** Returns by how much {@link #heapBytes} could shrink if the peak is to cause no refusal. */
  long spareHeapBytes() {
    return Math.max(0, heapBytes - peakHeapBytes() / 2 * 3);
  }

  /** Returns true if an account can open an order, or use a further id for one. */
  boolean hasRoom(final Account account) {
    return remainingBytes(account) >= 0;
  }

  /** Returns true if the reserve can pay for the id of a reduction. */
  boolean canBorrow(final Account account) {
    return account.borrowedBytes + PREPAID_BYTES <= maxBorrowedBytes();
  }

  /** Rejected requests may borrow only a quarter, so that they leave room for reductions. */
  boolean canBorrowForRejection(final Account account) {
    return account.borrowedBytes + PREPAID_BYTES <= maxBorrowedBytes() / 4;
  }

  /** Estimates how many more ids an account can use, if no other account uses any. */
  int remainingIds(final Account account) {
    final long meanBytes = account.history.bytes() / Math.max(1, account.history.size());
    return (int) (Math.max(0, remainingBytes(account)) / Math.max(meanBytes, TYPICAL_BYTES_PER_ID));
  }

  /** Returns the use as a percentage of the level from which a busy account is refused. */
  int usedPercent() {
    final long ofPool = 150 * heldBytes / Math.max(1, poolBytes());
    if (largest == null) {
      return (int) ofPool;
    }
    // An account is refused as soon as one more order would not fit, which is just below the level.
    final long ofLargest = hasRoom(largest) ? 100 * largest.heldBytes / MAX_ACCOUNT_BYTES : 100;
    return (int) Math.max(ofPool, ofLargest);
  }

  /** Moves bytes of an account's history to the reserve, or back if the number is negative. */
  void borrow(final Account account, final long bytes) {
    account.borrowedBytes += bytes;
    borrowedBytes += bytes;
    charge(account);
  }

  /** Must be called after an account's history or its number of open orders has changed. */
  void charge(final Account account) {
    final long bytes = account.history.bytes() + (long) account.openOrders * PREPAID_BYTES;
    heldBytes -= account.heldBytes;
    account.heldBytes = bytes == 0 ? 0 : bytes + SLACK_BYTES - account.borrowedBytes;
    heldBytes += account.heldBytes;
    peakBytes = Math.max(peakBytes, heldBytes + borrowedBytes);
    if (largest == null || account.heldBytes > largest.heldBytes) {
      largest = account;
    }
  }

  /** Returns what an account could still take after one more order. */
  private long remainingBytes(final Account account) {
    final long pool = poolBytes();
    final long free = pool - heldBytes;
    final long held = account.heldBytes;
    final long share = Math.min(Math.max(pool / 16 - held, free - pool / 3), (2 * free - held) / 3);
    return Math.min(share, MAX_ACCOUNT_BYTES - held)
        - PREPAID_BYTES
        - (held == 0 ? SLACK_BYTES : 0);
  }

  private long maxBorrowedBytes() {
    return Math.min((heapBytes / PARTS - borrowedBytes) / 8, MAX_BORROWED_BYTES);
  }

  private long poolBytes() {
    return heapBytes / PARTS * POOL_PARTS;
  }
}
