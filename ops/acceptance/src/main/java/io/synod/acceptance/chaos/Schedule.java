package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.Disruption.Link;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Decides the order, targets and durations of a round's faults. The decisions depend only on the
 * seed, the topology and the node that leads when a fault begins. A fault's targets do not depend
 * on which other faults are selected, so it can be repeated alone.
 */
final class Schedule {
  /** Host ids of the clients. Only {@code tcp-cut} separates the second writer from a node. */
  static final int FIRST_WRITER = 101;

  static final int SECOND_WRITER = 102;
  static final int READER = 103;
  static final List<Integer> CLIENTS = List.of(FIRST_WRITER, SECOND_WRITER, READER);

  /** The hosts of the voters that {@code missed-change} adds. */
  static final List<Integer> NEW_HOSTS = List.of(11, 12);

  /** Longer than all of Aeron's liveness timeouts. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(70);

  /** At the default rate, this covers several journal segments and a snapshot. */
  private static final Duration HANG = Duration.ofSeconds(15);

  /** At the default rate, a node falls behind by megabytes in this time. */
  private static final Duration ABSENCE = Duration.ofSeconds(8);

  private static final int SLOW_SYNC_MS = 1000;
  private static final int NARROW_LINK_KBIT = 12_000;
  private static final int FULL_LINK_KBIT = 40_000;
  private static final int MIN_DURATION_MS = 1500;
  private static final int MAX_DURATION_MS = 4000;
  private static final int PATH_MTU = 1200;
  private static final List<Integer> LOSS_PERCENTAGES = List.of(2, 5, 10, 20);
  private static final List<Integer> CLOCK_STEPS_S = List.of(120, 3600, 365 * 24 * 3600);

  private final Topology topology;
  private final long seed;

  Schedule(final Topology topology, final long seed) {
    this.topology = topology;
    this.seed = seed;
  }

  /** Each selected fault that applies to the topology, once, in a random order. */
  List<ChaosFault> order(final Collection<ChaosFault> selected) {
    final List<ChaosFault> faults = new ArrayList<>(List.of(ChaosFault.values()));
    Collections.shuffle(faults, random("order"));
    faults.removeIf(fault -> !selected.contains(fault) || !fault.appliesTo(topology));
    return faults;
  }

  /** The phases of a fault, usually one. Each phase replaces the one before it. */
  List<Disruption> plan(final ChaosFault fault, final int leader) {
    return new Planner(fault, leader).plan();
  }

  /** Mixes the seed first, because Random gives similar values for consecutive seeds. */
  private Random random(final String purpose) {
    return new Random(new SplittableRandom(31 * seed + purpose.hashCode()).nextLong());
  }

  private static List<Link> oneWay(final List<Integer> from, final List<Integer> to) {
    return from.stream()
        .flatMap(a -> to.stream().filter(b -> !b.equals(a)).map(b -> new Link(a, b)))
        .toList();
  }

  private static List<Link> between(final List<Integer> some, final List<Integer> others) {
    return concat(oneWay(some, others), oneWay(others, some)).stream().distinct().toList();
  }

