package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.ReadConsistency;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.client.SynodClient;
import io.synod.net.tls.TlsContext;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs three nodes and a client on one thread over loopback, and checks that commits and reads
 * allocate nothing on that thread.
 */
@Tag("slow")
class CommitAllocationTest {
  private static final int PORT = TestPorts.reserve();
  private static final List<String> SCRAPED_PATHS =
      List.of(
          "/metrics",
          "/health",
          "/ready",
          "/v1/status",
          "/v1/events",
          "/v1/latency",
          "/v1/latency/recent",
          "/v1/members?probe=false");
  private static final int WARM_UP = 60_000;
  private static final int WINDOW = 5_000;
  private static final int REPORTED_WINDOWS = 20;
  private static final long SEARCH_NS = TimeUnit.SECONDS.toNanos(90);
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The clean windows then span the work that a node does once a second, even on a fast host. */
  private static final long SCRAPED_WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(300);

  /**
   * Rare allocations, such as those of a segment roll, must not hide a steady one. This many
   * consecutive windows must be clean.
   */
  private static final int IN_A_ROW = 4;

  /** A generous allowance for the addresses of path probes, each of which comes from a new port. */
  private static final int BYTES_OF_ADDRESSES_PER_MS = 10;

  private static final long TIMEOUT_MS = 240_000;
  private static final int OUTSTANDING = 16;
  private static final long BOUND_NS = 120_000_000_000L;

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[64]);
  private InProcessCluster cluster;
  private final IdleStrategy idle = new YieldingIdleStrategy();

  private SynodClient client;
  private long sent;
  private long replied;
  private long pushed;
  private long feedBytes;
  private boolean hasTls;
  private DriverMode driverMode = DriverMode.DEDICATED;
  private FutureTask<Void> scraper;
  private volatile boolean isScraping;
  private final AtomicInteger scrapes = new AtomicInteger();

  @Test
  @Timeout(240)
  void shouldAllocateNothingPerCommitWhileTheNodesAreScraped(@TempDir final Path directory) {
    scraper = new FutureTask<>(this::scrape);
    checkAllocation(directory, () -> client.offer(command, 0, command.capacity()));
  }

  /**
   * This is the default driver mode. An address for each change of the sender would cost about a
   * byte per commit. Allocating Aeron's iterators would cost 30 bytes per commit.
   */
  @Test
  @Timeout(240)
  @Tag("essential")
  void shouldAllocateLessThanAByteACommitWhenTheThreadRunsTheDriversToo(
      @TempDir final Path directory) {
    driverMode = DriverMode.INVOKER;
    checkAllocation(directory, () -> client.offer(command, 0, command.capacity()));
  }

  /** These are the settings of {@code synod init}, and a client that has chosen OpenSSL. */
  @Test
  @Timeout(240)
  @Tag("essential")
  void shouldAllocateNoMoreWithTls(@TempDir final Path directory) {
    driverMode = DriverMode.INVOKER;
    hasTls = true;
    System.setProperty(TlsContext.OPENSSL_PROPERTY, "true");
    try {
      checkAllocation(directory, () -> client.offer(command, 0, command.capacity()));
    } finally {
      System.clearProperty(TlsContext.OPENSSL_PROPERTY);
    }
  }

  @Test
  @Timeout(240)
  void shouldAllocateNothingPerReadWhenItIsConfirmed(@TempDir final Path directory) {
    checkAllocation(
        directory,
        () -> client.offerQuery(command, 0, command.capacity(), ReadConsistency.LINEARIZABLE));
  }

  @Test
  @Timeout(240)
  void shouldAllocateNothingWhenTimersFireAndClientsAreTold(@TempDir final Path directory) {
    checkAllocation(
        directory,
        () -> {
          command.putLong(0, 1 + sent);
          return client.offer(command, 0, command.capacity());
        });
    assertTrue(pushed > WINDOW, "pushed=" + pushed);
  }

  @Test
  @Timeout(240)
  void shouldAllocateNothingWhenEventsAreKept(@TempDir final Path directory) {
    feedBytes = 64 << 20;
    checkAllocation(directory, () -> client.offer(command, 0, command.capacity()));
    assertTrue(Files.isDirectory(directory.resolve("node-1").resolve("feed")));
  }

  private void checkAllocation(final Path directory, final LongSupplier send) {
    try {
      start(directory);
      run(send, WARM_UP);
      if (scraper != null) {
        isScraping = true;
        new Thread(scraper, "scraper").start();
      }
      awaitCleanWindows(send);
    } finally {
      isScraping = false;
      CloseHelper.closeAll(client, cluster);
    }
  }

  /** Runs windows until enough consecutive ones are clean, or until the search times out. */
  private void awaitCleanWindows(final LongSupplier send) {
    final Deque<String> recent = new ArrayDeque<>();
    final long deadlineNs = System.nanoTime() + SEARCH_NS;
    int clean = 0;
    int scrapesBefore = scrapes.get();
    // The scrape in progress may have begun before the clean windows, so this waits for two.
    while (clean < IN_A_ROW || (scraper != null && scrapes.get() < scrapesBefore + 2)) {
      if (scraper != null && scraper.isDone()) {
        assertDoesNotThrow(() -> scraper.get());
      }
      assertTrue(
          System.nanoTime() - deadlineNs < 0,
          () -> "too few clean windows or scrapes (" + scrapes + "); the last windows: " + recent);
      final long before = threads.getCurrentThreadAllocatedBytes();
      final long startNs = System.nanoTime();
      runWindow(send, startNs);
      final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      final long tookMs = (System.nanoTime() - startNs) / 1_000_000;
      clean++;
      if (allocated > bytesOfAddresses(tookMs)) {
        clean = 0;
        scrapesBefore = scrapes.get();
      }
      recent.addLast(allocated + " bytes in " + tookMs + " ms");
      if (recent.size() > REPORTED_WINDOWS) {
        recent.removeFirst();
      }
    }
  }

  /** A scraped window ends at a low rate, which leaves the CPU to the scraper. */
  private void runWindow(final LongSupplier send, final long startNs) {
    run(send, WINDOW);
    while (scraper != null && System.nanoTime() - startNs < SCRAPED_WINDOW_NS) {
      run(send, OUTSTANDING);
      LockSupport.parkNanos(PAUSE_NS);
    }
  }

  private Void scrape() throws IOException {
    while (isScraping) {
      for (int port = PORT; port <= PORT + 20; port += 10) {
        for (final String path : SCRAPED_PATHS) {
          final HttpURLConnection connection =
              (HttpURLConnection)
                  URI.create("http://127.0.0.1:" + (port + 1) + path).toURL().openConnection();
          // A node on a busy host may briefly not be ready.
          final boolean isNotReady = path.equals("/ready") && connection.getResponseCode() == 503;
          try (InputStream body =
              isNotReady ? connection.getErrorStream() : connection.getInputStream()) {
            body.readAllBytes();
          }
        }
      }
      scrapes.incrementAndGet();
    }
    return null;
  }

  private long bytesOfAddresses(final long ms) {
    return driverMode == DriverMode.INVOKER ? BYTES_OF_ADDRESSES_PER_MS * ms : 0;
  }

  private void start(final Path directory) {
    cluster =
        new InProcessCluster(
            Mode.CALLER_THREAD, 70, directory, PORT, 10, List.of("server", "server", "server"));
    if (hasTls) {
      cluster.useTls();
    }
    for (int id = 1; id <= 3; id++) {
      final NodeContext context =
          new NodeContext()
              .bootstrap(true)
              .set("http.port", scraper != null ? "auto" : "off")
              .set("session.timeout.ms", Long.toString(TIMEOUT_MS))
              .feedMaxBytes(feedBytes)
              // Nine driver threads that spin would starve the measured thread.
              .set("idle.strategy", "back-off")
              .set("driver.mode", driverMode.name());
      cluster.settings(id).forEach(context::set);
      cluster.launch(id, context.config(), new EchoMachine());
    }
    cluster.awaitLeader();
    client =
        SynodClient.connect(
            cluster
                .clientContext(1, 2, 3)
                .pushListener((instance, buffer, offset, length) -> pushed++)
                .queryListener((number, instance, buffer, offset, length) -> replied++)
                .replyListener((sequence, instance, buffer, offset, length) -> replied++));
    runUntil(client::isConnected);
  }

  private void run(final LongSupplier send, final int count) {
    final long target = replied + count;
    final long deadlineNs = System.nanoTime() + BOUND_NS;
    while (replied < target) {
      while (sent - replied < OUTSTANDING && send.getAsLong() > 0) {
        sent++;
      }
      cycle();
      assertTrue(System.nanoTime() - deadlineNs < 0, "no progress");
    }
  }

  private void runUntil(final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + BOUND_NS;
    while (!condition.getAsBoolean()) {
      cycle();
      assertTrue(System.nanoTime() - deadlineNs < 0, "no progress");
    }
  }

  private void cycle() {
    idle.idle(client.poll() + cluster.doWork());
  }

  private static final class EchoMachine implements StateMachine {
    private static final int TIMERS = 32;

    private final UnsafeBuffer state = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      state.putLong(0, state.getLong(0) + 1);
      final long number = buffer.getLong(offset);
      if (number > 0) {
        context.cancel(number * 7 % TIMERS);
        context.schedule(number % TIMERS, context.clusterTimeNs() + 1, number % 3 * 50_000);
      }
      context.publish(buffer, offset, length);
      context.reply(buffer, offset, length);
    }

    @Override
    public void onTimer(final EventContext context, final long timerId) {
      context.push(EventContext.ALL_SESSIONS, state, 0, Long.BYTES);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      context.reply(buffer, offset, length);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(state, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(state, 0, Long.BYTES);
    }

    @Override
    public long stateHash() {
      return state.getLong(0);
    }
  }
}
