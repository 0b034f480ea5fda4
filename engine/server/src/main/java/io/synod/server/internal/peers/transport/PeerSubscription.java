package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ErrorCode;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.RegistrationException;
import io.synod.server.internal.peers.wire.PeerDecoder;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.CountersReader;

/**
 * One stream from one peer. If a gap in the stream is never repaired, the stream is left and joined
 * again at the sender's position. The protocol then asks for the messages that were skipped.
 */
final class PeerSubscription implements AutoCloseable {
  /**
   * A stream has stalled if it lags its sender and does not advance for this many consecutive
   * checks.
   */
  static final int STALLED_CHECKS = 3;

  private final Aeron aeron;
  private final CountersReader counters;
  private final Reassembly reassembly;
  private final String channel;
  private final int streamId;

  /** Null while the stream is being opened. */
  private Subscription subscription;

  private long registrationId;
  private volatile String failure = "";
  private long position;
  private int stalledChecks;
  private volatile boolean hasStalled;

  /** Asks the driver for the stream, without waiting for the answer. */
  PeerSubscription(
      final AeronRuntime runtime,
      final String channel,
      final int streamId,
      final Reassembly reassembly) {
    aeron = runtime.aeron();
    counters = aeron.countersReader();
    this.channel = channel;
    this.streamId = streamId;
    this.reassembly = reassembly;
    register();
  }

  int poll(final PeerDecoder decoder, final int fragmentLimit) {
    if (!isOpen()) {
      return 0;
    }
    reassembly.deliverTo(decoder);
    final int fragments = subscription.poll(reassembly, fragmentLimit);
    reassembly.throwFailure();
    return fragments;
  }

  boolean isConnected() {
    return subscription != null && subscription.isConnected();
  }

  /** Whether the last check has found the stream stalled. Any thread may call this. */
  boolean hasStalled() {
    return hasStalled;
  }

  /** Joins the stream again if it has stalled, and returns true in that case. */
  boolean rejoinIfStalled() {
    if (!isOpen()) {
      return false;
    }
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
      subscription = null;
      register();
    }
    return hasStalled;
  }

  /**
   * Why the last attempt to open the stream failed, or an empty string. Any thread may call this.
   */
  String failure() {
    return failure;
  }

  /** Repeats the attempt to open the stream if it has failed. */
  void retry() {
    if (subscription == null && !isRegistering()) {
      register();
    }
  }

  /** Closes the stream, and returns false if the driver has yet to open it. */
  boolean tryClose() {
    if (isOpen()) {
      close();
    }
    return !isRegistering();
  }

  @Override
  public void close() {
    CloseHelper.close(subscription);
    subscription = null;
  }

  private boolean isOpen() {
    if (subscription == null && isRegistering()) {
      try {
        subscription = aeron.getSubscription(registrationId);
        if (subscription != null) {
          registrationId = Aeron.NULL_VALUE;
          failure = "";
        }
      } catch (final RegistrationException e) {
        onFailed(e);
      }
    }
    return subscription != null;
  }

  private void onFailed(final RegistrationException e) {
    if (e.errorCode() == ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
      // The driver is still closing the previous socket on this port.
      register();
    } else {
      registrationId = Aeron.NULL_VALUE;
      failure = ErrorReporter.reason(e);
    }
  }

  /** A blocking call would stall the node, and would throw the errors of unrelated images. */
  private void register() {
    registrationId = aeron.asyncAddSubscription(channel, streamId);
  }

  private boolean isRegistering() {
    return registrationId != Aeron.NULL_VALUE;
  }

  private boolean isBehindSender() {
    for (int i = 0, size = subscription.imageCount(); i < size; i++) {
      final Image image = subscription.imageAtIndex(i);
      final int highWaterMark =
          counters.findByTypeIdAndRegistrationId(
              AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID, image.correlationId());
      if (highWaterMark != CountersReader.NULL_COUNTER_ID
          && counters.getCounterValue(highWaterMark) > image.position()) {
        return true;
      }
    }
    return false;
  }
}
