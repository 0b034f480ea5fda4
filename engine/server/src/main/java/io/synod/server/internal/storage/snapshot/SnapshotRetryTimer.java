package io.synod.server.internal.storage.snapshot;

/**
 * Tells a {@link SnapshotFetcher} when its source has been silent for too long. The timeout starts
 * at the retry interval, and grows both within a transfer and from one transfer to the next.
 */
final class SnapshotRetryTimer {
  /** Consecutive timeouts double the timeout, up to this multiple of the retry interval. */
  private static final int MAX_BACKOFF = 4;

  /** Each abandoned transfer doubles all timeouts, up to this factor, until one has finished. */
  private static final int MAX_SLOWDOWN = 64;

  private final long retryNs;
  private long startNs;
  private int backoff = 1;
  private int slowdown = 1;

  SnapshotRetryTimer(final long retryNs) {
    this.retryNs = retryNs;
  }

  void restart(final long nowNs) {
    startNs = nowNs;
  }

  /** Ends the wait, because the source has said that it will not deliver. */
  void expire(final long nowNs) {
    startNs = nowNs - timeoutNs();
  }

  boolean hasExpired(final long nowNs) {
    return nowNs - startNs >= timeoutNs();
  }

  /** Whether one retry interval has passed, however much the timeout has grown. */
  boolean hasIntervalPassed(final long nowNs) {
    return nowNs - startNs >= retryNs;
  }

  /** Whether several timeouts have passed without a chunk. */
  boolean isAtMaxBackoff() {
    return backoff == MAX_BACKOFF;
  }

  void onTransferStarted() {
    backoff = 1;
  }

  void onChunk(final long nowNs) {
    backoff = 1;
    restart(nowNs);
  }

  void onTimeout(final long nowNs) {
    backoff = Math.min(MAX_BACKOFF, 2 * backoff);
    restart(nowNs);
  }

  /** The only source may be slower than the timeout, and then every attempt would be abandoned. */
  void onTransferAbandoned() {
    slowdown = Math.min(MAX_SLOWDOWN, 2 * slowdown);
  }

  void onTransferFinished() {
    slowdown = 1;
  }

  private long timeoutNs() {
    return retryNs * backoff * slowdown;
  }
}
