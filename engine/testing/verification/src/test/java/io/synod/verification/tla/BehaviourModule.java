package io.synod.verification.tla;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.paxos.VoteRanges;
import io.synod.simulator.internal.cluster.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes a recorded run as a TLA+ module. Ballots are replaced by their ranks, because the protocol
 * depends only on their order.
 */
final class BehaviourModule {
  private final List<Turn> turns;
  private final int instances;
  private final List<Long> ballots;

  /** The origin and all proposed changes, ordered by number. */
  private final List<Configuration> configurations;

  BehaviourModule(final List<Turn> turns) {
    this.turns = turns;
    instances = turns.get(0).records().size();
    final TreeSet<Long> seen = new TreeSet<>();
    for (final Turn turn : turns) {
      seen.add(turn.promised());
      turn.records().forEach(held -> seen.add(held.ballot()));
      turn.sent().forEach(message -> seen.add(ballot(message)));
    }
    seen.remove(Ballot.NONE);
    ballots = new ArrayList<>(seen);
    configurations =
        Stream.concat(
                Stream.of(turns.get(0).sealed()),
                values().map(BehaviourModule::change).filter(Objects::nonNull))
            .sorted(Comparator.comparingInt(Configuration::number))
            .toList();
  }

  /**
   * Returns a key for the parts of a message that the specification models, or an empty string if
   * it does not model the message.
   */
  static String term(final Message message) {
    final boolean specified =
        message instanceof Message.Prepare
            || message instanceof Message.Promise
            || message instanceof Message.Accept
            || message instanceof Message.Accepted
            || message instanceof Message.Heartbeat
            || message instanceof Message.Resign
            || message instanceof Message.Learn;
    if (!specified) {
      return "";
    }
    // Leave out the sequence number. It makes every heartbeat unique, and the specification does
    // not model it.
    return message instanceof Message.Heartbeat beat
        ? "Heartbeat "
            + beat.ballot()
            + " "
            + beat.firstInstanceOfBallot()
            + " "
            + beat.chosenThrough()
        : message.toString();
  }

  /** Returns the text of the module, which is named Behaviour. */
  String text() {
    final String trace = turns.stream().map(this::entry).collect(Collectors.joining(",\n  "));
    final List<String> owned =
        ballots.stream()
            .map(
                ballot -> "<<" + Ballot.configuration(ballot) + ", " + Ballot.nodeId(ballot) + ">>")
            .toList();
    return """
        ---- MODULE Behaviour ----
        TraceBallot == %s
        TraceConfigurations == %s
        Requested == {%s}
        Trace == <<
          %s
        >>
        ====
        """
        .formatted(
            tuple(owned),
            tuple(configurations.stream().map(BehaviourModule::quorums).toList()),
            requested(),
            trace);
  }

  /**
   * Returns the configuration with which TLC checks that the run is a behaviour of the
   * specification.
   */
  String configuration() {
    return """
        SPECIFICATION Run
        CONSTANTS
          Nodes = {%s}
          Ballot <- TraceBallot
          Configurations <- TraceConfigurations
          LastInstance = %d
          MaxCrashes = 0
          Broken = "none"
          Fresh <- RequestedIn
        INVARIANTS NotAccepted OneChosenValue ChosenOnlyByQuorumInOneBallot AppliedNeverPastChosen
          NothingAfterAChange NothingBeforeAChange
        CHECK_DEADLOCK FALSE
        """
        .formatted(list(turns.stream().map(Turn::node)), instances);
  }

  private String entry(final Turn turn) {
    final List<String> synced =
        turn.records().stream()
            .map(held -> String.valueOf(held.synced() ? rank(held.ballot()) : 0))
            .toList();
    return "[node |-> "
        + turn.node()
        + ", lives |-> "
        + turn.lives()
        + ", promised |-> "
        + rank(turn.promised())
        + ", durable |-> "
        + rank(turn.durable())
        + ", chosen |-> "
        + turn.chosen()
        + ", sealed |-> "
        + index(turn.sealed())
        + ", sealedAt |-> "
        + turn.sealed().instance()
        + ",\n   records |-> "
        + tuple(turn.records().stream().map(this::record).toList())
        + ", synced |-> "
        + tuple(synced)
        + messages(turn)
        + "]";
  }

  private Stream<String> values() {
    return turns.stream()
        .flatMap(turn -> turn.records().stream())
        .filter(held -> held.ballot() != Ballot.NONE)
        .map(Turn.Held::value)
        .distinct();
  }

  private String requested() {
    return list(values().filter(text -> change(text) == null).map(this::value));
  }