  private static <T> List<T> concat(final List<T> first, final List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static List<Integer> without(final List<Integer> ids, final List<Integer> removed) {
    return ids.stream().filter(id -> !removed.contains(id)).toList();
  }

  private final class Planner {
    private final ChaosFault fault;
    private final int leader;
    private final Random random;
    private final Duration duration;
    private final List<Integer> nodes = topology.nodes();

    /** All nodes except the leader, shuffled. */
    private final List<Integer> others;

    Planner(final ChaosFault fault, final int leader) {
      this.fault = fault;
      this.leader = leader;
      random = random(fault.name());
      duration =
          switch (fault) {
            case LONG_PAUSE -> LONG_PAUSE;
            case HUNG_DISK -> HANG;
            case NARROW_LINK, FULL_LINK, UDP_CUT -> ABSENCE;
            default -> Duration.ofMillis(random.nextInt(MIN_DURATION_MS, MAX_DURATION_MS));
          };
      others = new ArrayList<>(without(nodes, List.of(leader)));
      Collections.shuffle(others, random);
    }

    List<Disruption> plan() {
      return switch (fault) {
        case KILL_NODE, PAUSE_NODE, STOP_NODE, POWER_LOSS_NODE -> onHosts(others.subList(0, 1));
        case KILL_LEADER, PAUSE_LEADER, STOP_LEADER, POWER_LOSS_LEADER -> onHosts(minority());
        case KILL_ALL, PAUSE_ALL, STOP_ALL, POWER_LOSS_ALL -> onHosts(nodes);
        case LONG_PAUSE, FULL_DISK, REPLACE_DISK, FAILED_VOLUME -> onHosts(anyNode());
        case KILL_CLIENT -> onHosts(List.of(FIRST_WRITER));
        case FALSE_HINTS -> onHosts(List.of(leader));
        case PARTITION -> partition();
        case ONE_WAY_PARTITION -> oneWayPartition();
        case PARTIAL_PARTITION -> partialPartition();
        case UNREACHABLE_LEADER -> unreachableLeader();
        case PACKET_LOSS -> packetLoss();
        case SEND_ERRORS -> sendErrors();
        case MTU_BLACK_HOLE -> mtuBlackHole();
        case CLOCK_STEP -> clockStep();
        case SLOW_DISK -> onHosts(nodes, SLOW_SYNC_MS, "all nodes; " + name(leader) + " is killed");
        case HUNG_DISK -> hungDisk();
        case NARROW_LINK -> narrowLink();
        case MISSED_CHANGE -> missedChange();
        case TCP_CUT ->
            onLinks(
                between(List.of(leader), concat(nodes, CLIENTS)), 0, "no TCP at " + name(leader));
        case UDP_CUT -> udpCut();
        case FULL_LINK ->
            onHosts(
                List.of(leader),
                FULL_LINK_KBIT,
                FULL_LINK_KBIT / 1000 + " Mbit/s from " + name(leader) + ", filled by a client");
      };
    }

    /** Two clients stay with the old leader, which must not answer them from stale state. */
    private List<Disruption> partition() {
      final List<Integer> side =
          random.nextInt(4) == 0 ? others.subList(0, topology.tolerance()) : minority();
      final List<Integer> rest = without(nodes, side);
      final List<Link> links = between(concat(side, List.of(FIRST_WRITER, READER)), rest);
      return onLinks(links, 0, names(side) + " and two clients partitioned");
    }

    private List<Disruption> oneWayPartition() {
      final List<Integer> node = anyNode();
      return random.nextBoolean()
          ? onLinks(oneWay(node, nodes), 0, "no node hears " + names(node))
          : onLinks(oneWay(nodes, node), 0, names(node) + " hears no node");
    }

    /** Either one link of the leader is cut, or only a server that lags reaches a quorum. */
    private List<Disruption> partialPartition() {
      final List<Integer> hub = others.stream().filter(topology::isServer).limit(1).toList();
      if (random.nextInt(3) == 0) {
        final List<Integer> pair = concat(List.of(leader), hub);
        return onLinks(between(pair, pair), 0, "no link between " + names(pair));
      }
      final List<Integer> spokes = without(nodes, hub);
      final List<Link> star = between(spokes, spokes);
      final boolean isLeaderCut = topology.tolerance() > 1;
      return concat(
          onLinks(between(hub, nodes), 0, names(hub) + " falls behind"),
          onLinks(
              isLeaderCut ? concat(star, between(hub, List.of(leader))) : star,
              0,
              "then it alone reaches a quorum"));
    }

    private List<Disruption> unreachableLeader() {
      final List<Integer> pair = List.of(FIRST_WRITER, leader);
      return onLinks(between(pair, pair), 0, "no link between " + names(pair));
    }

    private List<Disruption> udpCut() {
      final List<Integer> hosts = random.nextInt(3) == 0 ? nodes : List.of(leader);
      return onLinks(between(hosts, nodes), 0, "no UDP at " + names(hosts));
    }

    private List<Disruption> packetLoss() {
      final int percentage = pick(LOSS_PERCENTAGES);
      return onLinks(
          between(nodes, concat(nodes, CLIENTS)), percentage, percentage + "% on all links");
    }

    private List<Disruption> sendErrors() {
      final List<Integer> node = random.nextInt(4) == 0 ? List.of(leader) : others.subList(0, 1);
      return onLinks(oneWay(nodes, node), 0, "no route to " + names(node));
    }

    private List<Disruption> mtuBlackHole() {
      final List<Integer> node = anyNode();
      return onLinks(between(node, nodes), PATH_MTU, "MTU " + PATH_MTU + " at " + names(node));
    }

    private List<Disruption> clockStep() {
      final List<Integer> hosts = random.nextInt(3) == 0 ? concat(nodes, CLIENTS) : anyNode();
      final int step = pick(CLOCK_STEPS_S) * (random.nextBoolean() ? 1 : -1);
      final String description = (step > 0 ? "+" : "") + step + " s on " + names(hosts);
      return onHosts(hosts, step, description);
    }

    private List<Disruption> hungDisk() {
      final List<Integer> node = anyNode();
      return onHosts(node, Long.MAX_VALUE, names(node));
    }

    private List<Disruption> narrowLink() {
      final List<Integer> node = others.stream().filter(topology::isLearner).limit(1).toList();
      return onHosts(node, NARROW_LINK_KBIT, NARROW_LINK_KBIT / 1000 + " Mbit/s to " + names(node));
    }

    private List<Disruption> missedChange() {
      final List<Integer> voter = others.stream().filter(topology::isAcceptor).limit(1).toList();
      final List<Link> links = concat(between(voter, nodes), oneWay(NEW_HOSTS, voter));
      final String description = names(voter) + " misses two new voters; its peers are killed";
      return List.of(new Disruption(fault, voter, links, 0, duration, description));
    }

    /** The leader and possibly other nodes, no more than the cluster tolerates. */
    private List<Integer> minority() {
      return concat(List.of(leader), others.subList(0, random.nextInt(topology.tolerance())));
    }

    /** The leader in half of the cases. */
    private List<Integer> anyNode() {
      return random.nextBoolean() ? List.of(leader) : others.subList(0, 1);
    }

    private int pick(final List<Integer> values) {
      return values.get(random.nextInt(values.size()));
    }

    private List<Disruption> onHosts(final List<Integer> hosts) {
      return onHosts(hosts, 0, names(hosts));
    }

    private List<Disruption> onHosts(
        final List<Integer> hosts, final long amount, final String description) {
      return List.of(new Disruption(fault, hosts, List.of(), amount, duration, description));
    }

    private List<Disruption> onLinks(
        final List<Link> links, final long amount, final String description) {
      return List.of(new Disruption(fault, List.of(), links, amount, duration, description));
    }

    private String names(final List<Integer> hosts) {
      if (hosts.containsAll(nodes)) {
        return hosts.size() == nodes.size() ? "all nodes" : "all nodes and clients";
      }
      return String.join(" + ", hosts.stream().map(this::name).toList());
    }

    private String name(final int id) {
      if (CLIENTS.contains(id)) {
        return "client " + id;
      }
      final String role = topology.isServer(id) ? "follower" : topology.roleSuffix(id).substring(1);
      return (id == leader ? "leader" : role) + " " + id;
    }
  }
}
