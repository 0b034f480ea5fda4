package io.synod.admin.internal;

import io.synod.server.internal.node.config.NodeConfig;
import io.synod.server.internal.node.runtime.NodeLogger;
import io.synod.server.internal.observe.admin.AdminProvider;
import io.synod.server.internal.observe.admin.AdminService;

/** The service through which synod-server finds this module and starts an {@link AdminServer}. */
public final class JettyAdminProvider implements AdminProvider {
  @Override
  public void check(final NodeConfig config) {
    AdminSettings.adminAddress(config);
  }

  @Override
  public AdminService start(final NodeConfig config, final NodeLogger logger) {
    return new AdminServer(AdminSettings.of(config), logger::onAdminRequest, logger::onWarning);
  }
}
