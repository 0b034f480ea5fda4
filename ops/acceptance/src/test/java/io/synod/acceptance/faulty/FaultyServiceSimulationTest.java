package io.synod.acceptance.faulty;

import static io.synod.acceptance.faulty.FaultyLedger.AUDIT;
import static io.synod.acceptance.faulty.SimulatedLedgers.FOUNDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.faulty.FaultyLedger.Hashed;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.server.internal.statemachine.ReplayPhase;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the catalogue in the simulator, and compares the outcomes with the {@link Guide}. */
@Tag("thorough")
class FaultyServiceSimulationTest {
  private static final Configuration WITH_WITNESS =
      new Configuration(
          1,
          List.of(Member.server(1), Member.server(2), new Member(3, Set.of(Role.ACCEPTOR))),
          Quorums.majority(3));

  /** With this default, a joining node gets an old snapshot, and is then offered a newer one. */
  private final long seed = Long.getLong("synod.seed", 4);

  private SimulatedLedgers cluster;

  static Stream<Arguments> catalogue() {
    return Stream.of(Mistake.values())
        .flatMap(
            mistake ->
                Stream.of(
                    Arguments.of(mistake, Hashed.OUTPUT),
                    Arguments.of(mistake, Hashed.OUTPUT_AND_STATE)));
  }

  @ParameterizedTest
  @MethodSource("catalogue")
  void shouldCheckAReplacement(final Mistake mistake, final Hashed hashed) throws IOException {
    runWithoutRestarts(mistake, hashed);
    cluster.awaitRecord();
    final int id = cluster.addObserver();
    cluster.startAndRequestSnapshot(id);
    cluster.settle();

    checkNode(id, Guide.cell(mistake, hashed, "restart or join"));
    if (cluster.outcome(id) == Outcome.RIGHT) {
      cluster.change(new Edit.Promote(id), new Edit.Remove(1));
      cluster.crash(1);
      cluster.settle();
      cluster.transferTo(id);
    }
    checkService(List.of(2, 3));
  }

  @ParameterizedTest
  @MethodSource("catalogue")
  void shouldCheckARollingRestart(final Mistake mistake, final Hashed hashed) throws IOException {
    runWithoutRestarts(mistake, hashed);
    for (final int id : FOUNDERS) {
      cluster.stop(List.of(id));
      cluster.start(id);
      cluster.settle();

      checkNode(id, Guide.cell(mistake, hashed, "restart or join"));
      checkService(List.of(2, 3));
      if (cluster.outcome(id) != Outcome.RIGHT) {
        break;
      }
    }
  }

  @ParameterizedTest
  @MethodSource("catalogue")
  void shouldCheckARestartOfAllNodes(final Mistake mistake, final Hashed hashed)
      throws IOException {
    runWithoutRestarts(mistake, hashed);
    cluster.stop(FOUNDERS);
    FOUNDERS.forEach(cluster::startAndRequestSnapshot);
    FOUNDERS.forEach(cluster::awaitAnswerOrStop);
    cluster.settle();
    for (final int id : FOUNDERS) {
      checkNode(id, Guide.cell(mistake, hashed, "restart or join"));
    }

    if (cluster.outcome(1) == Outcome.RIGHT) {
      checkService(FOUNDERS);
      cluster.stop(FOUNDERS);
    }
    final String repair = Guide.cell(mistake, hashed, "repair");
    cluster.deploy(repair.equals("none") ? mistake : Mistake.NONE);
    FOUNDERS.forEach(cluster::start);
    cluster.settle();
    if (repair.equals("rebuild")) {
      FOUNDERS.forEach(id -> checkNode(id, Outcome.LOAD_FAILS.label()));
    } else {
      checkService(FOUNDERS);
    }
  }

  @ParameterizedTest
  @MethodSource("catalogue")
  void shouldCheckANodeThatFallsBehindTheLog(final Mistake mistake, final Hashed hashed)
      throws IOException {
    runWithoutRestarts(mistake, hashed);
    cluster.isolate(1);
    cluster.commit(1, 2, 3);
    cluster.snapshot(2);
    cluster.transferTo(2);
    cluster.commit(1);
    cluster.snapshot(3);
    cluster.commit(1, AUDIT);
    cluster.awaitRecord();
    cluster.reconnect();
    cluster.settle();

    checkNode(1, Guide.cell(mistake, hashed, "fall behind"));
    checkService(List.of(2, 3));
  }

  @Test
  void shouldStopChangedCodeThatHasNoQuorumAfterACrash() {
    cluster = new SimulatedLedgers(Mistake.CHANGED_CODE, Hashed.OUTPUT, seed);
    cluster.commit(1);
    cluster.awaitRecord();
    cluster.settle();
    FOUNDERS.forEach(cluster::crash);
    for (final int id : FOUNDERS) {
      cluster.start(id);
      cluster.awaitAnswerOrStop(id);
      checkNode(id, Outcome.REPLAY_STOPS.label());
    }
  }

