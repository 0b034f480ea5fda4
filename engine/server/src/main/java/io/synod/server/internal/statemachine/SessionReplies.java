package io.synod.server.internal.statemachine;

import io.synod.codec.snapshot.Outcome;
import java.util.BitSet;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replies of one session that its client has not confirmed, as consecutive records in a list of
 * pages from the {@link ReplyCache}. A record may span pages, but its header never does.
 *
 * <p>A session's applied commands fall into three ranges, oldest first: confirmed, evicted, cached.
 * Of an evicted command one bit remains, which says whether it was rejected.
 */
final class SessionReplies {
  private static final int INSTANCE_OFFSET = 0;

  private static final int LENGTH_OFFSET = 8;
  private static final int OUTCOME_OFFSET = 12;
  private static final int HEADER_LENGTH = 16;
  private static final int ALIGNMENT = 32;

  /**
   * Reads one reply. Reading on within a page needs no search. A search among n pages visits
   * O(log^2 n) of them, whichever command a client chooses to retry.
   */
  static final class Reader {
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private SessionReplies owner;
    private long sequence;
    private ReplyPage page;
    private int offset;
    private long visitedPages;

    long instance() {
      return page.bytes.getLong(offset + INSTANCE_OFFSET);
    }

    Outcome outcome() {
      return Outcome.get(page.bytes.getShort(offset + OUTCOME_OFFSET));
    }

    int length() {
      return page.bytes.getInt(offset + LENGTH_OFFSET);
    }

    /** Copies the payload. A caller that needs only the header saves that work. */
    DirectBuffer payload() {
      final int length = length();
      ReplyPage from = page;
      int fromOffset = offset + HEADER_LENGTH;
      for (int copied = 0; copied < length; from = from.next, fromOffset = 0) {
        final int part = Math.min(length - copied, ReplyPage.LENGTH - fromOffset);
        payload.putBytes(copied, from.bytes, fromOffset, part);
        copied += part;
      }
      return payload;
    }

    /** Returns the number of pages that searches have visited. */
    long visitedPages() {
      return visitedPages;
    }

    private boolean isBefore(final SessionReplies replies, final long target) {
      return owner == replies
          && sequence >= replies.first
          && sequence <= target
          && (page.next == null || page.next.fromSequence > target);
    }

    /** Moves to the first cached record of the page in which the target starts. */
    private void findPage(final SessionReplies replies, final long target) {
      owner = replies;
      for (page = replies.tail; page.fromSequence > target; visitedPages++) {
        final boolean jumps =
            page.jumpNumber() >= replies.head.number && page.jump.fromSequence > target;
        page = jumps ? page.jump : page.previous;
      }
      sequence = page == replies.head ? replies.first : page.firstSequence;
      offset = page == replies.head ? replies.headOffset : page.firstOffset;
    }

    private void seek(final SessionReplies replies, final long target) {
      if (!isBefore(replies, target)) {
        findPage(replies, target);
      }
      for (; sequence < target; sequence++) {
        offset += costOf(length());
      }
    }
  }

  /** The position of this session in the cache's list. */
  int index;

  private final ReplyCache cache;

  /** The first and last page, or null if no reply is cached. The last page is never full. */
  private ReplyPage head;

  private ReplyPage tail;
  private int headOffset;
  private int tailOffset;
  private long bytes;
  private long confirmed;
  private long first;
  private long next;

  /** Bit i is set if command {@code rejectedFrom + i} was rejected and evicted. Null if none is. */
  private BitSet rejected;

  private long rejectedFrom;

  SessionReplies(final ReplyCache cache, final long confirmedThrough, final long evictedThrough) {
    this.cache = cache;
    confirmed = confirmedThrough;
    first = evictedThrough + 1;
    next = first;
  }

  /** Returns the sequence number through which the client has received every reply. */
  long confirmedThrough() {
    return confirmed;
  }

  /** Returns the last command whose reply is not cached, at least {@link #confirmedThrough()}. */
  long evictedThrough() {
    return first - 1;
  }

  /** Returns the last command whose reply was added. */
  long appliedThrough() {
    return next - 1;
  }

  /** Returns the cost of the cached replies in bytes. */
  long bytes() {
    return bytes;
  }

  /** Returns true if the command was applied and not confirmed. Its reply may be evicted. */
  boolean holds(final long sequence) {
    return sequence > confirmed && sequence < next;
  }

  /** Returns true if an evicted, unconfirmed command was rejected and therefore not applied. */
  boolean wasRejected(final long sequence) {
    return rejected != null && rejected.get((int) (sequence - rejectedFrom));
  }

  /** Returns a copy of the evicted rejections, in which bit 0 is the first unconfirmed command. */
  BitSet evictedRejections() {
    return rejected == null
        ? new BitSet(0)
        : rejected.get((int) (confirmed + 1 - rejectedFrom), rejected.length());
  }

