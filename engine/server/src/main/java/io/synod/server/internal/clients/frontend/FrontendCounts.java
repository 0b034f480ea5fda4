package io.synod.server.internal.clients.frontend;

import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;

/** Counters of a node's client traffic. Only the node's thread may access them. */
public final class FrontendCounts {
  public long commands;
  public long commandBytes;
  public long replies;
  public long replyBytes;
  public long repliesDelayed;
  public long pushes;
  public long pushesDelayed;
  public long connectRequests;
  public long rejections;
  public long authenticationFailures;
  public long authorisationFailures;
  public long malformed;
  public long unknownType;
  public long evicted;
  public long timeouts;
  public long overLimit;
  public long backPressuredPolls;

  /** Registers these counts as metrics. */
  public void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.COMMANDS_RECEIVED, () -> commands);
    metrics.register(Metric.COMMANDS_RECEIVED_BYTES, () -> commandBytes);
    metrics.register(Metric.REPLIES_SENT, () -> replies);
    metrics.register(Metric.REPLIES_SENT_BYTES, () -> replyBytes);
    metrics.register(Metric.REPLIES_DELAYED, () -> repliesDelayed);
    metrics.register(Metric.PUSHES_SENT, () -> pushes);
    metrics.register(Metric.PUSHES_DELAYED, () -> pushesDelayed);
    metrics.register(Metric.CLIENT_CONNECT_REQUESTS, () -> connectRequests);
    metrics.register(Metric.CLIENT_REJECTIONS, () -> rejections);
    metrics.register(Metric.CLIENT_AUTHENTICATION_FAILURES, () -> authenticationFailures);
    metrics.register(Metric.CLIENT_AUTHORISATION_FAILURES, () -> authorisationFailures);
    metrics.register(Metric.SLOW_CLIENTS_EVICTED, () -> evicted);
    metrics.register(Metric.CLIENT_TIMEOUTS, () -> timeouts);
    metrics.register(Metric.CLIENTS_OVER_LIMIT, () -> overLimit);
    metrics.register(Metric.INGRESS_BACK_PRESSURE, () -> backPressuredPolls);
    metrics.register(Metric.CLIENT_MESSAGES_DROPPED, "malformed", () -> malformed);
    metrics.register(Metric.CLIENT_MESSAGES_DROPPED, "unknown_type", () -> unknownType);
  }
}
