package io.synod.client.internal.net;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.client.internal.core.LeaderHintCache;
import io.synod.client.internal.driver.DriverDutyCycle;
import io.synod.client.internal.driver.DriverGuard;
import io.synod.client.internal.driver.EmbeddedDriverClock;
import io.synod.client.internal.driver.GuardedSockets;
import io.synod.client.internal.driver.HostLimits;
import io.synod.client.internal.driver.OwnedDirectory;
import io.synod.client.internal.driver.SocketBuffers;
import io.synod.client.internal.driver.StreamLimits;
import io.synod.client.internal.tuning.DriverTuning;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;

/**
 * A media driver that runs in a client's process. It either belongs to one client, which invokes
 * it, or has its own thread and is shared by several clients.
 */
final class EmbeddedDriver implements AutoCloseable {
  private static final int MAX_BUFFER_BYTES = 4 * 1024 * 1024;

  /** Enough for a node with the largest max.reply.length. Its first message is short. */
  private static final StreamLimits REPLY_LIMITS =
      new StreamLimits(16 << 20, 4096, 256, 64 << 10, 0);

  /**
   * Shared memory is used only if it has this much space for streams, beside the driver's files.
   */
  private static final long MIN_STREAM_BYTES = 32 << 20;

  /** Aeron's minimum, which holds 8,192 counters and makes the control file 35 MiB smaller. */
  private static final int OWN_COUNTERS_LENGTH = 1 << 20;

  /** The shared drivers by their tuning setting. Access is synchronized on this class. */
  private static final Map<Boolean, EmbeddedDriver> SHARED = new HashMap<>();

  private record Cluster(long id, Set<String> endpoints) {}

  private final Map<Cluster, LeaderHintCache> hints = new ConcurrentHashMap<>();
  private final DriverGuard guard = new DriverGuard(REPLY_LIMITS);
  private final DriverTuning tuning;
  private final EmbeddedDriverClock clock = new EmbeddedDriverClock();
  private final OwnedDirectory directory;
  private final MediaDriver driver;

  /** The thread of a tuned, shared driver; otherwise null. */
  private final AgentRunner runner;

  private int users;

  private EmbeddedDriver(final ThreadingMode mode, final boolean isTuned) {
    tuning = new DriverTuning(guard, isTuned);
    // The driver needs no helper thread, because HostLookup resolves all names for it.
    final MediaDriver.Context context = context(mode).asyncExecutorEnabled(false);
    final long neededBytes = HostLimits.driverBytes(context) + MIN_STREAM_BYTES;
    directory = OwnedDirectory.unique(HostLimits.parentWithSpace(neededBytes), "client");
    try {
      driver = DriverGuard.launch(context.aeronDirectoryName(directory.path().toString()));
      directory.restrict();
      runner = mode == ThreadingMode.SHARED ? tuning.startShared(driver) : null;
    } catch (final RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /** Launches a driver for one client, which must invoke it. */
  static EmbeddedDriver own(final boolean isTuned) {
    return new EmbeddedDriver(ThreadingMode.INVOKER, isTuned);
  }

  /**
   * Returns the driver that the clients of this process share. The first caller launches it, and
   * the last one to close it stops it.
   */
  static EmbeddedDriver share(final boolean isTuned) {
    synchronized (EmbeddedDriver.class) {
      final EmbeddedDriver shared =
          SHARED.computeIfAbsent(isTuned, key -> new EmbeddedDriver(ThreadingMode.SHARED, isTuned));
      shared.users++;
      return shared;
    }
  }

  /** Returns the invoker that runs the driver, or null if the driver has its own thread. */
  AgentInvoker invoker() {
    return runner == null ? driver.sharedAgentInvoker() : null;
  }

  DriverTuning tuning() {
    return tuning;
  }

  /** Runs a driver that has no thread together with its client's conductor. */
  DriverDutyCycle newDutyCycle(final AgentInvoker client) {
    return tuning.newDutyCycle(driver, client);
  }

  /** Returns the cache of all clients that have the same cluster and endpoints. */
  LeaderHintCache leaderHints(final long clusterId, final List<String> endpoints) {
    return hints.computeIfAbsent(
        new Cluster(clusterId, Set.copyOf(endpoints)), cluster -> new LeaderHintCache());
  }

  DriverGuard guard() {
    return guard;
  }

  String directory() {
    return driver.aeronDirectoryName();
  }

  /** Configures an Aeron client to use this driver and its clock. */
  Aeron.Context configure(final Aeron.Context client) {
    return clock.configure(client).aeronDirectoryName(directory());
  }

  @Override
  public void close() {
    synchronized (EmbeddedDriver.class) {
      if (--users > 0) {
        return;
      }
      SHARED.values().remove(this);
    }
    CloseHelper.quietCloseAll(runner, driver, directory);
  }

  private MediaDriver.Context context(final ThreadingMode mode) {
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .threadingMode(mode)
            .dirDeleteOnStart(true)
            .dirDeleteOnShutdown(true)
            .termBufferSparseFile(true)
            .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(10))
            .errorHandler(ignored -> {});
    // A caller may stop polling for any length of time, even while other clients keep running.
    clock.configure(context, EmbeddedDriverClock.NO_TIMEOUT_NS);
    GuardedSockets.configure(guard, context);
    if (mode == ThreadingMode.INVOKER) {
      return tuning.configure(context.counterValuesBufferLength(OWN_COUNTERS_LENGTH));
    }
    // Use a large buffer, because nodes send status messages for all streams of a socket at about
    // the same time.
    context.socketRcvbufLength(SocketBuffers.granted(MAX_BUFFER_BYTES));
    return tuning.configureShared(context);
  }
}
