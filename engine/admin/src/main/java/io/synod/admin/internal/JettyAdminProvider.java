package io.synod.admin.internal;

import io.synod.server.internal.admin.AdminProvider;
import io.synod.server.internal.admin.AdminService;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.host.EndpointCheck;
import io.synod.server.internal.runtime.NodeLogger;

/** The service through which synod-server finds this module and starts an {@link AdminServer}. */
public final class JettyAdminProvider implements AdminProvider {
  @Override
  public AdminService start(final NodeConfig config, final NodeLogger log) {
    final String host = config.bindAddress().host();
    return new AdminServer(
        host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
        EndpointCheck.httpPort(config),
        new AdminAccess(
            config.adminToken(), config.ownEndpoint().host(), log::onAdminRequest, log::onWarning));
  }
}
