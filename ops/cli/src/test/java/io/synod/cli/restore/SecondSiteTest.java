package io.synod.cli.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.admin.internal.TestSecrets;
import io.synod.api.ReadConsistency;
import io.synod.cli.CommandRun;
import io.synod.cli.SumCluster;
import io.synod.cli.SumMachine;
import io.synod.client.SynodClient;
import io.synod.net.tls.Identity;
import io.synod.server.MembershipChange;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes in two sites, with TLS and a separate admin address. Nodes 1 to 3 bootstrap the
 * cluster, and all others join it.
 */
@Tag("slow")
class SecondSiteTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int COMMAND_LENGTH = 16_000;

  @TempDir private Path temp;

  private final int port = TestPorts.cluster();
  private SumCluster cluster;
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
  private long sum;

  @AfterEach
  void close() {
    CloseHelper.close(cluster);
  }

  @Test
  void shouldAddASecondSiteMoveThereAndSurviveItsLoss() throws IOException {
    cluster = new SumCluster(1, temp, port, 3);
    cluster.useTls();
    IntStream.rangeClosed(1, 3).forEach(this::start);
    try (SynodClient client = connect(1, 1)) {
      add(client, 1);
      addObservers(4);
      checkStatus(client);
      checkReads(client);

      change(new MembershipChange().promote(4).promote(5).promote(6).remove(1).remove(2).remove(3));
      add(client, 5);
      IntStream.rangeClosed(1, 3).forEach(cluster::stop);

      addObservers(7);
      cluster.stop(9);
      add(client, 5);
      awaitLevel(7, 8);
    }
    checkRestore();
  }

  private void checkStatus(final SynodClient client) {
    add(client, 5);
    awaitLevel(4, 5, 6);
    final CommandRun status = run("status", "--nodes=" + admin(5));
    assertTrue(status.out().contains("instances and last heard the leader"), status.out());
  }

  private void checkReads(final SynodClient client) {
    try (SynodClient reader = SynodClient.connect(cluster.clientContext(5).readOnly(true))) {
      for (int i = 0; i < 5; i++) {
        add(client, 1);
        assertEquals(
            sum, reader.query(command, 0, 1, ReadConsistency.LINEARIZABLE, TIMEOUT).getLong(0));
      }
    }
    cluster.await("node 5 has answered", () -> metric(5, Metric.QUERIES_ANSWERED) > 0);
  }

  /** The nodes keep their certificates, which name the first cluster. */
  private void checkRestore() throws IOException {
    IntStream.rangeClosed(4, 8).forEach(cluster::stop);
    final Path source = Files.move(directory(7), temp.resolve("survivor"));
    Files.move(directory(8), temp.resolve("old-8"));
    for (int id = 7; id <= 8; id++) {
      final Map<String, String> settings = new HashMap<>(cluster.settings(place(id)));
      settings.put("cluster.id", "2");
      settings.put("node.id", Integer.toString(id));
      settings.put("members", "7=" + address(7) + ",8=" + address(8));
      settings.put("data.dir", directory(id).toString());
      settings.put("admin.bind.address", TestSecrets.ADMIN_HOST);
      final Map<String, String> wrong = new HashMap<>(settings);
      wrong.put("node.id", Integer.toString(15 - id));
      final CommandRun refused = restore(source, wrong);
      assertTrue(refused.err().contains("run synod cert issue member"), refused.err());
      final CommandRun restored = restore(source, settings);
      assertEquals(0, restored.exitCode(), restored.err());
      cluster.start(id, settings, Map.of());
    }
    try (SynodClient client = connect(2, 8)) {
      add(client, 5);
    }
  }

  private static CommandRun restore(final Path source, final Map<String, String> settings) {
    final List<String> arguments = new ArrayList<>(List.of("restore", "--from=" + source));
    arguments.add("--application=" + SumMachine.class.getName());
    settings.forEach((name, value) -> arguments.add("--set=" + name + "=" + value));
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  private CommandRun run(final String... arguments) {
    final List<String> all = new ArrayList<>(List.of(arguments));
    all.add("--identity=" + cluster.certificate(Identity.Role.OPERATOR, "olga"));
    return CommandRun.of(all.toArray(String[]::new));
  }

  private String admin(final int id) {
    return address(id).replace("127.0.0.1", TestSecrets.ADMIN_HOST);
  }

  /** Adds three observers. */
  private void addObservers(final int first) {
    for (int id = first; id < first + 3; id++) {
      change(new MembershipChange().addObserver(address(id)));
      start(id);
    }
    awaitLevel(first, first + 1, first + 2);
  }

  private void change(final MembershipChange change) {
    cluster.change(NodeInternals.request(change));
  }

  private void add(final SynodClient client, final int count) {
    command.putLong(0, 1);
    for (int i = 0; i < count; i++) {
      assertEquals(++sum, client.call(command, 0, COMMAND_LENGTH, TIMEOUT).getLong(0));
    }
  }

  private void awaitLevel(final int... ids) {
    cluster.await(
        "the nodes have applied the leader's log",
        () -> {
          final long last =
              cluster.runner(cluster.awaitLeader()).stateHash().join().appliedThrough();
          return IntStream.of(ids).allMatch(id -> metric(id, Metric.APPLIED_INSTANCE) == last);
        });
  }

  private long metric(final int id, final Metric metric) {
    return cluster.runner(id).metric(metric.key(), -1);
  }

  /** A node always starts with the same settings, which name the first cluster. */
  private void start(final int id) {
    final Map<String, String> further = new HashMap<>();
    further.put("admin.bind.address", TestSecrets.ADMIN_HOST);
    further.put("cluster.id", "1");
    further.put("session.timeout.ms", "5m");
    if (id <= 3) {
      further.put("bootstrap", Boolean.toString(!Files.exists(directory(id))));
      cluster.start(id, cluster.settings(id), further);
    } else {
      cluster.start(id, cluster.joinSettings(id, place(id), id <= 6 ? 1 : 4), further);
    }
  }

  private SynodClient connect(final long clusterId, final int id) {
    return SynodClient.connect(cluster.clientContext(place(id)).clusterId(clusterId));
  }

  private Path directory(final int id) {
    return temp.resolve("node-" + id);
  }

  private String address(final int id) {
    return cluster.endpoint(place(id));
  }

  /** Nodes 7 to 9 take the addresses of nodes 1 to 3. */
  private static int place(final int id) {
    return (id - 1) % 6 + 1;
  }
}
