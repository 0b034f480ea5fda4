package io.synod.server.internal.runtime;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.regex.Pattern;

/** Prepares the child processes in which the same state machine runs for a comparison. */
public final class ComparedJvm {
  /** Agents and recordings would clash over a port or a file. A child has no terminal. */
  private static final Pattern NOT_INHERITED =
      Pattern.compile("-(agent|javaagent|Xrunjdwp|XX:StartFlightRecording|Dsynod\\.terminal).*");

  private static final int HASHES = 1009;

  private ComparedJvm() {}

  /** Returns the flags of this JVM that a child should have too. */
  public static List<String> inheritedFlags() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(flag -> !NOT_INHERITED.matcher(flag).matches())
        .toList();
  }

  /**
   * The JVM generates the same sequence of identity hash codes in every run, so each child calls
   * this to skip a different number of them.
   */
  public static void varyIdentityHashes(final int childNumber) {
    for (int i = childNumber * HASHES; i > 0; i--) {
      System.identityHashCode(new Object());
    }
  }
}
