package io.synod.cli.members;

import static io.synod.cli.Table.left;

import io.synod.cli.Table;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.Edit;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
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
      description = "Shows the active versions, and the versions that each member supports.")
  static final class ListVersions extends ListCommand {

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
