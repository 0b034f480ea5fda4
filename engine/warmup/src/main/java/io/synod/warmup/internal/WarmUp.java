package io.synod.warmup.internal;

import io.synod.api.WarmUpWorkload;
import io.synod.net.protocol.Endpoint;
import io.synod.paxos.Member;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.WarmUpMode;
import io.synod.server.internal.node.startup.Discovery;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs a temporary cluster until the JIT compiler has compiled the code of a leader, a follower and
 * a client. The cluster has a thread of its own, because an interrupt would close its files. The
 * calling thread decides whether the warm-up must end early. A failure only causes a warning.
 */
public final class WarmUp {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long PROGRESS_INTERVAL_MS = 5_000;
  private static final long QUORUM_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** The longest time by which silent hosts can delay a node that its cluster needs. */
  private static final long QUORUM_TIMEOUT_MS = 1_000;

  /**
   * The compilers count as idle if they are busy for less than this share of a round. Below it they
   * compile background work, which continues for a long time and does not affect a commit.
   */
  private static final double IDLE_SHARE = 0.25;

  /** The second pass finds the code that was compiled in the first without the rare branches. */
  private static final int PASSES = 2;

  private static final String NO_QUORUM = "the cluster has no quorum without this node";

  private final NodeConfig config;
  private final boolean hasTls;
  private final WarmUpWorkload workload;
  private final NodeLogger logger;
  private final Consumer<String> progress;
  private final long startNs = System.nanoTime();
  private volatile boolean mustStop;
  private volatile int pass = 1;
  private volatile WarmUpLoad load;
  private volatile Throwable failure;

  WarmUp(
      final NodeConfig config,
      final boolean hasTls,
      final NodeLogger logger,
      final Consumer<String> progress) {
    this.config = config;
    this.hasTls = hasTls;
    this.progress = progress;
    this.logger = logger;
    final boolean hasOwn = config.warmUpWorkload() != null && config.self().member().isLearner();
    workload = hasOwn ? config.warmUpWorkload() : new EchoWorkload();
  }

  /** Runs the warm-up of a JVM that has only clients, and so no member's certificate. */
  public static void runForClients(
      final NodeConfig config, final boolean hasTls, final NodeLogger logger) {
    new WarmUp(config, hasTls, logger, progress -> {}).supervise(() -> false);
  }

  /** An interrupt ends the warm-up early, and the interrupt status is preserved. */
  void supervise(final BooleanSupplier isCancelled) {
    if (isNeeded()) {
      logger.onInfo(Kind.START, "skips its warm-up, because {}", NO_QUORUM);
      return;
    }
    reportProgress();
    final ThreadWorker worker = new ThreadWorker("synod-warm-up");
    worker.start(this::runRounds);
    final String reason;
    try {
      reason = await(worker, isCancelled);
    } finally {
      mustStop = true;
      worker.join();
    }
    final long commands = commands();
    load = null;
    // The cluster's objects have reached the old generation, and hold direct memory. Collecting
    // them later would pause the running node.
    System.gc();
    if (failure != null) {
      logger.onWarning("starts without a complete warm-up, which has failed: " + failure);
    } else {
      logger.onInfo(
          Kind.START,
          "ended its warm-up after {} ms and {} commands, because {}",
          elapsedMs(),
          commands,
          reason);
    }
  }

  /** Returns why the warm-up ends. */
  private String await(final ThreadWorker worker, final BooleanSupplier isCancelled) {
    long askedNs = System.nanoTime();
    long reports = 0;
    while (!worker.join(POLL_NS)) {
      if (isCancelled.getAsBoolean() || Thread.currentThread().isInterrupted()) {
        return "the node is stopping";
      }
      if (elapsedMs() >= config.warmUpTimeoutMs()) {
        return "warm.up.timeout.ms has passed";
      }
      if (elapsedMs() / PROGRESS_INTERVAL_MS > reports) {
        reports = elapsedMs() / PROGRESS_INTERVAL_MS;
        reportProgress();
      }
      if (System.nanoTime() - askedNs >= QUORUM_INTERVAL_NS) {
        if (isNeeded()) {
          return NO_QUORUM;
        }
        askedNs = System.nanoTime();
      }
    }
    return "the JIT compiler is idle";
  }

  private void reportProgress() {
    final String text =
        String.format(
            Locale.ROOT,
            "is warming up the JIT compiler on a temporary cluster: %d s of at most %d s, pass %d"
                + " of %d, %d commands; warm.up=off skips this",
            elapsedMs() / 1_000,
            (config.warmUpTimeoutMs() + 999) / 1_000,
            pass,
            PASSES,
            commands());
    logger.onInfo(Kind.START, "{}", text);
    progress.accept(text);
  }

  private long commands() {
    return load == null ? 0 : load.replies();
  }

  /**
   * Returns true if the cluster may be waiting for this node. A node is ready only if it knows a
   * leader, so one ready voter proves that the others have a quorum. A new cluster has no clients
   * yet.
   */
  private boolean isNeeded() {
    final Member self = config.self().member();
    if (config.warmUp() == WarmUpMode.ALWAYS || config.bootstrap() || !self.takesPart()) {
      return false;
    }
    final List<Endpoint> voters =
        config.clusterMembers().stream()
            .filter(each -> each.member().id() != self.id() && each.member().isAcceptor())
            .map(ClusterMember::endpoint)
            .toList();
    try {
      return !new Discovery(config).isAnyReady(voters, QUORUM_TIMEOUT_MS);
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void runRounds() {
    try (WarmUpLoad started = new WarmUpLoad(config, hasTls, workload, () -> mustStop)) {
      load = started;
      runUntilCompiled();
    } catch (final CancellationException e) {
      // The supervising thread knows the reason.
    } catch (final Throwable e) {
      failure = e;
    }
  }

  private void runUntilCompiled() {
    load.runFaultRound();
    for (int i = 1; i <= PASSES; i++) {
      pass = i;
      load.runFaultRound();
      boolean isIdle = false;
      while (!isIdle) {
        final long beforeNs = compilingNs();
        final long roundStartNs = System.nanoTime();
        load.runSteadyRound();
        // This is negative if a compiler thread has exited, because its time is no longer counted.
        final long busyNs = compilingNs() - beforeNs;
        isIdle = busyNs >= 0 && busyNs < IDLE_SHARE * (System.nanoTime() - roundStartNs);
      }
    }
  }

  /** The JVM's own total is the second choice, because it omits a compilation until that ends. */
  private static long compilingNs() {
    final long busyNs = CompilerActivity.busyNs(ProcessHandle.current().pid());
    if (busyNs > 0) {
      return busyNs;
    }
    final CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    return compiler == null || !compiler.isCompilationTimeMonitoringSupported()
        ? 0
        : TimeUnit.MILLISECONDS.toNanos(compiler.getTotalCompilationTime());
  }

  private long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
  }
}
