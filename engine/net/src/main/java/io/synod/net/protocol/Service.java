package io.synod.net.protocol;

/** The services on a node's TCP port. The code in the {@link Greeting} is the ordinal plus 1. */
public enum Service {
  /** The commands, queries and pushes of a client. */
  SESSION,

  /** The events of the feed. */
  FEED,

  /** The control connection between two members. */
  MEMBER,
  /** The chosen log and snapshots, for an archiver or an operator. */
  EXPORT
}
