package io.synod.bench.jmh;

/**
 * Fails a benchmark that has not done the work that it names. The checks compare counts and never
 * times, so they hold on any host.
 */
final class WorkCheck {
  private WorkCheck() {}

  static void exactly(final long expected, final long counted, final String what) {
    if (counted != expected) {
      throw failure("", expected, counted, what);
    }
  }

  static void atLeast(final long least, final long counted, final String what) {
    if (counted < least) {
      throw failure("at least ", least, counted, what);
    }
  }

  static void atMost(final long most, final long counted, final String what) {
    if (counted > most) {
      throw failure("at most ", most, counted, what);
    }
  }

  private static IllegalStateException failure(
      final String bound, final long expected, final long counted, final String what) {
    return new IllegalStateException(
        "expected " + bound + expected + " " + what + ", but counted " + counted);
  }
}
