package io.synod.cli.internal.cert;

import io.synod.cli.internal.AdminClient;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.members.ChangeRun;
import io.synod.cli.internal.members.SeedOptions;
import io.synod.cli.internal.status.ClusterFinder;
import io.synod.cli.internal.status.ClusterView;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.tls.Identity;
import io.synod.server.internal.membership.ChangeRequest;
import io.synod.server.internal.membership.Edit;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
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

  @Mixin private SeedOptions seeds;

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
    for (final String what : selection) {
      if (what.matches(Identity.CERTIFICATE_ID)) {
        ids.add(what);
      } else {
        select(what).forEach(certificate -> ids.add(CertCommand.idOf(certificate)));
      }
    }
    final ClusterFinder finder = seeds.finder();
    final ClusterView view = finder.find();
    if (!undo) {
      checkNobodyIsLockedOut(finder.client(), view, ids);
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

  /** Revoking the certificates of a quorum could not be undone, because it needs a quorum too. */
  private static void checkNobodyIsLockedOut(
      final AdminClient client, final ClusterView view, final Set<String> ids)
      throws InterruptedException {
    if (client.identity() == null) {
      throw new UserException("this cluster does not use TLS, so it has no certificates");
    }
    if (isAmong(client.identity(), ids)) {
      throw new UserException(
          "this command uses one of these certificates: run synod cert renew, and then revoke the"
              + " former one by its id");
    }
    for (final Map.Entry<Integer, Endpoint> member : view.adminApis().entrySet()) {
      final Endpoint api = member.getKey() == view.nodeId() ? view.endpoint() : member.getValue();
      try {
        if (isAmong(client.identityOf(api), ids)) {
          throw new UserException(
              "node "
                  + member.getKey()
                  + " uses one of these certificates: remove the member first, or give it a new"
                  + " certificate and then revoke the former one by its id");
        }
      } catch (final IOException ignored) {
        // The cluster already runs without a member that is down.
      }
    }
  }

  private static boolean isAmong(final Identity party, final Set<String> ids) {
    return ids.contains(HexFormat.of().toHexDigits(party.certificateId()));
  }
}
