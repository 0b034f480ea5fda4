package io.synod.acceptance.chaos;

import io.synod.api.Durability;
import io.synod.cli.Choice;

/** The kinds of fault that a campaign injects. {@link Schedule} chooses their targets. */
enum ChaosFault {
  KILL_NODE(Action.KILL),
  KILL_LEADER(Action.KILL),
  KILL_ALL(Action.KILL),
  PAUSE_NODE(Action.PAUSE),
  PAUSE_LEADER(Action.PAUSE),
  PAUSE_ALL(Action.PAUSE),
  LONG_PAUSE(Action.PAUSE),
  STOP_NODE(Action.STOP),
  STOP_LEADER(Action.STOP),
  STOP_ALL(Action.STOP),
  POWER_LOSS_NODE(Action.CUT_POWER),
  POWER_LOSS_LEADER(Action.CUT_POWER),
  POWER_LOSS_ALL(Action.CUT_POWER),
  PARTITION(Action.DROP),
  ONE_WAY_PARTITION(Action.DROP),
  PARTIAL_PARTITION(Action.DROP),
  PACKET_LOSS(Action.DROP_SOME),
  SEND_ERRORS(Action.FAIL_SENDS),
  MTU_BLACK_HOLE(Action.DROP_LONG),
  CLOCK_STEP(Action.STEP_CLOCK),
  FULL_DISK(Action.FILL_DISK),
  KILL_CLIENT(Action.KILL),
  UNREACHABLE_LEADER(Action.DROP),
  REPLACE_DISK(Action.WIPE_DISK),
  FALSE_HINTS(Action.FORGE_CRASH),
  SLOW_DISK(Action.DELAY_SYNCS),
  HUNG_DISK(Action.DELAY_SYNCS),
  NARROW_LINK(Action.LIMIT_RATE),
  MISSED_CHANGE(Action.DROP),
  TCP_CUT(Action.DROP_TCP),
  UDP_CUT(Action.DROP_UDP),
  FULL_LINK(Action.LIMIT_SENDS),
  FAILED_VOLUME(Action.FAIL_VOLUME);

  /** What is done to the targets. */
  enum Action {
    KILL,
    PAUSE,
    STOP,
    CUT_POWER,
    FAIL_VOLUME,
    FILL_DISK,
    WIPE_DISK,
    STEP_CLOCK,
    DROP,
    DROP_TCP,
    DROP_UDP,
    DROP_SOME,
    DROP_LONG,
    FAIL_SENDS,
    FORGE_CRASH,
    DELAY_SYNCS,
    LIMIT_RATE,
    LIMIT_SENDS
  }

  final Action action;

  ChaosFault(final Action action) {
    this.action = action;
  }

  /**
   * Whether this fault runs on a topology. If votes are not synced to disk, a power loss of all
   * hosts may lose acknowledged commands (see durability.md). A missed change would need four more
   * nodes in a cluster of five.
   */
  boolean appliesTo(final Topology topology) {
    return switch (this) {
      case POWER_LOSS_ALL -> topology.durability == Durability.DURABLE;
      case MISSED_CHANGE -> topology.acceptors() == 3;
      default -> true;
    };
  }

  @Override
  public String toString() {
    return Choice.word(this);
  }
}
