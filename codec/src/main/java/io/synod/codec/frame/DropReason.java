package io.synod.codec.frame;

/** The reason why a received message was dropped. */
public enum DropReason {
  /** The checksum does not match. */
  CORRUPTED,
  /** The message is truncated, is too long or has invalid field values. */
  MALFORMED,
  /** The message's schema version is older than this build supports. */
  UNSUPPORTED_VERSION,
  /** The message has a type that another version has added or retired. */
  UNKNOWN_TYPE,
  /** The message belongs to another cluster. */
  FOREIGN_CLUSTER,
  /** The message belongs to a Paxos group other than 0. */
  FOREIGN_GROUP,
  /** The sender has a different configuration of this cluster. */
  FOREIGN_CONFIGURATION,
  /** The sender's durability level does not satisfy the agreed one. */
  OTHER_DURABILITY,
  /** The sender is not the member to which the stream belongs. */
  UNKNOWN_SENDER;

  public static final int COUNT = values().length;
}
