package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.storage.datadir.StoredMembership;
import java.util.BitSet;
import net.openhft.affinity.Affinity;

/** Pins a node's thread to the core that the setting {@code cpu} names, if it names one. */
final class CorePinning {
  private CorePinning() {}

  /**
   * Checks the core, and leaves the calling thread's affinity as it was.
   *
   * @throws IllegalStateException if the core is not available.
   */
  static void check(final NodeConfig config) {
    if (config.cpu() >= 0) {
      final BitSet allowedCores = Affinity.getAffinity();
      pin(config);
      Affinity.setAffinity(allowedCores);
    }
  }

  /** Runs the start of a node, and then pins the calling thread. */
  static void pinAfter(final Runnable start, final NodeConfig config, final NodeLogger logger) {
    // The core is checked before anything is written, so a failed start can be repeated.
    final BitSet allowedCores = config.cpu() < 0 ? null : Affinity.getAffinity();
    if (allowedCores == null || !tryPin(config, logger)) {
      start.run();
      return;
    }
    // New threads inherit the affinity, and the journal and the driver must not share this core.
    Affinity.setAffinity(allowedCores);
    start.run();
    Affinity.setAffinity(config.cpu());
  }

  /** A node that has run before starts unpinned if the host has lost its core. */
  private static boolean tryPin(final NodeConfig config, final NodeLogger logger) {
    try {
      pin(config);
      return true;
    } catch (final IllegalStateException e) {
      if (!StoredMembership.exists(config.dataDirectory())) {
        throw e;
      }
      logger.onWarning("runs unpinned: " + e.getMessage());
      return false;
    }
  }

  private static void pin(final NodeConfig config) {
    final int cpu = config.cpu();
    RuntimeException reason = null;
    try {
      Affinity.setAffinity(cpu);
    } catch (final RuntimeException e) {
      reason = e;
    }
    if (Affinity.getAffinity().cardinality() != 1 || !Affinity.getAffinity().get(cpu)) {
      throw new IllegalStateException(
          "cannot pin node "
              + config.nodeId()
              + " to cpu="
              + cpu
              + " (cores are counted from 0, and this process may use "
              + Runtime.getRuntime().availableProcessors()
              + "); choose another core, or set cpu=-1",
          reason);
    }
  }
}
