package io.synod.examples.exchange;

import io.synod.api.StateMachine;
import io.synod.server.NodeContext;

/** Equips the nodes of a local cluster as {@code synod node} does. */
public final class ExchangeNodes {
  private final ExchangeApplication application = new ExchangeApplication();
  private StateMachine newest;

  public StateMachine newMachine() {
    newest = application.createStateMachine();
    return newest;
  }

  public NodeContext configure(final NodeContext node) {
    return node.throttle(application.throttle(newest).orElseThrow())
        .eventFilter(application.eventFilter().orElseThrow());
  }
}
