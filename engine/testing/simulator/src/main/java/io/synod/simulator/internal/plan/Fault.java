package io.synod.simulator.internal.plan;

import java.util.EnumSet;
import java.util.Set;

/**
 * The faults that the simulator can inject. Every seed may draw every fault. Most faults have no
 * share of their own: each seed draws how many of them it has (swarm testing), because a fault can
 * hide the effects of another.
 */
public enum Fault {
  /** Up to 40% of the messages between nodes are lost. */
  LOSS,
  /** Messages arrive twice. */
  DUPLICATION,
  /** Old messages arrive again, with the sender's incarnation of that time. */
  REPLAY,
  /** Messages are corrupted in transit: bits flip, the length changes, or bytes become garbage. */
  CORRUPTION,
  /** Messages arrive that name another cluster, configuration, sender or format. */
  STRAYS,
  /** Messages on one link overtake each other. */
  REORDERING,
  /** Some messages take up to a hundred times longer than others. */
  LONG_DELAYS,
  /** The transport back-pressures sends at random. */
  REFUSED_SENDS,
  /**
   * The network is partitioned: into two halves, in one direction, into a ring, or around one node.
   */
  PARTITION,
  /** Links hold all messages back and then release them at once. */
  CLOG,
  /** Links are so narrow that messages queue up. */
  FULL_LINK,
  /** Partitions cut only UDP, or a node loses only TCP. After the other faults, the leader does. */
  PROTOCOL_CUT(0.2),
  /** Clients are partitioned from some nodes, and their messages are lost. */
  CLIENT_CUT,
  /** Processes crash and restart. */
  CRASH,
  /** Processes crash in the middle of a duty cycle, before or after a write or a send. */
  CRASH_IN_STEP,
  /** All processes crash at once. */
  CRASH_ALL,
  /**
   * Hosts crash or their volumes are remounted, as many as the quorums tolerate, and lose votes
   * that had been acknowledged, because of durability REPLICATED or a torn journal. The nodes do
   * not vote until they have recovered.
   */
  CRASH_HOST,
  /** Processes pause, for up to several seconds. */
  PAUSE,
  /** A disk is full for a while and refuses votes. */
  FULL_DISK,
  /** An fsync takes a long time. */
  SLOW_SYNC,
  /** An fsync fails, which stops the process. */
  FAILED_SYNC,
  /**
   * Records are corrupted, and snapshots are lost, on one acceptor that the quorums do not need.
   */
  DISK_CORRUPTION,
  /** One acceptor that the quorums do not need loses its disk permanently. */
  LOST_DISK,
  /** Clocks run at different speeds. */
  CLOCK_DRIFT,
  /** Clocks jump: the wall clock in either direction, and the monotonic clock forwards. */
  CLOCK_JUMP,
  /** Nodes start elections without cause. */
  CAMPAIGN,
  /** A leader is partitioned while another is elected, and clients reach both. */
  PARTITIONED_LEADER,
  /**
   * A node restarts twice in quick succession and receives responses meant for its previous
   * incarnation.
   */
  DOUBLE_RESTART,
  /** Datagrams are lost and retransmitted as in Aeron, which the tail-loss probes must notice. */
  TAIL_LOSS,
  /** Nodes get true and false hints that their leader has crashed. */
  CRASH_HINTS(0.2),
  /** Some clients cannot reach the leader for a long time, and have a follower relay them. */
  UNREACHABLE_LEADER(0.15),
  /** After the other faults, the leader finds that its disk hangs. */
  HUNG_DISK(0.1),
  /** An operator asks for leadership transfers. */
  LEADERSHIP_TRANSFER(0.3),
  /** Nodes are shut down while they work on an operator's requests, which they must answer. */
  SHUTDOWN(0.2),
  /** The settings prefer one server as the leader. */
  PREFERRED_LEADER(0.08),
  /** A lagging server is elected, and proposes again values that it then learns are chosen. */
  LAGGING_SUCCESSOR(0.08),
  /** An election needs an acceptor that has corrupt records beyond the end of the leader's log. */
  TORN_TAIL(0.08),
  /** A new leader finds a gap in the votes, and its window or its disk may be full. */
  VOTE_GAP(0.15),