  /** Returns the configuration that a value holds, or null if the value is not a change. */
  static Configuration change(final String text) {
    final byte[] bytes = text.getBytes(ISO_8859_1);
    return ConfigurationCodec.isChange(new UnsafeBuffer(bytes), 0, bytes.length)
        ? ConfigurationCodec.decode(bytes)
        : null;
  }

  private int index(final Configuration configuration) {
    return configurations.indexOf(configuration) + 1;
  }

  private static String quorums(final Configuration configuration) {
    return "[number |-> %d, servers |-> {%s}, quorum1 |-> %d, quorum2 |-> %d]"
        .formatted(
            configuration.number(),
            list(configuration.members().stream().filter(Member::isServer).map(Member::id)),
            configuration.quorums().phase1(),
            configuration.quorums().phase2());
  }

  private static String list(final Stream<?> elements) {
    return elements.distinct().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private String messages(final Turn turn) {
    return set(turn, "prepares", Message.Prepare.class, m -> rank(m.ballot()) + "")
        + set(turn, "promises", Message.Promise.class, this::promise)
        + set(turn, "accepts", Message.Accept.class, this::accept)
        + set(turn, "accepted", Message.Accepted.class, this::accepted)
        + set(turn, "heartbeats", Message.Heartbeat.class, this::heartbeat)
        + announced(turn)
        + set(turn, "learns", Message.Learn.class, this::learn);
  }

  private static <T extends Message> String set(
      final Turn turn, final String name, final Class<T> type, final Function<T, String> term) {
    return turn.sent().stream()
        .filter(type::isInstance)
        .map(type::cast)
        .map(term)
        .distinct()
        .collect(Collectors.joining(", ", ",\n   " + name + " |-> {", "}"));
  }

  private String record(final Turn.Held held) {
    return "[ballot |-> " + rank(held.ballot()) + ", value |-> " + value(held.value()) + "]";
  }

  private String promise(final Message.Promise promise) {
    final VoteRanges ranges = promise.ranges();
    final List<String> votes =
        IntStream.rangeClosed(1, instances)
            .map(i -> i > promise.chosenThrough() ? ranges.indexOf(i) : -1)
            .mapToObj(at -> String.valueOf(at < 0 ? 0 : rank(ranges.ballot(at))))
            .toList();
    return "[ballot |-> "
        + rank(promise.ballot())
        + ", held |-> "
        + promise.chosenThrough()
        + ", votes |-> "
        + tuple(votes)
        + "]";
  }

  private String accept(final Message.Accept accept) {
    return "[ballot |-> "
        + rank(accept.ballot())
        + ", base |-> "
        + accept.firstInstanceOfBallot()
        + ", instance |-> "
        + accept.instance()
        + ", value |-> "
        + value(new String(accept.value(), ISO_8859_1))
        + "]";
  }

  private String accepted(final Message.Accepted accepted) {
    return through(accepted.ballot(), accepted.acceptedThrough());
  }

  private String heartbeat(final Message.Heartbeat beat) {
    return "[ballot |-> "
        + rank(beat.ballot())
        + ", base |-> "
        + beat.firstInstanceOfBallot()
        + "]";
  }

  private String announced(final Turn turn) {
    return turn.sent().stream()
        .map(this::watermark)
        .filter(term -> !term.isEmpty())
        .distinct()
        .collect(Collectors.joining(", ", ",\n   announced |-> {", "}"));
  }

  private String watermark(final Message message) {
    if (message instanceof Message.Accept accept) {
      return through(accept.ballot(), accept.chosenThrough());
    }
    if (message instanceof Message.Resign resign) {
      return through(resign.ballot(), resign.chosenThrough());
    }
    return message instanceof Message.Heartbeat beat
        ? through(beat.ballot(), beat.chosenThrough())
        : "";
  }

  private String through(final long ballot, final long through) {
    return "[ballot |-> " + rank(ballot) + ", through |-> " + through + "]";
  }

  private String learn(final Message.Learn learn) {
    return "[instance |-> "
        + learn.instance()
        + ", ballot |-> "
        + rank(learn.ballot())
        + ", value |-> "
        + value(new String(learn.value(), ISO_8859_1))
        + "]";
  }

  private int rank(final long ballot) {
    return ballot == Ballot.NONE ? 0 : ballots.indexOf(ballot) + 1;
  }

  private static long ballot(final Message message) {
    if (message instanceof Message.Learn learn) {
      return learn.ballot();
    }
    return message instanceof Message.Prepare prepare ? prepare.ballot() : Ballot.NONE;
  }

  private String value(final String text) {
    if (change(text) != null) {
      return "<<\"change\", " + index(change(text)) + ">>";
    }
    return text.isEmpty() ? "<<>>" : "<<\"" + text + "\">>";
  }

  private static String tuple(final List<String> terms) {
    return "<<" + String.join(", ", terms) + ">>";
  }
}
