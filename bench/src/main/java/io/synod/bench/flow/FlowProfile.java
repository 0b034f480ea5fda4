package io.synod.bench.flow;

import io.synod.cli.Choice;

/** The mix of commands in a generated flow. The shares are given per thousand commands. */
public enum FlowProfile {
  /** Resembles an exchange feed, in which nearly every order is added and later deleted. */
  ITCH(470, 470, 50, 0),
  /** Resembles market makers, who mostly replace their quotes. */
  MARKET_MAKER(40, 40, 900, 10);

  private static final int PER_MILLE = 1000;

  private final int adds;
  private final int deletes;
  private final int replaces;
  private final int reduces;

  /** The remainder after these four shares consists of executions. */
  FlowProfile(final int adds, final int deletes, final int replaces, final int reduces) {
    this.adds = adds;
    this.deletes = deletes;
    this.replaces = replaces;
    this.reduces = reduces;
  }

  /** Maps a number from 0 to 999 to a kind of command. */
  CommandKind kind(final int thousandth) {
    if (thousandth < adds) {
      return CommandKind.ADD;
    }
    if (thousandth < adds + deletes) {
      return CommandKind.DELETE;
    }
    if (thousandth < adds + deletes + replaces) {
      return CommandKind.REPLACE;
    }
    if (thousandth < adds + deletes + replaces + reduces) {
      return CommandKind.REDUCE;
    }
    return CommandKind.EXECUTE;
  }

  /** Returns the exclusive upper bound of the argument of {@link #kind}. */
  static int range() {
    return PER_MILLE;
  }

  /** Describes the flow to a reader who does not know the profiles' names. */
  public String describe() {
    return switch (this) {
      case ITCH -> "generated orders and cancels";
      case MARKET_MAKER -> "generated market-maker quotes";
    };
  }

  @Override
  public String toString() {
    return Choice.word(this);
  }
}
