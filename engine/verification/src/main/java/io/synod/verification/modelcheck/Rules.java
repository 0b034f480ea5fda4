package io.synod.verification.modelcheck;

import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Configuration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The safety invariants of Paxos. They are checked against the observable {@link Facts}, and not
 * against the replicas' own bookkeeping.
 */
final class Rules {
  private record Place(long instance, long ballot) {}

  private final List<Configuration> configurations;

  /** Creates the rules for the given configurations, which are listed by number. */
  Rules(final List<Configuration> configurations) {
    this.configurations = configurations;
  }

  /** Returns a description of a violated invariant, or null if all hold. */
  String broken(final List<Facts> nodes) {
    final String two = twoInOneBallot(nodes);
    if (two != null) {
      return two;
    }
    final Map<Long, String> chosen = new HashMap<>();
    final String split = findChosen(nodes, chosen);
    if (split != null) {
      return split;
    }
    for (int i = 0; i < nodes.size(); i++) {
      final String text = brokenBy(nodes.get(i), chosen);
      if (text != null) {
        return text + ": node=" + (i + 1);
      }
    }
    return null;
  }

  private static String twoInOneBallot(final List<Facts> nodes) {
    final Map<Place, String> values = new HashMap<>();
    for (final Facts node : nodes) {
      for (final Facts.Vote vote : node.proposed()) {
        final String other =
            values.putIfAbsent(new Place(vote.instance(), vote.ballot()), vote.value());
        if (other != null && !other.equals(vote.value())) {
          return "two values in one ballot: instance="
              + vote.instance()
              + " ballot="
              + Ballot.format(vote.ballot());
        }
      }
    }
    return null;
  }

  private String findChosen(final List<Facts> nodes, final Map<Long, String> chosen) {
    final Map<Facts.Vote, Integer> votes = new HashMap<>();
    final List<Facts.Vote> quorate = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      for (final Facts.Vote vote : nodes.get(i).durable()) {
        final Configuration configuration =
            configurations.get(Ballot.configuration(vote.ballot()) - 1);
        if (configuration.indexOf(i + 1) >= 0
            && votes.merge(vote, 1, Integer::sum) == configuration.quorums().phase2()) {
          quorate.add(vote);
          final String other = chosen.putIfAbsent(vote.instance(), vote.value());
          if (other != null && !other.equals(vote.value())) {
            return "two values chosen: instance=" + vote.instance();
          }
        }
      }
    }
    return inWrongConfiguration(quorate);
  }

  /** The first configuration governs the instances up to its change, and the second all others. */
  private static String inWrongConfiguration(final List<Facts.Vote> chosen) {
    final long change =
        chosen.stream()
            .filter(vote -> Values.isChange(vote.value()))
            .mapToLong(Facts.Vote::instance)
            .min()
            .orElse(Long.MAX_VALUE);
    for (final Facts.Vote vote : chosen) {
      if (Ballot.configuration(vote.ballot()) != (vote.instance() > change ? 2 : 1)) {
        return "chosen by the wrong configuration: instance="
            + vote.instance()
            + " ballot="
            + Ballot.format(vote.ballot());
      }
    }
    return null;
  }

  private static String brokenBy(final Facts node, final Map<Long, String> chosen) {
    if (node.unkept() != null) {
      return "sent a promise that is not durable: " + node.unkept();
    }
    for (long instance = 1; instance <= node.claimed(); instance++) {
      if (!chosen.containsKey(instance)) {
        return "considered chosen without a quorum of durable votes: instance=" + instance;
      }
    }
    for (int i = 0; i < node.applied().size(); i++) {
      if (!node.applied().get(i).equals(chosen.get(i + 1L))) {
        return "applied a value that is not chosen: instance=" + (i + 1);
      }
    }
    for (final Facts.Vote learned : node.learned()) {
      if (!learned.value().equals(chosen.get(learned.instance()))) {
        return "served a value that is not chosen: instance=" + learned.instance();
      }
    }
    for (final Facts.Accepted accepted : node.accepted()) {
      for (long instance = 1; instance <= accepted.through(); instance++) {
        if (!chosen.containsKey(instance) && !holds(node, instance, accepted.ballot())) {
          return "accepted without a durable vote: instance="
              + instance
              + " ballot="
              + Ballot.format(accepted.ballot());
        }
      }
    }
    return null;
  }

  private static boolean holds(final Facts node, final long instance, final long ballot) {
    return node.durable().stream()
        .anyMatch(vote -> vote.instance() == instance && vote.ballot() == ballot);
  }
}
