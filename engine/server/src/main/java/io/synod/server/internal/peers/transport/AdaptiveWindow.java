package io.synod.server.internal.peers.transport;

import io.aeron.driver.CongestionControl;
import java.net.InetSocketAddress;

/**
 * Adapts the receiver window of a stream to its link, by slow start, additive increase and
 * multiplicative decrease (Jacobson, "Congestion Avoidance and Control", 1988). Aeron's default
 * window is fixed. It overflows the queue of a narrow link, which then carries mostly
 * retransmissions.
 *
 * <p>Unlike in TCP, every gap that the driver reports halves the window. Aeron's own CUBIC is not
 * used, because it grows with time even if the stream is idle.
 */
final class AdaptiveWindow implements CongestionControl {
  private static final int MIN_DATAGRAMS = 16;
  private static final int DATAGRAMS_PER_ROUND_TRIP = 2;

  private final int minLength;
  private final int maxLength;
  private final int increment;
  private int length;
  private long receivedSinceChange;
  private boolean hasSeenLoss;

  /**
   * Creates a window of the minimum length.
   *
   * @param mtu the length of the sender's datagrams in bytes.
   * @param maxLength the longest window in bytes.
   */
  AdaptiveWindow(final int mtu, final int maxLength) {
    this.maxLength = maxLength;
    minLength = Math.min(maxLength, MIN_DATAGRAMS * mtu);
    increment = DATAGRAMS_PER_ROUND_TRIP * mtu;
    length = minLength;
  }

  @Override
  public long onTrackRebuild(
      final long nowNs,
      final long consumptionPosition,
      final long lastStatusPosition,
      final long highWaterMark,
      final long startingRebuildPosition,
      final long endingRebuildPosition,
      final boolean isNewGap) {
    receivedSinceChange += endingRebuildPosition - startingRebuildPosition;
    if (isNewGap) {
      hasSeenLoss = true;
      resize(length / 2);
    } else if (receivedSinceChange >= length) {
      resize(hasSeenLoss ? length + increment : 2L * length);
    }
    return CongestionControl.packOutcome(length, false);
  }

  @Override
  public int initialWindowLength() {
    return minLength;
  }

  @Override
  public int maxWindowLength() {
    return maxLength;
  }

  @Override
  public boolean shouldMeasureRtt(final long nowNs) {
    return false;
  }

  @Override
  public void onRttMeasurementSent(final long nowNs) {}

  @Override
  public void onRttMeasurement(
      final long nowNs, final long rttNs, final InetSocketAddress source) {}

  @Override
  public void close() {}

  private void resize(final long wanted) {
    length = (int) Math.max(minLength, Math.min(maxLength, wanted));
    receivedSinceChange = 0;
  }
}
