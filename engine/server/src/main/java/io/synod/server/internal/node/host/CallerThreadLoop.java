package io.synod.server.internal.node.host;

import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.ThreadSupervisor;
import org.agrona.CloseHelper;

/**
 * Runs a node on a thread that the application owns. The node borrows that thread for each duty
 * cycle, and returns it with the interrupt status that it had.
 */
final class CallerThreadLoop extends NodeLoop {
  private final ThreadSupervisor threads = ThreadSupervisor.current();
  private volatile boolean isAgentStopped;

  CallerThreadLoop(
      final NodeConfig config,
      final NodeAgent agent,
      final NodeServices services,
      final NodeLogger logger) {
    super(config, agent, services, logger);
  }

  @Override
  int doWork() {
    if (isRemoved()) {
      return 0;
    }
    final ThreadSupervisor previous = ThreadSupervisor.swap(threads);
    // Aeron and Chronicle refuse to work on an interrupted thread.
    final boolean wasInterrupted = Thread.interrupted();
    try {
      return doCycle();
    } finally {
      ThreadSupervisor.swap(previous);
      restoreInterrupt(wasInterrupted);
    }
  }

  @Override
  void stopAgent() {
    if (!isAgentStopped) {
      isAgentStopped = true;
      logStop();
      CloseHelper.closeAll(agent::onClose, agent::stopStateMachine);
      ended.complete(null);
    }
  }

  private int doCycle() {
    try {
      final int work = agent.doWork();
      if (agent.hasLeft()) {
        onRemoved();
        close();
      }
      return work;
    } catch (final Throwable e) {
      if (failure() == null) {
        onFailure(e);
        logger.flush();
      }
      throw e;
    }
  }
}
