package io.synod.simulator.internal.cluster;

import io.synod.paxos.Ballot;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The instances, ballots and commands that a violation is about. They are parsed from the failure
 * message, because both the checkers and the production exceptions name them in a form such as
 * {@code instance=17 ballot=3.2}.
 *
 * @param ballots the ballots in the format of {@link Ballot#format}.
 */
public record Subject(Set<Long> instances, Set<String> ballots, Set<Command> commands) {
  /** Identifies a command by session and sequence, or a query by its number in the history. */
  public record Command(long session, long sequence) {
    public boolean isQuery() {
      return session == QUERY;
    }

    @Override
    public String toString() {
      return isQuery() ? "query " + sequence : session + "/" + sequence;
    }
  }

  /** The pseudo-session of all queries. */
  public static final long QUERY = -1;

  /**
   * Later lines list other in-flight operations or the state of all nodes, which are not the
   * subject.
   */
  private static final int LINES = 2;

  private static final Pattern INSTANCE =
      Pattern.compile("(?<!from |through )\\b(?:instance|I)=(\\d+)");
  private static final Pattern BALLOT = Pattern.compile("\\b(?:ballot|b)=((?:\\d+:)?\\d+\\.\\d+)");
  private static final Pattern COMMAND = Pattern.compile("\\bsession=(-?\\d+) sequence=(\\d+)");

  /** Parses a failure message. */
  public static Subject of(final String violation) {
    final String[] lines = violation.split("\n", LINES + 1);
    final String text = lines[0] + (lines.length > 1 ? "\n" + lines[1] : "");
    final Set<Long> instances = new HashSet<>();
    final Set<String> ballots = new HashSet<>();
    final Set<Command> commands = new HashSet<>();
    for (final Matcher found = INSTANCE.matcher(text); found.find(); ) {
      instances.add(Long.parseLong(found.group(1)));
    }
    for (final Matcher found = BALLOT.matcher(lines[0]); found.find(); ) {
      ballots.add(found.group(1));
    }
    for (final Matcher found = COMMAND.matcher(text); found.find(); ) {
      final long session = Math.max(QUERY, Long.parseLong(found.group(1)));
      commands.add(new Command(session, Long.parseLong(found.group(2))));
    }
    return new Subject(instances, ballots, commands);
  }
}
