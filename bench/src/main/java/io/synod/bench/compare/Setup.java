package io.synod.bench.compare;

import java.util.List;
import java.util.Locale;

/**
 * The configuration in which all systems of a comparison are measured.
 *
 * @param isOneJvm true if the nodes and the client share a JVM, and false if each has its own.
 * @param isDurable true if a vote counts only after an fsync.
 * @param length the length of a command in bytes.
 */
record Setup(boolean isOneJvm, boolean isDurable, int length) {
  static final List<Integer> DEFAULT_LENGTHS = List.of(64, 288, 1344);

  Setup withLength(final int other) {
    return new Setup(isOneJvm, isDurable, other);
  }

  /** Returns a name for this setup that is usable in file names. */
  String fileName() {
    return (isOneJvm ? "one-jvm-" : "four-jvms-") + (isDurable ? "durable-" : "") + length;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s, %,d bytes", describeNodes(), length);
  }

  /** Describes everything but the length, which can change while the nodes run. */
  String describeNodes() {
    return (isOneJvm ? "one JVM" : "four JVMs") + (isDurable ? ", DURABLE" : ", REPLICATED");
  }
}
