package io.synod.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.internal.CommandRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
class ColdStartCommandTest {
  @Test
  void shouldMeasureEveryEvent(@TempDir final Path directory) {
    final CommandRun run =
        CommandRun.of(
            "bench",
            "cold-start",
            "--quick",
            "--variants=warm",
            "--rate=1000",
            "--port=" + CommandRun.freePort(),
            "--out=" + directory);

    assertEquals(0, run.exitCode(), run::toString);
    for (final String event : List.of("started", "failover", "restarting", "restarted")) {
      assertTrue(Files.exists(directory.resolve("cold-start-" + event + ".png")), run::toString);
    }
  }
}
