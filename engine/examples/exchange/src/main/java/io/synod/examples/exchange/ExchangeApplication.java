package io.synod.examples.exchange;

import io.synod.api.Application;
import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.examples.exchange.engine.ExchangeMachine;
import java.util.Optional;

/** Provides the exchange to the {@code synod} command. */
public final class ExchangeApplication implements Application {
  @Override
  public String name() {
    return "exchange";
  }

  @Override
  public StateMachine createStateMachine() {
    return new ExchangeMachine(ExchangeMachine.DEFAULT_HEAP_BYTES);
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
