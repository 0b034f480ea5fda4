package io.synod.simulator.internal.check;

/** An exception that the simulator makes a state machine throw. */
public final class InjectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InjectedException() {
    super("a simulated bug of the state machine", null, false, false);
  }
}
