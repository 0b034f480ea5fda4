package io.synod.server.internal.replica.membership;

/**
 * One part of a {@link ChangeRequest}, as the operator gave it. {@link ChangePlanner} validates it,
 * and {@code MembershipChange} documents each kind for users.
 */
public sealed interface Edit {
  /** Adds an observer or a non-voting witness. */
  record Add(String address, boolean isWitness) implements Edit {}

  /** Lets a member vote. */
  record Promote(int id) implements Edit {}

  /** Stops a member from voting and leading. */
  record Demote(int id) implements Edit {}

  record Remove(int id) implements Edit {}

  /** Replaces a member with a new node. An empty address stands for the member's own. */
  record Replace(int id, String address) implements Edit {}

  /** Gives a member another address. */
  record Move(int id, String address) implements Edit {}

  /** Sets the quorums. A size of 0 stands for a majority. */
  record QuorumSizes(int phase1, int phase2) implements Edit {}

  /** Changes an agreed setting, whose name and value are those of a settings file. */
  record Setting(String name, String value) implements Edit {}

  /** Revokes the certificate with an id of 16 hexadecimal digits, or undoes its revocation. */
  record Revoke(String certificate, boolean undo) implements Edit {}

  /** Activates a version of the state machine. */
  record ApplicationVersion(int version) implements Edit {}

  /** Activates a version of the engine's formats. */
  record FormatVersion(int version) implements Edit {}
}
