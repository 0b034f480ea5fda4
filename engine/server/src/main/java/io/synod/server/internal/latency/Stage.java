package io.synod.server.internal.latency;

import java.util.Arrays;
import java.util.List;

/**
 * The timed stages of a commit, which is one log instance with all its commands. The parts of a
 * side are consecutive, so they add up to its whole. "Sent" means passed to Aeron.
 *
 * <p>The leader's stages count each command of an instance, and an instance without commands once.
 * A follower's stages count instances.
 */
public enum Stage {
  /** The whole commit on the leader, from the arrival of a command to sending the replies. */
  COMMIT("commit", Side.LEADER, Kind.WHOLE),
  /**
   * From the estimated arrival of a command to polling the first command of its instance. It covers
   * the time in the socket while the node was paused, busy or without room.
   */
  QUEUED("queued", Side.LEADER, Kind.PART),
  /**
   * From polling the first command to sending the Accept. It covers waiting for the window,
   * batching, writing the leader's vote and encoding.
   */
  SENT("sent", Side.LEADER, Kind.PART),
  /**
   * From sending the Accept to the first Accepted. It covers the network and the fastest follower.
   */
  FIRST_ACCEPTED("first-accepted", Side.LEADER, Kind.PART),
  /**
   * From the first Accepted to the vote that completes the quorum, which is a follower's or the
   * leader's own.
   */
  QUORUM_ACCEPTED("quorum-accepted", Side.LEADER, Kind.PART),
  /**
   * From the quorum until the leader marks the value as chosen. It polls its clients in between.
   */
  CHOSEN("chosen", Side.LEADER, Kind.PART),
  /** From chosen to applied. It covers earlier instances and the state machine. */
  APPLIED("applied", Side.LEADER, Kind.PART),
  /** From applied until the replies have been encoded and sent. */
  REPLIED("replied", Side.LEADER, Kind.PART),
  /**
   * From polling the first command until the leader's own vote is as durable as configured. It runs
   * concurrently with the other stages.
   */
  JOURNALED("journaled", Side.LEADER, Kind.BESIDE),
  /** The whole vote on a follower, from polling the Accept to sending the Accepted. */
  VOTE("vote", Side.FOLLOWER, Kind.WHOLE),
  /**
   * From polling the Accept until the vote is written and, at {@code durability=durable}, synced.
   */
  VOTE_JOURNALED("vote-journaled", Side.FOLLOWER, Kind.PART),
  /** From the durable vote until the Accepted has been encoded and sent. */
  VOTE_ACKNOWLEDGED("vote-acknowledged", Side.FOLLOWER, Kind.PART),
  /**
   * The wake-up delay of a sleeping thread, which {@link HiccupMeter} samples every few
   * milliseconds. It is independent of commits.
   */
  MACHINE_PAUSE("machine-pause", Side.MACHINE, Kind.BESIDE);

  /** Where a stage is measured. */
  public enum Side {
    /** On the node that proposes the value. */
    LEADER,
    /** On a node that votes for another node's proposal. */
    FOLLOWER,
    /** On every node, whatever its role. */
    MACHINE
  }

  /** How a stage relates to the other stages of its side. */
  public enum Kind {
    /** It spans all parts. */
    WHOLE,
    /** It is one of the consecutive parts. */
    PART,
    /** It overlaps the parts. */
    BESIDE
  }

  private final String label;
  private final Side side;
  private final Kind kind;

  Stage(final String label, final Side side, final Kind kind) {
    this.label = label;
    this.side = side;
    this.kind = kind;
  }

  /**
   * Returns the stage with this label.
   *
   * @throws IllegalArgumentException if there is none.
   */
  public static Stage of(final String label) {
    return Arrays.stream(values())
        .filter(stage -> stage.label.equals(label))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no stage " + label));
  }

  /**
   * Returns the stages of a side: the whole, its parts in order, and then the concurrent stages.
   */
  public static List<Stage> of(final Side side) {
    return Arrays.stream(values()).filter(stage -> stage.side == side).toList();
  }

  /**
   * Returns the first stage of a side, which spans the others. {@link Side#MACHINE} has only one.
   */
  public static Stage whole(final Side side) {
    return of(side).get(0);
  }

  /** Returns the name that reports and files use. */
  public String label() {
    return label;
  }

  public Kind kind() {
    return kind;
  }
}
