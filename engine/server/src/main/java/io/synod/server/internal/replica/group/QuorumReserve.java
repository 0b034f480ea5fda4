package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.statemachine.QueryQuarantine;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.agrona.collections.IntHashSet;

/** Tells the {@link QueryQuarantine} whether the cluster could lose this node to a query. */
final class QuorumReserve implements QueryQuarantine.Members {
  private final int nodeId;
  private final Supplier<Configuration> configuration;
  private final IntPredicate isSilent;

  QuorumReserve(
      final int nodeId, final Supplier<Configuration> configuration, final IntPredicate isSilent) {
    this.nodeId = nodeId;
    this.configuration = configuration;
    this.isSilent = isSilent;
  }

  @Override
  public boolean isMissing(final int id) {
    return takesPart(id) && isSilent.test(id);
  }

  @Override
  public boolean takesPart(final int id) {
    final Configuration current = configuration.get();
    return current.indexOf(id) >= 0 && current.member(id).takesPart();
  }

  @Override
  public boolean canSpareThisNode(final IntHashSet occupied) {
    if (!takesPart(nodeId)) {
      return true;
    }
    final Configuration current = configuration.get();
    final List<Member> members = current.members();
    int voters = 0;
    boolean hasProposer = false;
    for (int i = 0; i < members.size(); i++) {
      final Member member = members.get(i);
      if (member.id() != nodeId && !occupied.contains(member.id()) && !isSilent.test(member.id())) {
        voters += member.isAcceptor() ? 1 : 0;
        hasProposer |= member.isProposer();
      }
    }
    final Quorums quorums = current.quorums();
    return hasProposer && voters >= Math.max(quorums.phase1(), quorums.phase2());
  }
}
