package io.synod.cli.project;

import static io.synod.cli.project.DevDirectory.IDS;

import io.synod.cli.AdminClient;
import io.synod.cli.ChildProcess;
import io.synod.cli.FreePorts;
import io.synod.cli.JvmFlags;
import io.synod.cli.UserException;
import io.synod.cli.status.NodeStatus;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.ClusterMember;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Starts and supervises the three node processes of {@code synod dev}. */
final class DevCluster implements AutoCloseable {
  static final int RESTART_DELAY_S = 5;

  private static final int PORT_STEP = 100;

  static final int MAX_PORT = 0x10000 - 2 * PORT_STEP - ClusterMember.PORTS;

  private static final String HOST = "127.0.0.1";
  private static final int EXIT_CODE_OF_SIGNALS = 128;
  private static final long POLL_INTERVAL_MS = 500;
  private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  private final Map<Integer, ChildProcess> nodes = new TreeMap<>();
  private final Map<Integer, Long> restartTimesNs = new HashMap<>();
  private final DevDirectory directory;
  private final int port;
  private final PrintWriter out;
  private List<String> options;

  /** Checks the ports, so that a conflict is reported before anything is built or deleted. */
  DevCluster(final DevDirectory directory, final int port, final PrintWriter out) {
    this.directory = directory;
    this.port = port;
    this.out = out;
    IDS.forEach(id -> FreePorts.check(HOST, endpoint(id).port(), ClusterMember.PORTS));
  }

  String console() {
    return "http://" + endpoint(1).adminApi() + "/";
  }

  /** Starts the nodes with further options of {@code synod node}, and waits until all are ready. */
  void start(final List<String> options) throws IOException, InterruptedException {
    this.options = options;
    directory.writeSettings(
        String.join(",", IDS.stream().map(id -> id + "=" + endpoint(id)).toList()));
    final boolean isNew = !directory.hasData();
    for (final int id : IDS) {
      launch(id, isNew);
    }
    long reportedNs = System.nanoTime();
    for (final int id : IDS) {
      for (NodeStatus node = status(id); !node.isReady(); node = status(id)) {
        nodes.values().forEach(ChildProcess::checkAlive);
        if (System.nanoTime() - reportedNs > REPORT_INTERVAL_NS) {
          reportedNs = System.nanoTime();
          out.println("Waiting for node " + id + ": " + node.problem() + node.notReadyReason());
        }
        Thread.sleep(POLL_INTERVAL_MS);
      }
    }
  }

  /** Restarts each node that a signal has ended, until an interrupt or the failure of a node. */
  void supervise() throws IOException, InterruptedException {
    while (true) {
      Thread.sleep(POLL_INTERVAL_MS);
      for (final int id : IDS) {
        final Process process = nodes.get(id).process();
        if (process.isAlive()) {
          status(id);
        } else if (process.exitValue() <= EXIT_CODE_OF_SIGNALS) {
          nodes.get(id).checkAlive();
        } else if (!restartTimesNs.containsKey(id)) {
          Files.deleteIfExists(directory.node(id, ".pid"));
          restartTimesNs.put(id, System.nanoTime() + TimeUnit.SECONDS.toNanos(RESTART_DELAY_S));
          out.println("Node " + id + " was killed, and restarts in " + RESTART_DELAY_S + " s.");
        } else if (System.nanoTime() - restartTimesNs.get(id) >= 0) {
          restartTimesNs.remove(id);
          launch(id, false);
          out.println("Node " + id + " is restarting.");
        }
      }
    }
  }

  /** A node that has failed stays up to report why, so its exit code would never tell. */
  private NodeStatus status(final int id) throws InterruptedException {
    final NodeStatus node = NodeStatus.of(AdminClient.PLAIN, endpoint(id).adminApi());
    if (node.answer() == NodeStatus.Answer.RECEIVED && !node.isUp()) {
      throw new UserException(
          "node " + id + " " + node.problem() + "; see " + directory.node(id, ".log"));
    }
    return node;
  }

  private void launch(final int id, final boolean isNew) throws IOException {
    final List<String> arguments = new ArrayList<>(List.of("node"));
    arguments.add(directory.node(id, ".properties").toAbsolutePath().toString());
    arguments.add("--set=bootstrap=" + isNew);
    arguments.addAll(options);
    final ChildProcess node =
        ChildProcess.start(
            "node " + id, directory.node(id, ".log"), JvmFlags.ofSmallNode(), arguments);
    nodes.put(id, node);
    Files.writeString(directory.node(id, ".pid"), node.pid() + "\n");
  }

  private Endpoint endpoint(final int id) {
    return new Endpoint(HOST, port + (id - 1) * PORT_STEP);
  }

  @Override
  public void close() throws IOException {
    nodes.values().forEach(ChildProcess::terminate);
    CloseHelper.closeAll(nodes.values());
    for (final int id : IDS) {
      Files.deleteIfExists(directory.node(id, ".pid"));
    }
  }
}
