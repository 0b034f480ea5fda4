package io.synod.examples.echo;

import io.synod.api.Application;
import io.synod.api.StateMachine;

/** Provides the {@link EchoMachine} to the {@code synod} command. */
public final class EchoApplication implements Application {
  @Override
  public String name() {
    return "echo";
  }

  @Override
  public StateMachine createStateMachine() {
    return new EchoMachine();
  }
}
