package io.synod.paxos;

import java.util.Set;

/**
 * The preconditions and postconditions of the protocol. They are checked in production, because a
 * node that stops is harmless, and one that continues may break agreement. A check that holds costs
 * a branch and allocates nothing.
 *
 * <p>An invariant relates the node's own state, and never validates a message. A stale or absurd
 * message must be dropped before it reaches a check. The exceptions are {@link #ONE_VALUE} and
 * {@link Log#checkStart}: only a peer can reveal that a node has forgotten a vote or a promise.
 */
public enum Invariant {
  // Promises: the acceptor, the candidate and the leader
  PROMISE_INCREASES("the promised ballot must increase", "ballot promised"),
  PROMISE_DURABLE("a promise must be durable before a message relies on it", "position durable"),
  BALLOT_PROMISED(
      "a node promises, campaigns and leads only in its highest promise", "ballot promised"),
  VOTES_RECOVERED("an acceptor that may have lost votes must not promise", "ballot incarnation"),
  BALLOT_OWNED("a candidate must own its ballot", "ballot nodeId"),

  // The leader
  ELECTED("a leader needs the promises of a phase-1 quorum", "promises quorum"),
  ONE_ROLE("a leader must not follow another one", "ballot followed"),
  PLAN_CONTIGUOUS("the re-proposal plan must have no gap", "first after"),
  WITHIN_WINDOW("a proposal must fit the in-flight window", "inFlight window"),
  CHANGE_IS_LAST("a change must be the last proposal of its ballot", "instance change"),
  PROPOSAL_HELD("the leader's log must hold its proposals", "instance ballot held"),
  SENT_IN_ORDER("proposals must be broadcast in order", "instance sentThrough"),
  BYTES_RELEASED("an empty window must hold no bytes", "chosenThrough bytes"),

  // The follower
  LEADER_CURRENT(
      "a follower must not follow or answer a ballot below its promise", "ballot promised"),
  VOTES_HELD("a follower must not acknowledge instances beyond its log", "accepted last"),

  // The learner
  APPLIED_GROWS("the applied instance must not decrease", "through applied"),
  APPLIED_CHOSEN("only chosen instances may be applied", "instance chosenThrough"),
  COMPACTED_APPLIED("only applied instances may be compacted", "through applied"),

  // The log
  PROMISE_KEPT("a vote must not break a promise", "instance ballot promised"),
  VOTE_PROMISES("a vote must raise the promise to its ballot", "ballot promised"),
  VOTE_EFFECTIVE("a vote must belong to the effective configuration", "ballot configuration"),
  NOT_COMPACTED("a compacted instance must not be written", "instance compactedThrough"),
  LEARNED_IN_ORDER("a learned value must not leave a gap", "instance chosenThrough"),
  CHOSEN_GROWS("the chosen prefix must not shrink", "through chosenThrough"),
  CHOSEN_HELD("the chosen prefix must not pass the last record", "through tail"),

  // The journal, which also checks the log's rules for promises and the chosen prefix
  SEAL_INCREASES("a seal must exceed the previous seal", "configuration sealed"),
  COMPACTED_CHOSEN("only chosen instances may leave the journal", "through chosenThrough"),
  DURABLE_APPENDED("a record cannot be durable before it is appended", "durable nextRecord"),
  SYNC_COMPLETE("a sync must cover exactly the appended records", "synced appended"),
  SEGMENTS_CONSECUTIVE("a roll must lead to the next segment", "next ended"),

  // Evidence from peers that agreement is at risk
  ONE_VALUE("there must not be two values in one ballot", "instance ballot");

  /** The names of the numbers that are formatted as ballots. */
  private static final Set<String> BALLOTS = Set.of("ballot", "promised", "followed", "held");

  private final String rule;
  private final String names;

  Invariant(final String rule, final String names) {
    this.rule = rule;
    this.names = names;
  }

  /** Throws a {@link SafetyViolationException} with the rule and the numbers, unless it holds. */
  public void check(final boolean holds, final long first, final long second) {
    check(holds, first, second, 0);
  }

  public void check(final boolean holds, final long first, final long second, final long third) {
    if (!holds) {
      throw violation(first, second, third);
    }
  }

  private SafetyViolationException violation(final long... numbers) {
    final StringBuilder text = new StringBuilder(rule).append(':');
    int next = 0;
    for (final String name : names.split(" ", -1)) {
      final long number = numbers[next++];
      text.append(' ').append(name).append('=');
      text.append(BALLOTS.contains(name) ? Ballot.format(number) : Long.toString(number));
    }
    return new SafetyViolationException(text.toString());
  }
}
