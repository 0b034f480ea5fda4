package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.statemachine.UserCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;

/** Runs a node on a thread of its own, which also starts and closes the agent. */
final class OwnThreadLoop extends NodeLoop {
  private static final long EXIT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final ThreadWorker thread;

  OwnThreadLoop(
      final NodeConfig config,
      final NodeAgent agent,
      final NodeServices services,
      final NodeLogger logger) {
    super(config, agent, services, logger);
    thread = new ThreadWorker("synod-" + config.nodeId(), false, UserCode.STACK_LENGTH);
  }

  void start() {
    thread.start(this::run);
  }

  /** Waits until the agent has started, and throws the cause if it cannot. */
  void awaitStart() {
    try {
      started.get();
    } catch (final ExecutionException e) {
      throw rethrown(e.getCause());
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while starting node " + config.nodeId(), e);
    }
  }

  @Override
  int doWork() {
    throw new IllegalStateException(
        "node "
            + config.nodeId()
            + " has a thread of its own: call doWork() only after launchOnCallerThread()");
  }

  /**
   * The thread must end by itself, so that it can close the journal. If it exits the JVM instead,
   * it waits for the shutdown hooks, one of which may be waiting for this method.
   */
  @Override
  void stopAgent() {
    agent.abortSaveOnOwnThread();
    boolean hasEnded = false;
    while (!hasEnded) {
      hasEnded = thread.join(EXIT_CHECK_NS) || thread.isExitingJvm();
    }
  }

  private void run() {
    try {
      CorePinning.pinAfter(agent::onStart, config, logger);
    } catch (final Throwable e) {
      ended.completeExceptionally(e);
      started.completeExceptionally(e);
      return;
    }
    started.complete(null);
    try {
      runUntilStopped();
    } catch (final Throwable e) {
      onFailure(e);
    } finally {
      end();
    }
  }

  private void runUntilStopped() {
    final IdleStrategy idle = agent.startIdling();
    while (isRunning() && !agent.hasLeft()) {
      idle.idle(agent.doWork());
    }
    if (agent.hasLeft()) {
      onRemoved();
    }
    logStop();
    if (!isRemoved()) {
      agent.recordLastHash();
    }
    agent.resign();
  }

  /** Completes {@link #ended} even if the heap has no room for a line of the log. */
  private void end() {
    Throwable failed = failure();
    // The log is flushed once more, because the process may exit as soon as the node has ended.
    try {
      // A service may exit the JVM when it is stopped.
      CloseHelper.closeAll(agent::onClose, logger::flush, agent::stopStateMachine, logger::flush);
    } catch (final Throwable e) {
      if (failed == null) {
        failed = e;
      }
      logger.onError("did not close cleanly", e);
      logger.flush();
    } finally {
      if (failed == null) {
        ended.complete(null);
      } else {
        ended.completeExceptionally(failed);
      }
    }
  }

  static RuntimeException rethrown(final Throwable cause) {
    if (cause instanceof Error e) {
      throw e;
    }
    return cause instanceof RuntimeException e ? e : new IllegalStateException(cause);
  }
}
