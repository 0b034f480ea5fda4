package io.synod.simulator.internal.fault;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Member;
import io.synod.paxos.Predecessor;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.simulator.internal.client.NodeContexts;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A change that the simulated operator is composing. It keeps both the edits for the production
 * coordinator and the resulting configuration, so that it can be requested or proposed directly.
 * Each method does nothing if its edit does not apply.
 */
final class Draft {
  private static final int MAX_MEMBERS = 10;

  private final Configuration base;
  private final SimulatedCluster cluster;
  private final NodeContexts contexts;
  private final Map<Integer, Member> members = new TreeMap<>();
  private final List<Edit> edits = new ArrayList<>();

  /** A request has at most one edit for each member. */
  private final Set<Integer> edited = new HashSet<>();

  private AgreedSettings agreed;
  private int highestId;

  /** The size of a phase 2 quorum, or 0 for majorities. */
  private int phase2;

  Draft(final Configuration base, final SimulatedCluster cluster, final NodeContexts contexts) {
    this.base = base;
    this.cluster = cluster;
    this.contexts = contexts;
    base.members().forEach(this::put);
    agreed = base.agreed();
    highestId = base.highestId();
    phase2 =
        base.quorums().equals(Quorums.majority(base.quorums().acceptors()))
            ? 0
            : base.quorums().phase2();
  }

  Configuration base() {
    return base;
  }

  /** Adds an observer, or a witness that does not vote yet. */
  Draft add(final boolean isLearner) {
    if (members.size() < MAX_MEMBERS) {
      final int slot =
          IntStream.range(0, Configuration.MAX_MEMBERS)
              .filter(
                  each ->
                      Stream.concat(base.members().stream(), members.values().stream())
                          .noneMatch(member -> member.slot() == each))
              .findFirst()
              .orElseThrow();
      final Member member =
          new Member(++highestId, nonVoting(isLearner))
              .withSlot(slot)
              .withAddress(contexts.newAddress());
      put(member);
      edited.add(member.id());
      edits.add(new Edit.Add(member.address(), !isLearner));
    }
    return this;
  }

  /** Lets a member vote with the disk that it has now. It must have started at least once. */
  Draft promote(final int id) {
    final Member member = members.get(id);
    if (member != null
        && !member.isAcceptor()
        && base.indexOf(id) >= 0
        && cluster.node(id).diskId() != 0
        && edited.add(id)) {
      put(
          member
              .withRoles(member.isLearner() ? EnumSet.allOf(Role.class) : Set.of(Role.ACCEPTOR))
              .withDiskId(cluster.node(id).diskId())
              .withPredecessor(new Predecessor(member.predecessor().id(), Set.of())));
      edits.add(new Edit.Promote(id));
    }
    return this;
  }

  Draft demote(final int id) {
    final Member member = members.get(id);
    if (member != null && (member.isAcceptor() || member.isProposer()) && edited.add(id)) {
      put(member.withRoles(nonVoting(member.isLearner())));
      edits.add(new Edit.Demote(id));
    }
    return this;
  }

  Draft remove(final int id) {
    if (members.containsKey(id) && edited.add(id)) {
      members.remove(id);
      edits.add(new Edit.Remove(id));
    }
    return this;
  }

  Draft move(final int id) {
    if (members.containsKey(id) && edited.add(id)) {
      put(members.get(id).withAddress(contexts.newAddress()));
      edits.add(new Edit.Move(id, members.get(id).address()));
    }
    return this;
  }

  /** Sets the phase 2 quorum, and the smallest phase 1 quorum for it. 0 selects majorities. */
  Draft phase2(final int size) {
    phase2 = size;
    return this;
  }

  Draft lease(final long durationMs) {
    agreed =
        agreed.withLease(
            new LeaseSettings(
                durationMs * SimulationPlan.MILLISECOND, agreed.lease().driftPercent()));
    edits.add(new Edit.Setting(NodeSettings.LEASE_MS.name(), Long.toString(durationMs)));
    return this;
  }

  /** Revokes a certificate, or undoes its revocation if it is revoked. */
  Draft toggleRevocation(final long certificate) {
    final List<Long> revoked = new ArrayList<>(agreed.revoked());
    final boolean undo = revoked.remove(Long.valueOf(certificate));
    if (!undo) {
      revoked.add(certificate);
    }
    agreed = agreed.withRevoked(revoked);
    edits.add(new Edit.Revoke(HexFormat.of().toHexDigits(certificate), undo));
    return this;
  }

  Draft version(final int version) {
    if (version > agreed.applicationVersion()) {
      agreed = agreed.withApplicationVersion(version);
      edits.add(new Edit.ApplicationVersion(version));
    }
    return this;
  }

  /** Returns the result, or null if it is invalid or changes nothing. */
  Configuration build(final long instance, final long requestId) {
    final List<Member> next = List.copyOf(members.values());
    final int voters = (int) next.stream().filter(Member::isAcceptor).count();
    if (voters == 0 || next.stream().noneMatch(Member::isProposer)) {
      return null;
    }
    final int votes = Math.min(phase2, voters);
    final Quorums quorums =
        votes == 0 ? Quorums.majority(voters) : new Quorums(voters, voters - votes + 1, votes);
    return Set.copyOf(next).equals(Set.copyOf(base.members()))
            && quorums.equals(base.quorums())
            && agreed.equals(base.agreed())
        ? null
        : base.next(instance, next, quorums, agreed, requestId);
  }

  /** Returns the request that asks for the result of {@link #build}, which must not be null. */
  ChangeRequest request(final long id) {
    final Quorums quorums = build(0, id).quorums();
    final List<Edit> all = new ArrayList<>(edits);
    all.add(new Edit.QuorumSizes(quorums.phase1(), quorums.phase2()));
    return new ChangeRequest(id, base.number(), 0, all);
  }

  private void put(final Member member) {
    members.put(member.id(), member);
  }

  private static Set<Role> nonVoting(final boolean isLearner) {
    return isLearner ? Set.of(Role.LEARNER) : Set.of();
  }
}
