package io.synod.paxos;

/**
 * Packs a ballot into a long: the configuration in the upper 20 bits, the round in the next 27 and
 * the id of the owning node in the lower 16. Ballots are totally ordered, and only the owner
 * proposes in a ballot (Lamport, "The Part-Time Parliament"). Every ballot of a configuration is
 * above all ballots of the earlier ones. "Paxos Made Simple" calls a ballot a proposal number. The
 * closest Raft concept is the term.
 */
public final class Ballot {
  /** Stands for no ballot, and is lower than every ballot. */
  public static final long NONE = 0;

  /** The highest round. A round never carries into the configuration number. */
  public static final long MAX_ROUND = (1L << 27) - 1;

  /** The highest configuration number. The sign bit is unused, so ballots compare as longs. */
  public static final int MAX_CONFIGURATION = 1 << 20;

  private static final int NODE_BITS = 16;
  private static final int NODE_MASK = (1 << NODE_BITS) - 1;
  private static final int CONFIGURATION_SHIFT = 43;

  private Ballot() {}

  /** Returns the ballot of a round and a node in the first configuration. */
  public static long of(final long round, final int nodeId) {
    return of(1, round, nodeId);
  }

  /**
   * Returns the ballot of a round and a node in a configuration.
   *
   * @throws IllegalArgumentException if the configuration is not from 1 to {@link
   *     #MAX_CONFIGURATION}, the round is not from 1 to {@link #MAX_ROUND}, or the node id is not
   *     from 0 to 65535.
   */
  public static long of(final int configuration, final long round, final int nodeId) {
    if (configuration < 1
        || configuration > MAX_CONFIGURATION
        || round < 1
        || round > MAX_ROUND
        || (nodeId & ~NODE_MASK) != 0) {
      throw new IllegalArgumentException(
          "ballot out of range: configuration="
              + configuration
              + " round="
              + round
              + " nodeId="
              + nodeId);
    }
    return floor(configuration) | round << NODE_BITS | nodeId;
  }

  /**
   * Returns a value that is below every ballot of a configuration and above all earlier ballots. It
   * is {@link #NONE} for the first configuration.
   */
  public static long floor(final int configuration) {
    return (long) (configuration - 1) << CONFIGURATION_SHIFT;
  }

  /** Returns the number of the configuration that a ballot belongs to, from 1. */
  public static int configuration(final long ballot) {
    return (int) (ballot >>> CONFIGURATION_SHIFT) + 1;
  }

  /** Returns the round of a ballot, or 0 for {@link #NONE}. */
  public static long round(final long ballot) {
    return ballot >>> NODE_BITS & MAX_ROUND;
  }

  /** Returns the id of the node that owns a ballot. The ballot must not be {@link #NONE}. */
  public static int nodeId(final long ballot) {
    return (int) ballot & NODE_MASK;
  }

  /** Returns true if a value read from the network or from disk is a valid ballot. */
  public static boolean isValid(final long ballot) {
    return ballot > 0 && round(ballot) > 0;
  }

  /**
   * Formats a ballot as round and node id, such as {@code 3.1}. The configuration precedes them
   * unless it is the first, as in {@code 2:3.1}. {@link #NONE} is formatted as {@code 0}.
   */
  public static String format(final long ballot) {
    final String prefix = configuration(ballot) == 1 ? "" : configuration(ballot) + ":";
    return ballot == NONE ? "0" : prefix + round(ballot) + "." + nodeId(ballot);
  }
}
