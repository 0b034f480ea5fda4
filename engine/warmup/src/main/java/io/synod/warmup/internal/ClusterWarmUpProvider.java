package io.synod.warmup.internal;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.WarmUpProvider;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Gives a node its {@link WarmUp}. */
public final class ClusterWarmUpProvider implements WarmUpProvider {
  @Override
  public void run(
      final NodeConfig config,
      final NodeLogger logger,
      final BooleanSupplier isCancelled,
      final Consumer<String> progress) {
    new WarmUp(config, config.tls() != null, logger, progress).supervise(isCancelled);
  }
}
