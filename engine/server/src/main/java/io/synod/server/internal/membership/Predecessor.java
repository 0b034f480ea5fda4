package io.synod.server.internal.membership;

import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.Role;
import java.util.EnumSet;
import java.util.Set;

/**
 * The member whose place a new member takes. A configuration forgets a removed member after one
 * more change, so the new member carries this record until it is promoted.
 *
 * <p>The record is stored as the new member's disk id, which has no meaning before a promotion sets
 * it. A tag in the upper 40 bits distinguishes it from the random disk id of a demoted member.
 */
record Predecessor(int id, Set<Role> roles) {
  private static final long TAG = 0x5245_504C_43L;
  private static final int TAG_SHIFT = 24;
  private static final long PROPOSER = 1 << 16;
  private static final long ACCEPTOR = 1 << 17;

  /** Returns the disk id for a new member that replaces this one. */
  static long diskIdFor(final Member old) {
    return (TAG << TAG_SHIFT)
        | (old.isProposer() ? PROPOSER : 0)
        | (old.isAcceptor() ? ACCEPTOR : 0)
        | old.id();
  }

  /** Returns the predecessor that a member records, or null if it records none. */
  static Predecessor of(final Member member) {
    final long bits = member.diskId();
    if (bits >>> TAG_SHIFT != TAG) {
      return null;
    }
    // A member has the learner role from the start if its predecessor had it.
    final Set<Role> roles = EnumSet.noneOf(Role.class);
    roles.addAll(member.roles());
    if ((bits & PROPOSER) != 0) {
      roles.add(Role.PROPOSER);
    }
    if ((bits & ACCEPTOR) != 0) {
      roles.add(Role.ACCEPTOR);
    }
    return new Predecessor((int) (bits & Member.MAX_ID), roles);
  }
}
