package io.synod.verification.tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.simulator.internal.cluster.Message;
import io.synod.verification.tla.Tlc.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that runs of the real replica are behaviours of the TLA+ specification, and that runs
 * which break a rule are not.
 */
@Tag("slow")
@Tag("models")
@Execution(ExecutionMode.CONCURRENT)
class TraceValidationTest {
  private static final long DEADLINE_SECONDS = 300;

  @TempDir private Path directory;

  static Stream<Named<Supplier<List<Turn>>>> runs() {
    return Stream.of(
        Named.of("steady", RecordedRun::steady),
        Named.of("takeover", RecordedRun::takeover),
        Named.of("crashes", RecordedRun::crashes),
        Named.of("lagging", RecordedRun::lagging),
        Named.of("random, seed 1", () -> RecordedRun.random(1)),
        Named.of("random, seed 2", () -> RecordedRun.random(2)),
        Named.of("random, seed 3", () -> RecordedRun.random(3)));
  }

  @ParameterizedTest
  @MethodSource("runs")
  void shouldAcceptRunsOfTheRealReplica(final Supplier<List<Turn>> run) throws Exception {
    assertAccepted(run.get());
  }

  @Test
  void shouldAcceptChangesThatAddAndRemoveNodes() throws Exception {
    final List<Turn> turns = RecordedRun.replacement();
    assertEquals(List.of("1.1 C2"), proposals(turns, 2));
    assertEquals(List.of("2:1.1 C3"), proposals(turns, 4));
    assertEquals(List.of("3:1.4 a"), proposals(turns, 6));
    assertTrue(turns.stream().anyMatch(turn -> turn.sealed().hasRemoved(turn.node())));
    assertAccepted(turns);
  }

  @Test
  @Tag("core")
  void shouldAcceptAnAdoptedChange() throws Exception {
    final List<Turn> turns = RecordedRun.adoptedChange();
    assertEquals(List.of("1.1 b", "2.2 C2", "3.3 C2"), proposals(turns, 3));
    assertEquals(List.of("1.1 c", "2:1.3 "), proposals(turns, 4));
    assertAccepted(turns);
  }

  @Test
  void shouldAcceptAVoidChange() throws Exception {
    final List<Turn> turns = RecordedRun.voidChange();
    assertEquals(List.of("1.1 C2", "2.2 ", "3.3 "), proposals(turns, 2));
    assertEquals(List.of("2.2 a", "3.3 a"), proposals(turns, 3));
    assertTrue(
        turns.stream()
            .flatMap(turn -> turn.sent().stream())
            .anyMatch(
                message ->
                    message instanceof Message.Promise promise
                        && promise.ranges().toString().equals("[1..2@1.1]")));
    assertAccepted(turns);
  }

  @Test
  void shouldAcceptChangesAmidRandomFaults() throws Exception {
    final List<Turn> turns = RecordedRun.randomChanges(8);
    assertTrue(turns.stream().anyMatch(turn -> turn.sealed().number() > 2 && turn.lives() > 0));
    assertAccepted(turns);
  }

  /** The recording is changed so that Accepted is sent before the vote is durable. */
  @Test
  @Tag("core")
  void shouldRefuseARunInWhichAVoteWasNotDurable() throws Exception {
    final List<Turn> turns = RecordedRun.steady();
    final int at = first(turns, TraceValidationTest::answersForAVote);
    final Turn turn = turns.get(at);
    final List<Turn> changed = new ArrayList<>(turns);
    changed.set(
        at,
        turn.with(
            turn.records().stream()
                .map(held -> new Turn.Held(held.ballot(), held.value(), false))
                .toList(),
            turn.sent()));
    assertRefused(changed, at);
  }

  /** The recording is changed so that a no-op is proposed instead of a reported vote. */
  @Test
  void shouldRefuseARunInWhichAVoteWasNotAdopted() throws Exception {
    final List<Turn> turns = RecordedRun.takeover();
    final long ballot = turns.get(turns.size() - 1).promised();
    final int at = first(turns, turn -> turn.records().get(2).ballot() == ballot);
    assertEquals("b", turns.get(at).records().get(2).value());
    final List<Turn> changed = new ArrayList<>(turns);
    changed.replaceAll(turn -> forget(turn, 3, ballot));
    assertRefused(changed, at);
  }

  /** The recording is changed so that a node forgets its promise. */
  @Test
  void shouldRefuseARunInWhichAPromiseWentBack() throws Exception {
    final List<Turn> turns = RecordedRun.takeover();
    final long lowest = turns.get(first(turns, turn -> turn.promised() > 0)).promised();
    final int at = first(turns, turn -> turn.node() == 2 && turn.promised() > lowest);
    final List<Turn> changed = new ArrayList<>(turns);
    changed.add(at + 1, lower(turns.get(at), lowest));
    assertRefused(changed, at + 1);
  }

