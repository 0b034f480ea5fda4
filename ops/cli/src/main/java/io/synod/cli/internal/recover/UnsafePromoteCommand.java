package io.synod.cli.internal.recover;

import io.synod.cli.internal.AdminOptions;
import io.synod.cli.internal.Arguments;
import io.synod.cli.internal.DurationConverter;
import io.synod.cli.internal.UserException;
import io.synod.cli.internal.recover.SurvivingSite.Decision;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code synod unsafe-promote}: turns the observers that have survived the loss of a site into a
 * new cluster, after the operator has confirmed what they hold.
 */
@Command(
    name = "unsafe-promote",
    description = {
      "Turns running observers into a new cluster, after their cluster's voters were lost for good."
          + " COMMANDS THAT NO OBSERVER RECEIVED ARE LOST.",
      "All observers start from the state of the most advanced one, and keep their former data."
          + " Repeat the command if it is interrupted. If the cluster still has a leader, use synod"
          + " members promote instead, which loses nothing."
    },
    exitCodeList = {
      "0:the new cluster has a leader",
      "1:the promotion was refused or is incomplete; the reason is printed",
      "2:invalid arguments"
    })
public final class UnsafePromoteCommand implements Callable<Integer> {
  private static final int NOT_CONFIRMED = 1;

  @Spec private CommandSpec spec;

  @Mixin private AdminOptions admin;

  @Option(
      names = "--nodes",
      paramLabel = "HOST:PORT",
      split = ",",
      required = true,
      description = "The addresses of all observers that will form the new cluster.")
  private List<String> nodes;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "The id of the new cluster (default: the former id plus 1).")
  private Long clusterId;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "3m",
      converter = DurationConverter.class,
      description = "How long to wait for the new cluster's leader (default: ${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  public Integer call() throws IOException, InterruptedException {
    final PrintWriter out = spec.commandLine().getOut();
    if (clusterId != null) {
      Arguments.checkPositive(spec, "--cluster-id", clusterId);
    }
    final SurvivingSite site = new SurvivingSite(admin.adminApis(nodes), admin.client(null), out);
    Decision decision = site.earlierDecision();
    if (decision == null) {
      site.checkClusterIsDead();
      site.printHoldings();
      out.println("Later commands are lost, even if clients saw them committed. The former");
      out.println("cluster must never serve clients again.");
      if (!isConfirmed && !confirms(site, out)) {
        out.println("nothing was changed");
        return NOT_CONFIRMED;
      }
      decision = site.decide(clusterId, spec.commandLine().getErr());
    } else if (clusterId != null && clusterId != decision.clusterId()) {
      throw new UserException(
          "an earlier run has chosen cluster id " + decision.clusterId() + ": omit --cluster-id");
    }

    site.promote(decision);
    out.println(
        "cluster "
            + decision.clusterId()
            + " continues cluster "
            + decision.formerClusterId()
            + " after instance "
            + decision.instance()
            + (decision.clusterTimeNs() == 0
                ? ""
                : " at cluster time " + Instant.EPOCH.plusNanos(decision.clusterTimeNs())));
    out.println("members: " + decision.members());
    out.println("node " + site.awaitLeader(decision, timeout) + " is the leader");
    out.println("give clients and subscribers the new cluster id and these addresses");
    return 0;
  }

  /** The former cluster may have returned while the question was open. */
  private static boolean confirms(final SurvivingSite site, final PrintWriter out)
      throws IOException, InterruptedException {
    if (!UnsafeRecoverCommand.confirms(out)) {
      return false;
    }
    site.checkClusterIsDead();
    return true;
  }
}
