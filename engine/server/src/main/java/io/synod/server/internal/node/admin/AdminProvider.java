package io.synod.server.internal.node.admin;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * Starts a node's HTTP server. The module synod-admin implements this service, so an application
 * that needs no HTTP can leave out that module and its libraries.
 */
public interface AdminProvider {
  /** Returns the implementation, or nothing if synod-admin is not on the class or module path. */
  static Optional<AdminProvider> find() {
    return ServiceLoader.load(AdminProvider.class, AdminProvider.class.getClassLoader())
        .findFirst();
  }

  /** Warns of libraries that are too old, and returns false if the server cannot run at all. */
  boolean checkLibraries(Consumer<String> warnings);

  /**
   * Checks {@code admin.bind.address} without changing anything.
   *
   * @throws IllegalArgumentException with the cause and the remedy.
   */
  void check(NodeConfig config);

  /**
   * Starts listening. Until {@link AdminService#serve} is called, the server reports that the node
   * is starting.
   *
   * @throws IllegalStateException if a port is in use or an address is not local.
   */
  AdminService start(NodeConfig config, NodeLogger logger);
}
