package io.synod.cli.internal.init;

import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.FileProblem;
import io.synod.cli.internal.Termination;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.init.CertificateAuthority.Credential;
import io.synod.client.internal.protocol.Endpoint;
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
      "Generates the settings, keys, tokens and TLS certificates of a new cluster.",
      "DIR gets one directory for each node, for the operator, for each client and for the"
          + " certificate authority. Copy each to the host that needs it. Only their owner can"
          + " access them, and nothing is ever overwritten."
    })
public final class InitCommand implements Callable<Integer> {
  private static final int FIRST_PORT = 9000;

  /** The distance between the default ports of nodes on one host, which leaves room to grow. */
  private static final int PORT_STEP = 100;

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
      description = "The clients that get a secret, separated by commas (default: app).")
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
      defaultValue = "825",
      description = "The validity of the nodes' certificates (default: 825).")
  private int certificateDays;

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
      final ClusterFiles files = new ClusterFiles(memberList, clients, settings);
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
    Arguments.checkRange(
        spec, "--certificate-days", certificateDays, 1, CertificateAuthority.VALIDITY_DAYS - 1);
    for (final String name : clients) {
      Arguments.check(
          spec,
          name.matches("[A-Za-z0-9._-]{1,64}"),
          "--clients: '" + name + "' must be 1 to 64 ASCII letters, digits and the characters ._-");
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

  private Path write(final ClusterFiles files) throws IOException, InterruptedException {
    final PrivateDirectory root = PrivateDirectory.beside(directory.toAbsolutePath());
    try {
      try (CertificateAuthority ca = new CertificateAuthority(root, files.clusterId())) {
        for (final ClusterMember member : members) {
          final int id = member.member().id();
          final Credential credential = ca.issue(id, member.endpoint(), certificateDays);
          files.writeNode(root, id, dataDirectoryOf(member), credential, ca.own());
        }
        files.writeOthers(root, ca.own());
      }
      return Files.move(root.path(), directory);
    } finally {
      IoUtil.delete(root.path().toFile(), true);
    }
  }

  private Path dataDirectoryOf(final ClusterMember member) {
    final Path base =
        dataDirectory != null
            ? dataDirectory
            : isLocal() ? directory.toAbsolutePath().resolve("data") : DEFAULT_DATA_DIRECTORY;
    return isLocal() || sharesHost(member)
        ? base.resolve(ClusterFiles.nodeDirectory(member.member().id()))
        : base;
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
    final String row = "  %-16s  %s%n";
    out.printf(Locale.ROOT, "Created cluster %d in %s:%n", clusterId, directory);
    for (final ClusterMember member : members) {
      out.printf(
          row,
          ClusterFiles.nodeDirectory(member.member().id()),
          "for " + member.endpoint() + ", with data in " + dataDirectoryOf(member));
    }
    out.printf(row, ClusterFiles.OPERATOR, "for admin commands, the console and Prometheus");
    clients.forEach(name -> out.printf(row, ClusterFiles.clientDirectory(name), "for a client"));
    out.printf(row, "ca", "issues further certificates; keep it off the nodes");
    out.println(
        "The nodes' certificates expire on "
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
    out.println(
        "  synod status "
            + quote(
                directory.resolve(ClusterFiles.OPERATOR).resolve(ClusterFiles.CLUSTER_SETTINGS)));
    printConsole(out);
  }

  /** Prints the steps of install.md for each host. */
  private void printInstallation(final PrintWriter out) {
    out.println("Copy each node's directory to its host:");
    for (final ClusterMember member : members) {
      out.println("  scp -rp " + quote(localPath(member)) + " " + member.endpoint().host() + ":");
    }
    out.println("To run the nodes under systemd, continue with operations/systemd.md in the");
    out.println(
        "documentation. To start them by hand, give bootstrap=true at the first start only.");
    for (final ClusterMember member : members) {
      final Path name = localPath(member).getFileName();
      final Path target = Path.of(sharesHost(member) ? "/etc/synod-" + name : "/etc/synod");
      final String data = quote(dataDirectoryOf(member));
      out.println("On " + member.endpoint().host() + ":");
      out.println("  id synod || sudo useradd --system --user-group synod");
      out.println("  sudo mv -T " + name + " " + target);
      out.println("  sudo install -d -m 700 " + data);
      out.println("  sudo chown -R synod: " + target + " " + data);
      out.println("  sudo -u synod " + nodeCommand(target));
    }
  }

  private void printConsole(final PrintWriter out) {
    final String port = settings.getOrDefault(NodeSettings.HTTP_PORT.name(), NodeSettings.AUTO);
    if (port.equals(NodeSettings.OFF)) {
      return;
    }
    final Endpoint first = members.get(0).endpoint();
    final Path operator = directory.resolve(ClusterFiles.OPERATOR);
    final boolean hasTls = !"".equals(settings.get(NodeSettings.ADMIN_TLS_CERTIFICATE_FILE.name()));
    out.println(
        "Open the console with the token in "
            + operator.resolve(ClusterFiles.READ_TOKEN)
            + (hasTls
                ? ", in a browser that trusts " + operator.resolve(ClusterFiles.CA_CERTIFICATE)
                : "")
            + ":");
    out.println(
        (hasTls ? "  https://" : "  http://")
            + (port.equals(NodeSettings.AUTO) ? first.toString() : first.host() + ":" + port)
            + "/");
  }

  private Path localPath(final ClusterMember member) {
    return directory.resolve(ClusterFiles.nodeDirectory(member.member().id()));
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
        + quote(nodeDirectory.resolve(ClusterFiles.NODE_SETTINGS))
        + classPath
        + " --set bootstrap=true";
  }

  /** Quotes a path for a POSIX shell, if that is necessary. */
  private static String quote(final Path path) {
    final String text = path.toString();
    return text.matches("[\\w./+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
