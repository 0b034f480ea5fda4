package io.synod.server.internal.node.host;

import java.util.ArrayList;
import java.util.List;

/** Loopback ports that no other test uses, not even one in another JVM that runs meanwhile. */
public final class TestPorts {
  private static final int LOWEST_PORT = 10_000;

  /** The ranges stay reserved until the JVM ends. */
  private static final List<PortRange> RANGES = new ArrayList<>();

  private static int used = PortRange.SIZE;

  private TestPorts() {}

  /** Returns the first of 99 consecutive ports, which suffice for a {@code TestCluster}. */
  public static int reserve() {
    return reserve(PortRange.SIZE);
  }

  /** Returns the first of at most 99 consecutive ports. */
  public static synchronized int reserve(final int count) {
    if (used + count > PortRange.SIZE) {
      RANGES.add(PortRange.reserve(LOWEST_PORT, PortRange.SIZE));
      used = 0;
    }
    used += count;
    return RANGES.get(RANGES.size() - 1).first() + used - count;
  }
}