  /** The recording is not changed here. A mutant makes the replica itself break a rule. */
  @ParameterizedTest
  @CsvSource({
    "phase-1 quorum one short, steady",
    "phase-2 quorum one short, steady",
    "no-op over a vote, takeover",
    "change never voided, void change",
    "change voided by any later vote, adopted change",
    "old votes kept after a change, adopted change",
  })
  void shouldRejectTheRunOfAMutant(final String mutant, final String run) throws Exception {
    final Outcome outcome = validate(Behaviour.ofMutant(mutant, run));
    assertEquals("", outcome.violated(), outcome::output);
    assertTrue(outcome.complete(), outcome::output);
    assertTrue(outcome.reached() > 0, outcome::output);
  }

  @Test
  void shouldRecordTheAcceptedRunsWithoutAMutant() throws Exception {
    assertEquals(Behaviour.of(RecordedRun.steady()), Behaviour.ofMutant("no bug", "steady"));
    assertEquals(Behaviour.of(RecordedRun.takeover()), Behaviour.ofMutant("no bug", "takeover"));
  }

  /**
   * Returns the ballot and value of each proposal for an instance. A change is C and its number.
   */
  private static List<String> proposals(final List<Turn> turns, final int instance) {
    return turns.stream()
        .map(turn -> turn.records().get(instance - 1))
        .filter(held -> held.ballot() != Ballot.NONE)
        .map(
            held -> {
              final Configuration change = BehaviourModule.change(held.value());
              return Ballot.format(held.ballot())
                  + " "
                  + (change == null ? held.value() : "C" + change.number());
            })
        .distinct()
        .toList();
  }

  private static Turn lower(final Turn turn, final long promised) {
    return new Turn(
        turn.node(),
        turn.lives(),
        promised,
        promised,
        turn.records(),
        turn.chosen(),
        turn.sealed(),
        List.of());
  }

  private static boolean answersForAVote(final Turn turn) {
    return turn.sent().stream()
        .anyMatch(
            message ->
                message instanceof Message.Accepted accepted
                    && accepted.acceptedThrough() > turn.chosen());
  }

  private static Turn forget(final Turn turn, final int instance, final long ballot) {
    final List<Turn.Held> records = new ArrayList<>(turn.records());
    final Turn.Held held = records.get(instance - 1);
    if (held.ballot() == ballot) {
      records.set(instance - 1, new Turn.Held(ballot, "", held.synced()));
    }
    final UnaryOperator<Message> change =
        message ->
            message instanceof Message.Accept accept
                    && accept.instance() == instance
                    && accept.ballot() == ballot
                ? new Message.Accept(
                    ballot,
                    accept.firstInstanceOfBallot(),
                    instance,
                    accept.chosenThrough(),
                    new byte[0])
                : message;
    return turn.with(records, turn.sent().stream().map(change).toList());
  }

  private static int first(final List<Turn> turns, final Predicate<Turn> condition) {
    for (int i = 0; i < turns.size(); i++) {
      if (condition.test(turns.get(i))) {
        return i;
      }
    }
    throw new AssertionError("the run has no such turn");
  }

  private void assertAccepted(final List<Turn> turns) throws Exception {
    final Outcome outcome = validate(turns);
    assertEquals("NotAccepted", outcome.violated(), () -> stoppedAt(turns, outcome));
    System.out.println(
        "accepted as a behaviour of the specification: turns="
            + turns.size()
            + " states="
            + outcome.states());
  }

  private void assertRefused(final List<Turn> turns, final int at) throws Exception {
    final Outcome outcome = validate(turns);
    assertTrue(outcome.complete(), outcome::output);
    assertEquals(at, outcome.reached(), () -> stoppedAt(turns, outcome));
  }

  private Outcome validate(final List<Turn> turns) throws IOException, InterruptedException {
    return validate(Behaviour.of(turns));
  }

  private Outcome validate(final Behaviour behaviour) throws IOException, InterruptedException {
    final Tlc checker = new Tlc(directory, DEADLINE_SECONDS);
    checker.add("Behaviour", behaviour.module());
    return checker.check("SynodTrace", "behaviour", behaviour.configuration());
  }

  private static String stoppedAt(final List<Turn> turns, final Outcome outcome) {
    final int reached = outcome.reached();
    return "TLC found no behaviour with turn "
        + (reached < turns.size() ? turns.get(reached) : "after the last")
        + ", the one after "
        + reached
        + " of "
        + turns.size()
        + "\n"
        + outcome.output();
  }
}
