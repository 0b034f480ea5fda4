package io.synod.dist;

import static io.synod.test.Await.await;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.dist.Terminal.Job;
import io.synod.test.TestPorts;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the installation page: unpacks the archive, and runs a secured cluster with the commands
 * that {@code synod init} prints. The runtime has only the modules that the page lists.
 */
@Tag("slow")
@Tag("runbooks")
class OperatorTest {
  private static final Path HOME = Path.of(System.getProperty("synod.dist"));
  private static final Path PAGE =
      Path.of(System.getProperty("synod.project"), "engine/docs/operations/install.md");
  private static final List<String> NODES =
      List.of(TestPorts.endpoint(), TestPorts.endpoint(), "localhost:" + TestPorts.reserve(2));
  private static final String CLUSTER = " 'my cluster/operator/cluster.properties'";
  private static final int TERMINATED = 143;

  @TempDir private Path directory;

  private final List<Job> nodes = new ArrayList<>();

  @AfterEach
  void stopNodes() throws Exception {
    nodes.forEach(node -> node.process().destroy());
    for (final Job node : nodes) {
      node.awaitExit();
    }
  }

  @Test
  void shouldRunASecuredClusterFromTheArchive() throws Exception {
    final Terminal terminal = install();
    final String init = "synod init 'my cluster' --example --hosts " + String.join(",", NODES);
    final List<String> commands =
        terminal
            .run(init + " --set profile=small --set election.timeout.ms=1s")
            .lines()
            .filter(line -> line.startsWith("  synod "))
            .toList();
    assertEquals(NODES.size() + 1, commands.size(), commands.toString());

    // Kubernetes sets the first variable. The second one must override the file.
    terminal.export("SYNOD_PORT", "tcp://10.0.0.1:9000");
    for (int i = 0; i < NODES.size(); i++) {
      final String command = commands.get(i).replaceFirst(" &$", "");
      nodes.add(terminal.start((i == 0 ? "SYNOD_DATA_DIR=other " : "") + "exec" + command));
    }
    awaitSuccess(terminal, commands.get(NODES.size()));
    assertTrue(Files.exists(directory.resolve("other/manifest")));
    assertTrue(Files.exists(directory.resolve("my cluster/data/node-2/manifest")));
    sendCommand(directory.resolve("my cluster/client-app"));

    assertContains("node 3", awaitSuccess(terminal, "synod leader transfer --to 3" + CLUSTER));
    assertContains(
        "lease.ms=100",
        awaitSuccess(terminal, "synod settings set lease.ms=0.1s --config" + CLUSTER));
    assertContains(
        "did you mean SYNOD_MEMBERS?", terminal.run(1, "SYNOD_MEMBER=x synod status" + CLUSTER));

    // The signal reaches the JVM only if the launcher has replaced itself with it.
    for (final Job node : nodes) {
      assertEquals(0, node.process().children().count());
      node.process().destroy();
      assertEquals(TERMINATED, node.awaitExit(), node.output());
      assertFalse(node.output().contains("Exception"), node.output());
      assertFalse(node.output().contains("WARNING:"), node.output());
    }
  }

  /** Unpacks the archive to a path with a space, and puts a chain of links to it on PATH. */
  private Terminal install() throws Exception {
    final Terminal terminal = new Terminal(directory);
    final String jlink =
        Files.readAllLines(PAGE).stream().filter(line -> line.startsWith("jlink ")).findAny().get();
    terminal.run("'" + System.getProperty("java.home") + "/bin/'" + jlink.replace("/opt/", ""));
    terminal.run("mkdir 'o p t' bin && tar -xzf '" + HOME + ".tar.gz' -C 'o p t'");
    terminal.run(
        "ln -s 'o p t/" + HOME.getFileName() + "/bin/synod' link && ln -s ../link bin/synod");
    terminal.export("JAVA_HOME", directory.resolve("jre").toString());
    terminal.export("PATH", directory.resolve("bin") + ":/usr/bin:/bin");
    terminal.export("SYNOD_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    terminal.export("SYNOD_TOOL_OPTS", "-XX:TieredStopAtLevel=1");
    assertFalse(Files.exists(directory.resolve("jre/bin/javac")));
    return terminal;
  }

  /** The exchange answers an empty command with a rejection, after it has been committed. */
  private static void sendCommand(final Path client) throws Exception {
    final Properties cluster = new Properties();
    try (Reader reader = Files.newBufferedReader(client.resolve("cluster.properties"))) {
      cluster.load(reader);
    }
    final ClientContext context =
        new ClientContext()
            .clusterId(Long.parseLong(cluster.getProperty("cluster.id")))
            .ingressEndpoints(NODES.toArray(String[]::new))
            .tls(client);
    try (AsyncClient session = AsyncClient.launch(context)) {
      final UnsafeBuffer empty = new UnsafeBuffer(new byte[0]);
      assertTrue(session.call(empty, 0, 0, Duration.ofSeconds(30)).capacity() > 0);
    }
  }

  /** Repeats a command while the cluster starts or elects a leader, and returns its output. */
  private String awaitSuccess(final Terminal terminal, final String command) {
    final AtomicReference<String> output = new AtomicReference<>();
    await(
        polling(1_000),
        output::get,
        () -> {
          final Job job = terminal.start(command);
          final boolean hasSucceeded = job.awaitExit() == 0;
          output.set(job.output());
          for (final Job node : nodes) {
            assertTrue(hasSucceeded || node.process().isAlive(), node.output());
          }
          return hasSucceeded;
        });
    return output.get();
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
