package io.synod.server.internal.storage.journal;

/**
 * Decodes the 32-bit header that Chronicle Queue writes before each frame. Recovery parses segments
 * itself, because Chronicle's tailer trusts these headers and they may be corrupt.
 */
final class FrameHeader {
  private static final int INCOMPLETE = 1 << 31;
  private static final int METADATA = 1 << 30;
  private static final int FLAGS = INCOMPLETE | METADATA;

  /** Sends a tailer on to the next file. To recovery it is one more header that is not complete. */
  static final int END_OF_FILE = INCOMPLETE | METADATA;

  private FrameHeader() {}

  static boolean isComplete(final int header) {
    return header != 0 && (header & INCOMPLETE) == 0;
  }

  static boolean isCompleteData(final int header) {
    return header != 0 && (header & FLAGS) == 0;
  }

  static boolean isCompleteMetadata(final int header) {
    return (header & FLAGS) == METADATA;
  }

  /** Returns the length of the frame in bytes, without the header. */
  static int length(final int header) {
    return header & ~FLAGS;
  }
}
