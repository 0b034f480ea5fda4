package io.synod.simulator.internal.plan;

import io.synod.api.StateMachine;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.history.LinearizabilitySearch;
import io.synod.simulator.internal.history.Operation;

/** The state machine that a run replicates, the requests of its clients, and a model of both. */
public interface Workload {
  /** Returns a state machine in its initial state. */
  StateMachine machine();

  /** Returns the commands of the clients. Some values are padded by up to {@code padding} bytes. */
  CommandSource commands(int clients, int padding);

  /** Returns the queries of the clients, or null if the state machine answers no queries. */
  CommandSource queries();

  /** Returns a checker for a history of about this many commands. It does not use the log. */
  LinearizabilitySearch<?> search(int commands);

  /** Formats a command, a query or a reply. */
  default String text(final byte[] bytes) {
    return Operation.show(bytes);
  }
}
