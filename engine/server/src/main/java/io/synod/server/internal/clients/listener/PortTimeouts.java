package io.synod.server.internal.clients.listener;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts that shape how the TCP port and the event feed treat their callers. They follow from
 * the callers' protocols, so none changes with the election timeout.
 */
public final class PortTimeouts {
  /** A caller has this time for its greeting and its TLS handshake together. */
  public static final long HANDSHAKE_MS = 10_000;

  /** A relayed caller is refused if the member has not been reached within this time. */
  public static final long FORWARD_CONNECT_NS = TimeUnit.SECONDS.toNanos(2);

  /**
   * A silent relayed connection ends after the session timeout, but no sooner than this, because a
   * subscriber of the feed sends a keep-alive only once a second.
   */
  public static final long MIN_FORWARD_SILENCE_MS = 3_000;

  /** A member that has not answered a relayed connection is called at this interval. */
  public static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /** The TLS files are checked for changes at this interval. */
  public static final long CERTIFICATE_RELOAD_NS = TimeUnit.SECONDS.toNanos(5);

  /** A subscriber gets a heartbeat after this time without a message. */
  public static final long FEED_HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);

  /** A silent subscriber is dropped after this time, and a blocked feed server is reported. */
  public static final long FEED_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

  /** After this time, a node without a leader serves only a subscriber that states no history. */
  public static final long FEED_CONFIRMATION_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Missing events count as lost if no node has supplied any of them for this long. */
  public static final long MISSING_EVENTS_NS = TimeUnit.SECONDS.toNanos(1);

  private PortTimeouts() {}
}
