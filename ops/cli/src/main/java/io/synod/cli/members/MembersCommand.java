package io.synod.cli.members;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;

import io.synod.cli.Arguments;
import io.synod.cli.Choice;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterView;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.Edit;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code synod members}: the commands that list and change the members of a running cluster. */
@Command(
    name = "members",
    synopsisSubcommandLabel = "COMMAND",
    description = {
      "Lists, adds, replaces and removes the members of a running cluster.",
      "Clients pause for a few milliseconds during a change. The leader rejects a change that would"
          + " cost the cluster its quorum. Every command is safe to repeat."
    },
    subcommands = {
      MembersCommand.ListMembers.class,
      WaitCommand.class,
      OkToStopCommand.class,
      MembersCommand.Add.class,
      MembersCommand.Promote.class,
      MembersCommand.Demote.class,
      MembersCommand.Remove.class,
      MembersCommand.Replace.class,
      MembersCommand.Move.class,
      MembersCommand.SetQuorums.class
    })
public final class MembersCommand {
  @Command(name = "list", description = "Lists the members with their roles and their progress.")
  static final class ListMembers extends ListCommand {

    @Override
    void print(final Membership membership, final PrintWriter out) {
      out.printf(
          Locale.ROOT,
          "configuration %d: %d voters elect a leader, and %d commit a command%n",
          membership.number(),
          membership.phase1Quorum(),
          membership.phase2Quorum());
      final Table table =
          new Table(
              left("id", 4),
              left("address", 22),
              left("role", 20),
              right("stored", 12),
              right("lag", 10),
              left("state", 0));
      for (final Membership.Member member : membership.members()) {
        final Membership.Status status = membership.statuses().get(member.id());
        table.row(
            member.id(),
            member.address(),
            Choice.word(member.role()),
            status == null ? "-" : status.storedThrough(),
            status == null ? "-" : status.lag(),
            state(status, member.id() == membership.leaderId()));
      }
      out.print(table);
    }

    private static String state(final Membership.Status status, final boolean isLeader) {
      if (status == null || !status.problem().isEmpty()) {
        return status == null ? NO_ANSWER : status.problem();
      }
      if (isLeader) {
        return "leader";
      }
      return status.isCaughtUp() ? "caught up" : "catching up";
    }
  }

  @Command(
      name = "add",
      description = {
        "Adds nodes that receive the log but do not vote yet.",
        "Start each with synod node --join, before or after this command, and then promote it."
      })
  static final class Add extends ChangeCommand {
    @Parameters(
        paramLabel = "ADDRESS",
        arity = "1..*",
        split = ",",
        description = "The new node's advertised HOST:PORT.")
    private List<String> addresses;

    @Option(
        names = "--witness",
        description = "The node has no state machine, and becomes a witness when it is promoted.")
    private boolean isWitness;

    @Override
    List<Edit> edits() {
      return addresses.stream().<Edit>map(each -> new Edit.Add(each, isWitness)).toList();
    }

    @Override
    void printNextStep(final ClusterView result, final PrintWriter out) {
      for (final String address : addresses) {
        result
            .membership()
            .memberAt(address)
            .ifPresent(
                member ->
                    out.printf(
                        Locale.ROOT,
                        "start node %d with: synod node --join %s --address %s --data-dir DIR,"
                            + " plus your application and settings%n",
                        member.id(),
                        result.seed(),
                        address));
      }
    }
  }

  /** The base of the commands that change the set of voters. */
  abstract static class VoterChange extends ChangeCommand {
    @Parameters(
        paramLabel = "ID",
        arity = "1..*",
        split = ",",
        description = "The ids of the members.")
    List<Integer> ids;

    @Option(
        names = "--quorums",
        paramLabel = "Q1,Q2",
        description =
            "Also sets the quorums. By default, majorities remain majorities and other quorums keep"
                + " their sizes.")
    private String quorums;

    abstract Stream<Edit> memberEdits();

