package io.synod.simulator.internal.plan;

/** The identity and the addresses of a simulated cluster. */
public final class Addresses {
  public static final long CLUSTER_ID = 1;
  public static final String HOST = "127.0.0.1";

  private static final int FIRST_PORT = 20_000;

  /** The port range of each node. It exceeds the number of members in any configuration. */
  private static final int PORTS = 64;

  private Addresses() {}

  /** Returns the address of the n-th port range, from 0. */
  public static String of(final int range) {
    return HOST + ":" + (FIRST_PORT + range * PORTS);
  }
}
