package io.synod.examples.exchange.cli;

import io.synod.examples.exchange.fix.FixGateway;
import io.synod.examples.exchange.fix.GatewaySettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a {@link FixGateway} until the process is stopped. */
@Command(
    name = "gateway",
    sortOptions = false,
    description = "Accept orders over FIX 4.4, and print the settings for a FIX client.")
final class GatewayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ExchangeOptions cluster;

  @Option(
      names = "--store",
      paramLabel = "DIR",
      required = true,
      description = "The directory for sequence numbers and sent messages.")
  private Path store;

  @Option(
      names = "--sessions",
      paramLabel = "FILE",
      description =
          "QuickFIX settings with one session for each account (default: the session CLIENT, for a"
              + " cluster without TLS).")
  private Path sessions;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The TCP port, or 0 for any free port (default: 9880).")
  private Integer port;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A default for all sessions, such as CancelOnDisconnect=Y.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Override
  public Integer call() throws InterruptedException {
    final FixGateway gateway;
    try {
      gateway = FixGateway.start(settings(), store, cluster::baseContext);
    } catch (final IOException e) {
      throw new IllegalStateException("cannot start the gateway: " + e, e);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(gateway::close));
    spec.commandLine().getOut().println(gateway.clientSettings());
    new CountDownLatch(1).await();
    return 0;
  }

  private GatewaySettings settings() throws IOException {
    final GatewaySettings settings =
        sessions == null ? new GatewaySettings() : GatewaySettings.load(sessions);
    overrides.forEach(settings::set);
    if (port != null) {
      settings.set(GatewaySettings.PORT, port);
    }
    return sessions == null ? settings.session("CLIENT", Map.of()) : settings;
  }
}
