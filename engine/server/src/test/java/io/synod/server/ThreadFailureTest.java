package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class ThreadFailureTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"synod-feed", "synod-log", "synod-buffers", "synod-pretouch", "sender"})
  void shouldFailIfOneOfItsThreadsEndsAndRestart(final String name) {
    final Set<Thread> before = Thread.getAllStackTraces().keySet();
    final Supplier<Stream<Thread>> threads =
        () -> Thread.getAllStackTraces().keySet().stream().filter(each -> !before.contains(each));
    try (TestCluster cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            node ->
                node.feedMaxBytes(16 << 20).set("driver.mode", "dedicated").set("profile", "small"),
            "server")) {
      final SynodNode node = cluster.start(1, true, new EchoMachine());
      cluster.await(name, () -> threads.get().anyMatch(each -> each.getName().contains(name)));
      final Thread thread =
          threads.get().filter(each -> each.getName().contains(name)).findAny().orElseThrow();

      // The JVM makes this call when a thread ends by a Throwable.
      thread.getUncaughtExceptionHandler().uncaughtException(thread, new LinkageError("expected"));

      assertThrows(IllegalStateException.class, () -> cluster.await("a failure", () -> false));
      assertTrue(node.failure().contains(name), node.failure());
      assertFalse(node.notLiveReason().isEmpty());
      cluster.stop(1);
      cluster.start(1, false, new EchoMachine());
    }
  }
}
