package io.synod.cli;

import io.synod.api.StateMachine;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.InProcessCluster;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Nodes that run a {@link SumMachine} on threads of their own, for commands to work on. */
public final class SumCluster extends InProcessCluster {
  public static final int PORTS_PER_NODE = 100;

  /** Configures the first servers, but starts none. */
  public SumCluster(final long clusterId, final Path directory, final int port, final int size) {
    this(clusterId, directory, port, Collections.nCopies(size, "server"));
  }

  /** Configures the first members with the given roles. */
  public SumCluster(
      final long clusterId, final Path directory, final int port, final List<String> roles) {
    super(Mode.OWN_THREADS, clusterId, directory, port, PORTS_PER_NODE, roles);
  }

  /** Starts a node with its {@link #settings} or {@link #joinSettings}, and further ones. */
  public void start(
      final int id, final Map<String, String> required, final Map<String, String> further) {
    start(id, required, further, new SumMachine());
  }

  /** Starts a node with another state machine. */
  public void start(
      final int id,
      final Map<String, String> required,
      final Map<String, String> further,
      final StateMachine machine) {
    final NodeConfig.Builder builder =
        NodeConfig.builder()
            .set("idle.strategy", "back-off")
            .set("segment.length", "8MiB")
            .set("term.length", "1MiB");
    required.forEach(builder::set);
    further.forEach(builder::set);
    launch(id, builder.build(), machine);
  }
}
