package io.synod.server.internal.node.host;

import io.synod.server.common.RestartRequiredException;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.startup.NodeEntry;
import io.synod.server.internal.replica.health.HostState;
import io.synod.server.internal.replica.health.HostState.Phase;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLogger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a node's duty cycle until the node is closed, is removed or fails, and then shuts it down.
 * The subclasses differ in the thread that does this. Any thread may query a loop.
 *
 * <pre>
 * RUNNING -> STOPPING -> REMOVED
 *    |                      ^
 *    +----------------------+
 * </pre>
 *
 * <p>{@link #close} begins STOPPING. REMOVED begins when the duty cycle finds that the node has
 * left its cluster. A failure ends the duty cycle, but does not change the phase.
 */
abstract class NodeLoop implements AutoCloseable {
  /** G1 reuses memory only in whole regions, and gives an array of this length one of its own. */
  private static final int RESERVE_BYTES =
      (int) Math.max(1 << 20, Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 2048));

  final NodeConfig config;
  final NodeAgent agent;
  final NodeLogger logger;

  /** Completes after the agent has been closed. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();

  private final NodeServices services;
  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.RUNNING);
  private volatile Throwable failure;

  /** A failure frees this, so that a node whose heap is full can still log, close and end. */
  @SuppressWarnings("UnusedVariable")
  private byte[] reserve = new byte[RESERVE_BYTES];

  NodeLoop(
      final NodeConfig config,
      final NodeAgent agent,
      final NodeServices services,
      final NodeLogger logger) {
    this.config = config;
    this.agent = agent;
    this.services = services;
    this.logger = logger;
  }

  /** Runs one duty cycle for the application, and returns the work count. */
  abstract int doWork();

  /** Returns after the agent has been closed. Every call of {@link #close} calls this. */
  abstract void stopAgent();

  final boolean isRunning() {
    return phase.get() == Phase.RUNNING;
  }

  final boolean isRemoved() {
    return phase.get() == Phase.REMOVED;
  }

  /** Returns the exception that has ended the duty cycle, or null. */
  final Throwable failure() {
    return failure;
  }

  final HostState hostState() {
    return new HostState(reportedPhase(), failure, agent.stalledNs(), agent.latency().stallCause());
  }

  /** Says that the node has ended because it was removed, or returns an empty string. */
  final String removal() {
    return isRemoved() ? NodeEntry.describeRemoval(config) : "";
  }

  @Override
  public final void close() {
    final boolean wasInterrupted = Thread.interrupted();
    try (logger) {
      services.close();
      phase.compareAndSet(Phase.RUNNING, Phase.STOPPING);
      stopAgent();
    } finally {
      services.closePort();
      restoreInterrupt(wasInterrupted);
    }
  }

  final void onRemoved() {
    phase.set(Phase.REMOVED);
  }

  final void onFailure(final Throwable cause) {
    reserve = null;
    failure = cause;
    if (cause instanceof RestartRequiredException) {
      logger.onWarning("is stopping: " + cause.getMessage());
    } else {
      logger.onError("has failed and is stopping; it does not vote until it is restarted", cause);
    }
  }

  final void logStop() {
    if (isRemoved()) {
      logger.onInfo(NodeEvent.Kind.MEMBERSHIP, "{}", removal());
    } else if (failure == null) {
      logger.onInfo(NodeEvent.Kind.START, "is shutting down on request");
    }
  }

  static void restoreInterrupt(final boolean wasInterrupted) {
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** The agent saves the evidence of a divergence within a duty cycle, so only it knows of that. */
  private Phase reportedPhase() {
    final Phase current = phase.get();
    return current == Phase.RUNNING && agent.hasDiverged() ? Phase.DIVERGED : current;
  }
}
