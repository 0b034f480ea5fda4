package io.synod.simulator.internal.check;

import io.synod.simulator.SimulationFailure;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that the snapshots of one instance have the same bytes and the same state hash on every
 * node, and that loading one restores that state.
 */
public final class SnapshotCheck {
  private final boolean isUserMachine;
  private final Map<Long, Saved> saved = new HashMap<>();
  private final Map<Long, byte[]> files = new HashMap<>();
  private final Map<Hashed, Long> hashes = new HashMap<>();

  /** A file's header holds a state hash, so the files of different releases differ. */
  private boolean hasMixedReleases;

  private int divergedNode;

  /**
   * A user's state machine may reorder its entries, so only the digest of its bytes is compared.
   */
  SnapshotCheck(final boolean isUserMachine) {
    this.isUserMachine = isUserMachine;
  }

  /** Exempts a node from the checks, because it is about to diverge on purpose. */
  public void exempt(final int node) {
    divergedNode = node;
  }

  /** Called after a node has saved its state. */
  public void onSaved(
      final int node, final long instance, final ServiceState state, final byte[] snapshot) {
    if (node == divergedNode) {
      return;
    }
    hasMixedReleases |= state.hashVersion() > 1;
    final Long hash = hashes.putIfAbsent(new Hashed(instance, state.hashVersion()), state.hash());
    final Saved first = saved.putIfAbsent(instance, new Saved(node, snapshot));
    if (first != null) {
      final String where = ": nodes=" + first.node + "," + node + " instance=" + instance;
      require(hash == null || hash == state.hash(), "state hashes differ" + where);
      require(isSame(first.snapshot, snapshot), "snapshots differ" + where);
    }
  }

  /**
   * An intact file must hold the state that the nodes had in memory at that instance, and be
   * identical on all nodes.
   */
  public void onFile(
      final int node, final long instance, final byte[] snapshot, final byte[] file) {
    if (node == divergedNode) {
      return;
    }
    final Saved taken = saved.get(instance);
    require(
        taken != null && isSame(taken.snapshot, snapshot),
        "a snapshot file holds a state that no node saved: node=" + node + " instance=" + instance);
    final byte[] first = files.putIfAbsent(instance, file);
    require(
        first == null || hasMixedReleases || isUserMachine || Arrays.equals(first, file),
        "files of one snapshot differ: node=" + node + " instance=" + instance);
  }

  /** Called after a node has loaded its own snapshot or that of another node. */
  void onRestored(
      final int node, final long instance, final ServiceState state, final byte[] snapshot) {
    if (node == divergedNode) {
      return;
    }
    final Saved taken = saved.get(instance);
    require(
        taken != null && isSame(taken.snapshot, snapshot),
        "restored a state that no node saved: node=" + node + " instance=" + instance);
    onReloaded(node, instance, state);
  }

  /** Checks that a loaded state has the hash of the state that was saved. */
  public void onReloaded(final int node, final long instance, final ServiceState state) {
    if (node == divergedNode) {
      return;
    }
    final Long hash = hashes.putIfAbsent(new Hashed(instance, state.hashVersion()), state.hash());
    if (hash != null && hash != state.hash()) {
      throw new SimulationFailure(
          "loading a snapshot gives a different state: node=" + node + " instance=" + instance);
    }
  }

  private boolean isSame(final byte[] one, final byte[] other) {
    return isUserMachine ? ServiceState.isEquivalent(one, other) : Arrays.equals(one, other);
  }

  private static void require(final boolean holds, final String violation) {
    if (!holds) {
      throw new SimulationFailure(violation);
    }
  }

  private record Saved(int node, byte[] snapshot) {}

  private record Hashed(long instance, int hashVersion) {}
}
