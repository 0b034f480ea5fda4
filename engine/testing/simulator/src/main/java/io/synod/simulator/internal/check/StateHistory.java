package io.synod.simulator.internal.check;

import java.util.Map;
import java.util.TreeMap;

/**
 * Records the state hash of a user's state machine after each instance, to find the first instance
 * at which the nodes diverge.
 */
public final class StateHistory {
  private record State(int node, long hash) {}

  private final Map<Long, State> first = new TreeMap<>();
  private long divergedAt = Long.MAX_VALUE;
  private String parted = "";

  /** Called after a node has applied an instance. */
  public void onApplied(final int node, final long instance, final long hash) {
    final State before = first.putIfAbsent(instance, new State(node, hash));
    if (before != null && before.hash != hash && instance < divergedAt) {
      divergedAt = instance;
      parted =
          "the states of nodes "
              + before.node
              + " and "
              + node
              + " differ from instance="
              + instance
              + " on: the state machine is not deterministic, or a snapshot lacks a part of it";
    }
  }

  /** Describes the first divergence, or returns an empty string if there is none. */
  public String parted() {
    return parted;
  }

  /** Returns the state hash after each instance, as computed by the first node that applied it. */
  public Map<Long, Long> hashes() {
    final Map<Long, Long> hashes = new TreeMap<>();
    first.forEach((instance, state) -> hashes.put(instance, state.hash));
    return hashes;
  }
}
