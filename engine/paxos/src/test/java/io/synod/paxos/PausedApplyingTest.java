package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * While another thread uses the state machine, a replica does everything except apply values and
 * campaign.
 */
class PausedApplyingTest {
  private static final long B12 = Ballot.of(1, 2);

  private final ReplicaFixture fixture = ReplicaFixture.ofThree(1);

  @Test
  void shouldVoteAndApplyNothingWhenItIsPaused() {
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    fixture.run();
    fixture.replica.prefix().pauseApplying();
    fixture.accept(B12, 1, 3, 2, "c");
    fixture.accept(B12, 1, 4, 3, "d");

    final List<String> sent = fixture.run();

    assertTrue(
        sent.toString().contains("accepted to=2 ballot=1.2 acceptedThrough=4"), sent::toString);
    assertEquals(3, fixture.replica.status().chosenThrough());
    assertEquals(List.of("following 2 1.2", "chosen 1 'a'"), fixture.events);
  }

  @Test
  void shouldApplyAllThatWasChosenMeanwhileWhenItResumes() {
    fixture.replica.prefix().pauseApplying();
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.accept(B12, 1, 2, 1, "b");
    fixture.heartbeat(B12, 1, 2, 2);
    fixture.run();
    assertEquals(0, fixture.replica.status().appliedThrough());

    fixture.replica.prefix().resumeApplying();
    fixture.run();

    assertEquals(List.of("following 2 1.2", "chosen 1 'a'", "chosen 2 'b'"), fixture.events);
  }

  @Test
  void shouldCampaignOnlyWhenItResumes() {
    fixture.replica.prefix().pauseApplying();
    assertThrows(IllegalStateException.class, fixture.replica::campaign);
    assertFalse(fixture.pass(4 * ReplicaFixture.TIMEOUT_NS).toString().contains("preVote "));
    fixture.replica.inbox().onPreVote(3, Ballot.of(1, 3), 0);
    assertTrue(
        fixture.run().toString().contains("preVoteReply to=3 ballot=1.3 granted=true"),
        "it still helps to elect other nodes");

    fixture.replica.prefix().resumeApplying();

    assertTrue(fixture.pass(2 * ReplicaFixture.TIMEOUT_NS).toString().contains("preVote "));
  }

  @Test
  void shouldTellTheLeaderThatItCannotLeadWhilePaused() {
    fixture.accept(B12, 1, 1, 0, "a");
    fixture.heartbeat(B12, 1, 1, 1);
    fixture.run();
    beat(1);
    assertTrue(
        fixture
            .run()
            .contains("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=1 sequence=1"));

    fixture.replica.prefix().pauseApplying();
    beat(2);

    assertTrue(
        fixture
            .run()
            .contains("accepted to=2 ballot=1.2 acceptedThrough=1 appliedThrough=-1 sequence=2"));
  }

  @Test
  void shouldRefuseToPauseDuringLeaderRecovery() {
    fixture.replica.campaign();
    assertTrue(fixture.replica.status().isRecoveringLeader());
    assertThrows(IllegalStateException.class, fixture.replica.prefix()::pauseApplying);

    fixture.replica.stepDown();

    assertFalse(fixture.replica.status().isRecoveringLeader());
    fixture.replica.prefix().pauseApplying();
  }

  private void beat(final long sequence) {
    fixture.replica.inbox().onHeartbeat(2, B12, 1, 1, 1, sequence, PeerSender.NO_INCARNATIONS);
  }
}
