package io.synod.server.internal.peers.cipher;

/**
 * What a member sends to a peer over TLS, so that the peer can encrypt datagrams for it.
 *
 * @param associationId selects the key at the receiver of a datagram.
 */
@SuppressWarnings("ArrayRecordComponent") // Offers are neither compared nor printed.
public record KeyOffer(int associationId, byte[] key) {
  public static final int KEY_LENGTH = AesGcm.KEY_LENGTH;
}
