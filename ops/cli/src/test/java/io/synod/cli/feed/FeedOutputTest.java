package io.synod.cli.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.cli.FailingOutput;
import io.synod.cli.SumCluster;
import io.synod.cli.SumMachine;
import io.synod.client.SynodClient;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class FeedOutputTest {
  /** This is room for the line of one event, but not for two. */
  private static final int ONE_LINE = 60;

  @TempDir private Path temp;

  @Test
  void shouldWriteALiveEventAtOnceAndContinueAfterTheLastWrittenOne() {
    final int port = TestPorts.cluster();
    try (SumCluster cluster = new SumCluster(1, temp, port, 1)) {
      cluster.start(
          1,
          cluster.settings(1),
          Map.of("bootstrap", "true", "feed.max.bytes", "64MiB"),
          new PublishingMachine());
      try (SynodClient client = SynodClient.connect(cluster.clientContext(1))) {
        final FailingOutput out = new FailingOutput(ONE_LINE);
        final CompletableFuture<CommandRun> feed =
            CompletableFuture.supplyAsync(
                () -> out.run("feed", "--nodes=127.0.0.1:" + port, "--from=1"));

        publish(client);
        cluster.await("the first event", () -> !out.written().isEmpty());
        publish(client);

        final CommandRun run = feed.join();
        assertTrue(run.out().matches("1 \\S+Z 0700000000000000\n"), run.out());
        assertEquals(
            1,
            run.err().lines().filter(line -> line.matches("to continue: .* --from 2")).count(),
            run.err());
      }
    }
  }

  private static void publish(final SynodClient client) {
    client.call(SumMachine.command(7), 0, Long.BYTES, Duration.ofSeconds(60));
  }
}
