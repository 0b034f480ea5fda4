package io.synod.paxos;

import java.util.Set;

/**
 * The node whose place a {@link Member} takes. A configuration forgets a removed member after one
 * more change, so its successor carries this record. The protocol does not interpret it.
 *
 * @param id the id of the replaced node, or 0 if there is none.
 * @param pendingRoles the roles that the successor has yet to be promoted to, or an empty set.
 */
public record Predecessor(int id, Set<Role> pendingRoles) {
  /** The predecessor of a member that replaces no other. */
  public static final Predecessor NONE = new Predecessor(0, Set.of());

  /** Copies the roles. */
  public Predecessor {
    pendingRoles = Set.copyOf(pendingRoles);
  }

  /** Returns true if the replacement still needs a promotion. */
  public boolean isPending() {
    return !pendingRoles.isEmpty();
  }
}
