package io.synod.server.internal.peers.cipher;

/**
 * A member's contribution to the keys for the datagrams between it and a peer. It is sent over TLS.
 *
 * @param associationId selects the key for datagrams to this member.
 * @param key a random secret, from which the keys of both directions are derived.
 */
@SuppressWarnings("ArrayRecordComponent") // Offers are neither compared nor printed.
public record KeyOffer(int associationId, byte[] key) {
  public static final int KEY_LENGTH = AesGcm.KEY_LENGTH;
}
