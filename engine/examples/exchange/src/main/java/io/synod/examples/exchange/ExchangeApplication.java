package io.synod.examples.exchange;

import io.synod.api.ApplicationFormatter;
import io.synod.api.EventFilter;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.api.WarmUpWorkload;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.server.NodeApplication;
import java.util.Optional;

/** Provides the exchange to the {@code synod} command. */
public final class ExchangeApplication implements NodeApplication {
  @Override
  public String name() {
    return "exchange";
  }

  @Override
  public StateMachine createStateMachine() {
    return new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
  }

  @Override
  public Optional<Throttle> throttle(final StateMachine machine) {
    return Optional.of(((ExchangeMachine) machine).throttle());
  }

  @Override
  public Optional<EventFilter> eventFilter() {
    return Optional.of(ExchangeMachine.eventFilter());
  }

  @Override
  public ApplicationFormatter formatter() {
    return new ExchangeFormatter();
  }

  @Override
  public Optional<WarmUpWorkload> warmUpWorkload() {
    return Optional.of(new ExchangeWarmUp());
  }
}
