package io.synod.cli.init;

import io.synod.cli.Arguments;
import io.synod.cli.FileProblem;
import io.synod.cli.Table;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.cli.cert.CertCommand;
import io.synod.cli.cert.ClusterDirectory;
import io.synod.cli.cert.PrivateDirectory;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code synod init}: generates the settings, secrets and certificates of a new cluster. It writes
 * them to a temporary directory and renames that, so the result is either complete or absent.
 */
@Command(
    name = "init",
    description = {
      "Generates the settings, keys and certificates of a new cluster.",
      "DIR gets one directory for each node, the operator, the archiver, each client and the"
          + " certificate authority. Copy each to the host that needs it. Only their owner can"
          + " access them, and nothing is ever overwritten."
    })
public final class InitCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 9000;

  /** The distance between the default ports of nodes on one host, which leaves room to grow. */
  private static final int PORT_STEP = 100;

  private static final String OPERATOR = "operator";
  private static final String ARCHIVER = "archiver";
  private static final Path DEFAULT_DATA_DIRECTORY = Path.of("/var/lib/synod");

  /** The settings that {@code --set} must not give, each with the alternative. */
  private static final Map<String, String> RESERVED =
      Map.of(
          NodeSettings.NODE_ID.name(), "the nodes are numbered in the order of --hosts",
          NodeSettings.MEMBERS.name(), "use --hosts",
          NodeSettings.DATA_DIR.name(), "use --data-dir",
          NodeSettings.BOOTSTRAP.name(), "give it to synod node, for the first start only");

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The directory to create.")
  private Path directory;

  @Option(
      names = "--hosts",
      required = true,
      split = ",",
      paramLabel = "HOST[:PORT][/ROLE]",
      description =
          "The nodes, separated by commas. The default port is 9000, and 100 more for each further"
              + " node on the same host. The default role is server.")
  private List<String> hosts;

  @Option(
      names = "--clients",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "app",
      description = "The clients that get a certificate, separated by commas (default: app).")
  private List<String> clients;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "The data directory on each host (default: /var/lib/synod, or data in DIR if all hosts"
              + " are loopback addresses). Nodes that share a host get a subdirectory each.")
  private Path dataDirectory;

  @Option(
      names = "--set",
      paramLabel = "name=value",
      description = "Adds a setting to every node's file. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(names = "--example", description = "Configure the nodes to run the example exchange.")
  private boolean isExample;

  @Option(
      names = "--certificate-days",
      paramLabel = "DAYS",
      description = "The validity of the certificates (default: ${DEFAULT-VALUE}).")
  private int certificateDays = CertCommand.DEFAULT_DAYS;

  @Option(
      names = "--admin-token",
      description =
          "Also generate an admin token, which the console's buttons need. Unlike an operator's"
              + " certificate, it is stored on every node and cannot be revoked.")
  private boolean hasAdminToken;

  private List<ClusterMember> members;

  @Override
  public Integer call() throws Exception {
    checkOptions();
    final String memberList = memberList();
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new UserException(
          directory + " exists, and may hold the keys of a cluster: name a new directory");
    }
    try {
      members = NodeConfig.builder().set(NodeSettings.MEMBERS, memberList).parseMembers();
      final ClusterFiles files = new ClusterFiles(memberList, hasAdminToken, settings);
      Termination.guard(() -> write(files));
      printNextSteps(files.clusterId(), spec.commandLine().getOut());
      return 0;
    } catch (final IllegalArgumentException e) {
      throw new UserException("nothing was written: " + e.getMessage(), e);
    } catch (final IOException e) {
      throw new UserException(
          String.format(
              "%s cannot be created in %s: %s; choose a directory whose parent is writable",
              directory, directory.toAbsolutePath().getParent(), FileProblem.describe(e)),
          e);
    }
  }

  private void checkOptions() {
    Arguments.checkRange(spec, "--certificate-days", certificateDays, 1, CertCommand.MAX_DAYS);
    for (final String name : clients) {
      Arguments.check(
          spec,
          name.matches(Identity.NAME),
          "--clients: '"
              + name
              + "' must be 1 to 64 ASCII letters, digits and the characters ._@-");
    }
    settings.forEach(
        (name, value) -> {
          Arguments.check(
              spec,
              !RESERVED.containsKey(name.strip()),
              "--set cannot give " + name + ": " + RESERVED.get(name.strip()));
          Arguments.check(
              spec, (name + value).matches("\\P{Cntrl}*"), "--set needs one line of text");
        });
    Arguments.check(
        spec,
        dataDirectory == null || dataDirectory.isAbsolute(),
        "--data-dir=" + dataDirectory + " must be absolute, because it names a path on each host");
    if (isExample) {
      Arguments.check(
          spec,
          settings.put(NodeSettings.APPLICATION_NAME.name(), "exchange") == null,
          "--example sets application.name: give only one of them");
    }
  }

  /** Converts {@code --hosts} to the value of the setting {@code members}. */
  private String memberList() {
    final Map<String, Integer> nodesByHost = new HashMap<>();
    final List<String> entries = new ArrayList<>();
    for (final String entry : hosts) {
      final int slash = entry.contains("/") ? entry.indexOf('/') : entry.length();
      final String address = entry.substring(0, slash).strip();
      try {
        final Endpoint endpoint =
            address.endsWith("]") || !address.contains(":")
                ? new Endpoint(
                    address, FIRST_PORT + PORT_STEP * nodesByHost.getOrDefault(address, 0))
                : Endpoint.parse(address);
        nodesByHost.merge(endpoint.host(), 1, Integer::sum);
        entries.add((entries.size() + 1) + "=" + endpoint + entry.substring(slash));
      } catch (final IllegalArgumentException e) {
        throw new ParameterException(spec.commandLine(), "--hosts: " + e.getMessage(), e);
      }
    }
    return String.join(",", entries);
  }

  private Path write(final ClusterFiles files) throws IOException {
    final PrivateDirectory root = PrivateDirectory.beside(directory.toAbsolutePath());
    try {
      files.writeShared(root.directory(ClusterDirectory.AUTHORITY), baseDataDirectory());
      final ClusterDirectory cluster = ClusterDirectory.create(root.path(), files.clusterId());
      for (final ClusterMember member : members) {
        final String text = files.nodeSettings(member.member().id(), dataDirectoryOf(member));
        cluster.add(
            nameOf(member), Role.MEMBER, member.endpoint().toString(), text, certificateDays);
        // This refuses the settings that the node would refuse.
        NodeConfig.builder()
            .load(root.path().resolve(nameOf(member)).resolve(ClusterDirectory.NODE_SETTINGS))
            .build();
      }
      cluster.add(OPERATOR, Role.OPERATOR, "admin", null, certificateDays);
      cluster.add(ARCHIVER, Role.ARCHIVER, "archiver", null, certificateDays);
      for (final String name : clients) {
        cluster.add("client-" + name, Role.CLIENT, name, null, certificateDays);
      }
      return Files.move(root.path(), directory);
    } finally {
      IoUtil.delete(root.path().toFile(), true);
    }
  }

  private static String nameOf(final ClusterMember member) {
    return "node-" + member.member().id();
  }

  private Path baseDataDirectory() {
    if (dataDirectory != null) {
      return dataDirectory;
    }
    return isLocal() ? directory.toAbsolutePath().resolve("data") : DEFAULT_DATA_DIRECTORY;
  }

  private Path dataDirectoryOf(final ClusterMember member) {
    final Path base = baseDataDirectory();
    return isLocal() || sharesHost(member) ? base.resolve(nameOf(member)) : base;
  }

  private boolean sharesHost(final ClusterMember member) {
    final String host = member.endpoint().host();
    return members.stream().filter(each -> each.endpoint().host().equals(host)).count() > 1;
  }

  /** Returns true if all nodes are on loopback addresses, and so run on this host. */
  private boolean isLocal() {
    return members.stream()
        .allMatch(each -> each.endpoint().host().matches("localhost|127(\\.\\d+){3}|\\[::1]"));
  }

  private void printNextSteps(final long clusterId, final PrintWriter out) {
    final Table table = Table.labelled(16);
    out.printf(Locale.ROOT, "Created cluster %d in %s:%n", clusterId, directory);
    for (final ClusterMember member : members) {
      table.row(
          nameOf(member), "for " + member.endpoint() + ", with data in " + dataDirectoryOf(member));
    }
    table.row(OPERATOR, "for admin commands, the console and Prometheus");
    table.row(ARCHIVER, "for synod archive run");
    clients.forEach(name -> table.row("client-" + name, "for a client"));
    table.row("ca", "for synod cert; keep it off the nodes");
    out.print(table.toString().indent(2));
    out.println(
        "The certificates expire on "
            + LocalDate.now(ZoneOffset.UTC).plusDays(certificateDays)
            + ".");
    out.println();
    if (isLocal()) {
      out.println("Start the nodes. Give bootstrap=true at the first start only:");
      members.forEach(member -> out.println("  " + nodeCommand(localPath(member)) + " &"));
    } else {
      printInstallation(out);
    }
    out.println("Check the cluster:");
    out.println("  synod status --identity " + quote(directory.resolve(OPERATOR)));
    printConsole(out);
  }

  /** Prints how to install the node on each host. */
  private void printInstallation(final PrintWriter out) {
    out.println("Copy each node's directory to its host:");
    for (final ClusterMember member : members) {
      out.println("  scp -rp " + quote(localPath(member)) + " " + member.endpoint().host() + ":");
    }
    out.println("Install the nodes as operations/install.md describes, and create the cluster:");
    out.println("  synod bootstrap --identity " + quote(directory.resolve(OPERATOR)));
  }

  private void printConsole(final PrintWriter out) {
    final String port = settings.getOrDefault(NodeSettings.HTTP_PORT.name(), NodeSettings.AUTO);
    if (port.equals(NodeSettings.OFF)) {
      return;
    }
    final Endpoint first = members.get(0).endpoint();
    final Path operator = directory.resolve(OPERATOR);
    out.println(
        "Open the console with the token in "
            + operator.resolve(ClusterDirectory.READ_TOKEN)
            + ", in a browser that trusts "
            + operator.resolve(ClusterDirectory.BROWSER_AUTHORITY)
            + ":");
    out.println(
        String.format(
            "  https://%s:%s/",
            first.host(), port.equals(NodeSettings.AUTO) ? first.port() + 1 : port));
  }

  private Path localPath(final ClusterMember member) {
    return directory.resolve(nameOf(member));
  }

  private String nodeCommand(final Path nodeDirectory) {
    // The archive's launcher sets this property. A checkout has the examples on its class path.
    final String home = System.getProperty("synod.home");
    final String classPath =
        !isExample
            ? " --class-path YOUR-APPLICATION.jar"
            : home == null
                ? ""
                : " --class-path " + quote(Path.of(home, "examples", "synod-examples.jar"));
    return "synod node "
        + quote(nodeDirectory.resolve(ClusterDirectory.NODE_SETTINGS))
        + classPath
        + " --set bootstrap=true";
  }

  /** Quotes a path for a POSIX shell, if that is necessary. */
  private static String quote(final Path path) {
    final String text = path.toString();
    return text.matches("[\\w./+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
