package io.synod.server.internal.statemachine;

import java.io.IOError;
import java.lang.ref.Reference;
import java.util.ServiceConfigurationError;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the errors that lie in one JVM from those that a request causes on every node. A replay
 * might not repeat the former, so they must not become the outcome of a command.
 */
final class LocalFaults {
  /**
   * Memory is exhausted if less than this fraction of it is free. A growing table may then fail,
   * and the remedy is more memory. A state within its declared limit leaves a fifth of the heap.
   */
  private static final int RESERVE_DIVISOR = 6;

  /** No collector treats an array of this length as a large object. */
  private static final int PROBE_LENGTH = 64 << 10;

  // Only the message of an OutOfMemoryError says which memory has run out.
  private static final Pattern NATIVE = Pattern.compile("Metaspace|class space|native|Map failed");
  private static final Pattern DIRECT =
      Pattern.compile("direct buffer memory \\(allocated: (\\d{1,18}), limit: (\\d{1,18})");

  private LocalFaults() {}

  static boolean isLocal(final Throwable thrown) {
    if (thrown instanceof OutOfMemoryError) {
      return isHeapExhausted() || isOtherMemoryExhausted(String.valueOf(thrown.getMessage()));
    }
    return thrown instanceof LinkageError
        || thrown instanceof ServiceConfigurationError
        || thrown instanceof IOError
        || (thrown instanceof VirtualMachineError && !(thrown instanceof StackOverflowError));
  }

  private static boolean isOtherMemoryExhausted(final String message) {
    final Matcher direct = DIRECT.matcher(message);
    if (direct.find()) {
      final long limit = Long.parseLong(direct.group(2));
      return limit - Long.parseLong(direct.group(1)) < limit / RESERVE_DIVISOR;
    }
    return NATIVE.matcher(message).find();
  }

  /**
   * The JVM does not report the length of a failed allocation. If a reserve can still be allocated,
   * the call has asked for an unreasonable amount, as after a false length in a command.
   */
  @SuppressWarnings("ReachabilityFenceUsage") // The fence only keeps the allocation.
  private static boolean isHeapExhausted() {
    final Runtime runtime = Runtime.getRuntime();
    if (runtime.totalMemory() - runtime.freeMemory() < runtime.maxMemory() / 2) {
      return false;
    }
    try {
      final int arrays = (int) (runtime.maxMemory() / RESERVE_DIVISOR / PROBE_LENGTH);
      Reference.reachabilityFence(new byte[arrays][PROBE_LENGTH]);
      return false;
    } catch (final OutOfMemoryError e) {
      return true;
    }
  }
}
