package io.synod.server.internal.peers.transport;

import java.util.concurrent.TimeUnit;

/**
 * The timeouts that shape how links are opened, watched and given up. They follow from Aeron and
 * from the network, so none changes with the election timeout.
 */
final class TransportTimeouts {
  /** A stream is closed after this time without a datagram. */
  static final long IMAGE_LIVENESS_MS = 2_000;

  /**
   * A stream that has waited this long for a lost datagram is rejoined at the sender's position.
   */
  static final long REJOIN_MS = 3_000;

  /** A stream is considered to have a gap for this long after the peer's last NAK. */
  static final long GAP_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A new stream is forgotten if the media driver has not created its image within this time. */
  static final long IMAGE_CREATION_NS = TimeUnit.SECONDS.toNanos(1);

  /** A closed publication still answers NAKs for this long. */
  static final long LINGER_MS = 100;

  /**
   * A link waits this long for its old socket, which closes only after its publications have
   * lingered.
   */
  static final long SOCKET_CLOSE_NS = TimeUnit.MILLISECONDS.toNanos(600);

  /** A faulty link is checked, and its host is resolved again, at this interval. */
  static final long REOPEN_MS = 1_000;

  /** The first calls after the end of a control connection follow each other at this interval. */
  static final long QUICK_RETRY_MS = 100;

  /** A probe of the route counts as unanswered after this time. */
  static final int PROBE_ANSWER_MS = 250;

  /** A key for datagrams is replaced after this time. */
  static final long KEY_LIFETIME_MS = 3_600_000;

  /** The media driver and its client give each other up after this time of silence. */
  static final long CLIENT_LIVENESS_MS = 60_000;

  /** A starting node waits this long for an external media driver. */
  static final long EXTERNAL_CONNECT_MS = 5_000;

  private TransportTimeouts() {}
}
