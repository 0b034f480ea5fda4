package io.synod.examples.orderbook;

import io.synod.api.Application;
import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import java.util.Optional;

/** Provides an order book with the default limits to the {@code synod} command. */
public final class OrderBookApplication implements Application {
  @Override
  public String name() {
    return "orderbook";
  }

  @Override
  public StateMachine createStateMachine() {
    return new OrderBookMachine(BookLimits.DEFAULT);
  }

  @Override
  public ApplicationFormatter formatter() {
    return new OrderBookFormatter();
  }

  @Override
  public Optional<WarmUpWorkload> warmUpWorkload() {
    return Optional.of(new OrderBookWarmUp());
  }
}
