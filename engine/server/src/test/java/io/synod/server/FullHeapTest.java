package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.test.ChildJvm;
import io.synod.test.CounterMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command fills the heap to its last byte, and the state keeps all of it. */
@Tag("slow")
class FullHeapTest {
  private static final int BASE_PORT = TestPorts.reserve();

  static final class Service extends CounterMachine {
    private static final int HARMLESS_COMMANDS = 100;
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static volatile boolean isAsked;
    private static volatile boolean isClientPaused;
    private static Object[] state;

    public static void main(final String[] arguments) {
      try (TestCluster cluster =
          new TestCluster(
              InProcessCluster.Mode.OWN_THREADS,
              Path.of(arguments[0]),
              Integer.parseInt(arguments[1]),
              context ->
                  context.set("idle.strategy", "back-off").set("application.name", "counter"),
              "server")) {
        final CompletableFuture<Void> ended =
            cluster.start(1, true, new Service()).terminationFuture();
        final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
        final SynodClient client = cluster.connect(cluster.clientContext(1));
        for (int i = 0; i <= HARMLESS_COMMANDS; i++) {
          cluster.await("an offer", () -> client.offer(command, 0, 8) > 0);
        }
        cluster.await("the last command", () -> isAsked);

        // This thread shares the heap, so it must allocate nothing meanwhile.
        while (!ended.isDone()) {
          LockSupport.parkNanos(POLL_NS);
          isClientPaused = true;
        }
        state = null;
        System.out.println("failed: " + ended.isCompletedExceptionally());

        cluster.stop(1);
        final CounterMachine restarted = new CounterMachine();
        cluster.start(1, false, restarted);
        cluster.await("the replay", () -> restarted.count > HARMLESS_COMMANDS);
        System.out.println("nothing is lost");
      }
    }

    @Override
    public long step() {
      if (count == HARMLESS_COMMANDS) {
        isAsked = true;
        while (!isClientPaused) {
          LockSupport.parkNanos(POLL_NS);
        }
        fillHeap(1 << 16);
      }
      return 1;
    }

    private static void fillHeap(final int length) {
      try {
        while (true) {
          final Object[] link = new Object[length];
          link[0] = state;
          state = link;
        }
      } catch (final OutOfMemoryError e) {
        if (length == 1) {
          throw e;
        }
        fillHeap(length / 16);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
  void shouldEndAndRestartWithoutALoss(final String collector, @TempDir final Path folder)
      throws Exception {
    final List<String> options = List.of("-Xmx128m", "-XX:MaxDirectMemorySize=1g", collector);
    final String[] arguments = {folder.toString(), Integer.toString(BASE_PORT)};

    final String output = ChildJvm.run(ChildJvm.command(options, Service.class, arguments), folder);

    assertTrue(output.contains("failed: true"), output);
    assertTrue(output.contains("nothing is lost"), output);
  }
}
