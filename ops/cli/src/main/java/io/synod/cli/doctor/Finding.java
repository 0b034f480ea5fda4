package io.synod.cli.doctor;

/**
 * The result of one check.
 *
 * @param subject the name of the property that was checked.
 * @param found a description of its current state.
 * @param advice the recommended change and its reason, or an empty string if there is none.
 */
record Finding(String subject, Verdict verdict, String found, String advice) {
  /** Whether a change is recommended. */
  enum Verdict {
    /** No change is needed. */
    GOOD("ok"),
    /** The current state adds latency or jitter. */
    CHANGE("change"),
    /** The state cannot be determined on this host. */
    UNKNOWN("?");

    private final String text;

    Verdict(final String text) {
      this.text = text;
    }

    @Override
    public String toString() {
      return text;
    }
  }

  static Finding good(final String subject, final String found) {
    return new Finding(subject, Verdict.GOOD, found, "");
  }

  static Finding change(final String subject, final String found, final String advice) {
    return new Finding(subject, Verdict.CHANGE, found, advice);
  }

  static Finding unknown(final String subject, final String found) {
    return new Finding(subject, Verdict.UNKNOWN, found, "");
  }

  static Finding of(
      final String subject, final boolean isGood, final String found, final String advice) {
    return isGood ? good(subject, found) : change(subject, found, advice);
  }
}
