package io.synod.verification.modelcheck;

/**
 * Encodes an input to a node as an int: either the number of a message that arrives, or one of the
 * negative constants. Any input may be combined with a crash.
 */
final class Input {
  /** The node runs a duty cycle. */
  static final int RUN = -1;

  /** Every record becomes durable. */
  static final int SYNC = -2;

  /** The node starts a campaign. */
  static final int CAMPAIGN = -3;

  /** A client's value is proposed. */
  static final int PROPOSE = -4;

  /** The node's clock advances past the retry interval. */
  static final int TICK = -5;

  /** No input. This is used only in combination with a crash. */
  static final int NOTHING = -6;

  /** The leader proposes the configuration change. */
  static final int CHANGE = -7;

  /** The maximum number of records that a crash loses in one step. */
  static final int MAX_LOST = 3;

  private static final int OWN = 8;
  private static final int STRUCK_SHIFT = 24;

  private Input() {}

  /**
   * Combines an input with a crash before the next fsync. The node loses {@code lost} records and
   * restarts.
   */
  static int struck(final int input, final int lost) {
    return (input + OWN) | ((lost + 1) << STRUCK_SHIFT);
  }

  static boolean isStruck(final int input) {
    return input >= 1 << STRUCK_SHIFT;
  }

  /** Returns the input without its crash, if it has one. */
  static int plain(final int input) {
    return isStruck(input) ? (input & ((1 << STRUCK_SHIFT) - 1)) - OWN : input;
  }

  /** Returns a dense index for an input, starting at 0. */
  static int index(final int input) {
    final int variant = isStruck(input) ? lost(input) + 1 : 0;
    return (plain(input) + OWN) * (MAX_LOST + 2) + variant;
  }

  static int atIndex(final int index) {
    final int plain = index / (MAX_LOST + 2) - OWN;
    final int variant = index % (MAX_LOST + 2);
    return variant == 0 ? plain : struck(plain, variant - 1);
  }

  static int lost(final int struck) {
    return (struck >>> STRUCK_SHIFT) - 1;
  }

  static String text(final int input) {
    final String text =
        switch (plain(input)) {
          case RUN -> "runs a duty cycle";
          case SYNC -> "syncs its records to disk";
          case CAMPAIGN -> "starts a campaign";
          case PROPOSE -> "is given a client's value";
          case CHANGE -> "proposes the configuration change";
          case TICK -> "waits for one retry interval";
          case NOTHING -> "does nothing";
          default -> "receives message " + plain(input);
        };
    return isStruck(input) ? text + ", " + crashText(input) : text;
  }

  static String crashText(final int struck) {
    return "crashes, loses its newest records (" + lost(struck) + ") and restarts";
  }
}
