package io.synod.simulator.internal.report;

import io.synod.paxos.Ballot;
import io.synod.simulator.internal.cluster.BatchCommands;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.Subject;
import io.synod.simulator.internal.cluster.TraceEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the trace events that are relevant to a violation: the messages that decided the
 * instances it names, the ballots involved, the clients' commands and replies, and the crashes and
 * restarts in between. Repeated messages are omitted.
 */
final class Excerpt {
  private static final int COMMANDS_PER_INSTANCE = 3;

  /**
   * Identifies repeated messages. The mark distinguishes a lost message from a later one that
   * arrives.
   */
  private record MessageKey(int from, int to, String mark, String key) {}

  private final Set<Long> instances;
  private final Set<Subject.Command> commands;
  private final Set<Long> ballots = new HashSet<>();
  private final Set<String> namedBallots;
  private final Set<MessageKey> shown = new HashSet<>();

  private Excerpt(final Subject subject) {
    instances = new HashSet<>(subject.instances());
    commands = new HashSet<>(subject.commands());
    namedBallots = subject.ballots();
  }

  /** Returns the events that concern a subject, or none if it names nothing in the trace. */
  static List<TraceEvent> of(final Collection<TraceEvent> events, final Subject subject) {
    final Excerpt excerpt = new Excerpt(subject);
    events.forEach(excerpt::findInstances);
    final boolean isAboutCommands = !excerpt.commands.isEmpty();
    events.forEach(event -> excerpt.findBallots(event, isAboutCommands));
    final List<TraceEvent> picked = new ArrayList<>();
    final List<TraceEvent> notes = new ArrayList<>();
    for (final TraceEvent event : events) {
      if (event instanceof TraceEvent.Noted) {
        notes.add(event);
      } else if (excerpt.concerns(event)) {
        if (!picked.isEmpty()) {
          picked.addAll(notes);
        }
        notes.clear();
        picked.add(event);
      }
    }
    if (!picked.isEmpty() && !isAboutCommands) {
      // Skipped for commands, because client histories are checked at the end of the run, long
      // after the events.
      picked.addAll(notes);
    }
    return picked;
  }

  /** Collects the instances in which the named commands were proposed. */
  private void findInstances(final TraceEvent event) {
    if (!commands.isEmpty()
        && event instanceof TraceEvent.Sent sent
        && sent.message() instanceof Message.Accept accept
        && BatchCommands.of(accept.value()).keySet().stream().anyMatch(commands::contains)) {
      instances.add(accept.instance());
    }
  }

  /** Collects the ballots and the commands that were proposed for the instances. */
  private void findBallots(final TraceEvent event, final boolean isAboutCommands) {
    if (event instanceof TraceEvent.Sent sent
        && sent.message() instanceof Message.Accept accept
        && instances.contains(accept.instance())) {
      ballots.add(accept.ballot());
      if (!isAboutCommands) {
        BatchCommands.of(accept.value()).keySet().stream()
            .limit(COMMANDS_PER_INSTANCE)
            .forEach(commands::add);
      }
    }
  }

  private boolean concerns(final TraceEvent event) {
    if (event instanceof TraceEvent.Asked asked) {
      return commands.contains(asked.name());
    }
    if (event instanceof TraceEvent.Answered answered) {
      return commands.contains(answered.name());
    }
    final TraceEvent.Sent sent = (TraceEvent.Sent) event;
    final String key = sent.fate() == SimulatedNetwork.Fate.STRAY ? null : key(sent.message());
    return key != null
        && shown.add(new MessageKey(sent.from(), sent.to(), sent.fate().mark(), key));
  }

  /**
   * Returns a key for a message's content about the subject, or null if the message is irrelevant.
   */
  private String key(final Message message) {
    if (message instanceof Message.Accept accept) {
      return instances.contains(accept.instance())
          ? accept.ballot() + "a" + accept.instance()
          : null;
    }
    if (message instanceof Message.Accepted accepted) {
      return isOfBallot(accepted.ballot())
          ? through(accepted.acceptedThrough(), "v" + accepted.ballot())
          : null;
    }
    if (message instanceof Message.Heartbeat heartbeat) {
      return isOfBallot(heartbeat.ballot())
          ? through(heartbeat.chosenThrough(), "h" + heartbeat.ballot())
          : null;
    }
    if (message instanceof Message.Learn learn) {
      return instances.contains(learn.instance()) ? "l" + learn.instance() : null;
    }
    if (message instanceof Message.VotedValue voted) {
      return instances.contains(voted.instance()) ? voted.toString() : null;
    }
    if (message instanceof Message.SnapshotChunk chunk) {
      return through(chunk.instance(), "s");
    }
    if (message instanceof Message.StateHash report) {
      return instances.contains(report.instance()) ? message.toString() : null;
    }
    if (message instanceof Message.LatestConfiguration latest) {
      return instances.contains(latest.configuration().instance()) ? message.toString() : null;
    }
    if (message instanceof Message.Resign resign) {
      return isOfBallot(resign.ballot()) ? "g" + resign.ballot() : null;
    }
    return ofBallot(message);
  }

  /** Returns a key for a phase 1 message of a relevant ballot, or else null. */
  private String ofBallot(final Message message) {
    if (message instanceof Message.Prepare prepare) {
      return isOfBallot(prepare.ballot()) ? "p" + prepare.ballot() : null;
    }
    if (message instanceof Message.Promise promise) {
      return isOfBallot(promise.ballot()) ? "p" + promise.ballot() + "/" + promise.page() : null;
    }
    if (message instanceof Message.Reject reject) {
      return isOfBallot(reject.ballot()) ? "r" + reject.ballot() : null;
    }
    return null;
  }

  private boolean isOfBallot(final long ballot) {
    return ballots.contains(ballot) || namedBallots.contains(Ballot.format(ballot));
  }

  /** Returns a key that changes whenever a watermark covers another relevant instance. */
  private String through(final long watermark, final String kind) {
    final long covered = instances.stream().filter(instance -> instance <= watermark).count();
    return covered == 0 ? null : kind + "/" + covered;
  }
}
