package io.synod.simulator.internal.plan;

/** The faults that the simulator can inject. The seed selects a subset for each run. */
public enum Fault {
  /** Up to 40% of the messages between nodes are lost. */
  LOSS,
  /** Messages arrive twice. */
  DUPLICATION,
  /** Old messages arrive again, with the sender's incarnation of that time. */
  REPLAY,
  /** Messages are corrupted in transit: bits flip, the length changes, or bytes become garbage. */
  CORRUPTION,
  /** Messages arrive that name another cluster, configuration or sender. */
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
  /** Clients are partitioned from some nodes, and their messages are lost. */
  CLIENT_CUT,
  /** Processes crash and restart. */
  CRASH,
  /** Processes crash in the middle of a duty cycle, before or after a write or a send. */
  CRASH_IN_STEP,
  /** All processes crash at once. */
  CRASH_ALL,
  /**
   * Hosts crash, as many as the quorums tolerate, and lose votes that had been acknowledged,
   * because of durability REPLICATED or a torn journal. The nodes do not vote until they have
   * recovered.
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
  /** Records are corrupted on one acceptor that the quorums do not need. */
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
  /**
   * An operator changes the members, the quorums, the addresses and the agreed settings. This fault
   * and the following ones, before {@link #TAIL_LOSS}, occur only in a plan from {@link
   * SimulationPlan#withReconfiguration}.
   */
  RECONFIGURATION,
  /** Some clients cannot reach the leader for a long time, and have a follower relay them. */
  UNREACHABLE_LEADER,
  /** Changes are proposed without the coordinator's checks of their availability. */
  UNCHECKED_CHANGE,
  /** Nodes restart with newer or older code, and the operator activates application versions. */
  UPGRADE,
  /** A node that the quorums can spare starts with a blank disk under its old id. */
  WIPED_DISK,
  /** Several leaders in turn leave changes and commands on a few acceptors. */
  COMPETING_CHANGES,
  /** The leader stops, a host crashes or a record is corrupted at some step of a change. */
  INTERRUPTED_CHANGE,
  /** A member is promoted or removed while it is cut off, and misses further changes. */
  ABSENT_MEMBER,
  /** New nodes join and take the place of some or all of the old ones. */
  MIGRATION,
  /** The coordinator is asked for changes that it must reject. */
  RISKY_REQUEST,
  /**
   * Datagrams are lost and retransmitted as in Aeron, and leaders and clients send tail-loss
   * probes. No seed draws this fault or the following ones; see {@link SimulationPlan#withFault}.
   */
  TAIL_LOSS,
  /**
   * Nodes get true and false hints that their leader has crashed, and clients that share a media
   * driver have a scout.
   */
  CRASH_HINTS
}
