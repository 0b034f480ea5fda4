package io.synod.cli;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes the Aeron directory from one of three real nodes, which goes on voting. */
@Timeout(120)
@Tag("thorough")
class OkToStopTest {
  private final int port = TestPorts.cluster();
  @TempDir private Path temp;
  private SumCluster cluster;

  @AfterEach
  void close() {
    CloseHelper.close(cluster);
  }

  @Test
  void shouldRefuseToStopAnotherNodeWhileOneCannotTakeOver() throws Exception {
    cluster = new SumCluster(5, temp, port, 3);
    for (int id = 1; id <= 3; id++) {
      final String directory = temp.resolve("aeron-" + id).toString();
      cluster.start(id, cluster.settings(id), Map.of("bootstrap", "true", "aeron.dir", directory));
    }
    assertRun(0, "caught up", "members wait");
    assertRun(0, "may be stopped", "members ok-to-stop 1 --timeout 1m");
    assertRun(0, "can lose 1 more node", "status");
    assertRun(1, "is not a member", "members ok-to-stop 9");
    assertRun(0, "node 1 leads", "leader transfer --to 1");

    IoUtil.delete(temp.resolve("aeron-3").toFile(), false);
    polling(10).until(() -> cluster.runner(3).notReadyReason().contains("Aeron directory"));

    assertRun(1, "node 3 has lost its Aeron directory", "members ok-to-stop 1");
    assertRun(1, "node 3 has lost its Aeron directory", "members wait --timeout 100ms");
    assertRun(1, "node 3 cannot take over", "leader transfer --to 3");
    assertRun(3, "cannot lose another voter", "status");
    assertRun(0, "may be stopped", "members ok-to-stop 3 --timeout 1m");
    assertRun(2, "specify the ID", "members ok-to-stop");
    final Path config = temp.resolve("node-2.properties");
    Files.writeString(
        config,
        "cluster.id=5\nnode.id=2\ndata.dir="
            + temp.resolve("unreadable")
            + "\nmembers=1=127.0.0.1:"
            + port
            + ",2=127.0.0.2:1,3=127.0.0.3:1\n");
    final CommandRun own = CommandRun.of("members", "ok-to-stop", "--config", config.toString());
    assertTrue(own.err().contains("do not stop node 2"), own.err());
    polling(10).until(() -> cluster.runner(3).metric("synod_can_take_over", -1) == 0);
  }

  private void assertRun(final int exitCode, final String text, final String command) {
    final CommandRun run = CommandRun.of((command + " --nodes 127.0.0.1:" + port).split(" "));
    final String output = run.out() + run.err();
    assertEquals(exitCode, run.exitCode(), output);
    assertTrue(output.contains(text), output);
  }
}
