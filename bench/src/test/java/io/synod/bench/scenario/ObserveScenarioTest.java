package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.report.Report;
import io.synod.cli.internal.CommandRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class ObserveScenarioTest {
  @Test
  void shouldMeasureBothKindsOfPeriodAndReadTheCollections(@TempDir final Path directory)
      throws Exception {
    final StringWriter text = new StringWriter();
    final Report report = new Report("observe", "", directory, new PrintWriter(text, true));
    new ObserveScenario(CommandRun.freePort(), 1, 1, 1).run(report);

    assertTrue((double) report.results().get("p50Ratio") > 0, text::toString);
  }
}
