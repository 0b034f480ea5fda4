package io.synod.verification.modelcheck;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.Quorums;
import io.synod.paxos.internal.Role;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The limits of a model checker run. The network is not limited: every sent message may arrive at
 * any later time, any number of times, or never. The step counts are totals over all nodes.
 *
 * @param acceptors the number of nodes, from 1 to 7. All of them promise, vote and learn.
 * @param proposers the number of nodes that may campaign, from 1 to {@code acceptors}.
 * @param campaigns the maximum number of campaigns.
 * @param proposals the maximum number of additional client values.
 * @param crashes the maximum number of crashes with a restart. Each may lose a suffix of the
 *     unsynced records.
 * @param ticks how many times a node's clock may advance past the retry and heartbeat interval.
 * @param change the configuration change, which needs 3 acceptors, at least 2 proposers and whole
 *     steps.
 * @param granularity how much work makes up one step.
 * @param maxStates the number of states after which the run stops as incomplete.
 */
public record Bounds(
    int acceptors,
    int proposers,
    int campaigns,
    int proposals,
    int crashes,
    int ticks,
    ChangeModel change,
    StepGranularity granularity,
    long maxStates) {
  private static final int MAX_ACCEPTORS = 7;
  private static final int MAX_STEPS = 100;

  /**
   * Validates the bounds.
   *
   * @throws IllegalArgumentException if a bound is out of range.
   */
  public Bounds {
    require(acceptors, 1, MAX_ACCEPTORS, "acceptors");
    require(proposers, 1, acceptors, "proposers");
    require(campaigns, 1, MAX_STEPS, "campaigns");
    require(proposals, 0, MAX_STEPS, "proposals");
    require(crashes, 0, MAX_STEPS, "crashes");
    require(ticks, 0, MAX_STEPS, "ticks");
    if (change != ChangeModel.NONE) {
      require(acceptors, 3, 3, "acceptors");
      require(proposers, 2, 3, "proposers");
      if (granularity != StepGranularity.WHOLE) {
        throw new IllegalArgumentException(
            "a change needs whole steps: granularity=" + granularity);
      }
    }
    require(maxStates, 1, 1L << 29, "maxStates");
  }

  /** Creates bounds without a configuration change. */
  public Bounds(
      final int acceptors,
      final int proposers,
      final int campaigns,
      final int proposals,
      final int crashes,
      final int ticks,
      final StepGranularity granularity,
      final long maxStates) {
    this(
        acceptors,
        proposers,
        campaigns,
        proposals,
        crashes,
        ticks,
        ChangeModel.NONE,
        granularity,
        maxStates);
  }

  /** Returns the first configuration. */
  Configuration origin() {
    final List<Member> members =
        IntStream.rangeClosed(1, acceptors)
            .mapToObj(
                id ->
                    id <= proposers
                        ? Member.server(id)
                        : new Member(id, Set.of(Role.ACCEPTOR, Role.LEARNER)))
            .toList();
    return new Configuration(1, members, Quorums.majority(acceptors));
  }

  /** Returns the change that a leader proposes in an instance. */
  Configuration next(final long instance) {
    final Configuration origin = origin();
    final List<Member> members =
        origin.members().stream().filter(member -> change.keeps(member.id())).toList();
    return origin.next(instance, members, Quorums.majority(members.size()), origin.terms(), 0);
  }

  private static void require(final long value, final long min, final long max, final String name) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name + "=" + value + " must be from " + min + " to " + max);
    }
  }
}
