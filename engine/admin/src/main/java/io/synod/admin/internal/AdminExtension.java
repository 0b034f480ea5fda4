package io.synod.admin.internal;

/**
 * Adds routes to every node's {@link AdminServer}. Implementations are found with {@link
 * java.util.ServiceLoader}; the module synod-console serves its files this way.
 */
public interface AdminExtension {
  /** Called once for each server, before it starts listening. */
  void addRoutes(Routes routes);
}
