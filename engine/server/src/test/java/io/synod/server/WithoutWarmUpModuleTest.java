package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of this module run without synod-warmup, as an application that leaves it out does. */
class WithoutWarmUpModuleTest {
  @Test
  void shouldNameTheModuleAndRun(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(
            directory, TestPorts.reserve(), node -> node.set("warm.up", "auto"), "server")) {
      cluster.startAll(1);
      cluster.awaitLeader();
      assertTrue(
          cluster.runner(1).events(0).stream()
              .anyMatch(event -> event.message().contains("io.synod:synod-warmup")));
    }
  }
}
