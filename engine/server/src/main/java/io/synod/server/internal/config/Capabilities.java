package io.synod.server.internal.config;

import io.synod.codec.peer.Durability;
import io.synod.paxos.AgreedSettings;
import io.synod.server.internal.statemachine.BatchBuilder;

/**
 * The limits of a running node, which follow from its build and its local settings. The cluster may
 * agree on any {@link AgreedSettings} that are within the capabilities of all its members.
 *
 * @param durability the level at which the node stores its votes.
 * @param maxCommandLength the length of the longest command that its buffers hold, in bytes.
 * @param maxValueLength the length of the longest value that its buffers hold, in bytes.
 * @param formatVersion the highest format version that its build reads and writes.
 */
public record Capabilities(
    Durability durability, int maxCommandLength, int maxValueLength, int formatVersion) {
  /**
   * Returns the settings with another limit on commands. The limit on values rises with it but
   * never falls, because the log may still hold longer values.
   */
  public static AgreedSettings withMaxCommandLength(final AgreedSettings agreed, final int length) {
    return agreed.withLengths(
        length, Math.max(agreed.maxValueLength(), BatchBuilder.lengthOf(length)));
  }

  /**
   * Returns why a member with these capabilities cannot run under the settings, or null if it can.
   * The text follows the node's name, as in "node 2 runs at ...", and ends with the remedy.
   */
  public String shortfall(final AgreedSettings agreed) {
    if (formatVersion < agreed.formatVersion()) {
      return formatShortfall(agreed);
    }
    return AgreedSettings.satisfies(durability, agreed.durability())
        ? lengthShortfall(agreed)
        : durabilityShortfall(agreed);
  }

  /** Like {@link #shortfall}, but considers only the format version. */
  public String formatShortfall(final AgreedSettings agreed) {
    return formatVersion >= agreed.formatVersion()
        ? null
        : "supports format versions up to "
            + formatVersion
            + ", but needs version "
            + agreed.formatVersion()
            + ": upgrade Synod on that node and start it with the same data directory";
  }

  /** Like {@link #shortfall}, but considers only the lengths. */
  public String lengthShortfall(final AgreedSettings agreed) {
    return maxCommandLength >= agreed.maxCommandLength()
            && maxValueLength >= agreed.maxValueLength()
        ? null
        : "has buffers for commands of "
            + maxCommandLength
            + " bytes: restart it with max.command.length="
            + commandCapacityFor(agreed);
  }

  /** Returns a max.command.length whose buffers hold every command and value under the settings. */
  static int commandCapacityFor(final AgreedSettings agreed) {
    return Math.max(agreed.maxCommandLength(), agreed.maxValueLength() - BatchBuilder.lengthOf(0));
  }

  private String durabilityShortfall(final AgreedSettings agreed) {
    return "runs at durability="
        + Setting.format(durability)
        + ": restart it with durability="
        + Setting.format(agreed.durability());
  }
}
