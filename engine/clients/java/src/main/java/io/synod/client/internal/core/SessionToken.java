package io.synod.client.internal.core;

import java.util.HexFormat;

/**
 * Identifies a client's session.
 *
 * @param clientId the first half of the client's random identity.
 * @param nonce the second half.
 * @param sessionId assigned by the log, or 0 if the session is not open yet.
 * @param generation the number of clients that owned the session before.
 */
public record SessionToken(
    long clusterId, long clientId, long nonce, long sessionId, int generation) {
  private static final String PREFIX = "synod1-";
  private static final HexFormat HEX = HexFormat.of();
  private static final int DIGITS = 16;

  /** Microseconds since 1970 fit into this many bits until the year 2112. */
  private static final int CLOCK_BITS = 52;

  private static final int MAX_GENERATION = (1 << (Long.SIZE - 1 - CLOCK_BITS)) - 2;

  private static final int LENGTH = PREFIX.length() + 4 * DIGITS + 2 * Integer.BYTES;

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is not a token.
   */
  public static SessionToken parse(final String text) {
    try {
      if (text.length() == LENGTH && text.startsWith(PREFIX)) {
        return new SessionToken(
            part(text, 0),
            part(text, 1),
            part(text, 2),
            part(text, 3),
            HexFormat.fromHexDigits(text, LENGTH - 2 * Integer.BYTES, LENGTH));
      }
    } catch (final NumberFormatException notDigits) {
      throw new IllegalArgumentException(invalid(text), notDigits);
    }
    throw new IllegalArgumentException(invalid(text));
  }

  public SessionToken withSessionId(final long id) {
    return new SessionToken(clusterId, clientId, nonce, id, generation);
  }

  /**
   * Returns the epoch of a client that starts with this token. The generation takes precedence over
   * the clock, which may lag that of the previous owner.
   *
   * @param clockUs microseconds since 1970, which order clients that have the same token.
   */
  long epoch(final long clockUs) {
    return ((long) Math.min(generation, MAX_GENERATION) << CLOCK_BITS) + Math.max(1, clockUs);
  }

  /** Returns the token for the session's next owner. */
  public SessionToken next() {
    return new SessionToken(clusterId, clientId, nonce, sessionId, generation + 1);
  }

  @Override
  public String toString() {
    return PREFIX
        + HEX.toHexDigits(clusterId)
        + HEX.toHexDigits(clientId)
        + HEX.toHexDigits(nonce)
        + HEX.toHexDigits(sessionId)
        + HEX.toHexDigits(generation);
  }

  private static long part(final String text, final int index) {
    final int from = PREFIX.length() + index * DIGITS;
    return HexFormat.fromHexDigitsToLong(text, from, from + DIGITS);
  }

  private static String invalid(final String text) {
    return "not a session token: '" + text + "'; use the result of SynodClient.sessionToken()";
  }
}
