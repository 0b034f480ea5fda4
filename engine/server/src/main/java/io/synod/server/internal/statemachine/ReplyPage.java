package io.synod.server.internal.statemachine;

import org.agrona.concurrent.UnsafeBuffer;

/** A page of the {@link ReplyCache}. It is on the free list or in the list of one session. */
final class ReplyPage {
  static final int LENGTH = 4096;

  final UnsafeBuffer bytes;
  ReplyPage next;

  /** The position in the session's list. The first page of an empty session has number 1. */
  long number;

  /** The page before this one. Like {@link #jump}, it is stale once that page has been freed. */
  ReplyPage previous;

  /** The page at {@link #jumpNumber()}. As in a Fenwick tree, these links shorten a search. */
  ReplyPage jump;

  /** The sequence of the first record that starts in this page or a later one. */
  long fromSequence;

  /** The sequence of the first record that starts in this page, or 0 if none does. */
  long firstSequence;

  int firstOffset;

  ReplyPage(final UnsafeBuffer bytes) {
    this.bytes = bytes;
  }

  long jumpNumber() {
    return number - Long.lowestOneBit(number);
  }
}
