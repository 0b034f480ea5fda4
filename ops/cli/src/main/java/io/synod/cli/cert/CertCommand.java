package io.synod.cli.cert;

import static io.synod.cli.Table.left;

import io.synod.cli.AdminOptions;
import io.synod.cli.Arguments;
import io.synod.cli.ClusterOptions;
import io.synod.cli.FileProblem;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.Pem;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod cert}: the commands that manage the certificates of a {@link ClusterDirectory}. */
@Command(
    name = "cert",
    synopsisSubcommandLabel = "COMMAND",
    description = "Issues, renews, lists and revokes certificates, and rotates their authority.",
    subcommands = {
      CertCommand.Issue.class,
      CertCommand.Renew.class,
      CertCommand.ListCertificates.class,
      RevokeCommand.class,
      CertCommand.Rotate.class
    })
public final class CertCommand {
  /** The default validity of a party's certificate. Apple's systems accept no longer one. */
  public static final int DEFAULT_DAYS = 824;

  public static final int MAX_DAYS = 3650;

  private static final String COPY =
      "Copy tls.crt, tls.key and ca.crt to each party's host. No restart is needed.";

  static String idOf(final X509Certificate certificate) {
    return HexFormat.of().toHexDigits(Identity.of(certificate).certificateId());
  }

  static LocalDate expiryOf(final X509Certificate certificate) {
    return LocalDate.ofInstant(certificate.getNotAfter().toInstant(), ZoneOffset.UTC);
  }

  /** The base of the subcommands. It reports faulty files without a stack trace. */
  abstract static class Subcommand implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(
        names = "--dir",
        paramLabel = "DIR",
        defaultValue = ".",
        description = "The directory from synod init (default: the current directory).")
    Path directory;

    abstract int run(PrintWriter out) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws InterruptedException {
      try {
        return run(spec.commandLine().getOut());
      } catch (final IllegalArgumentException e) {
        throw new UserException(e.getMessage(), e);
      } catch (final IOException e) {
        throw new UserException(directory + ": " + FileProblem.describe(e), e);
      }
    }

    /** Returns all certificates of a party, or the first one in a PEM file. */
    List<X509Certificate> select(final String what) throws IOException {
      if (Files.isRegularFile(Path.of(what))) {
        return Pem.certificates(Path.of(what)).subList(0, 1);
      }
      final List<X509Certificate> certificates =
          new ClusterDirectory(directory).issued().get(party(what));
      if (certificates == null) {
        throw new UserException("there is no party or file " + what + ": see synod cert list");
      }
      return certificates;
    }

