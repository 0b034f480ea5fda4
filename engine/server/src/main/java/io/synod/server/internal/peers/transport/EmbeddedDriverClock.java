package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;

/**
 * The clock that an embedded media driver shares with the Aeron clients of its process.
 *
 * <p>By default a driver and its clients exchange heartbeats in wall-clock time, and time each
 * other out after a clock step or a long pause. This clock reads the wall clock once, so that
 * Aeron's tools show plausible times, and then follows the monotonic clock. It stops while no
 * client in this process runs. Network timeouts are not affected, because they use the driver's
 * nano clock.
 */
final class EmbeddedDriverClock {

  /** The driver frees a closed client by setting its heartbeat to 0, which must look expired. */
  private static final long MIN_START_MS = TimeUnit.DAYS.toMillis(3650);

  private final long startMs = Math.max(System.currentTimeMillis(), MIN_START_MS);
  private final NanoClock source;
  private final PauseFreeClock clock;

  public EmbeddedDriverClock() {
    this(System::nanoTime);
  }

  EmbeddedDriverClock(final NanoClock source) {
    this.source = source;
    clock = new PauseFreeClock(source);
  }

  /**
   * Installs this clock in a driver that has not been launched, and returns the same context.
   *
   * @param clientLivenessNs how long one client may be silent while another one is running.
   */
  public MediaDriver.Context configure(
      final MediaDriver.Context context, final long clientLivenessNs) {
    return context
        .epochClock(() -> epochMs(clock.peek()))
        .clientLivenessTimeoutNs(clientLivenessNs)
        .publicationUnblockTimeoutNs(2 * clientLivenessNs);
  }

  /** Installs this clock in a client that has not connected, and returns the same context. */
  public Aeron.Context configure(final Aeron.Context context) {
    return context
        .epochClock(() -> epochMs(clock.nanoTime()))
        .nanoClock(new PauseFreeClock(source));
  }

  private long epochMs(final long elapsedNs) {
    return startMs + TimeUnit.NANOSECONDS.toMillis(elapsedNs);
  }
}
