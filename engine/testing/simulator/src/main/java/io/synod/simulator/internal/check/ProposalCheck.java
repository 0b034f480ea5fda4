package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.simulator.internal.check.SafetyChecker.Chosen;
import io.synod.simulator.internal.check.SafetyChecker.Votes;
import io.synod.simulator.internal.cluster.BatchCommands;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.ChangeFeature;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Checks that a leader proposes only values that the votes of its promisers allow. This is
 * invariant P2c of Paxos Made Simple.
 */
final class ProposalCheck {
  private final SimulatedCluster cluster;
  private final Map<Long, Long> promisers;
  private final Map<Long, Map<Long, Votes>> votes;
  private final Map<Long, Map<Long, byte[]>> proposed;
  private final Map<Long, Map<Long, byte[]>> recorded;
  private final Map<Long, Chosen> chosen;

  /**
   * Creates a check.
   *
   * @param promisers the nodes that promised each ballot, as a bit set.
   * @param votes all votes ever cast, by instance and ballot.
   * @param proposed all values ever proposed, by instance and ballot.
   * @param recorded the values that non-voting proposers have stored, by instance and ballot.
   * @param chosen the chosen values by instance.
   */
  ProposalCheck(
      final SimulatedCluster cluster,
      final Map<Long, Long> promisers,
      final Map<Long, Map<Long, Votes>> votes,
      final Map<Long, Map<Long, byte[]>> proposed,
      final Map<Long, Map<Long, byte[]>> recorded,
      final Map<Long, Chosen> chosen) {
    this.cluster = cluster;
    this.promisers = promisers;
    this.votes = votes;
    this.proposed = proposed;
    this.recorded = recorded;
    this.chosen = chosen;
  }

  /**
   * Returns true if some phase 1 quorum of the promisers allows the value. If no member of the
   * quorum has voted, any value is allowed. Otherwise the value must have been proposed in a ballot
   * above which no member has voted. That is either their highest vote, or a later proposal that
   * none of their votes shows, which was safe when it was made, and nothing has been chosen since.
   *
   * <p>A node that has promised no longer votes in lower ballots, so its current votes in those
   * ballots are the ones that it had when it promised.
   */
  boolean allows(final Message.Accept accept) {
    final long promised = promisers.getOrDefault(accept.ballot(), 0L);
    final Map<Long, Votes> cast = votes.getOrDefault(accept.instance(), Map.of());
    // The votes of earlier configurations do not count.
    final long floor = Ballot.floor(Ballot.configuration(accept.ballot()));
    if (quorumBelow(promised, cast, accept.ballot(), floor)) {
      return true;
    }
    // A value with a vote was proposed, even if the proposal never left the proposer's node.
    final Map<Long, byte[]> earlier = new HashMap<>(proposed.get(accept.instance()));
    cast.forEach((ballot, of) -> earlier.put(ballot, of.value()));
    earlier.putAll(recorded.getOrDefault(accept.instance(), Map.of()));
    // This comes first, because the no-op of the ballot that has passed the change also allows it.
    if (accept.value().length == 0 && isVoidChange(earlier, promised, cast, accept)) {
      cluster.history().note(ChangeFeature.CHANGE_VOIDED, true);
      return true;
    }
    for (final Map.Entry<Long, byte[]> entry : earlier.entrySet()) {
      if (entry.getKey() > floor
          && entry.getKey() < accept.ballot()
          && Arrays.equals(entry.getValue(), accept.value())
          && quorumBelow(promised, cast, accept.ballot(), entry.getKey())) {
        return true;
      }
    }
    final Chosen decided = chosen.get(accept.instance());
    return decided != null
        && decided.ballot() < accept.ballot()
        && Arrays.equals(decided.value(), accept.value());
  }

  /**
   * Returns true if the promises ask for a change, but a ballot between the change's and this one
   * has gone past the instance. That ballot's leader has found that the change was not chosen.
   */
  private boolean isVoidChange(
      final Map<Long, byte[]> earlier,
      final long promised,
      final Map<Long, Votes> cast,
      final Message.Accept accept) {
    if (earlier.values().stream().allMatch(value -> ConfigurationHistory.parse(value) == null)) {
      return false;
    }
    final long passed =
        votes.entrySet().stream()
            .filter(later -> later.getKey() > accept.instance())
            .flatMap(later -> later.getValue().keySet().stream())
            .filter(ballot -> ballot < accept.ballot())
            .reduce(Ballot.NONE, Math::max);
    return earlier.entrySet().stream()
        .anyMatch(
            change ->
                change.getKey() < passed
                    && ConfigurationHistory.parse(change.getValue()) != null
                    && quorumBelow(promised, cast, accept.ballot(), change.getKey()));
  }

  /** Describes the proposal, its promisers and the earlier votes. */
  String describe(final Message.Accept accept) {
    final StringBuilder text =
        new StringBuilder("it proposes ")
            .append(BatchCommands.text(accept.value()))
            .append("; promised by: ")
            .append(nodes(promisers.getOrDefault(accept.ballot(), 0L)));
    new TreeMap<>(votes.getOrDefault(accept.instance(), Map.of()))
        .forEach(
            (ballot, of) ->
                text.append("; votes in ballot ")
                    .append(Ballot.format(ballot))
                    .append(" for ")
                    .append(BatchCommands.text(of.value()))
                    .append(": ")
                    .append(nodes(of.voters)));
    return text.toString();
  }

  private String nodes(final long bits) {
    return cluster.nodesOf(bits).stream()
        .map(node -> "node " + node.id())
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns true if a phase 1 quorum of the promisers has no vote above {@code highest} and below
   * {@code ballot}.
   */
  private boolean quorumBelow(
      final long promised, final Map<Long, Votes> cast, final long ballot, final long highest) {
    long without = promised;
    for (final Map.Entry<Long, Votes> entry : cast.entrySet()) {
      if (entry.getKey() > highest && entry.getKey() < ballot) {
        without &= ~entry.getValue().held();
      }
    }
    return Long.bitCount(without) >= cluster.history().ofBallot(ballot).quorums().phase1();
  }
}