  @Test
  void shouldExposeNothingUntilAnIsolatedNodeReceivesTheHash() {
    commitWithoutRecord();
    cluster.isolate(1);
    cluster.stop(List.of(1));
    cluster.start(1);
    assertFalse(cluster.snapshot(1));
    cluster.runFor(10_000);
    assertFalse(cluster.hasRightState(1));

    cluster.reconnect();
    cluster.settle();
    checkNode(1, Outcome.REPLAY_STOPS.label());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepTheLeaderIfBothFollowersCrashAndReturnWithChangedCode(final boolean hasInterval) {
    commitWithoutRecord();
    if (!hasInterval) {
      cluster.turnOffHashInterval();
    }
    final List<Integer> followers = List.of(1, 2);
    followers.forEach(cluster::crash);
    followers.forEach(cluster::start);
    cluster.awaitStop(followers);
    followers.forEach(id -> checkNode(id, Outcome.REPLAY_STOPS.label()));

    cluster.deploy(Mistake.NONE);
    followers.forEach(cluster::start);
    checkService(FOUNDERS);
  }

  @Test
  void shouldStopChangedCodeThatIsElectedBesideANodeThatKeptRunning() {
    commitWithoutRecord();
    final List<Integer> followers = List.of(1, 2);
    cluster.isolate(3);
    cluster.holdState(3, true);
    final String rightReply = cluster.send(1);
    followers.forEach(cluster::crash);
    followers.forEach(cluster::start);
    cluster.awaitPhase(1, ReplayPhase.CONFIRMING);
    cluster.runFor(1_200);
    cluster.reconnect();
    cluster.runFor(8_000);
    followers.forEach(id -> assertFalse(cluster.isReady(id)));

    cluster.holdState(3, false);
    cluster.awaitStop(followers);
    followers.forEach(id -> checkNode(id, Outcome.REPLAY_STOPS.label()));

    cluster.deploy(Mistake.NONE);
    followers.forEach(cluster::start);
    cluster.awaitReply(rightReply);
    checkService(FOUNDERS);
  }

  @Test
  void shouldServeAfterACrashAlthoughOneRestartedNodeLags() {
    commitWithoutRecord();
    FOUNDERS.forEach(cluster::crash);
    cluster.deploy(Mistake.REORDERED_MAP);
    cluster.fillDisk(3, true);
    FOUNDERS.forEach(cluster::start);

    cluster.awaitPhase(1, ReplayPhase.LIVE);
    cluster.commit(1);
    cluster.awaitRecord();
    cluster.fillDisk(3, false);
    checkService(FOUNDERS);
  }

  @Test
  void shouldLetAFullFollowerSaveIfItsLeaderCannotCommitACheckpoint() {
    commitWithoutRecord();
    cluster.deploy(Mistake.NONE);
    cluster.fillDisk(1, true);
    cluster.fillDisk(2, true);
    cluster.crash(1);
    cluster.start(1);
    cluster.runFor(5_000);

    assertEquals(ReplayPhase.STALLED_UNCONFIRMED, cluster.phase(1));
    assertTrue(cluster.snapshot(1));
    cluster.runFor(1_000);
    assertEquals(1, cluster.ledger(1).exposures(), "the node has saved, but answers no query");
  }

  @Test
  void shouldCheckAllThatWasChosenWhileAReplayWaitedForSpace() {
    cluster = new SimulatedLedgers(Mistake.CHANGED_CODE, Hashed.OUTPUT, seed);
    cluster.failOverTo(3);
    cluster.commit(AUDIT);
    cluster.settle();
    cluster.fillDisk(1, true);
    cluster.fillDisk(2, true);
    cluster.crash(1);
    cluster.slowDown(25);
    cluster.start(1);
    cluster.runFor(5_000);
    cluster.fillDisk(2, false);
    for (final int account : new int[] {AUDIT, AUDIT, AUDIT, 1}) {
      cluster.commit(account);
      cluster.awaitRecord();
    }

    cluster.fillDisk(1, false);
    cluster.settle();

    checkNode(1, Outcome.REPLAY_STOPS.label());
  }

  @Test
  void shouldExposeNothingIfANodeIsCutOffWhileItConfirmsItsReplay() {
    commitWithoutRecord();
    cluster.crash(1);
    cluster.start(1);
    cluster.awaitPhase(1, ReplayPhase.CONFIRMING);
    cluster.isolate(1);
    assertFalse(cluster.snapshot(1));
    cluster.runFor(10_000);

    cluster.reconnect();
    cluster.settle();
    checkNode(1, Outcome.REPLAY_STOPS.label());
  }

  /** Nothing is recorded while one of two servers is down, so only its peer can check it. */
  @Test
  void shouldStopOnlyTheChangedServerAfterALongCatchUpUnderLoad() {
    cluster = new SimulatedLedgers(WITH_WITNESS, Mistake.CHANGED_CODE, Hashed.OUTPUT, seed);
    cluster.commit(AUDIT);
    cluster.awaitRecord();
    cluster.transferTo(1);
    cluster.stop(List.of(2));
    commitSteadily(1_200);
    cluster.slowDown(25);
    cluster.start(2);
    commitSteadily(600);

    checkNode(2, Outcome.REPLAY_STOPS.label());
    checkNode(1, Outcome.RIGHT.label());
  }

  /** The guide lists this case and the following ones as undetectable. */
  @ParameterizedTest
  @CsvSource({"1, DIVERGES, RIGHT", "2, RIGHT, DIVERGES", "3, RIGHT, RIGHT"})
  void shouldMissALostFieldUntilACommandRevealsIt(
      final int restarts, final Outcome ofFirst, final Outcome ofLast) {
    loseFieldUnnoticed(restarts);
    cluster.commit(AUDIT);
    cluster.awaitRecord();
    cluster.settle();
    assertEquals(List.of(ofFirst, ofLast), List.of(cluster.outcome(1), cluster.outcome(3)));
    assertEquals(
        restarts < 3,
        (cluster.error(1) + cluster.error(3)).contains("a fault in the snapshot of instance"));
  }

  @Test
  void shouldStopAllNodesIfALostFieldLeavesNoMajority() {
    loseFieldUnnoticed(2, 1);
    cluster.commit(AUDIT);
    cluster.awaitStop(FOUNDERS);
    FOUNDERS.forEach(id -> assertEquals(Outcome.DIVERGES, cluster.outcome(id)));
  }

  @Test
  void shouldMissChangedAnswersJustBeforeACrashOfAllNodes() {
    cluster = new SimulatedLedgers(Mistake.CHANGED_CODE, Hashed.OUTPUT, seed);
    cluster.commit(AUDIT);
    cluster.awaitRecord();
    cluster.commit(1);
    FOUNDERS.forEach(cluster::crash);
    FOUNDERS.forEach(cluster::start);
    cluster.settle();
    FOUNDERS.forEach(this::checkUndetected);
  }

  @Test
  void shouldMissChangedAnswersOfAServiceWithUnequalOutput() {
    runWithoutRestarts(Mistake.CHANGED_CODE, Hashed.NOTHING);
    cluster.stop(FOUNDERS);
    FOUNDERS.forEach(cluster::start);
    cluster.settle();
    FOUNDERS.forEach(this::checkUndetected);
  }

  /** Node 3 leads, and all nodes have applied a command that changed code answers differently. */
  private void commitWithoutRecord() {
    cluster = new SimulatedLedgers(Mistake.CHANGED_CODE, Hashed.OUTPUT, seed);
    cluster.failOverTo(3);
    cluster.commit(AUDIT);
    cluster.awaitRecord();
    cluster.commit(1);
    cluster.settle();
  }

  private void commitSteadily(final int commands) {
    for (int i = 0; i < commands; i++) {
      cluster.commit(1);
      cluster.runFor(100);
    }
  }

  private void loseFieldUnnoticed(final int restarts, final int... betweenSnapshots) {
    cluster = new SimulatedLedgers(Mistake.RESET_FIELD, Hashed.OUTPUT, seed);
    cluster.commit(1);
    snapshotAndFailOver(Mistake.RESET_FIELD, betweenSnapshots);
    cluster.commit(1);
    for (final int id : FOUNDERS.subList(0, restarts)) {
      cluster.stop(List.of(id));
      cluster.start(id);
      cluster.settle();
      checkUndetected(id);
    }
  }

  /** No mistake may do harm here. Node 3 leads in the end, and has just replied to an audit. */
  private void runWithoutRestarts(final Mistake mistake, final Hashed hashed) {
    cluster = new SimulatedLedgers(mistake, hashed, seed);
    snapshotAndFailOver(mistake, 1, 2, 3, AUDIT);
    checkService(FOUNDERS);
    cluster.commit(1, AUDIT);
  }

  /** Each node saves its state and then leads. */
  private void snapshotAndFailOver(final Mistake mistake, final int... commands) {
    cluster.failOverTo(3);
    for (final int id : FOUNDERS) {
      cluster.commit(commands);
      cluster.settle();
      assertEquals(mistake != Mistake.THROWING_SAVE, cluster.snapshot(id));
      cluster.failOverTo(id);
    }
  }

  private void checkService(final List<Integer> ids) {
    cluster.commit(2, AUDIT);
    cluster.settle();
    ids.forEach(id -> checkNode(id, Outcome.RIGHT.label()));
  }

  private void checkNode(final int id, final String expected) {
    assertEquals(expected, cluster.outcome(id).label(), "node " + id + ": " + cluster.error(id));
    assertEquals(List.of(), cluster.wrongAnswers());
    if (cluster.outcome(id) == Outcome.RIGHT) {
      assertTrue(cluster.hasRightState(id), cluster.ledger(id).state());
    } else {
      assertEquals(0, cluster.ledger(id).exposures(), "the queries and saves of a wrong state");
    }
  }

  private void checkUndetected(final int id) {
    cluster.awaitAnswerOrStop(id);
    cluster.settle();
    assertEquals("", cluster.error(id));
    assertFalse(cluster.hasRightState(id));
    assertNotEquals(List.of(), cluster.wrongAnswers());
  }
}
