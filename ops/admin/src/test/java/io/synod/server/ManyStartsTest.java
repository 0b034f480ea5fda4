package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.test.TestPorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application may start and close nodes for as long as its JVM runs. */
@Tag("slow")
class ManyStartsTest {
  private static final int STARTS = 10;

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"OWN_THREADS,false", "CALLER_THREAD,true"})
  void shouldLeaveNothingBehind(final Mode mode, final boolean hasTls) {
    try (TestCluster cluster =
        new TestCluster(
            mode,
            directory,
            TestPorts.reserve(),
            node -> node.feedMaxBytes(16 << 20).set("profile", "small").set("http.port", "auto"),
            "server",
            "server")) {
      if (hasTls) {
        cluster.useTls();
      }
      startAndClose(cluster, true);
      startAndClose(cluster, false);
      final Map<String, Long> before = resources();
      for (int i = 0; i < STARTS; i++) {
        startAndClose(cluster, false);
      }
      cluster.await(
          "the resources to return to " + before,
          () ->
              resources().entrySet().stream()
                  .allMatch(now -> now.getValue() - before.get(now.getKey()) < STARTS / 2));
    }
  }

  private static void startAndClose(final TestCluster cluster, final boolean isFirst) {
    cluster.start(1, isFirst, new EchoMachine());
    cluster.start(2, isFirst, new EchoMachine());
    cluster.awaitLeader();
    if (cluster.runner(1).config().tls() == null) {
      cluster.await("a relayed answer", () -> relays(cluster));
    }
    cluster.stop(1);
    cluster.stop(2);
    // This start fails after it has opened its ports.
    assertThrows(RuntimeException.class, () -> cluster.start(1, true, new EchoMachine()));
  }

  private static boolean relays(final TestCluster cluster) {
    final URI relayed = URI.create("http://" + cluster.adminApi(1) + "/relay/2/v1/status");
    try {
      final HttpURLConnection request = (HttpURLConnection) relayed.toURL().openConnection();
      final int status = request.getResponseCode();
      request.disconnect();
      return status == HttpURLConnection.HTTP_OK;
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Only the collector frees direct buffers and, on Java 17, ends the threads of an HTTP client.
   */
  private static Map<String, Long> resources() {
    System.gc();
    try (Stream<String> maps = Files.lines(Path.of("/proc/self/maps"))) {
      return Map.of(
          "threads",
          (long) ManagementFactory.getThreadMXBean().getThreadCount(),
          "descriptors",
          (long) new File("/proc/self/fd").list().length,
          "mapped files",
          maps.filter(line -> line.matches("\\S+ ...s .*")).count(),
          "buffers",
          ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
              .mapToLong(BufferPoolMXBean::getCount)
              .sum());
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
