package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Runs one of Aeron's agents in the node's duty cycle. {@link AgentInvoker#invoke} is not used,
 * because it silently stops its agent for good if it finds the thread interrupted.
 */
record InvokedAgent(AgentInvoker owner, ErrorHandler errors) {
  static InvokedAgent of(final MediaDriver driver) {
    return new InvokedAgent(driver.sharedAgentInvoker(), driver.context().countedErrorHandler());
  }

  static InvokedAgent of(final Aeron client) {
    return new InvokedAgent(client.conductorAgentInvoker(), client.context().errorHandler());
  }

  Agent agent() {
    return owner.agent();
  }

  /** Runs one cycle of the agent, and returns the amount of work done. An error is rethrown. */
  int invoke() {
    try {
      return owner.isClosed() ? 0 : agent().doWork();
    } catch (final AgentTerminationException e) {
      errors.onError(e);
      owner.close();
    } catch (final Throwable e) {
      errors.onError(e);
      if (e instanceof Error error) {
        throw error;
      }
    }
    return 0;
  }
}