  /** Restores the result of {@link #evictedRejections} from a snapshot. */
  void restoreRejections(final BitSet rejections) {
    rejected = rejections.isEmpty() ? null : rejections;
    rejectedFrom = confirmed + 1;
  }

  /** Adds the next command's reply, or the reason why the command was rejected. */
  void add(
      final long instance,
      final Outcome outcome,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (tail == null) {
      head = cache.acquire();
      head.number = 1;
      head.fromSequence = next;
      tail = head;
      headOffset = 0;
      tailOffset = 0;
    }
    if (tail.firstSequence == 0) {
      tail.firstSequence = next;
      tail.firstOffset = tailOffset;
    }
    final UnsafeBuffer header = tail.bytes;
    header.putLong(tailOffset + INSTANCE_OFFSET, instance);
    header.putInt(tailOffset + LENGTH_OFFSET, length);
    header.putShort(tailOffset + OUTCOME_OFFSET, outcome.value());
    tailOffset += HEADER_LENGTH;
    int copied = 0;
    do {
      final int part = Math.min(length - copied, ReplyPage.LENGTH - tailOffset);
      tail.bytes.putBytes(tailOffset, buffer, offset + copied, part);
      copied += part;
      tailOffset = BitUtil.align(tailOffset + part, ALIGNMENT);
      if (tailOffset == ReplyPage.LENGTH) {
        appendPage();
      }
    } while (copied < length);
    next++;
    charge(costOf(length));
  }

  /** Frees the replies up to a command. Commands that were not applied yet are ignored. */
  void confirm(final long through) {
    confirmed = Math.max(confirmed, Math.min(through, next - 1));
    while (first <= confirmed) {
      if (!removeConfirmedPage()) {
        removeFirst();
      }
    }
    if (rejected != null) {
      forgetConfirmedRejections();
    }
  }

  /** Drops the bits of confirmed commands once they are the majority, which keeps copying rare. */
  private void forgetConfirmedRejections() {
    final long obsolete = confirmed + 1 - rejectedFrom;
    if (obsolete >= rejected.length()) {
      rejected = null;
    } else if (obsolete > rejected.length() / 2) {
      rejected = evictedRejections();
      rejectedFrom = confirmed + 1;
    }
  }

  private void rememberRejection(final long sequence) {
    if (rejected == null) {
      rejected = new BitSet();
      rejectedFrom = confirmed + 1;
    }
    rejected.set((int) (sequence - rejectedFrom));
  }

  /** Evicts the oldest replies until at most {@code maxBytes} remain, and returns how many. */
  long evictTo(final long maxBytes) {
    final long before = first;
    while (bytes > maxBytes) {
      if (head.bytes.getShort(headOffset + OUTCOME_OFFSET) == Outcome.REJECTED.value()) {
        rememberRejection(first);
      }
      removeFirst();
    }
    return first - before;
  }

  /** Reads a cached reply for a retry. The result is valid until the cache is next used. */
  Reader read(final long sequence) {
    return read(sequence, cache.retryReader);
  }

  /** Reads a cached reply for a snapshot. */
  Reader scan(final long sequence) {
    return read(sequence, cache.scanReader);
  }

  private Reader read(final long sequence, final Reader reader) {
    reader.seek(this, sequence);
    return reader;
  }

  /** Appends a page while the record of command {@code next} is being written. */
  private void appendPage() {
    final ReplyPage page = cache.acquire();
    page.number = tail.number + 1;
    page.fromSequence = next + 1;
    page.previous = tail;
    page.jump = tail;
    while (page.jumpNumber() >= head.number && page.jump.number > page.jumpNumber()) {
      page.jump = page.jump.jump;
    }
    tail.next = page;
    tail = page;
    tailOffset = 0;
  }

  /** Frees the first page without reading it, if all its replies are confirmed. */
  private boolean removeConfirmedPage() {
    final ReplyPage second = head.next;
    if (second == null || second.firstSequence == 0 || second.firstSequence > confirmed + 1) {
      return false;
    }
    charge(headOffset - ReplyPage.LENGTH - second.firstOffset);
    cache.release(head);
    head = second;
    headOffset = second.firstOffset;
    first = second.firstSequence;
    return true;
  }

  private void removeFirst() {
    final int cost = costOf(head.bytes.getInt(headOffset + LENGTH_OFFSET));
    charge(-cost);
    first++;
    for (headOffset += cost; headOffset >= ReplyPage.LENGTH; headOffset -= ReplyPage.LENGTH) {
      final ReplyPage page = head;
      head = page.next;
      cache.release(page);
    }
    if (first == next) {
      cache.release(head);
      head = null;
      tail = null;
    }
  }

  private void charge(final int cost) {
    bytes += cost;
    cache.charge(cost);
  }

  private static int costOf(final int length) {
    return BitUtil.align(HEADER_LENGTH + length, ALIGNMENT);
  }
}
