package io.synod.server.internal.peers.transport;

import io.synod.server.internal.runtime.NodeThread;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;

/**
 * One of the media driver's agents on a thread of its own. If a callback fills the heap for a
 * moment, the agent loses a cycle and perhaps a datagram, but does not end.
 */
record DedicatedAgent(Agent agent) implements Agent {
  /** Serves as the driver's thread factory. */
  static Thread newThread(final Runnable loop) {
    if (loop instanceof AgentRunner runner) {
      AeronInternals.agent(runner, new DedicatedAgent(runner.agent()));
    }
    return new NodeThread(loop, "synod-driver");
  }

  @Override
  public void onStart() {
    agent.onStart();
  }

  @Override
  public int doWork() throws Exception {
    try {
      return agent.doWork();
    } catch (final OutOfMemoryError e) {
      return 0;
    }
  }

  @Override
  public void onClose() {
    agent.onClose();
  }

  @Override
  public String roleName() {
    return agent.roleName();
  }
}
