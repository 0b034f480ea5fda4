package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
class FixScenarioTest {
  @Test
  void shouldMeasureTheNativeClientAndBothGateways(@TempDir final Path directory) throws Exception {
    final StringWriter text = new StringWriter();
    final Report report = new Report("fix", "", directory, new PrintWriter(text, true));
    new FixScenario(CommandRun.freePort(), 1, 1, 50).run(report);

    assertEquals(3, ((List<?>) report.results().get("latencies")).size(), text::toString);
    assertTrue((double) report.results().get("FIX with fsync") > 0, text::toString);
    assertTrue(Files.size(directory.resolve("fix.png")) > 0);
  }
}
