package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A query keeps the heap full for seconds, so that every other thread's allocations fail too. */
@Tag("slow")
class FullHeapTest {
  private static final int BASE_PORT = TestPorts.reserve();

  static final class Service {
    private static final long FULL_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static volatile boolean isClientPaused;
    private static volatile boolean isAsked;
    private static Object[] garbage;

    public static void main(final String[] arguments) {
      try (TestCluster cluster =
          new TestCluster(
              InProcessCluster.Mode.OWN_THREADS,
              Path.of(arguments[0]),
              Integer.parseInt(arguments[1]),
              context ->
                  context
                      .set("idle.strategy", "back-off")
                      .set("session.timeout.ms", 600_000)
                      .set("callback.timeout.ms", 3_000)
                      .set("driver.mode", arguments[2]),
              "server")) {
        cluster.startAll(1);
        cluster.machine(1).whenAsked(Service::fillHeap);
        askAndCommit(cluster);
        System.out.println("survived");
      }
    }

    private static void askAndCommit(final TestCluster cluster) {
      final UnsafeBuffer request = new UnsafeBuffer(new byte[8]);
      final AtomicInteger replies = new AtomicInteger();
      final SynodClient client =
          cluster.connect(
              cluster
                  .clientContext(1)
                  .replyListener(
                      (sequence, instance, buffer, offset, length) -> replies.incrementAndGet()));
      cluster.await("an offer", () -> client.offerQuery(request, 0, 8, ReadConsistency.STALE) > 0);
      cluster.await("the query", () -> isAsked);
      // The client shares the heap, so it must stand still meanwhile.
      isClientPaused = true;
      while (isClientPaused) {
        LockSupport.parkNanos(POLL_NS);
      }
      cluster.await("replies", () -> client.offer(request, 0, 8) > 0 && replies.get() > 100);
    }

    private static void fillHeap() {
      if (isAsked) {
        return;
      }
      isAsked = true;
      do {
        LockSupport.parkNanos(POLL_NS);
      } while (!isClientPaused);
      final long endNs = System.nanoTime() + FULL_NS;
      int length = 1 << 16;
      while (length > 1 || System.nanoTime() < endNs) {
        try {
          final Object[] link = new Object[length];
          link[0] = garbage;
          garbage = link;
        } catch (final OutOfMemoryError e) {
          length = Math.max(1, length / 16);
          LockSupport.parkNanos(POLL_NS);
        }
      }
      garbage = null;
      isClientPaused = false;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"invoker", "dedicated"})
  void shouldCommitAfterTheQuery(final String driverMode, @TempDir final Path folder)
      throws Exception {
    final List<String> options =
        List.of("-Xmx128m", "-XX:MaxDirectMemorySize=1g", "-XX:+UseSerialGC");
    final String[] arguments = {folder.toString(), Integer.toString(BASE_PORT), driverMode};

    final String output = ChildJvm.run(ChildJvm.command(options, Service.class, arguments), folder);

    assertTrue(output.contains("survived"), output);
  }
}
