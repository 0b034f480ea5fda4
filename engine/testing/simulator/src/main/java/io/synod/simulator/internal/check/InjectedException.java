package io.synod.simulator.internal.check;

/** An exception that the simulator makes a state machine throw. */
public final class InjectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InjectedException() {
    super("a simulated bug of the state machine", null, false, false);
  }

  /** Throws this exception or an error that it has caused, according to an arbitrary number. */
  public static void throwAny(final long choice) {
    final InjectedException exception = new InjectedException();
    switch (Math.floorMod(choice, 4)) {
      case 0 -> throw new AssertionError(exception);
      case 1 -> throw (Error) new StackOverflowError().initCause(exception);
      default -> throw exception;
    }
  }

  static boolean explains(final Throwable thrown) {
    return thrown instanceof InjectedException || thrown.getCause() instanceof InjectedException;
  }
}
