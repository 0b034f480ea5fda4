package io.synod.acceptance.chaos;

import java.util.List;

/**
 * The input of a round, as written to its plan.json.
 *
 * @param kind every kind but {@link Kind#FAULTS} ignores the faults and the time limit.
 * @param faults the selected faults, in any order.
 * @param adapters the shell commands that start the clients' adapters, or {@link #JAVA}.
 * @param rate the operations per second of each client.
 * @param maxGapMs the longest acceptable gap in commits while a quorum is connected.
 * @param maxMs the time limit; a fault that would last beyond it is skipped.
 * @param hasLoopDevices whether disks can be ext4 on loop devices.
 * @param warmsUp whether the nodes run a short warm-up at each start.
 */
record RoundPlan(
    Topology topology,
    long seed,
    Kind kind,
    List<ChaosFault> faults,
    List<String> adapters,
    int rate,
    long maxGapMs,
    long maxMs,
    boolean hasLoopDevices,
    boolean warmsUp) {
  static final String FILE = "plan.json";

  /** Stands for the adapter of the Java client. */
  static final String JAVA = "java";

  /**
   * What a round does. Each kind after the first has its own scenario, and an option of its name.
   */
  enum Kind {
    FAULTS,
    MEMBERSHIP,
    EXCHANGE,
    LARGE_STATE
  }

  boolean isMembership() {
    return kind == Kind.MEMBERSHIP;
  }

  boolean isExchange() {
    return kind == Kind.EXCHANGE;
  }

  boolean isLargeState() {
    return kind == Kind.LARGE_STATE;
  }

  /** The seed rotates the adapters, so that each takes its turn as the client that only reads. */
  String adapter(final int client) {
    return adapters.get(Math.floorMod(seed + Schedule.CLIENTS.indexOf(client), adapters.size()));
  }
}