  /** The values that a lagging node fetches stop arriving halfway. */
  INTERRUPTED_CATCH_UP(0.08),
  /** A proposal is corrupted on a disk whose vote the leader or its successor needs. */
  CORRUPT_VOTE(0.3),
  /** An old record is found to be corrupt after the other nodes have compacted it. */
  LATENT_SECTOR_ERROR(0.25),
  /** After the other faults, only one lagging server reaches a quorum. */
  PARTIAL_PARTITION(0.25),
  /** After the other faults, the output or the state hash of one node is wrong. */
  DIVERGED_NODE(0.25),
  /** After the other faults, the clocks of one node are wrong, and often a bare majority is up. */
  WRONG_CLOCK(0.15),
  /** After the other faults, a leader must be elected while an fsync takes several timeouts. */
  SLOW_ELECTION(0.1),
  /** After the other faults, nodes get messages with distant numbers or a false configuration. */
  FALSE_CLAIM(0.1),
  /** Operations on snapshot files fail or corrupt data, and compacted logs cannot be deleted. */
  SNAPSHOT_ERROR(0.25),
  /** Saving, loading and sending a snapshot stall for a while, sometimes across changes. */
  SLOW_SNAPSHOT(0.25),
  /** For a while, the state machines throw if they are to load a snapshot. */
  UNLOADABLE_SNAPSHOT(0.15),
  /** For a while, nodes start with code that gives other answers than the log records. */
  CHANGED_CODE(0.2),
  /** Some commands, timers, session events and queries of the built-in workload throw. */
  THROWING_CALLBACK(0.25),
  /** The watchdog runs during callbacks. After the other faults, callbacks are slow or hang. */
  SLOW_CALLBACK(0.25),
  /**
   * During the other faults, series of callbacks are slow, or the event feed is stuck, on one node
   * or on all. Series of slow and failing queries continue until the cluster has recovered from
   * those faults.
   */
  SLOW_SERIES(0.2),
  /** Clients often stop reading while many long replies are due. */
  SLOW_CLIENT(0.1),
  /** A client opens too many sessions, floods the nodes with queries, and repeats old requests. */
  GREEDY_CLIENT(0.15),
  /** An operator changes the members, the quorums, the addresses and the agreed settings. */
  RECONFIGURATION(0.4),
  /** Changes are proposed without the coordinator's checks of their availability. */
  UNCHECKED_CHANGE(RECONFIGURATION),
  /** Nodes restart with newer or older code, and the operator activates application versions. */
  UPGRADE(RECONFIGURATION),
  /** A node that the quorums can spare starts with a blank disk under its old id. */
  WIPED_DISK(RECONFIGURATION),
  /** Several leaders in turn leave changes and commands on a few acceptors. */
  COMPETING_CHANGES(RECONFIGURATION),
  /** The leader stops, a host crashes or a record is corrupted at some step of a change. */
  INTERRUPTED_CHANGE(RECONFIGURATION),
  /** The leader is partitioned or shut down while its coordinator carries out a request. */
  INTERRUPTED_REQUEST(RECONFIGURATION),
  /** A change is made while a voter has corrupt or lost records that few other nodes hold. */
  HOLES_BEFORE_CHANGE(RECONFIGURATION),
  /** A member is promoted or removed while it is partitioned, and misses further changes. */
  ABSENT_MEMBER(RECONFIGURATION),
  /** New nodes join and take the place of some or all of the old ones. */
  MIGRATION(RECONFIGURATION),

  /** Members are replaced by new nodes, or by observers that have joined before. */
  REPLACEMENT(RECONFIGURATION),
  /** The coordinator is asked for changes that it must reject. */
  RISKY_REQUEST(RECONFIGURATION),
  /** After the other faults, a follower's disk is rolled back to an image. The node must stop. */
  ROLLED_BACK_DISK(0.15),
  /** After the other faults, most servers report that the leader's answers differ from theirs. */
  DISSENT(0.1);

  /** The share of the runs that have this fault, or 0 if the seed draws the share. */
  private final double share;

  /** The fault without which this one cannot occur, or null. */
  private final Fault parent;

  Fault() {
    this(0);
  }

  Fault(final double share) {
    this.share = share;
    parent = null;
  }

  /** Creates a fault that occurs in half of the runs that have its parent. */
  Fault(final Fault parent) {
    share = 0.5;
    this.parent = parent;
  }

  /** Draws a set of faults that includes the required ones. */
  static Set<Fault> draw(final SeededRandom random, final Set<Fault> required) {
    final double swarmShare = 0.15 + 0.6 * random.nextDouble();
    final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (final Fault fault : values()) {
      final boolean isDrawn =
          random.chance(fault.share > 0 ? fault.share : swarmShare)
              && (fault.parent == null || faults.contains(fault.parent));
      if (isDrawn || required.stream().anyMatch(each -> each == fault || each.parent == fault)) {
        faults.add(fault);
      }
    }
    return faults;
  }
}