    /** A shell completes the name of a directory with a slash. */
    static String party(final String argument) {
      return argument.replaceFirst("/$", "");
    }
  }

  /** The base of the subcommands that sign certificates. */
  abstract static class Signing extends Subcommand {
    @Option(
        names = "--days",
        paramLabel = "DAYS",
        description = "The validity of a certificate (default: ${DEFAULT-VALUE}).")
    int days = DEFAULT_DAYS;

    ClusterDirectory open() {
      Arguments.checkRange(spec, "--days", days, 1, MAX_DAYS);
      return new ClusterDirectory(directory);
    }

    void renew(final ClusterDirectory cluster, final List<String> parties, final PrintWriter out)
        throws IOException {
      for (final String party : parties) {
        out.println(describe(party(party), cluster.renew(party(party), days)));
      }
      out.println(COPY);
    }

    String describe(final String party, final X509Certificate certificate) {
      return directory.resolve(party).normalize()
          + ": certificate "
          + idOf(certificate)
          + " for "
          + Identity.of(certificate)
          + " expires on "
          + expiryOf(certificate);
    }
  }

  @Command(
      name = "issue",
      description = {
        "Creates the directory of a new client, operator, archiver or member.",
        "A member's directory also gets the settings with which the node joins the cluster."
      })
  static final class Issue extends Signing {
    @Parameters(paramLabel = "ROLE", description = "client, operator, archiver or member.")
    private Role role;

    @Parameters(
        paramLabel = "NAME",
        description =
            "A client's principal, an operator's or archiver's name, or a member's HOST:PORT.")
    private String name;

    @Override
    int run(final PrintWriter out) throws IOException {
      final Endpoint address = role == Role.MEMBER ? Endpoint.parse(name) : null;
      Arguments.check(
          spec,
          address != null || name.matches(Identity.NAME),
          "NAME must be 1 to 64 ASCII letters, digits and the characters ._@-");
      final ClusterDirectory cluster = open();
      final String party =
          address == null
              ? role + "-" + name
              : ("node-" + address).replaceAll("[\\[\\]]", "").replace(':', '-');
      checkIsNew(cluster, party);
      final boolean isNewHost = address != null && !cluster.hosts().contains(address.host());
      final String settings = address == null ? null : joinSettings(cluster, address);
      out.println(
          describe(
              party,
              cluster.add(
                  party, role, address == null ? name : address.toString(), settings, days)));
      if (isNewHost) {
        out.println(
            String.format(
                "The operators' %s now also permits %s: import it into your browser again.",
                ClusterDirectory.BROWSER_AUTHORITY, address.host()));
      }
      return 0;
    }

    private void checkIsNew(final ClusterDirectory cluster, final String party) throws IOException {
      for (final String other : cluster.parties()) {
        final Identity identity = Identity.of(cluster.issued().get(other).get(0));
        if (identity.role() == role && identity.name().equalsIgnoreCase(name)) {
          throw new UserException(
              identity + " has a certificate: run synod cert renew " + other + " for a new one");
        }
      }
      if (Files.exists(directory.resolve(party))) {
        throw new UserException(directory.resolve(party) + " exists: remove it first");
      }
    }

    private static String joinSettings(final ClusterDirectory cluster, final Endpoint address)
        throws IOException {
      final List<Endpoint> seeds =
          cluster.settings().parseMembers().stream().map(ClusterMember::endpoint).toList();
      final boolean sharesHost =
          seeds.stream().anyMatch(seed -> seed.host().equalsIgnoreCase(address.host()));
      final String data = cluster.settings().parse(NodeSettings.DATA_DIR);
      return String.join(
              "\n",
              "# A node that joins the cluster. It needs one running member in join.",
              "address=" + address,
              "join=" + seeds.stream().map(Endpoint::toString).collect(Collectors.joining(",")),
              "data.dir=" + data + (sharesHost ? "-" + address.port() : ""),
              "")
          + cluster.sharedSettings().replaceAll("(?m)^(members|data\\.dir)=.*\\n", "");
    }
  }

  @Command(
      name = "renew",
      description = {
        "Gives parties a new key and a new certificate.",
        "Their former certificates stay valid until they expire or are revoked."
      })
  static final class Renew extends Signing {
    @Parameters(
        paramLabel = "PARTY",
        arity = "0..*",
        description = "The name of a directory, such as node-2 or client-app (default: all).")
    private List<String> parties = new ArrayList<>();

    @Override
    int run(final PrintWriter out) throws IOException {
      final ClusterDirectory cluster = open();
      renew(cluster, parties.isEmpty() ? cluster.parties() : parties, out);
      return 0;
    }
  }

  @Command(
      name = "rotate",
      description = {
        "Replaces the authority while the cluster runs, and renews every certificate.",
        "Copy the new files to all parties, in any order. Then run this with --finish, and copy the"
            + " files again."
      })
  static final class Rotate extends Signing {
    @Option(names = "--finish", description = "Stop trusting the former authority.")
    private boolean finish;

    @Override
    int run(final PrintWriter out) throws IOException {
      final ClusterDirectory cluster = open();
      if (finish) {
        if (!cluster.isRotating()) {
          throw new UserException("no rotation is in progress: run synod cert rotate first");
        }
        cluster.finishRotation();
        out.println("The files no longer trust the former authority.");
        out.println(COPY);
        return 0;
      }
      if (!cluster.isRotating()) {
        cluster.beginRotation();
      }
      renew(cluster, cluster.parties(), out);
      final List<String> absent = new ArrayList<>(cluster.issued().keySet());
      absent.removeAll(cluster.parties());
      if (!absent.isEmpty()) {
        out.println(
            "These parties have no directory. Renew those that are still in use: " + absent);
      }
      out.println(
          "After all parties have them, Prometheus has ca.crt and browsers have browser-ca.crt, run");
      out.println("synod cert rotate --finish.");
      return 0;
    }
  }

  @Command(
      name = "list",
      description = {
        "Lists the certificates that the authority has issued.",
        "If a cluster is given, it also shows which of them are revoked."
      })
  static final class ListCertificates extends Subcommand {

    @Mixin private ClusterOptions seeds;
    @Mixin private AdminOptions admin;

    @Parameters(
        paramLabel = "PARTY|FILE",
        arity = "0..*",
        description = "The name of a party's directory, or a certificate's file (default: all).")
    private List<String> selection = new ArrayList<>();

    @Override
    int run(final PrintWriter out) throws IOException, InterruptedException {
      final List<String> revoked =
          new ArrayList<>(
              seeds.isGiven()
                  ? ClusterFinder.of(seeds, admin).find().membership().revoked()
                  : List.of());
      final boolean hasAuthority = ClusterDirectory.exists(directory);
      final ClusterDirectory cluster =
          hasAuthority || (selection.isEmpty() && !seeds.isGiven())
              ? new ClusterDirectory(directory)
              : null;
      final Map<String, List<X509Certificate>> all = cluster == null ? Map.of() : cluster.issued();
      final Table table =
          new Table(
              left("id", 16),
              left("expires", 10),
              left("state", 8),
              left("party", 17),
              left("identity", 0));
      for (final String party : selection.isEmpty() ? all.keySet() : selection) {
        final List<X509Certificate> certificates =
            selection.isEmpty() ? all.get(party) : select(party);
        for (final X509Certificate each : certificates) {
          final boolean isLatest = each.equals(certificates.get(certificates.size() - 1));
          final String state = revoked.remove(idOf(each)) ? "revoked" : state(each, isLatest);
          table.row(idOf(each), expiryOf(each), state, party, Identity.of(each));
        }
      }
      if (selection.isEmpty()) {
        revoked.forEach(id -> table.row(id, "-", "revoked", "-", "-"));
      }
      out.print(table);
      if (cluster != null) {
        out.println(
            "The authority expires on "
                + expiryOf(cluster.trusted().get(0))
                + (cluster.isRotating() ? ". A rotation is in progress." : "."));
      }
      return 0;
    }

    private static String state(final X509Certificate certificate, final boolean isLatest) {
      if (certificate.getNotAfter().toInstant().isBefore(Instant.now())) {
        return "expired";
      }
      return isLatest ? "latest" : "renewed";
    }
  }
}
