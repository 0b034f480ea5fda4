package io.synod.server.internal.statemachine;

import io.synod.api.EventContext;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The memory that holds the unconfirmed replies of all sessions, and its limit.
 *
 * <p>If the replies exceed the limit, the sessions that hold the most lose their oldest replies
 * (max-min fairness). The outcome depends only on the log: the limit comes from the log, and a
 * reply's cost is a function of its length. Eviction never changes which commands were applied.
 */
public final class ReplyCache {
  /** The default limit in bytes. */
  public static final long DEFAULT_LIMIT = 32 << 20;

  /** The smallest limit in bytes. */
  public static final long MIN_LIMIT = 64;

  /** The largest limit in bytes. */
  public static final long MAX_LIMIT = 1L << 36;

  /** Eviction frees this fraction of the limit, so that it does not run after every command. */
  private static final int HEADROOM_DIVISOR = 16;

  /** The first pages are on the heap, so that a small cache needs no direct memory. */
  private static final int HEAP_PAGES = 64;

  private static final int SLAB_LENGTH = 1 << 20;

  /** Reads replies for retries, on the node's thread. */
  final SessionReplies.Reader retryReader = new SessionReplies.Reader();

  /** Reads replies for snapshots, possibly on another thread at the same time. */
  final SessionReplies.Reader scanReader = new SessionReplies.Reader();

  private final List<SessionReplies> sessions = new ArrayList<>();
  private ReplyPage free;
  private ByteBuffer slab;
  private long pages;
  private long limit = DEFAULT_LIMIT;
  private long bytes;

  ReplyCache() {}

  /**
   * Returns the maximum direct memory, in bytes, that the pages of one cache can occupy.
   *
   * @param limit the cache limit in bytes.
   * @param sessions the maximum number of sessions, each of which has up to two partial pages.
   */
  public static long maxMemory(final long limit, final long sessions) {
    // One reply can exceed the limit until its command has been applied.
    return limit + EventContext.MAX_MESSAGE_LENGTH + 2 * sessions * ReplyPage.LENGTH + SLAB_LENGTH;
  }

  /** Returns the limit in bytes that the log has set. */
  public long limit() {
    return limit;
  }

  /** Returns the cost in bytes of all cached replies, at most {@link #limit()} between commands. */
  public long bytes() {
    return bytes;
  }

  static boolean isLimit(final long bytes) {
    return bytes >= MIN_LIMIT && bytes <= MAX_LIMIT;
  }

  void limit(final long newLimit) {
    limit = newLimit;
  }

  /** Returns the memory of all pages, including free ones. */
  long allocatedBytes() {
    return pages * ReplyPage.LENGTH;
  }

  /** Evicts replies if the limit is exceeded, and returns how many. */
  long enforceLimit() {
    return bytes > limit ? evict() : 0;
  }

  /** Adds a session whose next reply is that of command {@code evictedThrough + 1}. */
  SessionReplies open(final long confirmedThrough, final long evictedThrough) {
    final SessionReplies replies = new SessionReplies(this, confirmedThrough, evictedThrough);
    replies.index = sessions.size();
    sessions.add(replies);
    return replies;
  }

  void close(final SessionReplies replies) {
    replies.confirm(Long.MAX_VALUE);
    final SessionReplies last = sessions.remove(sessions.size() - 1);
    if (last != replies) {
      last.index = replies.index;
      sessions.set(last.index, last);
    }
  }

  void charge(final long cost) {
    bytes += cost;
  }

  ReplyPage acquire() {
    final ReplyPage page = free == null ? allocate() : free;
    free = page.next;
    page.next = null;
    page.firstSequence = 0;
    return page;
  }

  void release(final ReplyPage page) {
    page.next = free;
    free = page;
  }

  private long evict() {
    final long share = largestShare(limit - limit / HEADROOM_DIVISOR);
    long evicted = 0;
    for (int i = 0; i < sessions.size(); i++) {
      evicted += sessions.get(i).evictTo(share);
    }
    return evicted;
  }

  /** Finds the largest cap per session with which all sessions together fit the target. */
  private long largestShare(final long target) {
    long low = 0;
    long high = target;
    while (low < high) {
      final long share = (low + high + 1) >>> 1;
      long total = 0;
      for (int i = 0; i < sessions.size(); i++) {
        total += Math.min(share, sessions.get(i).bytes());
      }
      if (total <= target) {
        low = share;
      } else {
        high = share - 1;
      }
    }
    return low;
  }

  private ReplyPage allocate() {
    final long index = pages++ - HEAP_PAGES;
    if (index < 0) {
      return new ReplyPage(new UnsafeBuffer(new byte[ReplyPage.LENGTH]));
    }
    final int offset = (int) (index * ReplyPage.LENGTH % SLAB_LENGTH);
    if (offset == 0) {
      slab = ByteBuffer.allocateDirect(SLAB_LENGTH);
    }
    return new ReplyPage(new UnsafeBuffer(slab, offset, ReplyPage.LENGTH));
  }
}
