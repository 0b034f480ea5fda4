package io.synod.bench.jmh;

import io.synod.api.ReadConsistency;
import io.synod.cli.internal.process.LoopbackCluster;
import io.synod.client.SynodClient;
import io.synod.examples.echo.EchoMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.host.InProcessCluster;
import io.synod.server.internal.host.InProcessCluster.Mode;
import io.synod.server.internal.metrics.Metric;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Three complete nodes and a client that all run on the caller's thread. They use UDP, journals on
 * disk, sessions and the echo service.
 */
public final class InvokedCluster implements AutoCloseable {
  private static final int NODES = 3;
  private static final int MTU = LoopbackCluster.MTU;
  private static final int LOWEST_PORT = 10_000;
  private static final int COMMAND_LENGTH = 64;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
  private final InProcessCluster cluster;
  private SynodClient client;
  private long replied;
  private long answered;

  /**
   * Starts the nodes and the client, and waits for a leader.
   *
   * @param settings overrides for every node.
   */
  public InvokedCluster(final Map<String, String> settings) {
    final Path parent = Path.of(System.getProperty("java.io.tmpdir"));
    cluster =
        InProcessCluster.temporary(Mode.CALLER_THREAD, parent, "bench", LOWEST_PORT, NODES, NODES);
    try {
      for (int id = 1; id <= NODES; id++) {
        final NodeConfig.Builder builder = NodeConfig.builder();
        builder.set("bootstrap", "true").set("http.port", "off").set("mtu", Integer.toString(MTU));
        cluster.settings(id).forEach(builder::set);
        settings.forEach(builder::set);
        cluster.launch(id, builder.build(), new EchoMachine());
      }
      client =
          cluster.connect(
              cluster
                  .clientContext(1, 2, 3)
                  .replyListener((sequence, instance, buffer, offset, length) -> replied = sequence)
                  .queryListener((number, instance, buffer, offset, length) -> answered = number));
      cluster.await("a connection", client::isConnected);
      CostProfiler.watch(this::costs);
    } catch (final RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Sends {@code count} commands of 64 bytes without waiting between them, and polls until all
   * replies have arrived. Returns the sequence number of the last command.
   */
  public long commands(final int count) {
    long last = 0;
    for (int i = 0; i < count; i++) {
      last = client.offer(command, 0, COMMAND_LENGTH);
      while (last < 0) {
        cluster.doWork();
        last = client.offer(command, 0, COMMAND_LENGTH);
      }
    }
    while (replied < last) {
      cluster.doWork();
    }
    return last;
  }

  /** Sends a query of 64 bytes, polls until its result arrives, and returns its number. */
  public long query(final ReadConsistency kind) {
    long number = client.offerQuery(command, 0, COMMAND_LENGTH, kind);
    while (number < 0) {
      cluster.doWork();
      number = client.offerQuery(command, 0, COMMAND_LENGTH, kind);
    }
    while (answered < number) {
      cluster.doWork();
    }
    return number;
  }

  /** Stops the client and the nodes, and deletes their data. */
  @Override
  public void close() {
    if (client != null) {
      // JMH reads the costs after the teardown, so keep the final values.
      final Map<String, Long> last = costs();
      CostProfiler.watch(() -> last);
    }
    cluster.close();
  }

  /** Sums the costs of all nodes, so that it does not matter which one is the leader. */
  private Map<String, Long> costs() {
    final Map<String, Long> costs = new HashMap<>();
    for (int id = 1; id <= NODES; id++) {
      final Map<String, Long> metrics = cluster.runner(id).metrics();
      costs.merge("accepts", metrics.get(Metric.BATCHES_PROPOSED.key()), Long::sum);
      costs.merge("accepts", metrics.get(Metric.ACCEPTS_RESENT.key()), Long::sum);
      costs.merge("bytes.sent", metrics.get(Metric.PEER_SENT_BYTES.key()), Long::sum);
      costs.merge("bytes.journaled", metrics.get(Metric.JOURNAL_WRITTEN_BYTES.key()), Long::sum);
    }
    return costs;
  }
}
