package io.synod.client.internal.core;

/** The negative results of offering a command or query. {@code SynodClient} documents them. */
public final class OfferResult {
  public static final long NOT_CONNECTED = -1;
  public static final long BACK_PRESSURED = -2;
  public static final long WINDOW_FULL = -3;

  private OfferResult() {}

  /** Describes a negative result. */
  public static String describe(final long result) {
    if (result == NOT_CONNECTED) {
      return "no leader is connected";
    } else if (result == BACK_PRESSURED) {
      return "the leader is applying back pressure";
    } else if (result == WINDOW_FULL) {
      return "too many commands are in flight";
    }
    throw new IllegalArgumentException("not a negative result of offer: " + result);
  }
}
