package io.synod.net.tls;

import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** Bounds the work that the peer of one TLS connection can cause with records that hold no data. */
public final class RecordLimits {
  /**
   * Bounds the bytes that a node parses for an unverified caller. It allows the longest chain of
   * certificates, and a repeated ClientHello with a post-quantum key.
   */
  private static final int MAX_HANDSHAKE_LENGTH = 12 * 1024;

  /**
   * A record without data, such as a key update, costs far more than it costs to send. After a
   * burst, a peer may send one in each interval.
   */
  private static final long CONTROL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private static final int CONTROL_BURST = 16;

  /** A longer record without data may hold many key updates, so it ends the connection. */
  private static final int MAX_TOLERATED_CONTROL_LENGTH = 64;

  private final boolean isClient;
  private int handshakeLength;
  private long controlDueNs = System.nanoTime();

  /** Creates the limits for one side. A client accepts records of any length from a node. */
  public RecordLimits(final boolean isClient) {
    this.isClient = isClient;
  }

  /** Counts a record of the handshake, and throws if the connection must end. */
  public void onHandshakeRecord(final int length) throws SSLException {
    handshakeLength += length;
    if (handshakeLength > MAX_HANDSHAKE_LENGTH && !isClient) {
      throw new SSLHandshakeException(
          "the handshake has over "
              + MAX_HANDSHAKE_LENGTH
              + " bytes: shorten the chain of certificates");
    }
  }

  /** Counts a later record without data, and throws if the connection must end. */
  public void onControlRecord(final int length) throws SSLException {
    final long nowNs = System.nanoTime();
    controlDueNs = (controlDueNs - nowNs < 0 ? nowNs : controlDueNs) + CONTROL_INTERVAL_NS;
    final boolean isTooLong = length > MAX_TOLERATED_CONTROL_LENGTH && !isClient;
    if (isTooLong || controlDueNs - nowNs > CONTROL_BURST * CONTROL_INTERVAL_NS) {
      throw new SSLException("the peer sends too many key updates or empty records");
    }
  }
}
