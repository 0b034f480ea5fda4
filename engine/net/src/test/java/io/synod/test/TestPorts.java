package io.synod.test;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;

/**
 * Loopback ports that no other test uses, not even one of another test run on this host.
 *
 * <p>A node needs consecutive TCP and UDP ports and gets the same ones after a restart, so it
 * cannot bind port 0. A JVM therefore reserves blocks of 100 ports below the ephemeral range, and
 * keeps them until it ends. A listening socket on the last port of a block is its lock. The
 * server's {@code PortRange} takes the same locks, so a {@code LocalCluster} stays out too.
 */
public final class TestPorts {
  /** The port of a node that runs without settings. Use it only with {@link #lock}. */
  public static final int DEFAULT = 20_000;

  /** The block that the frozen data directories record. Use it only with {@link #lock}. */
  public static final int RECORDED = 25_200;

  private static final int BLOCK = 100;
  private static final int USABLE = BLOCK - 1;
  private static final int LOWEST_PORT = 10_000;
  private static final int END_PORT = 32_700;
  private static final int CLUSTER_BLOCKS = 10;
  private static final int NODE_PORTS = 10;
  private static final int CLUSTERS = USABLE / NODE_PORTS;

  /** The garbage collector would close a lock that nothing refers to. */
  private static final List<ServerSocket> LOCKS = new ArrayList<>();

  private static int block;
  private static int used = USABLE;
  private static int firstClusterPort;
  private static int clusters;

  private TestPorts() {}

  /** Returns the first of 99 consecutive ports, which suffice for a {@code TestCluster}. */
  public static int reserve() {
    return reserve(USABLE);
  }

  /** Returns the first of at most 99 consecutive ports. */
  public static synchronized int reserve(final int count) {
    if (used + count > USABLE) {
      block = lockBlocks(1);
      used = 0;
    }
    used += count;
    return block + used - count;
  }

  /** Returns the address of a single node. The next port is free for its admin API. */
  public static String endpoint() {
    return "127.0.0.1:" + reserve(2);
  }

  /**
   * Returns the base port of up to ten nodes that are 100 ports apart, as those of the {@code
   * synod} command are. Each node has ten ports. There are too few ports to give each test its own,
   * so this JVM reuses those of a cluster that has ended.
   */
  public static synchronized int cluster() {
    if (firstClusterPort == 0) {
      firstClusterPort = lockBlocks(CLUSTER_BLOCKS);
    }
    for (int i = 0; i < CLUSTERS; i++) {
      final int base = firstClusterPort + (clusters++ % CLUSTERS) * NODE_PORTS;
      if (IntStream.range(0, CLUSTER_BLOCKS).allMatch(n -> areFree(base + n * BLOCK, NODE_PORTS))) {
        return base;
      }
    }
    throw new IllegalStateException("earlier tests have left their nodes running");
  }

  /** Waits until no other JVM uses {@link #DEFAULT} or {@link #RECORDED}, and returns its lock. */
  public static Closeable lock(final int fixed) {
    return Await.polling(100)
        .alias("the lock on port " + (fixed + USABLE))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> listen(fixed + USABLE), ServerSocket::isBound);
  }

  /** Searches downwards, because a {@code LocalCluster} can use only the lowest blocks. */
  private static int lockBlocks(final int count) {
    for (int first = END_PORT - count * BLOCK; first >= LOWEST_PORT; first -= BLOCK) {
      if (tryLock(first, first + count * BLOCK)) {
        return first;
      }
    }
    throw new IllegalStateException("no " + count + " consecutive blocks of ports are free");
  }

  private static boolean tryLock(final int first, final int end) {
    if (IntStream.of(DEFAULT, RECORDED).anyMatch(fixed -> first <= fixed && fixed < end)) {
      return false;
    }
    final List<ServerSocket> locks = new ArrayList<>();
    try {
      for (int start = first; start < end; start += BLOCK) {
        locks.add(listen(start + USABLE));
        probe(start, USABLE);
      }
      LOCKS.addAll(locks);
      return true;
    } catch (final IOException e) {
      CloseHelper.quietCloseAll(locks);
      return false;
    }
  }

  private static boolean areFree(final int first, final int count) {
    try {
      probe(first, count);
      return true;
    } catch (final IOException e) {
      return false;
    }
  }

  private static void probe(final int first, final int count) throws IOException {
    for (int port = first; port < first + count; port++) {
      new DatagramSocket(port, host()).close();
      listen(port).close();
    }
  }

  private static ServerSocket listen(final int port) throws IOException {
    return new ServerSocket(port, 1, host());
  }

  private static InetAddress host() throws IOException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  }
}
