package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.Disruption.Link;
import io.synod.bench.process.Shell;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies disruptions to a testbed and undoes them. */
final class Injector {
  /** The priority is ahead of IP defragmentation, so the rules see the packets as they are sent. */
  private static final String FILTER =
      "flush ruleset; add table ip chaos;"
          + " add chain ip chaos in { type filter hook prerouting priority -450; };"
          + " add rule ip chaos in ip saddr { %s } %s drop";

  /**
   * Makes a host treat the other nodes' connections to its port as a dead node does. The clients
   * have higher addresses, and stay connected. If the kernel cannot destroy sockets, the next
   * keep-alive of each connection is reset instead.
   */
  static final String FORGE_CRASH =
      """
      nft "add table ip hints; add chain ip hints in { type filter hook input priority 0; };
        add rule ip hints in ip saddr 10.29.0.0/26 tcp dport $1 reject with tcp reset"
      ss -K -t state established sport = ":$1" and dst 10.29.0.0/26 || true
      """;

  /** Limits a device to a rate in kbit/s, and drops the packets that would wait for 100 ms. */
  static final String LIMIT_RATE =
      "tc qdisc add dev $1 root tbf rate $2kbit burst 16kb latency 100ms";

  private final Testbed testbed;
  private final RunbookOperator operator;
  private final Set<Integer> filteringHosts = new HashSet<>();

  Injector(final Testbed testbed, final RunbookOperator operator) {
    this.operator = operator;
    this.testbed = testbed;
  }

  void inject(final Disruption disruption) throws IOException, InterruptedException {
    final List<Integer> ids = disruption.hosts();
    final List<Link> links = disruption.links();
    switch (disruption.fault().action) {
      case KILL -> kill(ids);
      case PAUSE -> testbed.signal("STOP", ids);
      case STOP -> {
        forEach(ids, testbed::terminate);
        forEach(ids, testbed::awaitExit);
      }
      case CUT_POWER -> cutPower(ids);
      case FAIL_VOLUME -> forEach(ids, this::failVolume);
      case FILL_DISK -> forEach(ids, id -> testbed.disk(id).fill());
      case WIPE_DISK -> forEach(ids, testbed::wipe);
      case STEP_CLOCK ->
          forEach(ids, id -> testbed.host(id).clock().setOffset(disruption.amount()));
      case DROP -> filter(links, "");
      case DROP_TCP -> filter(links, "meta l4proto tcp");
      case DROP_UDP -> filter(links, "meta l4proto udp");
      case LIMIT_SENDS ->
          forEach(ids, id -> testbed.host(id).run(LIMIT_RATE, "eth0", disruption.amount()));
      case DROP_SOME -> filter(links, "numgen random mod 100 < " + disruption.amount());
      case DROP_LONG -> filter(links, "ip length > " + disruption.amount());
      case FAIL_SENDS -> route("add", links);
      case FORGE_CRASH ->
          forEach(ids, id -> testbed.host(id).run(FORGE_CRASH, Testbed.endpoint(id).port()));
      case DELAY_SYNCS -> forEach(ids, id -> testbed.syncDelay(id).set(disruption.amount()));
      case LIMIT_RATE ->
          forEach(
              ids, id -> Shell.run(LIMIT_RATE, EmulatedHost.bridgePort(id), disruption.amount()));
    }
  }

  void heal(final Disruption disruption) throws IOException, InterruptedException {
    final List<Integer> ids = disruption.hosts();
    switch (disruption.fault().action) {
      case KILL, STOP -> forEach(ids, testbed::start);
      case PAUSE -> testbed.signal("CONT", ids);
      case CUT_POWER -> forEach(ids, this::restorePower);
      case FAIL_VOLUME -> forEach(ids, this::remount);
      case FILL_DISK -> forEach(ids, id -> testbed.disk(id).free());
      case WIPE_DISK ->
          forEach(ids, id -> operator.replace(id, id, RunbookOperator.Interference.NONE));
      case STEP_CLOCK -> forEach(ids, id -> testbed.host(id).clock().setOffset(0));
      case LIMIT_SENDS -> forEach(ids, id -> testbed.host(id).run("tc qdisc del dev eth0 root"));
      case DROP, DROP_TCP, DROP_UDP, DROP_SOME, DROP_LONG -> filter(List.of(), "");
      case FAIL_SENDS -> route("del", disruption.links());
      case FORGE_CRASH ->
          forEach(
              ids, id -> testbed.host(id).run("nft 'add table ip hints; delete table ip hints'"));
      case DELAY_SYNCS -> forEach(ids, id -> testbed.syncDelay(id).set(0));
      case LIMIT_RATE ->
          forEach(ids, id -> Shell.run("tc qdisc del dev $1 root", EmulatedHost.bridgePort(id)));
    }
  }

  /** Stops all processes first, so that none of them sees the others die. */
  void kill(final List<Integer> ids) throws IOException, InterruptedException {
    testbed.signal("STOP", ids);
    forEach(ids, testbed::crash);
  }

  /** A host without power does not answer with ICMP errors either, so its link goes down. */
  private void cutPower(final List<Integer> ids) throws IOException, InterruptedException {
    kill(ids);
    forEach(ids, id -> testbed.disk(id).cutPower());
    forEach(ids, id -> testbed.host(id).run("ip link set eth0 down"));
  }

  private void restorePower(final int id) throws IOException, InterruptedException {
    final EmulatedHost host = testbed.host(id);
    testbed.disk(id).remount();
    host.reboot();
    host.run("ip link set eth0 up");
    testbed.start(id);
  }

  /** From now on every fsync fails, and so does every access to a page that is not mapped. */
  private void failVolume(final int id) throws IOException {
    testbed.expectExit(id);
    testbed.disk(id).cutPower();
  }

  /** The host does not reboot, so it keeps its boot id although it has lost its dirty pages. */
  private void remount(final int id) throws InterruptedException {
    testbed.crash(id);
    testbed.disk(id).remount();
    testbed.start(id);
  }

  /** Drops matching packets at their receivers, instead of those that were dropped before. */
  private void filter(final List<Link> links, final String match) throws InterruptedException {
    final Map<Integer, String> sourcesByReceiver =
        links.stream()
            .collect(
                Collectors.groupingBy(
                    Link::to,
                    Collectors.mapping(
                        link -> EmulatedHost.address(link.from()), Collectors.joining(","))));
    for (final Map.Entry<Integer, String> entry : sourcesByReceiver.entrySet()) {
      testbed.host(entry.getKey()).run("nft \"$1\"", FILTER.formatted(entry.getValue(), match));
      filteringHosts.remove(entry.getKey());
    }
    for (final int id : filteringHosts) {
      testbed.host(id).run("nft flush ruleset");
    }
    filteringHosts.clear();
    filteringHosts.addAll(sourcesByReceiver.keySet());
  }

  /** With an unreachable route, send() fails with EHOSTUNREACH instead of losing the packet. */
  private void route(final String verb, final List<Link> links) throws InterruptedException {
    for (final Link link : links) {
      testbed
          .host(link.from())
          .run("ip route $1 unreachable $2", verb, EmulatedHost.address(link.to()));
    }
  }

  private static void forEach(final List<Integer> ids, final HostAction action)
      throws IOException, InterruptedException {
    for (final int id : ids) {
      action.apply(id);
    }
  }

  private interface HostAction {
    void apply(int id) throws IOException, InterruptedException;
  }
}
