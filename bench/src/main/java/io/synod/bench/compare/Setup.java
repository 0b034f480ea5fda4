package io.synod.bench.compare;

import java.util.Locale;

/**
 * The configuration in which all systems of a comparison are measured.
 *
 * @param isDurable true if a vote counts only after an fsync.
 * @param length the length of a command in bytes.
 */
record Setup(boolean isDurable, int length) {
  Setup withLength(final int other) {
    return new Setup(isDurable, other);
  }

  /** Returns a name for this setup that is usable in file names. */
  String fileName() {
    return (isDurable ? "durable-" : "replicated-") + length;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s, %,d bytes", describeNodes(), length);
  }

  /** Describes everything but the length, which can change while the nodes run. */
  String describeNodes() {
    return isDurable ? "DURABLE" : "REPLICATED";
  }
}
