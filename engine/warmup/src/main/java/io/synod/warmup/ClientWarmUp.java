package io.synod.warmup;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.runtime.NodeLibraries;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.storage.journal.RequiredJvmFlags;
import io.synod.warmup.internal.WarmUp;
import java.time.Duration;

/**
 * Warms up a JVM that runs only clients. A client needs nodes to talk to, so this runs the same
 * temporary cluster as the warm-up of a node, and sends nothing to a real cluster. The JVM needs
 * the flags of a node.
 */
public final class ClientWarmUp {
  private ClientWarmUp() {}

  /**
   * Blocks until the JIT compiler is idle, the timeout has passed or the thread is interrupted, and
   * then calls {@link System#gc()}. A failure of the warm-up is logged and not thrown.
   *
   * @param timeout from 1 millisecond to 30 minutes.
   * @throws IllegalArgumentException if the timeout is out of range.
   * @throws IllegalStateException if the JVM lacks flags that a node needs, or has libraries that
   *     are too old; the message lists them.
   */
  public static void run(final Duration timeout) {
    run(timeout, false);
  }

  /** Like {@link #run}, for clients that use TLS. */
  public static void runWithTls(final Duration timeout) {
    run(timeout, true);
  }

  private static void run(final Duration timeout, final boolean hasTls) {
    NodeLibraries.check();
    RequiredJvmFlags.check();
    // No node starts with these settings. They only select the defaults for the temporary cluster.
    final NodeConfig config =
        NodeConfig.builder()
            .set(NodeSettings.CLUSTER_ID, 1)
            .set(NodeSettings.NODE_ID, 1)
            .set(NodeSettings.MEMBERS, "1=127.0.0.1:1")
            .set(NodeSettings.DATA_DIR, "unused")
            .set(NodeSettings.BOOTSTRAP, true)
            .set(NodeSettings.WARM_UP_TIMEOUT_MS, timeout.toMillis())
            .build();
    try (NodeLogger logger = new NodeLogger()) {
      WarmUp.runForClients(config, hasTls, logger);
    }
  }
}
