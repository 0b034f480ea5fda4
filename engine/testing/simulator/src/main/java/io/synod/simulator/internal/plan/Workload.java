package io.synod.simulator.internal.plan;

import io.synod.api.StateMachine;
import io.synod.simulator.CommandSource;
import io.synod.simulator.internal.history.LinearizabilitySearch;

/** The state machine that a run replicates, the requests of its clients, and a model of both. */
public interface Workload {
  /** Returns a state machine in its initial state. */
  StateMachine machine();

  /** Returns the commands of the clients. Values are padded by less than {@code padding} bytes. */
  CommandSource commands(int clients, int padding);

  CommandSource queries();

  /** Returns commands whose replies are nearly as long as the limit. */
  CommandSource longReplies();

  /** Returns a checker for a history of about this many commands. It does not use the log. */
  LinearizabilitySearch<?> search(int commands);
}
