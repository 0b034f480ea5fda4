package io.synod.api;

import java.nio.charset.StandardCharsets;

/**
 * Establishes a client's identity when it connects. Every node uses its own authenticator.
 * Followers authenticate too, so that their clients are already known if they become the leader.
 *
 * <p>With TLS, the name in the client's certificate is its principal, and the authenticator is a
 * second check. It must return that name or an empty one, or else the client is rejected.
 *
 * <p>The node's thread makes the call, and commits wait meanwhile. If the decision takes more than
 * a few microseconds, make it on another thread and return {@link Pending} until it is ready.
 */
@FunctionalInterface
public interface Authenticator {
  /** The maximum length of credentials and of a challenge, in bytes. */
  int MAX_CREDENTIALS_LENGTH = 4096;

  /** The maximum length of a principal, in bytes of UTF-8. */
  int MAX_PRINCIPAL_LENGTH = 256;

  /** Admits every client with an empty principal. */
  Authenticator ALLOW_ALL = (credentials, challenge) -> new Authenticated("");

  /**
   * Decides whether to admit a client. If this method throws, the client is rejected. It must not
   * modify either array.
   *
   * @param credentials the bytes that the client sent, or an empty array if it has none.
   * @param challenge the latest challenge of this connection attempt, to which the credentials
   *     respond. It is empty at first. A connection gets at most eight challenges.
   */
  Verdict authenticate(byte[] credentials, byte[] challenge);

  /** The result of {@link #authenticate}. */
  sealed interface Verdict permits Authenticated, Rejected, Challenged, Pending {}

  /**
   * Admits the client.
   *
   * @param principal the client's name. The log records it with the session, and the state machine
   *     receives it with every command. Only the same principal may resume the session.
   */
  record Authenticated(String principal) implements Verdict {
    /**
     * Validates the principal.
     *
     * @throws IllegalArgumentException if it is longer than {@link #MAX_PRINCIPAL_LENGTH}, or has a
     *     control character or an unpaired surrogate.
     */
    public Authenticated {
      if (principal.getBytes(StandardCharsets.UTF_8).length > MAX_PRINCIPAL_LENGTH
          || !StandardCharsets.UTF_8.newEncoder().canEncode(principal)
          || principal.chars().anyMatch(Character::isISOControl)) {
        throw new IllegalArgumentException(
            "a principal must be valid text without control characters, of at most "
                + MAX_PRINCIPAL_LENGTH
                + " bytes: "
                + principal);
      }
    }
  }

  /**
   * Rejects the client.
   *
   * @param reason the text that the client receives, truncated to 256 characters.
   */
  record Rejected(String reason) implements Verdict {}

  /**
   * Asks the client for further credentials.
   *
   * @param challenge 1 to {@link #MAX_CREDENTIALS_LENGTH} bytes to which the client must respond.
   *     The array must not be modified afterwards.
   */
  record Challenged(byte[] challenge) implements Verdict {
    /**
     * Validates the challenge.
     *
     * @throws IllegalArgumentException if its length is out of range.
     */
    public Challenged {
      if (challenge.length < 1 || challenge.length > MAX_CREDENTIALS_LENGTH) {
        throw new IllegalArgumentException(
            "a challenge must have 1 to "
                + MAX_CREDENTIALS_LENGTH
                + " bytes: length= "
                + challenge.length);
      }
    }
  }

  /** Defers the decision. The node asks again after 100 ms, for up to 5 s. */
  record Pending() implements Verdict {}
}
