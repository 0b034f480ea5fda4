package io.synod.server.internal.peers.transport;

/** Invokes the media driver and the client conductor through Aeron's public API only. */
final class StockDutyCycle implements DriverDutyCycle {
  private final InvokedAgent driver;
  private final InvokedAgent conductor;
  private final int maxResponses;

  /**
   * Creates a duty cycle.
   *
   * @param driver runs the media driver, or is null if the driver has its own threads or is
   *     external.
   * @param conductor runs the client conductor.
   * @param maxResponses the maximum number of driver responses that one cycle handles.
   */
  public StockDutyCycle(
      final InvokedAgent driver, final InvokedAgent conductor, final int maxResponses) {
    this.driver = driver;
    this.conductor = conductor;
    this.maxResponses = maxResponses;
  }

  @Override
  public int doWork(final long nowNs, final boolean hasOffered) {
    final int work = driver == null ? 0 : driver.invoke();
    // A driver broadcasts its responses to all clients, and a conductor handles one per call.
    int responses = 0;
    while (responses < maxResponses && conductor.invoke() > 0) {
      responses++;
    }
    return work + responses;
  }
}
