package io.synod.bench.baseline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SomeCommands;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Tag("essential")
class BaselineTest {
  private static final BaselineSettings SETTINGS =
      BaselineSettings.of(TestPorts.reserve(BaselineSettings.PORT_COUNT), Idle.YIELD);
  private static final int COMMANDS = 500;
  private static final long TIMEOUT_S = 60;

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldReplyToEveryCommandWhenAllNodesRun(final boolean isDurable) {
    final List<BaselineNode> nodes = new ArrayList<>();
    for (int i = 0; i <= BaselineSettings.FOLLOWERS; i++) {
      nodes.add(new BaselineNode(SETTINGS, i, isDurable ? directory.resolve("node-" + i) : null));
    }
    try (BaselineConnection connection = new BaselineConnection(SETTINGS)) {
      final LoadGenerator load =
          new LoadGenerator(connection, new SomeCommands(64, COMMANDS), Pacing.closed(16));
      load.onStart();
      final IdleStrategy idle = Idle.YIELD.strategy();
      final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
      while (!load.isDone()) {
        idle.idle(load.doWork());
        assertTrue(System.nanoTime() - deadlineNs < 0, "replied=" + load.replied());
      }
      assertEquals(COMMANDS, load.replied());
      assertTrue(nodes.stream().allMatch(BaselineNode::isRunning));
    } finally {
      CloseHelper.closeAll(nodes);
    }
    assertEquals(isDurable, Files.exists(directory.resolve("node-0")));
  }
}
