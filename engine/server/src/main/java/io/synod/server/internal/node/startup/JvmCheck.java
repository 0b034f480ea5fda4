package io.synod.server.internal.node.startup;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * Finds the options of the JVM that endanger a node. An embedded node has no launcher to set them.
 */
public final class JvmCheck {
  /** A full collection of a larger heap can take seconds. */
  private static final long LARGE_HEAP_MIB = 1024;

  private JvmCheck() {}

  /** Returns the value of a {@code -XX} option, if this JVM has that option. */
  public static Optional<String> option(final String name) {
    try {
      return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
          .map(vm -> vm.getVMOption(name).getValue());
    } catch (final IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the warnings about this JVM. Each text follows the node's name. */
  public static List<String> warnings() {
    return warnings(
        Stream.of("UseZGC", "UseShenandoahGC")
            .flatMap(name -> option(name).stream())
            .anyMatch(Boolean::parseBoolean),
        Runtime.getRuntime().maxMemory() >> 20,
        DirectBuffer.SHOULD_BOUNDS_CHECK);
  }

  static List<String> warnings(
      final boolean isConcurrent, final long heapMib, final boolean checksBounds) {
    final List<String> warnings = new ArrayList<>();
    if (!isConcurrent && heapMib > LARGE_HEAP_MIB) {
      warnings.add(
          "has a heap of up to "
              + heapMib
              + " MiB and a stop-the-world collector, which can pause all nodes at once for"
              + " seconds: unless the state machine makes no garbage, use -XX:+UseZGC");
    }
    if (!checksBounds) {
      warnings.add(
          "runs without Agrona's bounds checks, so a malformed command can make a callback read"
              + " the data of other clients: remove -D"
              + DirectBuffer.DISABLE_BOUNDS_CHECKS_PROP_NAME);
    }
    return warnings;
  }
}
