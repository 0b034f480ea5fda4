package io.synod.cli.cert;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.UserException;
import io.synod.cli.members.ChangeRun;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code synod cert revoke}: revokes certificates through the log. */
@Command(
    name = "revoke",
    description = {
      "Makes every node refuse certificates, and ends their connections.",
      "The party can get a new certificate with synod cert renew. Only a quorum must be running."
    },
    exitCodeList = {
      "0:the change is in effect",
      "1:the change was rejected; the reason is printed",
      "2:invalid arguments",
      "3:the outcome is unknown; repeat the command"
    })
final class RevokeCommand extends CertCommand.Subcommand {
  private static final int UNKNOWN = 3;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** By this time after its expiry, every node's clock agrees that a certificate has expired. */
  private static final Duration GRACE = Duration.ofDays(1);

  @Mixin private ClusterOptions seeds;
  @Mixin private AdminOptions admin;

  @Parameters(
      paramLabel = "PARTY|ID|FILE",
      arity = "1..*",
      description =
          "A party's directory, such as client-app, for all its certificates so far; an id from"
              + " synod cert list; or a certificate's file.")
  private List<String> selection;

  @Option(names = "--undo", description = "Accept the certificates again.")
  private boolean undo;

  @Override
  int run(final PrintWriter out) throws IOException, InterruptedException {
    final Set<String> ids = new TreeSet<>();
    boolean mayBeMember = false;
    for (final String what : selection) {
      if (what.matches(Identity.CERTIFICATE_ID)) {
        ids.add(what);
        mayBeMember = true;
      } else {
        final List<X509Certificate> certificates = select(what);
        certificates.forEach(certificate -> ids.add(CertCommand.idOf(certificate)));
        if (Identity.of(certificates.get(0)).role() == Identity.Role.MEMBER) {
          mayBeMember = true;
        }
      }
    }
    if (ClusterDirectory.exists(directory)) {
      // The node that is installed on this host may belong to another authority.
      seeds.checkGiven();
    }
    final ClusterFinder finder = ClusterFinder.of(seeds, admin);
    final ClusterView view = finder.find();
    if (!undo) {
      checkOwn(finder.client().identity(), ids);
    }
    if (!undo && mayBeMember) {
      checkMembers(finder, ids);
    }
    final List<Edit> edits = new ArrayList<>();
    expired().stream()
        .filter(id -> view.membership().revoked().contains(id) && !ids.contains(id))
        .forEach(id -> edits.add(new Edit.Revoke(id, true)));
    ids.forEach(id -> edits.add(new Edit.Revoke(id, undo)));
    final ChangeRequest request =
        new ChangeRequest(new SecureRandom().nextLong(1, Long.MAX_VALUE), 0, 0, edits);
    try (ChangeRun run = new ChangeRun(finder, false, out, spec.commandLine().getErr())) {
      return run.apply(request, TIMEOUT) == null ? UNKNOWN : 0;
    }
  }

  /** The cluster's list is bounded, so each revocation drops the entries that are not needed. */
  private List<String> expired() throws IOException {
    if (!ClusterDirectory.exists(directory)) {
      return List.of();
    }
    return new ClusterDirectory(directory)
        .issued().values().stream()
            .flatMap(List::stream)
            .filter(each -> each.getNotAfter().toInstant().plus(GRACE).isBefore(Instant.now()))
            .map(CertCommand::idOf)
            .toList();
  }

  private static void checkOwn(final Identity own, final Set<String> ids) {
    if (own == null) {
      throw new UserException("this cluster does not use TLS, so it has no certificates");
    }
    if (isAmong(own, ids)) {
      throw new UserException(
          "this command uses one of these certificates: run synod cert renew, and then revoke the"
              + " former one by its id");
    }
  }

  /**
   * Revoking the certificates of a quorum could not be undone, because that needs a quorum too. So
   * every member that is running must show that it uses another certificate.
   */
  private static void checkMembers(final ClusterFinder finder, final Set<String> ids)
      throws IOException, InterruptedException {
    final AdminClient client = finder.client();
    final Membership membership =
        ClusterView.probe(client, finder.newest().endpoint()).membership();
    final Set<Integer> unchecked = new TreeSet<>(membership.statuses().keySet());
    for (final Endpoint api : finder.adminApis()) {
      try {
        final int id = client.get(api, "/v1/members?probe=false").get("nodeId").getAsInt();
        if (membership.member(id).isPresent() && isAmong(client.identityOf(api), ids)) {
          throw new UserException(
              "node "
                  + id
                  + " uses one of these certificates: remove the member first, or give it a new"
                  + " certificate and then revoke the former one by its id");
        }
        unchecked.remove(id);
      } catch (final IOException ignored) {
        // The node stays unchecked, which matters only if it is running.
      }
    }
    if (!unchecked.isEmpty()) {
      throw new UserException(
          "the nodes "
              + unchecked
              + " are running and may use one of these certificates, but their admin APIs do not"
              + " answer: list them with --nodes, or remove those members first");
    }
  }

  private static boolean isAmong(final Identity party, final Set<String> ids) {
    return ids.contains(HexFormat.of().toHexDigits(party.certificateId()));
  }
}
