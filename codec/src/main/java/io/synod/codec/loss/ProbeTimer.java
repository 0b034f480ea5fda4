package io.synod.codec.loss;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the sender of numbered requests should send a tail-loss probe.
 *
 * <p>Aeron and TCP repair a loss quickly only after a later packet has shown the gap. If a request
 * or its response is the last packet of its stream, that takes 100 ms with Aeron and 200 ms with
 * TCP. A probe is any short message that the receiver answers. It shows a gap on the way there, and
 * its answer shows a gap on the way back.
 *
 * <p>The timeout is the probe timeout of RFC 9002, section 6.2. It doubles with each probe, until a
 * request is answered. Requests are never repeated, so every round-trip sample is unambiguous.
 */
public final class ProbeTimer {
  /** A response must be at least this much later than usual. */
  static final long GRANULARITY_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * The time between noticing the timeout and the probe. If the caller or its whole host was
   * paused, the response arrives in this time.
   */
  static final long GRACE_NS = TimeUnit.MICROSECONDS.toNanos(250);

  private static final long NONE = Long.MIN_VALUE;

  private long smoothedNs = NONE;
  private long variationNs;
  private long timeoutNs;
  private long deadlineNs;
  private boolean hasTimedOut;
  private long sentThrough;
  private long answeredThrough;

  /** The request whose round trip is being measured. */
  private long timed = NONE;

  private long timedSinceNs;

  /**
   * Forgets the pending requests, but keeps the estimate of the round trip.
   *
   * @param through the number that precedes the next request.
   */
  public void restart(final long through) {
    sentThrough = through;
    answeredThrough = through;
    timed = NONE;
    resetTimeout();
  }

  /**
   * Notes the progress of the requests, and returns true if a probe is due. Call this in every duty
   * cycle. No probe is due before the first round trip has been measured.
   *
   * @param sent the number of the last request that was sent.
   * @param answered the number through which all requests have been answered.
   */
  public boolean isDue(final long sent, final long answered, final long nowNs) {
    if (sent != sentThrough || answered != answeredThrough) {
      onProgress(sent, answered, nowNs);
      return false;
    }
    if (answered >= sent || smoothedNs == NONE || nowNs - deadlineNs < 0) {
      return false;
    }
    if (!hasTimedOut) {
      hasTimedOut = true;
      deadlineNs = nowNs + GRACE_NS;
      return false;
    }
    return true;
  }

  /** Records that the probe has been sent. */
  public void onProbe(final long nowNs) {
    timeoutNs *= 2;
    arm(nowNs);
  }

  /** A new request restarts the timer too, because it shows a gap just as a probe does. */
  private void onProgress(final long sent, final long answered, final long nowNs) {
    if (answered != answeredThrough) {
      if (timed != NONE && answered >= timed) {
        onSample(nowNs - timedSinceNs);
        timed = NONE;
      }
      resetTimeout();
    }
    if (timed == NONE && sent != sentThrough && sent > answered) {
      timed = sent;
      timedSinceNs = nowNs;
    }
    sentThrough = sent;
    answeredThrough = answered;
    arm(nowNs);
  }

  private void onSample(final long roundTripNs) {
    if (smoothedNs == NONE) {
      smoothedNs = roundTripNs;
      variationNs = roundTripNs / 2;
    } else {
      variationNs += (Math.abs(roundTripNs - smoothedNs) - variationNs) / 4;
      smoothedNs += (roundTripNs - smoothedNs) / 8;
    }
  }

  private void resetTimeout() {
    timeoutNs = smoothedNs + Math.max(4 * variationNs, GRANULARITY_NS);
  }

  private void arm(final long nowNs) {
    deadlineNs = nowNs + timeoutNs;
    hasTimedOut = false;
  }
}
