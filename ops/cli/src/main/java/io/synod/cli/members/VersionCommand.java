package io.synod.cli.members;

import static io.synod.cli.Table.left;

import io.synod.cli.Table;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.NodeStatus;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code synod version}: the commands that show and activate the versions of a cluster. */
@Command(
    name = "version",
    synopsisSubcommandLabel = "COMMAND",
    description = "Shows and activates versions of the state machine and of the engine's formats.",
    subcommands = {VersionCommand.ListVersions.class, VersionCommand.Activate.class})
public final class VersionCommand {
  @Command(
      name = "list",
      description =
          "Shows the active versions, the versions that each member supports, and whether a member still needs the code of an earlier one.")
  static final class ListVersions extends ListCommand {
    private static final long UNKNOWN = -1;

    @Override
    void print(final Membership membership, final PrintWriter out) {
      out.printf(
          Locale.ROOT,
          "active: application version %d, format version %d%n",
          membership.applicationVersion(),
          membership.formatVersion());
      final Table table =
          new Table(left("id", 4), left("address", 22), left("application", 16), left("format", 0));
      for (final Membership.Member member : membership.members()) {
        final Membership.Status status = membership.statuses().get(member.id());
        table.row(
            member.id(),
            member.address(),
            status == null ? NO_ANSWER : range(status),
            status == null ? "-" : "up to " + status.maxFormatVersion());
      }
      out.print(table);
    }

    @Override
    void printDetails(
        final ClusterFinder finder, final Membership membership, final PrintWriter out)
        throws InterruptedException {
      if (membership.applicationVersion() == 1) {
        return;
      }
      final Map<Integer, Long> oldest = new TreeMap<>();
      membership.members().forEach(member -> oldest.put(member.id(), UNKNOWN));
      for (final NodeStatus node : NodeStatus.of(finder.client(), finder.answering())) {
        oldest.replace(
            Integer.valueOf(node.settings().getOrDefault("node.id", "0")),
            node.metric(Metric.OLDEST_APPLICATION_VERSION));
      }
      out.println(describeOldCode(membership.applicationVersion(), oldest));
    }

    /** Takes the oldest version that each member needs, by id. */
    static String describeOldCode(final int active, final Map<Integer, Long> oldest) {
      final long needed = Math.min(active, Collections.min(oldest.values()));
      if (needed < 1) {
        return "keep the code of earlier versions: no report from "
            + nodes(oldest, version -> version < 1);
      }
      if (needed == active) {
        return "no node needs the code of a version before "
            + active
            + ": minVersion may be raised to "
            + active;
      }
      return "keep the code from version "
          + needed
          + " for the snapshots or the journal of "
          + nodes(oldest, version -> version < active)
          + ": later snapshots release them (synod snapshot take), the journal in whole segments";
    }

    private static String nodes(final Map<Integer, Long> oldest, final LongPredicate isNamed) {
      return oldest.keySet().stream()
          .filter(id -> isNamed.test(oldest.get(id)))
          .sorted()
          .map(id -> "node " + id)
          .collect(Collectors.joining(", "));
    }

    private static String range(final Membership.Status status) {
      return status.maxApplicationVersion() == 0
          ? "any"
          : status.minApplicationVersion() + " to " + status.maxApplicationVersion();
    }
  }

  @Command(
      name = "activate",
      description = {
        "Activates a version on all members at the same point of the log.",
        "Every member must be running and support it. An activation cannot be undone."
      })
  static final class Activate extends ChangeCommand {
    @Parameters(paramLabel = "VERSION", description = "The version of the state machine.")
    private int version;

    @Option(names = "--format", description = "VERSION is a version of the engine's formats.")
    private boolean isFormat;

    @Override
    List<Edit> edits() {
      return List.of(
          isFormat ? new Edit.FormatVersion(version) : new Edit.ApplicationVersion(version));
    }
  }
}
