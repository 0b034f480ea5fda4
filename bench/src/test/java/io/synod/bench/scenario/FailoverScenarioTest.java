package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.report.Report;
import io.synod.cli.internal.CommandRun;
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

@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class FailoverScenarioTest {
  @Test
  void shouldMeasureTheFailoverOfBothSystems(@TempDir final Path directory) throws Exception {
    final StringWriter text = new StringWriter();
    final Report report = new Report("failover", "", directory, new PrintWriter(text));

    new FailoverScenario(CommandRun.freePort(), 1, 0).run(report);

    for (final String key : List.of("electionTimeoutRatio", "aeronClusterRatio")) {
      assertTrue((double) report.results().get(key) > 0, text::toString);
    }
    assertTrue(Files.size(directory.resolve("failover.png")) > 0);
  }
}
