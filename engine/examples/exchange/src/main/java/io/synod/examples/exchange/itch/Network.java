package io.synod.examples.exchange.itch;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** A range of IP addresses that share their first {@code prefixLength} bits. */
public record Network(InetAddress address, int prefixLength) {
  /**
   * Parses CIDR notation, or a single address.
   *
   * @throws IllegalArgumentException if the text is neither.
   */
  public static Network parse(final String text) {
    final String[] parts = text.split("/", 2);
    try {
      final InetAddress address = InetAddress.getByName(parts[0]);
      final int bits = address.getAddress().length * Byte.SIZE;
      final int prefixLength = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
      if (prefixLength >= 0 && prefixLength <= bits) {
        return new Network(address, prefixLength);
      }
    } catch (final UnknownHostException | NumberFormatException e) {
      // The message below covers all mistakes.
    }
    throw new IllegalArgumentException(text + " is not a network such as 10.1.0.0/16");
  }

  /** Returns true if the address is in this range. */
  public boolean contains(final InetAddress other) {
    final byte[] own = address.getAddress();
    final byte[] bytes = other.getAddress();
    final int differingBits = new BigInteger(1, own).xor(new BigInteger(1, bytes)).bitLength();
    return own.length == bytes.length && differingBits <= own.length * Byte.SIZE - prefixLength;
  }
}
