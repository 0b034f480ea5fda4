package io.synod.verification.tla;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.verification.tla.Tlc.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks with TLC that the specification satisfies its invariants, and that removing any one rule
 * violates one of them.
 */
@Tag("slow")
@Tag("models")
@Execution(ExecutionMode.CONCURRENT)
class SpecificationTest {
  private static final long DEADLINE_SECONDS = 900;
  private static final String INVARIANTS =
      "OneValuePerBallot OneChosenValue ChosenOnlyByQuorumInOneBallot AppliedNeverPastChosen"
          + " PromiseNeverBack AcceptedOnlyWhenDurable BallotsUnique RecordsAreSound";

  private static final String CHANGE_INVARIANTS =
      INVARIANTS + " NothingAfterAChange NothingBeforeAChange ReadsAreCurrent EnoughCopies";

  /** The models with a configuration change, by the situation that they contain. */
  private static final Map<String, String> CHANGES =
      Map.of(
          "move", change("TwoThenOne", "Move", 1, "1, 2, 3", "1, 2, 3", 2, ""),
          "lost votes", change("OneThenTwo", "Grow", 1, "1, 2, 3", "2, 3", 1, "3"),
          "overtaken", change("ThreeBallots", "Shrink", 1, "3", "", 2, ""),
          "stale votes", change("ThreeBallots", "Shrink", 2, "3", "", 2, ""),
          "rounds only", change("OrderedByRound", "Shrink", 3, "3", "1, 3", 2, ""),
          "holes", holes("OneThenOne", "2, 3", "1, 3"),
          "election with holes", holes("TwoThenOne", "3", "3"));

  private Tlc tlc;

  @BeforeEach
  void copySpecification(@TempDir final Path directory) throws IOException {
    tlc = new Tlc(directory, DEADLINE_SECONDS);
  }

  @ParameterizedTest
  @CsvSource({
    // ballots, instances, crashes, nodes that may crash, learners
    "TwoBallots, 2, 0, '{}', '{2}'",
    "TwoBallots, 1, 1, '{1}', '{1, 2, 3}'",
    "TwoBallots, 1, 1, '{2}', '{1, 2, 3}'",
    "TwoBallots, 1, 1, '{3}', '{1, 2, 3}'",
    "ThreeBallots, 1, 0, '{}', '{2}'"
  })
  void shouldKeepItsInvariantsInEveryState(
      final String ballots,
      final int instances,
      final int crashes,
      final String frail,
      final String learners)
      throws Exception {
    tlc.expectLongRuns();
    final Outcome outcome =
        check("FromALeader", ballots, instances, crashes, frail, learners, "none", INVARIANTS);
    assertTrue(outcome.complete(), outcome::output);
    System.out.println(
        "every invariant holds: ballots="
            + ballots
            + " instances="
            + instances
            + " crashes="
            + crashes
            + " frail="
            + frail
            + " learners="
            + learners
            + " states="
            + outcome.states()
            + " complete");
  }

  @ParameterizedTest
  @CsvSource({
    "own ballot not synced, BallotsUnique, FromTheStart, TwoBallots, 1, 1",
    "promise not synced, PromiseNeverBack, FromTheStart, TwoBallots, 1, 1",
    "vote not synced, AcceptedOnlyWhenDurable, FromALeader, TwoBallots, 1, 1",
    "own vote counted early, ChosenOnlyByQuorumInOneBallot, FromALeader, TwoBallots, 1, 1",
    "vote below the promise, OneChosenValue, FromALeader, TwoBallots, 1, 0",
    "quorum off by one, OneChosenValue, FromALeader, TwoBallots, 1, 0",
    "tail left out of phase 1, OneChosenValue, FromALeader, TwoBallots, 1, 0",
    "lower ballot adopted, OneChosenValue, FromALeader, ThreeBallots, 1, 0",
    "chosen mixed over ballots, ChosenOnlyByQuorumInOneBallot, FromALeader, TwoBallots, 1, 0",
    "notice believed over an old vote, AppliedNeverPastChosen, FromALeader, TwoBallots, 1, 0",
    "mark ahead of its records, AppliedNeverPastChosen, FromALeader, TwoBallots, 1, 1"
  })
  void shouldRefuseAProtocolWithoutTheRule(
      final String broken,
      final String invariant,
      final String start,
      final String ballots,
      final int instances,
      final int crashes)
      throws Exception {
    final String frail = crashes == 0 ? "{}" : "{1, 2, 3}";
    final Outcome outcome =
        check(start, ballots, instances, crashes, frail, "{1, 2, 3}", broken, invariant);
    assertEquals(invariant, outcome.violated(), outcome::output);
    System.out.println("rejected as expected: " + broken + " breaks " + invariant);
  }

