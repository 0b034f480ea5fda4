package io.synod.cli.members;

import static io.synod.cli.Table.left;

import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.Table;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.Edit;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * {@code synod settings}: the commands that show and change the settings that all members share.
 */
@Command(
    name = "settings",
    synopsisSubcommandLabel = "COMMAND",
    description = "Shows and changes the settings on which all members agree.",
    subcommands = {SettingsCommand.ListSettings.class, SettingsCommand.SetSettings.class})
public final class SettingsCommand {
  @Command(
      name = "list",
      description = "Shows the agreed settings, and the values that each member can support.")
  static final class ListSettings extends ListCommand {

    @Override
    void print(final Membership membership, final PrintWriter out) {
      membership.settings().forEach((name, value) -> out.println(name + "=" + value));
      final Table table =
          new Table(
              left("id", 4),
              left("address", 22),
              left("durability", 16),
              left("max.command.length", 0));
      for (final Membership.Member member : membership.members()) {
        final Membership.Status status = membership.statuses().get(member.id());
        table.row(
            member.id(),
            member.address(),
            status == null ? NO_ANSWER : Choice.word(status.durability()),
            status == null ? "-" : status.maxCommandLength());
      }
      out.print(table);
    }
  }

  @Command(
      name = "set",
      description = {
        "Changes agreed settings on all members at the same point of the log.",
        "Every member must be running. To raise durability or max.command.length, first restart the"
            + " nodes one at a time with the new value in their settings files."
      })
  static final class SetSettings extends ChangeCommand {
    @Parameters(
        paramLabel = "NAME=VALUE",
        arity = "1..*",
        description =
            "A value for lease.ms, lease.drift.percent, durability or max.command.length.")
    private List<String> settings;

    @Override
    List<Edit> edits() {
      return settings.stream().map(this::parse).toList();
    }

    private Edit parse(final String text) {
      final int equals = text.indexOf('=');
      Arguments.check(spec, equals > 0, text + " must have the form NAME=VALUE");
      return new Edit.Setting(text.substring(0, equals), text.substring(equals + 1));
    }
  }
}
