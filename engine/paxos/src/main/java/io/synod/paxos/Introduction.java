package io.synod.paxos;

/**
 * A leader's signed statement that a change gives a member an address that no member had. It lets a
 * node that has missed the change trust the member. The protocol does not interpret it.
 *
 * @param number the number of the configuration that the change creates.
 * @param address the new {@code host:port}.
 * @param signature the signature and the signer's certificate, in ASCII.
 */
public record Introduction(int number, String address, String signature) {}
