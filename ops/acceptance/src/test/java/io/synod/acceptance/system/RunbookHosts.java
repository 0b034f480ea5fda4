package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.process.ProcessCluster;
import io.synod.cli.AdminClient;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.TlsContext;
import io.synod.server.common.Membership;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * The hosts on which {@link RunbookTest} executes commands. They have the settings and certificates
 * of {@code synod init}. An address such as 10.0.0.1:9000 stands for 127.0.0.1 and a free port, and
 * /etc and /var for directories of the host. {@code synod node} starts a process in the background,
 * and {@code systemctl} starts and stops that process. Other {@code synod} commands run in this
 * JVM, and all remaining commands in a shell. A host runs the account example, unless its synod.env
 * names a class path.
 */
final class RunbookHosts extends ProcessCluster {
  /** The host that runs the blocks that name none. */
  static final String OPERATOR = "operator";

  private static final int STATUS_ATTEMPTS = 300;
  private static final Pattern ADDRESS = Pattern.compile("10(\\.0\\.[0-9]+\\.[0-9]+):9([0-9]{3})");
  private static final Pattern DIRECTORY = Pattern.compile("(?<=[ =])/(?=etc/|var/|opt/ledger)");
  private static final String ETC_PROPERTY = "synod.etc";
  private static final String SERVICE = "synod node /etc/synod/node.properties";
  private static final List<String> JVM =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m");
  private static final String SETTINGS =
      """
      idle.strategy=back-off
      election.timeout.ms=500
      session.timeout.ms=60000
      segment.length=8388608
      term.length=1048576
      """;

  private final Path directory;
  private final Path cluster;
  private final String furtherSettings;
  private final List<String> names = new ArrayList<>();
  private final Set<String> started = new HashSet<>();
  private final int basePort = TestPorts.cluster();
  private int release = 1;

  RunbookHosts(final Path directory) {
    this(directory, "");
  }

  RunbookHosts(final Path directory, final String furtherSettings) {
    this.furtherSettings = furtherSettings;
    this.directory = directory;
    cluster = directory.resolve("cluster");
  }

