package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.BufferBudget;
import java.util.concurrent.TimeUnit;

/**
 * The resources of one principal on this node, or of all clients together. The rate of requests is
 * limited by the generic cell rate algorithm: requests wait while those of one burst have not been
 * paid for.
 */
final class Quota {
  static final long UNLIMITED = Long.MAX_VALUE;

  /** The requests of this period may arrive at once. */
  private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

  final BufferBudget input;
  final BufferBudget output;
  int connections;

  private final Quota total;
  private final long rate;
  private long paidThroughNs;

  /**
   * Creates an unused quota.
   *
   * @param total the quota of all clients, or null if this is that quota.
   * @param rate requests per second, or 0 for no limit.
   */
  Quota(
      final Quota total,
      final long inputBytes,
      final long outputBytes,
      final long rate,
      final long nowNs) {
    this.total = total;
    this.rate = rate;
    input = new BufferBudget(inputBytes, total == null ? null : total.input);
    output = new BufferBudget(outputBytes, total == null ? null : total.output);
    paidThroughNs = nowNs;
  }

  /** Returns true if further requests must wait. */
  boolean isThrottled(final long nowNs) {
    return (rate > 0 && paidThroughNs - nowNs > BURST_NS)
        || (total != null && total.isThrottled(nowNs));
  }

  /** Returns the number of requests that may be accepted now, if the quota is not throttled. */
  long allowance(final long nowNs) {
    final long own =
        rate == 0
            ? UNLIMITED
            : 1 + (BURST_NS - Math.max(0, paidThroughNs - nowNs)) * rate / SECOND_NS;
    return total == null ? own : Math.min(own, total.allowance(nowNs));
  }

  void onRequests(final long count, final long nowNs) {
    if (rate > 0) {
      paidThroughNs = nowNs + Math.max(0, paidThroughNs - nowNs) + count * SECOND_NS / rate;
    }
    if (total != null) {
      total.onRequests(count, nowNs);
    }
  }

  /** Returns true if the quota can be forgotten. Reconnecting does not cancel a debt. */
  boolean isUnused(final long nowNs) {
    return connections == 0 && paidThroughNs - nowNs <= 0;
  }
}
