package io.synod.cli.members;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base of the commands that have the leader, or else any node, probe the members. */
abstract class ListCommand implements Callable<Integer> {
  static final String NO_ANSWER = "does not answer";

  @Spec private CommandSpec spec;
  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Option(names = "--json", description = "Print the response of GET /v1/members.")
  private boolean json;

  abstract void print(Membership membership, PrintWriter out);

  /** Prints what only the members themselves can tell. */
  void printDetails(final ClusterFinder finder, final Membership membership, final PrintWriter out)
      throws InterruptedException {}

  @Override
  public Integer call() throws InterruptedException {
    final ClusterFinder finder = ClusterFinder.of(cluster, admin);
    final Endpoint endpoint = finder.find().endpoint();
    final PrintWriter out = spec.commandLine().getOut();
    try {
      final ClusterView view = ClusterView.probe(finder.client(), endpoint);
      if (json) {
        out.print(Json.text(view.json()));
      } else {
        print(view.membership(), out);
        printDetails(finder, view.membership(), out);
      }
      return 0;
    } catch (final IOException e) {
      throw new UserException(
          endpoint + " did not list the members (" + AdminClient.describe(e) + "): try again", e);
    }
  }
}