  @ParameterizedTest
  @ValueSource(strings = {"move", "lost votes", "overtaken", "stale votes", "election with holes"})
  void shouldKeepItsInvariantsAcrossAChange(final String model) throws Exception {
    final Outcome outcome = check("FromALeader", CHANGES.get(model), "none", CHANGE_INVARIANTS);
    assertTrue(outcome.complete(), outcome::output);
    System.out.println(
        "every invariant holds: " + model + " states=" + outcome.states() + " complete");
  }

  @ParameterizedTest
  @CsvSource({
    "value after a new change, OneChosenValue, move",
    "no seal, NothingAfterAChange, move",
    "reads after an adopted change, ReadsAreCurrent, move",
    "any seal ends recovery, OneChosenValue, lost votes",
    "change never void, NothingAfterAChange, overtaken",
    "change void before any vote, OneChosenValue, stale votes",
    "value after an adopted change, NothingAfterAChange, stale votes",
    "rounds only, AppliedNeverPastChosen, rounds only"
  })
  void shouldRefuseAChangeWithoutTheRule(
      final String broken, final String invariant, final String model) throws Exception {
    final Outcome outcome = check("FromALeader", CHANGES.get(model), broken, invariant);
    assertEquals(invariant, outcome.violated(), outcome::output);
    System.out.println("rejected as expected: " + broken + " breaks " + invariant);
  }

  @Test
  @Tag("core")
  void shouldKeepEnoughCopiesWhenRemovedNodesLeave() throws Exception {
    shouldKeepItsInvariantsAcrossAChange("holes");
  }

  @ParameterizedTest
  @Tag("core")
  @ValueSource(strings = {"seal with holes", "removed nodes leave early"})
  void shouldLoseCopiesWithoutTheRule(final String broken) throws Exception {
    shouldRefuseAChangeWithoutTheRule(broken, "EnoughCopies", "holes");
  }

  /**
   * Returns the constants of a model in which node 3 may lose a record, and becomes the only
   * server. The three instances hold a command, the change and the value that settles it.
   */
  private static String holes(final String ballots, final String voters, final String learners) {
    return """
        Ballot <- %s Configurations <- Shrink LastInstance = 3 Changers = {1} ChangeAt = 2
        Voters = {%s} Learners = {%s} LastLearned = 2
        MaxCrashes = 1 Frail = {} Forgetful = {} Fragile = {3}
        """
        .formatted(ballots, voters, learners);
  }

  /** Returns the constants of a model with two instances. SynodModel.tla explains them. */
  private static String change(
      final String ballots,
      final String configurations,
      final int changer,
      final String voters,
      final String learners,
      final int lastLearned,
      final String forgetful) {
    return """
        Ballot <- %s Configurations <- %s LastInstance = 2 Changers = {%d} Voters = {%s}
        Learners = {%s} LastLearned = %d MaxCrashes = 1 Frail = {} Forgetful = {%s}
        Fragile = {} ChangeAt = 1
        """
        .formatted(ballots, configurations, changer, voters, learners, lastLearned, forgetful);
  }

  private Outcome check(
      final String start,
      final String ballots,
      final int instances,
      final int crashes,
      final String frail,
      final String learners,
      final String broken,
      final String invariants)
      throws Exception {
    final String constants =
        """
        Ballot <- %s Configurations <- Fixed LastInstance = %d Changers = {} Voters = {1, 2, 3}
        Learners = %s LastLearned = %d MaxCrashes = %d Frail = %s Forgetful = {}
        Fragile = {} ChangeAt = 1
        """
            .formatted(ballots, instances, learners, instances, crashes, frail);
    return check(start, constants, broken, invariants);
  }

  private Outcome check(
      final String start, final String constants, final String broken, final String invariants)
      throws Exception {
    final String configuration =
        """
        SPECIFICATION %s
        CONSTANTS
        Nodes = {1, 2, 3} Requests <- BoundedRequests Broken = "%s"
        %s
        INVARIANTS %s
        CHECK_DEADLOCK FALSE
        """
            .formatted(start, broken, constants, invariants);
    return tlc.check("SynodModel", "model", configuration);
  }
}
