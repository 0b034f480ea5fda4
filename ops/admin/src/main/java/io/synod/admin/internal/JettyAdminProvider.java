package io.synod.admin.internal;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.admin.AdminProvider;
import io.synod.server.internal.node.admin.AdminService;
import io.synod.server.internal.runtime.LibraryVersion;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.List;
import java.util.function.Consumer;

/** The service through which synod-server finds this module and starts an {@link AdminServer}. */
public final class JettyAdminProvider implements AdminProvider {
  @Override
  public boolean checkLibraries(final Consumer<String> warnings) {
    final String http =
        LibraryVersion.problem(
            List.of(
                jetty("server"),
                jetty("http"),
                jetty("io"),
                jetty("util"),
                LibraryVersion.of("Gson", "com.google.code.gson:gson", "2.10")));
    final String metrics =
        LibraryVersion.problem(
            List.of(
                LibraryVersion.of(
                    "Prometheus", "io.prometheus:prometheus-metrics-model", "1.3.5")));
    if (!http.isEmpty()) {
      warnings.accept("runs as with http.port=off, without admin API or metrics, because " + http);
    } else if (!metrics.isEmpty()) {
      warnings.accept("may be unable to serve /metrics, because " + metrics);
    }
    return http.isEmpty();
  }

  @Override
  public void check(final NodeConfig config) {
    AdminSettings.adminAddress(config);
  }

  @Override
  public AdminService start(final NodeConfig config, final NodeLogger logger) {
    return new AdminServer(AdminSettings.of(config), logger::onAdminRequest, logger::onWarning);
  }

  private static LibraryVersion jetty(final String part) {
    return LibraryVersion.of("Jetty", "org.eclipse.jetty:jetty-" + part, "12.0");
  }
}
