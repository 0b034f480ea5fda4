package io.synod.server.internal.node.config;

import io.synod.codec.peer.Durability;
import io.synod.paxos.ClusterTerms;
import io.synod.server.internal.replica.rsm.BatchBuilder;

/**
 * The limits of a running node, which follow from its build and its local settings. The cluster may
 * agree on any {@link ClusterTerms} that are within the capabilities of all its members.
 *
 * @param durability the level at which the node stores its votes.
 * @param maxCommandLength the length of the longest command that its buffers hold, in bytes.
 * @param maxValueLength the length of the longest value that its buffers hold, in bytes.
 * @param formatVersion the highest format version that its build reads and writes.
 */
public record Capabilities(
    Durability durability, int maxCommandLength, int maxValueLength, int formatVersion) {
  /**
   * Returns the terms with another limit on commands. The limit on values rises with it but never
   * falls, because the log may still hold longer values.
   */
  public static ClusterTerms withMaxCommandLength(final ClusterTerms terms, final int length) {
    return terms.withLengths(
        length, Math.max(terms.maxValueLength(), BatchBuilder.lengthOf(length)));
  }

  /**
   * Returns why a member with these capabilities cannot run under the terms, or null if it can. The
   * text follows the node's name, as in "node 2 runs at ...", and ends with the remedy.
   */
  public String shortfall(final ClusterTerms terms) {
    if (formatVersion < terms.formatVersion()) {
      return formatShortfall(terms);
    }
    return ClusterTerms.satisfies(durability, terms.durability())
        ? lengthShortfall(terms)
        : durabilityShortfall(terms);
  }

  /** Like {@link #shortfall}, but considers only the format version. */
  public String formatShortfall(final ClusterTerms terms) {
    return formatVersion >= terms.formatVersion()
        ? null
        : "supports format versions up to "
            + formatVersion
            + ", but needs version "
            + terms.formatVersion()
            + ": upgrade Synod on that node and start it with the same data directory";
  }

  /** Like {@link #shortfall}, but considers only the lengths. */
  public String lengthShortfall(final ClusterTerms terms) {
    return maxCommandLength >= terms.maxCommandLength() && maxValueLength >= terms.maxValueLength()
        ? null
        : "has buffers for commands of "
            + maxCommandLength
            + " bytes: restart it with max.command.length="
            + commandCapacityFor(terms);
  }

  /** Returns a max.command.length whose buffers hold every command and value under the terms. */
  static int commandCapacityFor(final ClusterTerms terms) {
    return Math.max(terms.maxCommandLength(), terms.maxValueLength() - BatchBuilder.lengthOf(0));
  }

  private String durabilityShortfall(final ClusterTerms terms) {
    return "runs at durability="
        + Setting.format(durability)
        + ": restart it with durability="
        + Setting.format(terms.durability());
  }
}
