package io.synod.examples.exchange.cli;

import io.synod.api.CommandProvider;
import java.util.List;

/** Adds {@code synod exchange} to the {@code synod} command. */
public final class ExchangeCommandProvider implements CommandProvider {
  @Override
  public List<Class<?>> commands() {
    return List.of(ExchangeCommand.class);
  }
}