    @Override
    List<Edit> edits() {
      final List<Edit> edits = new ArrayList<>(memberEdits().toList());
      if (quorums != null) {
        Arguments.check(
            spec,
            quorums.matches("[0-9]{1,2},[0-9]{1,2}"),
            "--quorums needs two sizes, such as 3,2");
        final String[] sizes = quorums.split(",", -1);
        edits.add(new Edit.QuorumSizes(Integer.parseInt(sizes[0]), Integer.parseInt(sizes[1])));
      }
      return edits;
    }
  }

  @Command(
      name = "promote",
      description = {
        "Waits until members have caught up, and lets them vote.",
        "With --remove or --demote, one change hands the cluster over to them."
      })
  static final class Promote extends VoterChange {
    @Option(
        names = "--remove",
        paramLabel = "ID",
        split = ",",
        description = "Members to remove in the same change.")
    private List<Integer> removed = List.of();

    @Option(
        names = "--demote",
        paramLabel = "ID",
        split = ",",
        description = "Members to demote in the same change.")
    private List<Integer> demoted = List.of();

    @Override
    Stream<Edit> memberEdits() {
      Arguments.check(
          spec,
          ids.stream().noneMatch(demoted::contains),
          "a member cannot be promoted and demoted at once");
      return Stream.of(
              ids.stream().map(Edit.Promote::new),
              removed.stream().map(Edit.Remove::new),
              demoted.stream().map(Edit.Demote::new))
          .flatMap(each -> each);
    }

    @Override
    boolean waitsForMembers() {
      return true;
    }
  }

  @Command(
      name = "demote",
      description = "Stops members from voting and leading. They keep receiving the log.")
  static final class Demote extends VoterChange {
    @Override
    Stream<Edit> memberEdits() {
      return ids.stream().map(Edit.Demote::new);
    }
  }

  @Command(
      name = "remove",
      description = {
        "Removes members, which may include the leader.",
        "A removed node exits and deletes nothing. Its id is never used again."
      })
  static final class Remove extends VoterChange {
    @Override
    Stream<Edit> memberEdits() {
      return ids.stream().map(Edit.Remove::new);
    }
  }

  @Command(
      name = "replace",
      description = {
        "Replaces a member with a new node in the same role.",
        "Adds the new node, waits until it has been started and has caught up, and promotes it. A"
            + " member that is down is removed at once, and one that is running with the promotion."
            + " After an interruption, repeat the command to continue."
      })
  static final class Replace extends ChangeCommand {
    @Parameters(paramLabel = "ID", description = "The member to replace.")
    private int id;

    @Option(
        names = "--address",
        paramLabel = "HOST:PORT",
        description = "The new node's advertised address (default: that of the old node).")
    private String address = "";

    @Override
    List<Edit> edits() {
      return List.of(new Edit.Replace(id, address));
    }

    @Override
    boolean waitsForMembers() {
      return true;
    }

    /** A node is replaced only once, so its id lets a later run recognise the finished request. */
    @Override
    long requestId() {
      return -id;
    }

    @Override
    void verify(final Membership result) {
      if (!address.isEmpty() && result.memberAt(address).isEmpty()) {
        throw new UserException(
            String.format(
                "node %s was already replaced, but not at %s: see synod members list",
                id, address));
      }
    }
  }

  @Command(
      name = "move",
      description = {
        "Gives a member another address.",
        "Stop the node first, and start it on its data directory with the new --address afterwards."
      })
  static final class Move extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The member that moves.")
    private int id;

    @Parameters(index = "1", paramLabel = "ADDRESS", description = "Its new advertised HOST:PORT.")
    private String address;

    @Override
    List<Edit> edits() {
      return List.of(new Edit.Move(id, address));
    }
  }

  @Command(
      name = "quorums",
      description = "Sets the quorum sizes. Their sum must exceed the number of voters.")
  static final class SetQuorums extends ChangeCommand {
    @Parameters(
        index = "0",
        paramLabel = "Q1",
        description = "The voters that elect a leader, or 0 for a majority.")
    private int phase1;

    @Parameters(
        index = "1",
        paramLabel = "Q2",
        description = "The voters that commit a command, or 0 for a majority.")
    private int phase2;

    @Override
    List<Edit> edits() {
      return List.of(new Edit.QuorumSizes(phase1, phase2));
    }
  }
}
