package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.bench.report.Report;
import io.synod.cli.internal.CommandRun;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class OwnCoreScenarioTest {
  /** Whether {@code auto} spins depends on other processes, so only {@code yield} is asserted. */
  @Test
  void shouldReserveACoreAndReportThatYieldDoesNotSpin(@TempDir final Path directory)
      throws Exception {
    assumeTrue(Runtime.getRuntime().availableProcessors() >= 2);
    final StringWriter text = new StringWriter();
    final Report report = new Report("own-core", "", directory, new PrintWriter(text, true));
    new OwnCoreScenario(CommandRun.freePort(), 1, 1, 200).run(report);

    assertEquals(0L, ((Map<?, ?>) report.results().get("own core, 1,000/s, yield")).get("spun"));
    assertTrue(report.results().containsKey("own core, 1 in flight, auto"), text::toString);
    assertTrue(Files.size(directory.resolve("own-core.png")) > 0);
  }
}
