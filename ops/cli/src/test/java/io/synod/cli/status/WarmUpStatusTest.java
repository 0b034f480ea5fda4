package io.synod.cli.status;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class WarmUpStatusTest implements WarmUpWorkload {
  private static final Pattern PROGRESS =
      Pattern.compile(
          "is warming up .* \\d+ s of at most 600 s, pass 1 of 2, ([1-9]\\d*) commands;"
              + " warm.up=off skips this");

  @Test
  void shouldShowTheProgressOfTheWarmUp(@TempDir final Path directory) throws Exception {
    final String endpoint = TestPorts.endpoint();
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + endpoint)
            .dataDirectory(directory.resolve("data"))
            .bootstrap(true)
            .set("profile", "small")
            .set("warm.up", "auto")
            .set("warm.up.timeout.ms", "10m")
            .warmUpWorkload(this);
    final FutureTask<Void> start =
        new FutureTask<>(() -> SynodNode.launch(context, new SumMachine()).close(), null);
    final Thread launcher = new Thread(start);
    launcher.start();
    try {
      final Set<String> counts = new HashSet<>();
      polling(500)
          .until(
              () -> {
                assertFalse(start.isDone(), "the start has ended");
                PROGRESS
                    .matcher(CommandRun.of("status", "--nodes=" + endpoint).out())
                    .results()
                    .forEach(result -> counts.add(result.group(1)));
                return counts.size() >= 2;
              });
    } finally {
      launcher.interrupt();
      launcher.join();
    }
  }

  @Override
  public StateMachine createStateMachine() {
    return new SumMachine();
  }

  /** The delay keeps the warm-up in its first pass. */
  @Override
  public int encodeCommand(final long sequence, final MutableDirectBuffer buffer) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    return Long.BYTES;
  }
}
