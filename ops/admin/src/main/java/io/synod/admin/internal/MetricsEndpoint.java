package io.synod.admin.internal;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Answers {@code GET /metrics} in Prometheus's text format, which every scraper understands. Its
 * buffer is reused, so concurrent scrapes are formatted one after another.
 */
final class MetricsEndpoint implements Routes.Handler {
  private static final Map<String, String> HEADERS =
      Map.of("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);

  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

  // The first scrape creates these, so that a node without Prometheus never loads its classes.
  private PrometheusTextFormatWriter writer;
  private NodeMetrics metrics;

  @Override
  public void handle(final AdminExchange exchange) throws IOException {
    exchange.send(new AdminResponse(HttpStatus.OK_200, HEADERS, scrape(exchange.node())));
  }

  @SuppressWarnings(
      "deprecation") // The client that Spring Boot 3.4 selects has only the constructor.
  synchronized byte[] scrape(final AdminSource node) throws IOException {
    if (metrics == null) {
      writer = new PrometheusTextFormatWriter(false);
      metrics = new NodeMetrics(node);
    }
    final List<MetricSnapshot> snapshots = metrics.collect();
    ProcessMetrics.addTo(snapshots);
    buffer.reset();
    writer.write(buffer, new MetricSnapshots(snapshots));
    return buffer.toByteArray();
  }
}
