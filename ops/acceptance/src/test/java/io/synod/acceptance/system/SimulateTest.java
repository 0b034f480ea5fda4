package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class SimulateTest {
  @Test
  void shouldRepeatARunWhenTheSeedIsTheSame() {
    final CommandRun run = CommandRun.of("simulate", "--seed", "7");
    assertEquals(0, run.exitCode(), run::err);
    assertTrue(run.out().contains("trace hash"), run::out);
    assertEquals(run.out(), CommandRun.of("simulate", "--seed", "7").out());
  }

  @Test
  void shouldRunAReducedPlan() {
    final CommandRun run =
        CommandRun.of(
            "simulate", "--seed", "7", "--with", "run-seed=9,rounds=1,clients=1,faults=none");
    assertEquals(0, run.exitCode(), run::err);
    assertTrue(
        run.out().contains("seed 7 with run-seed=9,rounds=1,clients=1,faults=none: "), run::out);
    assertTrue(run.out().contains("clients=1 "), run::out);
    assertTrue(run.out().contains("rounds=1 faults=[]"), run::out);
  }

  @Test
  void shouldRefuseChangesThatItDoesNotKnow() {
    final CommandRun run = CommandRun.of("simulate", "--seed", "7", "--with", "colour=red");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("colour"), run::err);
    assertEquals(2, CommandRun.of("simulate", "--seeds", "7", "--with", "rounds=1").exitCode());
  }

  @Test
  void shouldSummariseACampaign() {
    final CommandRun run = CommandRun.of("simulate", "--seeds", "4", "--threads", "2");
    assertEquals(0, run.exitCode(), run::err);
    assertTrue(run.out().contains("4 seeds, 0 failed"), run::out);
    assertTrue(run.out().contains("no violations found"), run::out);
  }

  @Test
  void shouldHaveNothingToShrinkIfNothingFails() {
    for (final String option : new String[] {"--shrink", "--shrink=5s"}) {
      final CommandRun run = CommandRun.of("simulate", option, "--seed", "7");
      assertEquals(0, run.exitCode(), run::err);
      assertTrue(run.out().contains("there is nothing to shrink"), run::out);
    }
  }

  @Test
  void shouldSayWhichSeedsRanAndHowToContinue() {
    final CommandRun run = CommandRun.of("simulate", "--first", "5", "--seeds", "3");
    assertTrue(run.out().contains("seeds 5 to 7 ran"), run::out);
    assertTrue(run.out().contains(": ./ops/synod simulate --seeds 3 --first 8"), run::out);

    final CommandRun timed = CommandRun.of("simulate", "--duration", "1s", "--threads=1");
    final Matcher ran = Pattern.compile("seeds 1 to (\\d+) ran").matcher(timed.out());
    assertTrue(ran.find(), timed::out);
    final long next = Long.parseLong(ran.group(1)) + 1;
    assertTrue(
        timed
            .out()
            .contains(": ./ops/synod simulate --duration 1s --threads=1 --first " + next + "\n"),
        timed::out);
  }
}
