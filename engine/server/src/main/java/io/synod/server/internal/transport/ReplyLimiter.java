package io.synod.server.internal.transport;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Hashing;

/**
 * Limits the datagrams that a socket sends to unverified addresses. Addresses are hashed to token
 * buckets, and one host reaches only a few buckets, so a flood from one host does not silence the
 * replies to others.
 */
final class ReplyLimiter {
  static final int BURST = 128;
  static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final int BUCKETS = 128;
  private static final int BUCKETS_PER_HOST = 16;
  private static final int IPV6_PREFIX_BYTES = 8;

  private final long salt = ThreadLocalRandom.current().nextLong();

  /** The time at which each bucket is full again. */
  private long[] fullNs;

  /**
   * Returns true if two addresses belong to one host. An IPv6 host usually owns a whole /64 prefix.
   */
  static boolean isSameHost(final InetSocketAddress one, final InetSocketAddress other) {
    return host(one.getAddress()) == host(other.getAddress());
  }

  boolean tryAcquire(final InetSocketAddress address, final long nowNs) {
    if (fullNs == null) {
      fullNs = new long[BUCKETS];
      Arrays.fill(fullNs, nowNs);
    }
    final int bucket = bucket(address);
    final long debtNs = Math.max(0, fullNs[bucket] - nowNs);
    if (debtNs >= BURST * INTERVAL_NS) {
      return false;
    }
    fullNs[bucket] = nowNs + debtNs + INTERVAL_NS;
    return true;
  }

  /** Gives a token back, because the address has proved that it requested the reply. */
  void refund(final InetSocketAddress address) {
    if (fullNs != null) {
      fullNs[bucket(address)] -= INTERVAL_NS;
    }
  }

  private int bucket(final InetSocketAddress address) {
    final int first = Hashing.hash(host(address.getAddress()) ^ salt);
    return (first + (address.getPort() & (BUCKETS_PER_HOST - 1))) & (BUCKETS - 1);
  }

  private static long host(final InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address.hashCode();
    }
    final byte[] bytes = address.getAddress();
    long prefix = 0;
    for (int i = 0; i < IPV6_PREFIX_BYTES; i++) {
      prefix = (prefix << Byte.SIZE) | (bytes[i] & 0xFF);
    }
    return prefix;
  }
}