  /** Returns the commands that were run with their output, and the logs of the nodes. */
  static String logs(final Path directory) throws IOException {
    final StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(directory)) {
      for (final Path log :
          files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        text.append("--- ").append(log.getFileName()).append('\n').append(Files.readString(log));
      }
    }
    return text.toString();
  }

  void bootstrap() throws IOException, InterruptedException {
    run(OPERATOR, "synod init " + cluster + " --hosts 10.0.0.1:9000,10.0.0.2:9000,10.0.0.3:9000");
    for (int id = 1; id <= 3; id++) {
      final String host = "10.0.0." + id;
      installNode(host, cluster.resolve("node-" + id));
      run(host, SERVICE + " --set bootstrap=true");
    }
    awaitMembers();
  }

  /** Runs one line of a runbook, which must succeed. */
  void run(final String host, final String line) throws IOException, InterruptedException {
    // Fail before the test's own timeout, which would not say what the command was waiting for.
    final boolean waits = line.matches("synod members (wait|ok-to-stop|promote|replace) .*");
    final String limited = waits ? line + " --timeout 3m" : line;
    final String command = translate(host, limited);
    final List<String> words = List.of(command.split(" "));
    record(host + "$ " + line + "\n");
    if (line.startsWith("synod node ")) {
      assertTrue(started.add(host), host + " already runs a node");
      start(id(host), words.stream().skip(1).toArray(String[]::new));
    } else if (line.matches("systemctl (start|stop|restart) synod")) {
      if (!words.get(1).equals("start")) {
        started.remove(host);
        stop(id(host));
      }
      if (!words.get(1).equals("stop")) {
        run(host, SERVICE + " --supervised");
      }
    } else if (words.get(0).equals("synod")) {
      CommandRun result = synod(host, limited);
      // A cluster is degraded until a node that has just started is ready.
      for (int i = 0;
          i < STATUS_ATTEMPTS && line.startsWith("synod status") && result.exitCode() != 0;
          i++) {
        Thread.sleep(100);
        result = synod(host, limited);
      }
      record(result.out() + result.err());
      assertEquals(0, result.exitCode(), line + ": " + result.err());
    } else {
      assertEquals(
          0,
          new ProcessBuilder("bash", "-ec", command)
              .redirectErrorStream(true)
              .redirectOutput(
                  ProcessBuilder.Redirect.appendTo(directory.resolve("commands.log").toFile()))
              .start()
              .waitFor(),
          line);
    }
  }

  /** Runs a {@code synod} command, which may fail. It finds the node of a host with a synod.env. */
  CommandRun synod(final String host, final String line) {
    final List<String> words = new ArrayList<>(List.of(translate(host, line).split(" ")));
    if (Files.exists(variables(host))) {
      System.setProperty(ETC_PROPERTY, variables(host).getParent().toString());
    } else if (line.startsWith("synod restore")) {
      words.add(application(host));
    } else if (line.contains(" --nodes ")) {
      words.add("--identity=" + cluster.resolve(OPERATOR));
    }
    try {
      return CommandRun.of(words.stream().skip(1).toArray(String[]::new));
    } finally {
      System.clearProperty(ETC_PROPERTY);
    }
  }

  /** Starts a new node with the settings that {@code synod cert issue member} gives it. */
  void join(final String host) throws IOException, InterruptedException {
    installNode(host, issue(host + ":9000"));
    run(host, "sed -i 's/^join=.*/join=" + seeds() + "/' /etc/synod/node.properties");
    run(host, "systemctl start synod");
  }

  /** Gives a host the certificate of another address. */
  void certify(final String host, final String address) throws IOException, InterruptedException {
    run(host, "cp " + issue(address) + "/tls.* /etc/synod");
  }

  /** Gives the operator and the clients the id and the addresses of a restored cluster. */
  void moveClients(final String clusterId) throws IOException, InterruptedException {
    final String edit = "s/^cluster.id=.*/cluster.id=" + clusterId + "/";
    run(OPERATOR, "sed -i '" + edit + "' " + cluster + "/*/*.properties");
    run(
        OPERATOR,
        "sed -i 's/^members=.*/members=" + seeds() + "/' " + clientDirectory() + "/*.properties");
  }

  Path clientDirectory() {
    return cluster.resolve("client-app");
  }

  /** Makes the nodes that start from now on run another release of the application. */
  void install(final int version) {
    release = version;
  }

  /** Copies a directory from one host to the same place on others. */
  void copy(final String path, final String from, final List<String> hosts)
      throws IOException, InterruptedException {
    for (final String host : hosts) {
      run(host, "mkdir -p " + path + " && cp -r " + directory.resolve(from + path) + "/. " + path);
    }
  }

  /** Kills the nodes of the hosts, and deletes their data. */
  void destroy(final List<String> hosts) {
    hosts.forEach(host -> kill(id(host)));
    started.removeAll(hosts);
    hosts.forEach(
        host ->
            CloseHelper.close(
                () -> Directories.delete(directory.resolve(host + "/var/lib/synod"))));
  }

  /** Waits for a removed node to end by itself and without an error. */
  void awaitExit(final String host) throws InterruptedException {
    awaitExit(id(host));
    assertTrue(hasSucceeded(id(host)), host + " has failed");
    started.remove(host);
  }

  /** Waits until a node has logged an error, after which its process may end. */
  void awaitFailure(final String host, final String error)
      throws IOException, InterruptedException {
    allowExit(id(host));
    polling(100)
        .atMost(Duration.ofMinutes(10))
        .until(() -> Files.readString(directory.resolve(host + ".log")).contains(error));
  }

  void awaitMembers() throws IOException, InterruptedException {
    run(OPERATOR, "synod members wait --nodes " + seeds());
  }

  /** Waits until every member has applied all that the leader has. Clients must have stopped. */
  void awaitSameInstance() throws IOException, InterruptedException {
    final AdminClient admin = new AdminClient(TlsContext.of(cluster.resolve(OPERATOR)), null, null);
    final Endpoint node = Endpoint.parse(translate(OPERATOR, started.iterator().next() + ":9000"));
    Membership membership;
    do {
      membership =
          ClusterView.probe(
                  admin, new ClusterFinder(admin, List.of(node.adminApi())).find().endpoint())
              .membership();
    } while (membership.statuses().size() < membership.members().size()
        || membership.statuses().values().stream()
                .map(Membership.Status::appliedThrough)
                .distinct()
                .count()
            > 1);
  }

  @Override
  protected ChildProcess launch(final int id, final List<String> words) {
    final String host = names.get(id);
    final List<String> arguments = new ArrayList<>(words);
    arguments.add(application(host));
    return ChildProcess.start(host, directory.resolve(host + ".log"), JVM, arguments);
  }

  private String application(final String host) {
    if (!Files.exists(variables(host))) {
      return "--application=account=io.synod.examples.upgrade.AccountV" + release;
    }
    try {
      return Files.readString(variables(host)).strip().replace("SYNOD_CLASS_PATH", "--class-path");
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path variables(final String host) {
    return directory.resolve(host + "/etc/synod/synod.env");
  }

  private int id(final String host) {
    if (!names.contains(host)) {
      names.add(host);
    }
    return names.indexOf(host);
  }

  private String seeds() {
    return started.stream().map(host -> host + ":9000").collect(Collectors.joining(","));
  }

  private Path issue(final String address) throws IOException, InterruptedException {
    run(OPERATOR, "synod cert issue member " + address + " --dir " + cluster);
    return cluster.resolve("node-" + translate(OPERATOR, address).replace(':', '-'));
  }

  /** Copies a node's directory to its host, and adds the settings for a small machine. */
  private void installNode(final String host, final Path node)
      throws IOException, InterruptedException {
    run(host, "mkdir -p /etc/synod && cp " + node + "/* /etc/synod");
    run(host, "sed -i 's|^data.dir=.*|data.dir=/var/lib/synod|' /etc/synod/node.properties");
    Files.writeString(
        directory.resolve(host + "/etc/synod/node.properties"),
        SETTINGS + furtherSettings,
        StandardOpenOption.APPEND);
  }

  private String translate(final String host, final String text) {
    final String local =
        ADDRESS
            .matcher(text)
            .replaceAll(address -> "127$1:" + (basePort + Integer.parseInt(address.group(2))));
    return DIRECTORY.matcher(local).replaceAll(directory.resolve(host) + "/");
  }

  private void record(final String text) throws IOException {
    Files.writeString(
        directory.resolve("commands.log"),
        text,
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }
}
