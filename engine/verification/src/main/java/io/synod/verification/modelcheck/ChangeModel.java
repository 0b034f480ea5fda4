package io.synod.verification.modelcheck;

import java.util.Arrays;

/**
 * The configuration change in a model of three acceptors, and the state from which it is explored.
 * A change needs a long history, so the model checker first plays a fixed opening, in which node 1
 * is elected and chooses instance 1. The opening's steps count towards the {@link Bounds}, and the
 * messages that it does not deliver may still arrive.
 *
 * <p>Every leader of the first configuration may propose the change. Node 2 is the successor, and
 * its campaign after the change is not counted.
 */
@SuppressWarnings("ImmutableEnumChecker") // The array is never modified.
public enum ChangeModel {
  /** There is no change and no opening. */
  NONE,

  /** The change removes the first leader. */
  REMOVE_LEADER(2, 3),

  /** The change keeps only node 2, so the other two are a quorum of the old configuration. */
  SHRINK(2),

  /**
   * Like {@link #SHRINK}, after node 1 has proposed three values and node 2 has taken over without
   * them. If node 1 leads again, it must adopt node 2's change and drop the older votes after it.
   */
  STALE_VOTES(2),

  /**
   * Like {@link #SHRINK}, after node 1 has proposed the change and node 2 has taken over without
   * it. If node 1 leads again, it may find the change void.
   */
  OVERTAKEN(2);

  private final int[] kept;

  ChangeModel(final int... kept) {
    this.kept = kept;
  }

  /** Returns true if the change keeps a node as a member. */
  boolean keeps(final int id) {
    return Arrays.stream(kept).anyMatch(each -> each == id);
  }

  /** Returns false if the opening has elected a second leader, and a node may not be the third. */
  boolean mayCampaign(final int id) {
    return id == 1 || !hasSecondLeader();
  }

  /** Returns false between the two leaders of an opening, which then share only node 3. */
  boolean areConnected(final int id, final int other) {
    return id == 3 || other == 3 || !hasSecondLeader();
  }

  private boolean hasSecondLeader() {
    return this == STALE_VOTES || this == OVERTAKEN;
  }
}
