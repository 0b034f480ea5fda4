package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Warms up the JVM of a node. The module synod-warmup implements this service, so an application
 * that needs no warm-up can leave out that module and its libraries.
 */
public interface WarmUpProvider {
  /** Returns the implementation, or nothing if synod-warmup is not on the class or module path. */
  static Optional<WarmUpProvider> find() {
    return ServiceLoader.load(WarmUpProvider.class, WarmUpProvider.class.getClassLoader())
        .findFirst();
  }

  /**
   * Blocks until the warm-up has ended, and logs the outcome.
   *
   * @param config the settings of the real node, with its identity.
   * @param isCancelled returns true if the node is being closed.
   * @param progress receives each line of progress that is logged.
   */
  void run(
      NodeConfig config, NodeLogger logger, BooleanSupplier isCancelled, Consumer<String> progress);
}
