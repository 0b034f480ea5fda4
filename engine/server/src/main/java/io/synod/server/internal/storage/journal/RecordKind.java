package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.ChosenThroughDecoder;
import io.synod.codec.journal.InstalledDecoder;
import io.synod.codec.journal.LearnedDecoder;
import io.synod.codec.journal.PromiseDecoder;
import io.synod.codec.journal.SegmentHeaderDecoder;
import io.synod.codec.journal.VoteDecoder;

/** The types of journal record. */
public enum RecordKind {
  /** The header at the start of a segment. */
  SEGMENT,
  /** A promise never to accept a lower ballot. */
  PROMISE,
  /** A vote, with its value. */
  VOTE,
  /** A value that another node reported as chosen. */
  LEARNED,
  /** The end of the chosen prefix of the log. */
  CHOSEN,
  /** An installed snapshot. Earlier votes that it covers need not hold the chosen values. */
  INSTALLED,
  /** A type that this version does not know. */
  UNKNOWN;

  /** Whether the record holds the value of an instance. */
  public boolean hasValue() {
    return this == VOTE || this == LEARNED;
  }

  public static RecordKind of(final int templateId) {
    return switch (templateId) {
      case SegmentHeaderDecoder.TEMPLATE_ID -> SEGMENT;
      case PromiseDecoder.TEMPLATE_ID -> PROMISE;
      case VoteDecoder.TEMPLATE_ID -> VOTE;
      case LearnedDecoder.TEMPLATE_ID -> LEARNED;
      case ChosenThroughDecoder.TEMPLATE_ID -> CHOSEN;
      case InstalledDecoder.TEMPLATE_ID -> INSTALLED;
      default -> UNKNOWN;
    };
  }
}
