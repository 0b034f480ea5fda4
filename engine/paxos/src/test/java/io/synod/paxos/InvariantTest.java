package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Misuses the parts of a replica as a bug would. Mutants break the two invariants that no caller
 * can: the order of Accepts and the count of in-flight bytes.
 */
class InvariantTest {
  private static final long OWN = Ballot.of(1, 1);
  private static final long RIVAL = Ballot.of(2, 2);
  private static final DirectBuffer VALUE = ReplicaFixture.bytes("v");

  private final ReplicaFixture fixture = ReplicaFixture.ofThreeSyncedLate(1);
  private final MemoryVoteStore store = fixture.store;
  private final ReplicaState state =
      new ReplicaState(
          fixture.settings,
          fixture.peers.peers(),
          store,
          fixture,
          new SplittableRandom(1),
          ReplicaTracer.IGNORED);
  private final Log log = state.log;

  @BeforeEach
  void start() {
    state.start(0, 0, null);
  }

  @Test
  void shouldKeepAPromise() {
    log.promise(RIVAL);
    assertViolates(
        "a vote must not break a promise: instance=7 ballot=1.1 promised=2.2", () -> vote(7, OWN));
    assertViolates("must increase", () -> log.promise(RIVAL));
    assertViolates("must be durable", () -> log.checkPromised(RIVAL));
    assertViolates("only in its highest promise", () -> log.checkPromised(OWN));
    assertViolates("below its promise", () -> state.follower.follow(OWN, 1));
  }

  @Test
  void shouldNotPromiseDuringVoteRecovery() {
    state.acceptor.onPrepare(2, RIVAL, 0);
    store.sync();
    store.crashHost();
    state.voteRecovery.start(true);
    assertViolates("may have lost votes", () -> state.acceptor.doWork());
  }

  @Test
  void shouldLeadOnlyInItsOwnBallotAndWithAQuorum() {
    final Candidate candidate =
        new Candidate(state.settings, log, fixture.peers.peers(), state.counts);
    assertViolates("must own its ballot", () -> candidate.start(RIVAL, 0));
    assertViolates("promises=0 quorum=2", () -> state.leader.start(OWN, candidate.promises(), 0));
  }

  @Test
  void shouldNotLeadAfterBeingDeposed() {
    lead();
    log.promise(RIVAL);
    state.follower.follow(RIVAL, 1);
    assertViolates("only in its highest promise", () -> state.leader.doWork(0));
    assertViolates("must not follow another", () -> state.transitions.doWork(0));
  }

  @Test
  void shouldPlanWithoutGaps() {
    final ReproposalPlan plan = new ReproposalPlan();
    plan.add(1, 2, OWN, 1);
    assertViolates("no gap: first=4 after=2", () -> plan.add(4, 5, OWN, 1));
  }

  @Test
  void shouldProposeWithinTheWindow() {
    lead();
    while (state.leader.hasCapacity(1)) {
      propose();
    }
    assertViolates("inFlight=16 window=16", () -> propose());
  }

  @Test
  void shouldProposeNothingAfterAChange() {
    lead();
    final Configuration first = state.configuration();
    state.leader.proposeChange(
        first.next(1, first.members(), first.quorums(), first.agreed(), 0), 1);
    assertViolates("the last proposal", () -> propose());
  }

  @Test
  void shouldSendOnlyItsOwnProposals() {
    lead();
    fixture.peers.refuse("accept");
    propose();
    store.learned(1, RIVAL, VALUE, 0, 1);
    assertViolates("must hold its proposals", () -> state.leader.doWork(0));
  }

  @Test
  void shouldAcknowledgeOnlyVotesThatItHolds() {
    state.follower.follow(RIVAL, 1);
    vote(1, RIVAL);
    state.follower.doWork(0);
    store.sync();
    log.records().clear();
    assertViolates("beyond its log", () -> state.follower.doWork(0));
  }

  @Test
  void shouldKeepTheCompactedAppliedAndChosenPrefixesInOrder() {
    log.raiseCompactedThrough(5);
    state.learner.restored(4);
    assertViolates("must not decrease", () -> state.learner.restored(3));
    assertViolates("only chosen instances", () -> state.learner.restored(6));
    assertViolates("only applied instances", () -> state.learner.doWork(0));
    assertViolates("a compacted instance", () -> vote(5, OWN));
    assertViolates("must not leave a gap", () -> log.learn(7, OWN, VALUE, 0, 1));
    assertViolates("must not shrink", () -> log.chosen(4));
    assertViolates("must not pass the last record", () -> log.chosen(6));
  }

  @Test
  void shouldVoteForOneValueInABallotOfItsConfiguration() {
    vote(1, OWN);
    assertViolates("two values in one ballot", () -> log.vote(1, OWN, VALUE, 0, 0));
    assertViolates("the effective configuration", () -> vote(2, Ballot.of(2, 1, 1)));
  }

  @Test
  void shouldNoticeAStoreThatForgetsThePromiseOfAVote() {
    final VoteStore forgetful =
        new MemoryVoteStore(false) {
          @Override
          public long promised() {
            return Ballot.NONE;
          }
        };
    final Log other = new Log(forgetful, state.configuration());
    assertViolates("must raise the promise", () -> other.vote(1, OWN, VALUE, 0, 1));
  }

  private void lead() {
    state.transitions.campaign(TransitionCause.REQUEST, 0);
    store.sync();
    state.transitions.doWork(0);
    state.transitions.onPromise(1, 1, OWN, 0, 0, 0, 1, ReplicaFixture.none(), 0);
    state.transitions.doWork(0);
  }

  private void propose() {
    state.leader.propose(VALUE, 0, 1);
  }

  private void vote(final long instance, final long ballot) {
    log.vote(instance, ballot, VALUE, 0, 1);
  }

  private static void assertViolates(final String text, final Executable call) {
    final String message = assertThrows(SafetyViolationException.class, call).getMessage();
    assertTrue(message.contains(text), message);
  }
}
