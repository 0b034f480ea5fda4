package io.synod.client;

/**
 * Authenticates a client by challenge and response, if the nodes have an {@code Authenticator}. The
 * thread that polls the client calls this interface, which must not block.
 */
@FunctionalInterface
public interface Credentials {
  /** The maximum length of a challenge or a response, in bytes. */
  int MAX_LENGTH = 4096;

  /** Sends no credentials, which is enough if the nodes have no authenticator. */
  Credentials NONE = challenge -> new byte[0];

  /**
   * Returns the response to a node's challenge.
   *
   * @param challenge the node's challenge, which is empty for the first message of each handshake.
   * @return up to {@link #MAX_LENGTH} bytes for the nodes' authenticator. Do not modify them later.
   */
  byte[] respond(byte[] challenge);
}
