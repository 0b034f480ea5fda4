package io.synod.cli.status;

import java.util.Comparator;
import java.util.List;

/**
 * One node's answer to the question of who leads. The commands resolve conflicting answers with
 * {@link #leader}.
 *
 * @param nodeId the node that has answered, or {@link #NONE}.
 * @param leaderId the leader that it names, or {@link #NONE}.
 * @param isLeader whether it considers itself the leader.
 * @param ballot the highest ballot that it knows.
 * @param isCurrent false if the node has failed or its thread is blocked.
 */
record LeaderClaim(long nodeId, long leaderId, boolean isLeader, long ballot, boolean isCurrent) {
  static final long NONE = -1;

  /**
   * Returns the leader of the highest ballot, or {@link #NONE}. The word of a follower counts,
   * because the leader's admin API may be out of the caller's reach, unless the leader itself
   * contradicts it.
   */
  static long leader(final List<LeaderClaim> claims) {
    return claims.stream()
        .filter(claim -> claim.isCurrent && claim.leaderId >= 0)
        .filter(claim -> claims.stream().noneMatch(other -> other.denies(claim.leaderId)))
        .max(Comparator.comparingLong(LeaderClaim::ballot).thenComparing(LeaderClaim::isLeader))
        .map(LeaderClaim::leaderId)
        .orElse(NONE);
  }

  private boolean denies(final long id) {
    return nodeId == id && !(isCurrent && isLeader);
  }
}
