package io.synod.server.internal.peers.transport;

/** Runs the parts of Aeron that have no thread of their own within the caller's duty cycle. */
public interface DriverDutyCycle {
  /**
   * Runs one cycle.
   *
   * @param nowNs the current {@link System#nanoTime()}.
   * @param hasOffered whether messages may have been offered since the last call.
   * @return the work count, which is 0 if the caller may idle.
   */
  int doWork(long nowNs, boolean hasOffered);

  /** Hints that offered messages should leave before the next cycle. Invokes no callbacks. */
  default void send() {}

  /** Returns true only if the last {@link #doWork} cannot have changed any UDP stream. */
  default boolean isQuiet() {
    return false;
  }
}
