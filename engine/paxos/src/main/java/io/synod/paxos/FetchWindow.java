package io.synod.paxos;

/**
 * Flow control for a node that requests consecutive values from another node.
 *
 * <p>A request cannot be taken back, and a requester cannot tell a dead source from a stalled link.
 * Three rules keep it from receiving much of the log twice:
 *
 * <ul>
 *   <li>The window starts small and grows to a fifth of the values received since the last restart.
 *       Giving up a source therefore wastes at most a fifth of what that source delivered.
 *   <li>A timeout requests only the first missing value, as a probe, and doubles the timeout.
 *   <li>The window is requested again only if a probe is answered and the values after it still do
 *       not arrive.
 * </ul>
 */
final class FetchWindow {
  static final int MIN_INSTANCES = 8;
  static final int MAX_INSTANCES = 2048;
  private static final int GROWTH_DIVISOR = 5;

  /** The request that is due. Its range is {@link #first} to {@link #last}. */
  enum Request {
    /** No request is due. */
    NONE,
    /** No values are in flight. Any source will do. */
    START,
    /** Continues the range in flight, and must go to the same source. */
    EXTEND,
    /** The source is silent. Asks for one value, from another source if there is one. */
    PROBE,
    /** The range in flight is lost. Goes to the source that answered the probe. */
    RESTART
  }

  private final long minTimeoutNs;
  private final long maxTimeoutNs;

  private long timeoutNs;
  private long activeNs;
  private long progressNs;
  private long missing;
  private long requestedThrough;
  private long probed;
  private long received;
  private long first;
  private long last;

  FetchWindow(final ReplicaSettings settings) {
    minTimeoutNs = 2 * settings.retryIntervalNs();
    maxTimeoutNs = Math.max(minTimeoutNs, settings.electionTimeoutNs() / 2);
    timeoutNs = minTimeoutNs;
  }

  /** Forgets the requests in flight. Half of the timeout is kept, because the link may be slow. */
  void reset() {
    if (requestedThrough != 0) {
      requestedThrough = 0;
      probed = 0;
      received = 0;
      timeoutNs = Math.max(minTimeoutNs, timeoutNs / 2);
    }
  }

  /** Whether an instance was requested, or is the next one after those that were. */
  boolean continuesAt(final long instance) {
    return requestedThrough != 0 && instance <= requestedThrough + 1;
  }

  boolean isProbing() {
    return probed != 0;
  }

  /** The number of requested values that have not arrived. */
  long inFlight() {
    return requestedThrough == 0 ? 0 : Math.max(0, requestedThrough - missing + 1);
  }

  long first() {
    return first;
  }

  long last() {
    return last;
  }

  /** A value arrived. Even a duplicate shows that the link is busy rather than broken. */
  void onValue(final long instance, final long nowNs) {
    if (instance <= requestedThrough) {
      activeNs = nowNs;
    }
  }

  /**
   * Decides which request is due. The caller reports a successful send with {@link #onSent}.
   *
   * @param firstMissing the first instance that the node lacks.
   * @param limit the last instance that may be requested, at least {@code firstMissing}.
   */
  Request poll(final long firstMissing, final long limit, final long nowNs) {
    advanceTo(firstMissing, nowNs);
    if (missing > requestedThrough) {
      return range(Request.START, missing, limit, size());
    }
    if (nowNs - activeNs >= timeoutNs) {
      return probed != 0 && missing > probed
          ? range(Request.RESTART, missing, limit, MIN_INSTANCES)
          : range(Request.PROBE, missing, limit, 1);
    }
    if (probed == 0 && inFlight() <= size() / 2 && requestedThrough < limit) {
      return range(Request.EXTEND, requestedThrough + 1, limit, size());
    }
    return Request.NONE;
  }

  void onSent(final Request request, final long nowNs) {
    if (request == Request.PROBE) {
      probed = missing;
      timeoutNs = Math.min(maxTimeoutNs, 2 * timeoutNs);
      activeNs = nowNs;
      return;
    }
    if (request == Request.RESTART) {
      received = 0;
      timeoutNs = minTimeoutNs;
    }
    probed = 0;
    requestedThrough = last;
    activeNs = nowNs;
    progressNs = nowNs;
  }

  private void advanceTo(final long firstMissing, final long nowNs) {
    if (firstMissing < missing) {
      // An earlier record was found to be corrupt.
      reset();
    } else if (firstMissing > missing && inFlight() > 0) {
      received += Math.min(firstMissing, requestedThrough + 1) - missing;
      // On a slow link, the next value takes about as long as this one did.
      timeoutNs = Math.min(maxTimeoutNs, Math.max(timeoutNs, 2 * (nowNs - progressNs)));
      activeNs = nowNs;
      progressNs = nowNs;
      if (firstMissing > probed + 1) {
        probed = 0;
      }
    }
    missing = firstMissing;
  }

  private long size() {
    return Math.min(MAX_INSTANCES, Math.max(MIN_INSTANCES, received / GROWTH_DIVISOR));
  }

  private Request range(final Request request, final long from, final long limit, final long size) {
    first = from;
    last = Math.min(limit, missing + size - 1);
    return request;
  }
}
