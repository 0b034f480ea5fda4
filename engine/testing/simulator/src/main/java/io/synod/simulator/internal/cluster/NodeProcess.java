package io.synod.simulator.internal.cluster;

import io.synod.paxos.Replica;
import io.synod.simulator.internal.plan.SeededRandom;

/** The code that runs on a simulated node from one start to the next crash. */
public interface NodeProcess {
  /** Creates the process of a node whose disk and peer endpoint are open. */
  @FunctionalInterface
  interface Factory {
    NodeProcess create(SimulatedNode node, SeededRandom random);
  }

  Replica replica();

  /** Recovers from the disk. The time is that of the node's monotonic clock. */
  void start(long nowNs);

  /**
   * Runs one duty cycle and returns the work count. The time is that of the node's monotonic clock.
   */
  int doWork(long nowNs);

  /** Called when the node crashes, before its disk does. */
  default void onCrash() {}

  /** Runs in place of a duty cycle while slow callbacks occupy the node's thread. */
  default void whileBusy() {}
}
