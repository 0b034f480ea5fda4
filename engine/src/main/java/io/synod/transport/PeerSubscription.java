package io.synod.transport;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Image;
import io.aeron.Subscription;
import io.synod.driver.DriverGuard;
import java.util.function.Supplier;
import org.agrona.concurrent.status.CountersReader;

/**
 * One stream from one peer. If a gap in the stream is never repaired, the stream is left and joined
 * again at the sender's position. The protocol then asks for the messages that were skipped.
 */
final class PeerSubscription implements AutoCloseable {
  /** A stream has stalled if so many checks in a row find it behind its sender and not moving. */
  static final int STALLED_CHECKS = 3;

  private final CountersReader counters;
  private final Supplier<Subscription> subscriber;
  private final DriverGuard guard;
  private final Reassembly reassembly;

  private Subscription subscription;
  private long position;
  private int stalledChecks;
  private volatile boolean hasStalled;

  PeerSubscription(
      final Aeron aeron,
      final DriverGuard guard,
      final Supplier<Subscription> subscriber,
      final Reassembly reassembly) {
    this.counters = aeron.countersReader();
    this.guard = guard;
    this.subscriber = subscriber;
    this.reassembly = reassembly;
    subscription = subscriber.get();
  }

  int poll(final int fragmentLimit) {
    final int fragments = subscription.poll(reassembly, fragmentLimit);
    reassembly.throwFailure();
    return fragments;
  }

  boolean isConnected() {
    return subscription.isConnected();
  }

  /** Whether the last check has found the stream stalled. Any thread may call this. */
  boolean hasStalled() {
    return hasStalled;
  }

  /** Joins the stream again if it has stalled, and returns true in that case. */
  boolean rejoinIfStalled() {
    long sum = 0;
    for (int i = 0, size = subscription.imageCount(); i < size; i++) {
      sum += subscription.imageAtIndex(i).position();
    }
    final boolean isStill = sum == position && isBehindSender();
    position = sum;
    stalledChecks = isStill ? stalledChecks + 1 : 0;
    hasStalled = stalledChecks == STALLED_CHECKS;
    if (hasStalled) {
      stalledChecks = 0;
      subscription.close();
      subscription = subscriber.get();
    }
    return hasStalled;
  }

  @Override
  public void close() {
    subscription.close();
  }

  /** A gap in a stranger's stream must not interrupt the peer's. The guard resets such streams. */
  private boolean isBehindSender() {
    for (int i = 0, size = subscription.imageCount(); i < size; i++) {
      final Image image = subscription.imageAtIndex(i);
      final int highWaterMark =
          counters.findByTypeIdAndRegistrationId(
              AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID, image.correlationId());
      if (highWaterMark != CountersReader.NULL_COUNTER_ID
          && counters.getCounterValue(highWaterMark) > image.position()
          && !guard.isUnauthenticated(image)) {
        return true;
      }
    }
    return false;
  }
}
