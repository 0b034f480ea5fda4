package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.report.Report;
import io.synod.cli.internal.CommandRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class ManyClientsScenarioTest {
  private static final ManyClientsScenario.Plan PLAN =
      new ManyClientsScenario.Plan(2, 12, 1, 1, 200);

  private final StringWriter text = new StringWriter();

  @Test
  void shouldMeasureAllLoadsOnBothSystems(@TempDir final Path directory) throws Exception {
    final Report report = new Report("many-clients", "", directory, new PrintWriter(text, true));

    new ManyClientsScenario(CommandRun.freePort(), PLAN).run(report);

    for (final String ratio : List.of("idleRatio", "leaderCpuRatio", "fewRatio", "manyRatio")) {
      assertTrue(report.results().get(ratio) instanceof Double value && value > 0, text::toString);
    }
    assertTrue(report.results().containsKey("Synod, failover"), text::toString);
    assertTrue(Files.size(directory.resolve("many-clients.png")) > 0);
  }
}
