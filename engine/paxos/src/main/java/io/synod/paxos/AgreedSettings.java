package io.synod.paxos;

import io.synod.codec.peer.Durability;
import java.util.List;

/**
 * The settings on which all members must agree. They are part of the {@link Configuration}, so they
 * change at the same instance on every node. The protocol uses only the lease.
 *
 * @param lease the settings of leader leases.
 * @param durability the level that a vote must have reached before it counts.
 * @param maxCommandLength the length of the longest command that a leader accepts, in bytes.
 * @param maxValueLength the length of the longest value that the log may contain, in bytes. It
 *     never decreases, because older values must remain readable.
 * @param applicationVersion the active version of the state machine, from 1.
 * @param formatVersion the newest version of the engine's formats that a node may write, from 1.
 * @param revoked the ids of the certificates that every node refuses, in ascending order.
 */
public record AgreedSettings(
    LeaseSettings lease,
    Durability durability,
    int maxCommandLength,
    int maxValueLength,
    int applicationVersion,
    int formatVersion,
    List<Long> revoked) {
  /** The highest format version that this build reads and writes. */
  public static final int HIGHEST_FORMAT_VERSION = 2;

  /** The maximum number of revoked certificates. */
  public static final int MAX_REVOKED = 1024;

  /** No leases, the default lengths and the first versions. */
  public static final AgreedSettings DEFAULT =
      new AgreedSettings(
          LeaseSettings.NONE, Durability.REPLICATED, 64 << 10, 65 << 10, 1, 1, List.of());

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a length or a version is below 1, or too many certificates
   *     are revoked.
   */
  public AgreedSettings {
    revoked = revoked.stream().distinct().sorted().toList();
    if (revoked.size() > MAX_REVOKED) {
      throw new IllegalArgumentException(
          "at most "
              + MAX_REVOKED
              + " certificates can be revoked: rotate the authority, and then undo the revocations");
    }
    if (maxCommandLength < 1 || maxValueLength < 1 || applicationVersion < 1 || formatVersion < 1) {
      throw new IllegalArgumentException(
          "lengths and versions must be at least 1: maxCommandLength="
              + maxCommandLength
              + " maxValueLength="
              + maxValueLength
              + " applicationVersion="
              + applicationVersion
              + " formatVersion="
              + formatVersion);
    }
  }

  /** Returns true if a vote at one level counts under an agreed level. A stronger level does. */
  public static boolean satisfies(final Durability level, final Durability agreed) {
    return level == agreed || level == Durability.DURABLE;
  }

  public AgreedSettings withLease(final LeaseSettings value) {
    return new AgreedSettings(
        value,
        durability,
        maxCommandLength,
        maxValueLength,
        applicationVersion,
        formatVersion,
        revoked);
  }

  public AgreedSettings withDurability(final Durability value) {
    return new AgreedSettings(
        lease, value, maxCommandLength, maxValueLength, applicationVersion, formatVersion, revoked);
  }

  public AgreedSettings withLengths(final int command, final int value) {
    return new AgreedSettings(
        lease, durability, command, value, applicationVersion, formatVersion, revoked);
  }

  public AgreedSettings withApplicationVersion(final int value) {
    return new AgreedSettings(
        lease, durability, maxCommandLength, maxValueLength, value, formatVersion, revoked);
  }

  public AgreedSettings withFormatVersion(final int value) {
    return new AgreedSettings(
        lease, durability, maxCommandLength, maxValueLength, applicationVersion, value, revoked);
  }

  public AgreedSettings withRevoked(final List<Long> value) {
    return new AgreedSettings(
        lease,
        durability,
        maxCommandLength,
        maxValueLength,
        applicationVersion,
        formatVersion,
        value);
  }
}
