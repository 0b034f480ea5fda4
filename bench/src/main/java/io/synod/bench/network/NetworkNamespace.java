package io.synod.bench.network;

import io.synod.bench.process.Shell;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A private network namespace whose loopback traffic passes through a {@link DelayLine}. It needs
 * no {@code netem}, which the kernels of many containers and virtual machines lack.
 */
public final class NetworkNamespace {
  private static final String DEVICE = "delay0";

  /**
   * Routes the packets that processes send through the device, and delivers those that come out of
   * it. TCP gets the settings that {@code synod doctor} asks for. Reno is the only congestion
   * control that every namespace may select.
   */
  private static final String SET_UP =
      """
      ip link set lo up
      ip tuntap add $1 mode tun
      ip link set $1 txqueuelen 20000 up
      ip address add 127.255.0.1/32 dev $1
      cd /proc/sys/net/ipv4
      for device in conf/all conf/$1; do
        echo 1 >$device/route_localnet
        echo 1 >$device/accept_local
        echo 0 >$device/rp_filter
      done
      echo reno >tcp_congestion_control
      echo 0 >tcp_slow_start_after_idle
      ip route add 127.0.0.0/8 dev $1 src 127.0.0.1 table 100
      ip rule add pref 10 iif lo to 127.0.0.0/8 table 100
      ip rule add pref 20 table local
      ip rule delete pref 0
      """;

  /** This also exempts the nodes' control connections, which use the clients' TCP port. */
  private static final String EXEMPT_CLIENT =
      """
      ip rule add pref 5 ipproto tcp table local
      for port; do
        ip rule add pref 5 ipproto udp sport $port table local
        ip rule add pref 5 ipproto udp dport $port table local
      done
      """;

  private NetworkNamespace() {}

  /** Returns the identity of this process's network namespace. */
  public static String current() throws IOException {
    return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
  }

  /**
   * Returns a command prefix that runs a program in a new network namespace.
   *
   * @throws UserException if this host cannot delay packets there.
   */
  public static List<String> launcher() throws InterruptedException {
    try {
      return checked(List.of("unshare", "--net"));
    } catch (final UserException notRoot) {
      try {
        return checked(List.of("unshare", "--net", "--map-root-user"));
      } catch (final UserException e) {
        throw new UserException(
            "cannot delay packets ("
                + e.getMessage()
                + "): install iproute2, make /dev/net/tun writable, and run as root or allow"
                + " unprivileged user namespaces",
            e);
      }
    }
  }

  /**
   * Turns the loopback interface of this process's namespace into a network with distance.
   *
   * @param outerNamespace the {@link #current} namespace of the process that used the {@link
   *     #launcher}.
   * @param clientPorts the UDP ports at one end of all packets between the client and the nodes.
   * @return the running delay line. No delayed packet arrives after it has been closed.
   * @throws UserException if this process is still in the outer namespace.
   */
  public static DelayLine emulate(
      final EmulatedNetwork network, final String outerNamespace, final List<Integer> clientPorts)
      throws IOException, InterruptedException {
    if (current().equals(outerNamespace)) {
      throw new UserException("packets are delayed only in a private network namespace");
    }
    Shell.run(SET_UP, DEVICE);
    if (!network.isClientFar()) {
      Shell.run(EXEMPT_CLIENT, clientPorts.toArray());
    }
    return new DelayLine(DEVICE, network);
  }

  private static List<String> checked(final List<String> launcher) throws InterruptedException {
    Shell.run(launcher, SET_UP + "shift\n" + EXEMPT_CLIENT, DEVICE);
    return launcher;
  }
}
