package io.synod.cli.leader;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.NodeStatus;
import io.synod.server.internal.node.admin.AdminSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod leader transfer}: finds the leader and asks it to transfer leadership. */
@Command(
    name = "transfer",
    description =
        "Transfers leadership to another server after that server has caught up. Clients pause"
            + " for a few milliseconds. A leader also does this when it is stopped.")
final class TransferCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Parameters(
      paramLabel = "HOST:PORT",
      arity = "0..*",
      split = ",",
      description = "The addresses of any members, or the settings file of one node.")
  private List<String> nodes = new ArrayList<>();

  @Option(
      names = "--to",
      paramLabel = "ID",
      description = "The new leader (default: the leader chooses one that is up to date).")
  private int transferee = AdminSource.ANY;

  @Override
  public Integer call() throws InterruptedException {
    if (nodes.size() == 1 && Files.isRegularFile(Path.of(nodes.get(0)))) {
      cluster.setArguments(null, Path.of(nodes.get(0)));
    } else if (!nodes.isEmpty()) {
      cluster.setArguments(nodes, null);
    }
    final ClusterFinder finder = ClusterFinder.of(cluster, admin);
    final AdminClient client = finder.client();
    final NodeStatus leader = leader(NodeStatus.of(client, finder.adminApis()));
    if (leader.settings().get("node.id").equals(Integer.toString(transferee))) {
      spec.commandLine().getOut().println("node " + transferee + " leads already");
      return 0;
    }
    try {
      final int id = client.transferLeadership(leader.endpoint(), transferee);
      spec.commandLine().getOut().println("node " + id + " leads");
      return 0;
    } catch (final IOException e) {
      throw new UserException("leadership was not transferred: " + AdminClient.describe(e), e);
    }
  }

  private static NodeStatus leader(final List<NodeStatus> statuses) {
    final List<String> unavailable =
        statuses.stream()
            .filter(each -> !each.isUp())
            .map(each -> each.endpoint() + ": " + each.problem())
            .toList();
    final NodeStatus leader = NodeStatus.leader(statuses).orElse(null);
    if (leader != null) {
      return leader;
    }
    final long known = NodeStatus.leaderId(statuses);
    throw new UserException(
        "none of these nodes is the leader: "
            + String.join(", ", statuses.stream().map(each -> each.endpoint().toString()).toList())
            + (known <= 0 ? "; they know of no leader" : "; node " + known + " is")
            + (unavailable.isEmpty() ? "" : " (" + String.join(", ", unavailable) + ")"));
  }
}
