package io.synod.admin;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.synod.admin.internal.NodeMetrics;
import io.synod.server.SynodNode;
import io.synod.server.internal.node.host.NodeInternals;

/**
 * Adds the metrics of an embedded node to an application's own Prometheus registry:
 *
 * <pre>{@code
 * PrometheusRegistry.defaultRegistry.register(new SynodCollector(node));
 * }</pre>
 *
 * <p>It collects the same series as the node's {@code /metrics}, except for those of the JVM and
 * the process, and works even with {@code http.port=off}. Any thread may collect, and the node's
 * thread is not involved. The series have no label for the node, so a registry can hold only one
 * collector. Unregister it after closing its node.
 */
public final class SynodCollector implements MultiCollector {
  private final NodeMetrics metrics;

  /** Creates a collector for a node that has been launched. */
  public SynodCollector(final SynodNode node) {
    metrics = new NodeMetrics(NodeInternals.runner(node));
  }

  @Override
  public MetricSnapshots collect() {
    return new MetricSnapshots(metrics.collect());
  }
}
