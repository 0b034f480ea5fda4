package io.synod.simulator.internal.cluster;

/**
 * Crashes a simulated process in the middle of a duty cycle. It is thrown through the production
 * code, which must not catch it.
 */
public final class CrashSignal extends RuntimeException {
  /** The restart delay of a process that is not restarted automatically. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final long serialVersionUID = 1L;

  private final long restartDelayNs;

  /** Creates a signal for a crash without an automatic restart. */
  public CrashSignal() {
    this(NEVER);
  }

  /**
   * Creates a signal.
   *
   * @param restartDelayNs the delay before the process restarts, or {@link #NEVER}.
   */
  public CrashSignal(final long restartDelayNs) {
    super("simulated crash", null, false, false);
    this.restartDelayNs = restartDelayNs;
  }

  long restartDelayNs() {
    return restartDelayNs;
  }
}
