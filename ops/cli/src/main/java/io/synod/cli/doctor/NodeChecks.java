package io.synod.cli.doctor;

import io.synod.api.Durability;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.admin.AdminProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Checks a node's settings against the host that it will run on. */
final class NodeChecks {
  private static final String ADMIN_API = "admin API";

  /** The length of the IPv4 and UDP headers. */
  private static final int HEADERS = 28;

  /** Aeron's MTU must be a multiple of this. */
  private static final int ALIGNMENT = 32;

  private static final int MAX_USEFUL_MTU = 8192;

  private static final int DRIVER_THREADS = 3;
  private static final int MAX_TERM_LENGTH = 64 << 20;

  private final NodeConfig node;
  private final boolean hasCoresToSpin;

  /** The number of cores that are not isolated, on which the node's other threads run. */
  private final int sharedCores;

  private final Set<Integer> isolated;
  private final Card card;

  private final Set<Integer> allowed;

  /** The cores on the NIC's NUMA node, or none if the host does not report one. */
  private final Set<Integer> near;

  /**
   * Creates the checks.
   *
   * @param cores the number of cores that a node can use.
   * @param card the node's network interface, or null if it is unknown.
   */
  NodeChecks(final NodeConfig node, final SystemFiles files, final int cores, final Card card) {
    this.node = node;
    this.card = card;
    hasCoresToSpin = cores >= HostChecks.CORES_TO_SPIN;
    isolated = files.processors("sys/devices/system/cpu/isolated");
    sharedCores = cores - isolated.size();
    allowed = files.allowed();
    near =
        card == null
            ? Set.of()
            : files
                .number("sys/class/net/" + card.name() + "/device/numa_node")
                .map(each -> files.processors("sys/devices/system/node/node" + each + "/cpulist"))
                .orElse(Set.of());
  }

  /**
   * The network interface that has the node's address.
   *
   * @param name the operating system's name for it.
   * @param longestDatagram its MTU, which includes the IP and UDP headers.
   */
  record Card(String name, int longestDatagram) {
    /** Returns the node's interface, or null if its address is not local. */
    static Card of(final NodeConfig node) {
      try {
        final NetworkInterface network =
            NetworkInterface.getByInetAddress(InetAddress.getByName(node.ownEndpoint().host()));
        return network == null ? null : new Card(network.getName(), network.getMTU());
      } catch (final IOException e) {
        return null;
      }
    }
  }

  List<Finding> findings() {
    return List.of(
        core(),
        distance(),
        idle(),
        datagrams(),
        driver(),
        agreed(),
        disks(),
        certificate(),
        adminApi());
  }

  /** Checks the TLS files and the admin address as a starting node does. */
  private Finding certificate() {
    if (node.tls() == null) {
      return Finding.unknown("TLS", "off, so nothing is authenticated or encrypted");
    }
    final String warning = node.tls().warning(Instant.now());
    return warning.isEmpty()
        ? Finding.good("TLS", node.tls().own() + ", until " + node.tls().expiry())
        : Finding.change("TLS", node.tls().own().toString(), warning);
  }

  private Finding adminApi() {
    if (node.httpPort().equals(NodeSettings.OFF)) {
      return Finding.good(ADMIN_API, "off");
    }
    try {
      AdminProvider.find().ifPresent(provider -> provider.check(node));
      return Finding.good(ADMIN_API, "its settings are valid");
    } catch (final IllegalArgumentException e) {
      return Finding.change(ADMIN_API, "the HTTP server would not start", e.getMessage());
    }
  }

  private boolean hasOwnCore() {
    return isolated.contains(node.cpu());
  }

  private Finding core() {
    // Isolated cores are not in a process's default affinity, but a node can still pin itself to
    // one.
    if (node.cpu() >= 0 && !allowed.isEmpty() && !allowed.contains(node.cpu()) && !hasOwnCore()) {
      return Finding.change(
          "cpu=" + node.cpu(),
          "this process may use " + allowed,
          "set cpu to one of these, or leave it unset: otherwise the node does not start");
    }
    return Finding.of(
        node.cpu() < 0 ? "cpu" : "cpu=" + node.cpu(),
        hasOwnCore() || isolated.isEmpty(),
        isolated.isEmpty()
            ? "no core is isolated"
            : hasOwnCore() ? "an isolated core" : "the isolated cores are " + isolated,
        "set cpu to one of these, a different one for each local node, so that the node's"
            + " thread keeps its core and its caches");
  }

  private Finding distance() {
    final boolean isFar = node.cpu() >= 0 && !near.isEmpty() && !near.contains(node.cpu());
    return Finding.of(
        "NUMA distance to NIC",
        !isFar,
        isFar ? "the NIC is local to cores " + near : near.isEmpty() ? "uniform" : "near",
        "set cpu to one of these: any other core reads each datagram from remote NUMA memory");
  }

  private Finding idle() {
    if (node.idleStrategy() == IdleStrategyType.AUTO) {
      return Finding.good("idle.strategy", "spins if it has a core to itself");
    }
    final boolean isSpinning = node.idleStrategy() == IdleStrategyType.BUSY_SPIN;
    return Finding.of(
        "idle.strategy",
        isSpinning ? hasOwnCore() || hasCoresToSpin : !hasOwnCore(),
        isSpinning ? "busy-spin" : "yields its core",
        isSpinning
            ? "set idle.strategy=auto, or cpu to an isolated core: a spinning thread without"
                + " its own core starves other threads"
            : "set idle.strategy=auto: the core is isolated, and yielding it only adds microseconds");
  }

  private Finding driver() {
    return Finding.of(
        "driver.mode",
        node.driverMode() != DriverMode.DEDICATED || sharedCores > DRIVER_THREADS,
        node.driverMode().name().toLowerCase(Locale.ROOT),
        "set driver.mode=invoker: the driver's three threads compete with the node's"
            + " thread for cores, which delays every message");
  }

  private Finding agreed() {
    return Finding.of(
        "term.length=" + node.termLength(),
        node.termLength() <= MAX_TERM_LENGTH,
        "how far a follower may lag before it must catch up",
        "set term.length=16777216: a longer term does not fit in the CPU cache");
  }

  private Finding disks() {
    final long here =
        (node.hasIdentity() ? node.clusterMembers() : node.listedMembers())
            .stream().filter(member -> isLocal(member.endpoint().host())).count();
    final String level = "durability=" + node.durability().name().toLowerCase(Locale.ROOT);
    return node.durability() != Durability.DURABLE || here < 2
        ? Finding.good(
            level, here < 2 ? "no other node on this host" : "no node waits for the disk")
        : Finding.unknown(
            level,
            here + " nodes on this host: if they share a disk, they wait for each other's fsyncs");
  }

  private static boolean isLocal(final String host) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(host)) != null;
    } catch (final IOException e) {
      return false;
    }
  }

  private Finding datagrams() {
    if (card == null) {
      return Finding.unknown("mtu=" + node.mtu(), "the node's address is not local");
    }
    final int maxMtu = (card.longestDatagram() - HEADERS) / ALIGNMENT * ALIGNMENT;
    final int best = Math.min(MAX_USEFUL_MTU, maxMtu);
    return Finding.of(
        "mtu=" + node.mtu(),
        node.mtu() >= best && node.mtu() <= maxMtu,
        "the interface carries datagrams of " + maxMtu + " bytes",
        node.mtu() > maxMtu
            ? "set mtu="
                + maxMtu
                + ": longer datagrams are fragmented, and one lost fragment loses the datagram"
            : "set mtu="
                + best
                + " if the whole path supports it: fewer datagrams need fewer system calls");
  }
}
