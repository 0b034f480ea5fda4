package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.ReadConsistency;
import io.synod.bench.process.ProcessCluster;
import io.synod.cli.AdminClient;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.cli.status.NodeStatus;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.TlsContext;
import io.synod.server.common.Membership;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The three nodes and the archiver of {@link ReleaseUpgradeTest}, each of which runs either {@link
 * Release}. They use the files of the earlier release's {@code synod init} in place.
 */
final class UpgradeHosts extends ProcessCluster {
  static final List<Integer> NODES = List.of(1, 2, 3);
  static final int ARCHIVER = 0;

  /** These turn the feed on and suit a busy machine. All others have each release's default. */
  private static final String SETTINGS =
      " --set feed.max.bytes=268435456 --set idle.strategy=sleep"
          + " --set election.timeout.ms=2s --set session.timeout.ms=120s";

  private final Path directory;
  private final int basePort = TestPorts.cluster();
  private final Map<Integer, Release> installed = new HashMap<>();
  private AdminClient admin;

  UpgradeHosts(final Path directory) {
    this.directory = directory;
  }

  /** Builds the application and generates the cluster's files, both with the earlier release. */
  void init() throws IOException, InterruptedException {
    final Path source = directory.resolve("application/CommandList.java");
    Files.createDirectories(source.getParent());
    try (InputStream text = UpgradeHosts.class.getResourceAsStream("/upgrade/CommandList.java");
        Stream<Path> jars = Files.list(Release.earlierJars())) {
      Files.copy(text, source);
      final String path = jars.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
      assertEquals(
          0,
          ToolProvider.getSystemJavaCompiler()
              .run(null, null, null, "-proc:none", "-cp", path, source.toString()));
    }
    final String hosts = NODES.stream().map(this::address).collect(Collectors.joining(","));
    run(Release.EARLIER, "init " + cluster() + " --hosts " + hosts + SETTINGS);
    admin = new AdminClient(TlsContext.of(cluster().resolve("operator")), null, null);
  }

  Path cluster() {
    return directory.resolve("cluster");
  }

  Path settings(final int id) {
    return cluster().resolve("node-" + id + "/node.properties");
  }

  String address(final int id) {
    return "127.0.0.1:" + (basePort + 100 * (id - 1));
  }

  /** Returns the options that name the application, after a space. */
  String application() {
    return " --class-path " + directory.resolve("application") + " --application CommandList";
  }

  /** Returns the option with which a command runs as the operator, after a space. */
  String operator() {
    return " --identity " + cluster().resolve("operator");
  }

  void startNode(final int id, final Release release, final String options) throws IOException {
    start(id, release, "node " + settings(id) + application() + options);
  }

  void startArchiver(final Release release, final Path archive) throws IOException {
    final Path identity = cluster().resolve("archiver");
    start(ARCHIVER, release, "archive run --to " + archive + " --identity " + identity);
  }

  /** Runs a {@code synod} command that must succeed, and returns its output. */
  String run(final Release release, final String line) throws IOException, InterruptedException {
    final CommandRun result = attempt(release, line);
    assertEquals(0, result.exitCode(), release + " synod " + line + ": " + result.err());
    return result.out();
  }

  /** Runs a {@code synod} command that may fail. */
  CommandRun attempt(final Release release, final String line)
      throws IOException, InterruptedException {
    checkAlive();
    record(release, line);
    final CommandRun result = release.run(List.of(line.split(" ")));
    record(result.out() + result.err());
    return result;
  }

  Membership membership() throws IOException, InterruptedException {
    final List<Endpoint> seeds = NODES.stream().map(this::adminApi).toList();
    return ClusterView.probe(admin, new ClusterFinder(admin, seeds).find().endpoint()).membership();
  }

  long metric(final int id, final Metric metric) throws InterruptedException {
    return NodeStatus.of(admin, adminApi(id)).metric(metric);
  }

  /** Reads the application's list of commands from the leader. */
  List<Long> commands() {
    final List<Long> commands = new ArrayList<>();
    final UnsafeBuffer first = new UnsafeBuffer(new byte[Integer.BYTES]);
    try (SynodClient client =
        SynodClient.connect(ClientContext.load(cluster().resolve("client-app")))) {
      DirectBuffer page;
      do {
        first.putInt(0, commands.size());
        page =
            client.query(
                first, 0, Integer.BYTES, ReadConsistency.LINEARIZABLE, Duration.ofMinutes(1));
        for (int offset = 0; offset < page.capacity(); offset += Long.BYTES) {
          commands.add(page.getLong(offset));
        }
      } while (page.capacity() > 0);
    }
    return commands;
  }

  @Override
  protected ChildProcess launch(final int id, final List<String> arguments) {
    final String name = id == ARCHIVER ? "archiver" : "node-" + id;
    final List<String> command = ChildJvm.after("exec >&2", installed.get(id).command(arguments));
    return ChildProcess.piped(name, directory.resolve(name + ".log"), command);
  }

  private void start(final int id, final Release release, final String line) throws IOException {
    record(release, line + " &");
    installed.put(id, release);
    start(id, line.split(" "));
  }

  private Endpoint adminApi(final int id) {
    return Endpoint.parse(address(id)).adminApi();
  }

  private void record(final Release release, final String line) throws IOException {
    record(LocalTime.now(ZoneOffset.UTC).withNano(0) + " " + release + "$ synod " + line + "\n");
  }

  private void record(final String text) throws IOException {
    Files.writeString(
        directory.resolve("commands.log"),
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
