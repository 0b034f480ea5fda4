package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.synod.bench.cluster.LossyLoopback;
import io.synod.bench.report.Report;
import io.synod.bench.scenario.LossScenario.Totals;
import io.synod.cli.internal.UserException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LossScenarioTest {
  @Test
  void shouldNeverDropTheDatagramsOfTheHost() {
    assertThrows(UserException.class, () -> new LossyLoopback(LossyLoopback.namespace()));
  }

  @Test
  @Tag("slow")
  void shouldDropDatagramsOnlyInTheLossyPeriodsAndSeeProbes(@TempDir final Path directory)
      throws Exception {
    try {
      LossyLoopback.launcher();
    } catch (final UserException e) {
      abort(e.getMessage());
    }
    final StringWriter text = new StringWriter();
    final Report report = new Report("loss", "", directory, new PrintWriter(text, true));

    // The loss is high, because cold JVMs on a busy host send few datagrams.
    new LossScenario(9000, new LossTrialCommand.Schedule(100_000, 0, 1, 1_000)).run(report);

    final List<Totals> totals =
        ((List<?>) report.results().get("totals")).stream().map(Totals.class::cast).toList();
    assertEquals(6, totals.size());
    for (int i = 0; i < totals.size(); i += 2) {
      assertEquals(0, totals.get(i).dropped(), text::toString);
    }
    assertTrue(totals.stream().mapToLong(Totals::dropped).sum() > 0, text::toString);
    assertTrue(totals.stream().mapToLong(Totals::clientProbes).sum() > 0, text::toString);
    assertTrue(totals.stream().mapToLong(Totals::leaderProbes).sum() > 0, text::toString);
    assertTrue(Files.exists(directory.resolve("loss.png")));
  }
}
