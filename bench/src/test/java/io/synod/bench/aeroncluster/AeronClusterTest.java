package io.synod.bench.aeroncluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.aeroncluster.AeronClusterSettings.Threads;
import io.synod.bench.baseline.BaselineSettings;
import io.synod.bench.load.Idle;
import io.synod.bench.load.LoadGenerator;
import io.synod.bench.load.Pacing;
import io.synod.bench.load.SomeCommands;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class AeronClusterTest {
  private static final int PORT = TestPorts.reserve(AeronClusterSettings.PORT_COUNT);
  private static final int COMMANDS = 500;
  private static final int LENGTH = 1344;

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource
  void shouldReplyToEveryCommandWhenAllMembersRun(final Threads threads) {
    final AeronClusterSettings settings =
        new AeronClusterSettings(BaselineSettings.of(PORT, Idle.BACK_OFF), threads, 1);
    final List<AeronClusterNode> nodes = new ArrayList<>();
    try {
      for (int id = 0; id < AeronClusterSettings.MEMBERS; id++) {
        nodes.add(new AeronClusterNode(settings, id, directory.resolve("member-" + id)));
      }
      final String description = nodes.get(0).toString();
      assertTrue(description.contains("fileSyncLevel=1"));
      try (AeronClusterConnection connection = new AeronClusterConnection(settings)) {
        final LoadGenerator load =
            new LoadGenerator(connection, new SomeCommands(LENGTH, COMMANDS), Pacing.closed(16));
        load.onStart();
        final IdleStrategy idle = Idle.YIELD.strategy();
        while (!load.isDone()) {
          idle.idle(load.doWork());
        }
        assertEquals(COMMANDS, load.replied());
      }
      assertEquals(description, nodes.get(0).toString(), "it must not read the running member");
    } finally {
      CloseHelper.closeAll(nodes);
    }
  }
}
