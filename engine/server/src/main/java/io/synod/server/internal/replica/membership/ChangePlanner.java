package io.synod.server.internal.replica.membership;

import static io.synod.server.internal.replica.membership.Rejections.invalid;
import static io.synod.server.internal.replica.membership.Rejections.notReady;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import io.synod.paxos.Predecessor;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.peers.wire.MemberReport;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns a {@link ChangeRequest} into the next configuration. The result depends only on the
 * arguments. An edit that already holds changes nothing, which makes a request safe to repeat.
 * {@link ChangeCheck} then decides whether the members are ready for the result.
 */
final class ChangePlanner {
  private static final int MAX_PORT = 0xFFFF;

  private final Configuration current;
  private final Reports reports;
  private final Map<Integer, Member> members = new TreeMap<>();
  private final Set<Integer> mustCatchUp = new TreeSet<>();
  private AgreedSettings agreed;
  private Edit.QuorumSizes quorumSizes;
  private int highestId;
  private boolean hasNewAddress;
  private boolean isLastStep = true;

  /**
   * The next step of a request.
   *
   * @param next the configuration to propose, or null if the request already holds.
   * @param mustCatchUp the members that are promoted or take the place of another.
   * @param isLastStep false if the request needs another change after this one.
   */
  record Plan(Configuration next, Set<Integer> mustCatchUp, boolean isLastStep) {
    Plan withIntroductions(final List<Introduction> value) {
      return new Plan(next == null ? null : next.withIntroductions(value), mustCatchUp, isLastStep);
    }
  }

  private ChangePlanner(final Configuration current, final Reports reports) {
    this.current = current;
    this.reports = reports;
    current.members().forEach(this::put);
    agreed = current.agreed();
    highestId = current.highestId();
  }

  /**
   * Plans the next step of a request.
   *
   * @param instance the instance in which the change would be proposed.
   * @throws MembershipChangeException if the request is invalid, or needs a report that is missing.
   */
  static Plan plan(
      final Configuration current,
      final ChangeRequest request,
      final Reports reports,
      final long instance) {
    final List<Edit> edits = request.edits();
    if (edits.isEmpty()) {
      throw invalid("the request changes nothing: give at least one edit");
    }
    if (edits.size() > 1 && edits.stream().anyMatch(Edit.Replace.class::isInstance)) {
      throw invalid("a replacement cannot be combined with other edits: send them separately");
    }
    final ChangePlanner planner = new ChangePlanner(current, reports);
    try {
      // Removals come first, so that a new member can take the address of a removed one.
      edits.stream().filter(Edit.Remove.class::isInstance).forEach(planner::apply);
      edits.stream().filter(edit -> !(edit instanceof Edit.Remove)).forEach(planner::apply);
      return planner.finish(instance, planner.isLastStep ? request.id() : request.firstStepId());
    } catch (final IllegalArgumentException e) {
      throw invalid("%s", e.getMessage());
    }
  }

  private void apply(final Edit edit) {
    if (edit instanceof Edit.Add add) {
      add(add.address(), !add.isWitness());
    } else if (edit instanceof Edit.Promote promote) {
      promote(member(promote.id()));
    } else if (edit instanceof Edit.Demote demote) {
      final Member member = member(demote.id());
      put(member.withRoles(nonVotingRoles(member.isLearner())));
    } else if (edit instanceof Edit.Remove remove) {
      remove(remove.id());
    } else if (edit instanceof Edit.Replace replace) {
      replace(replace.id(), replace.address());
    } else if (edit instanceof Edit.Move move) {
      move(member(move.id()), normalised(move.address()));
    } else if (edit instanceof Edit.QuorumSizes sizes) {
      quorumSizes = sizes;
    } else if (edit instanceof Edit.Setting setting) {
      agreed = AgreedSettingNames.with(agreed, setting.name(), setting.value());
    } else if (edit instanceof Edit.Revoke revoke) {
      revoke(revoke.certificate(), revoke.undo());
    } else if (edit instanceof Edit.ApplicationVersion next) {
      checkNotLower("application", agreed.applicationVersion(), next.version());
      agreed = agreed.withApplicationVersion(next.version());
    } else if (edit instanceof Edit.FormatVersion next) {
      checkNotLower("format", agreed.formatVersion(), next.version());
      agreed = agreed.withFormatVersion(next.version());
    }
  }

  private void add(final String text, final boolean isLearner) {
    final String address = normalised(text);
    final Member existing = memberAt(address);
    if (existing == null) {
      put(
          new Member(
              ++highestId, nonVotingRoles(isLearner), freeSlot(), address, Member.BOOTSTRAP_DISK));
      hasNewAddress = true;
    } else if (existing.takesPart() || existing.isLearner() != isLearner) {
      throw invalid(
          "node %d already has the address %s: choose another address, or run synod members"
              + " replace %1$d if that node is lost",
          existing.id(), address);
    }
  }

  private void revoke(final String id, final boolean undo) {
    if (!id.matches(Identity.CERTIFICATE_ID)) {
      throw invalid("a certificate's id has 16 hexadecimal digits: see synod cert list");
    }
    final long certificate = HexFormat.fromHexDigitsToLong(id);
    final Stream<Long> others = agreed.revoked().stream().filter(each -> each != certificate);
    agreed =
        agreed.withRevoked(
            (undo ? others : Stream.concat(others, Stream.of(certificate))).toList());
  }

  private void promote(final Member member) {
    if (!member.isAcceptor()) {
      grant(member, member.isLearner() ? EnumSet.allOf(Role.class) : Set.of(Role.ACCEPTOR));
    }
  }

  /** Ties the roles to the data directory that has reported, so that no blank one can use them. */
  private void grant(final Member member, final Set<Role> roles) {
    if (current.indexOf(member.id()) < 0) {
      throw invalid("node %d must catch up before it can vote: add it first", member.id());
    }
    final long diskId = requireReport(member).diskId();
    put(member.withRoles(roles).withDiskId(diskId));
    setPredecessor(member.id(), member.predecessor().id(), Set.of());
    mustCatchUp.add(member.id());
  }

  private void setPredecessor(final int id, final int predecessorId, final Set<Role> pendingRoles) {
    put(member(id).withPredecessor(new Predecessor(predecessorId, pendingRoles)));
  }

  private MemberReport requireReport(final Member member) {
    final MemberReport report = reports.of(member.id());
    if (report == null) {
      throw notReady(
          "node %d does not answer at %s: start it there, the first time with synod node --join"
              + " SEED --address %2$s --data-dir DIR, plus your application and settings",
          member.id(), member.address());
    }
    return report;
  }

  private void remove(final int id) {
    if (id < 1 || id > current.highestId()) {
      throw notAMember(id);
    }
    members.remove(id);
  }

  private void move(final Member member, final String address) {
    if (!address.equals(member.address())) {
      hasNewAddress = true;
    }
    put(member.withAddress(address));
  }

  /** Derives the next step from the configuration alone, so that any leader can continue. */
  private void replace(final int id, final String text) {
    final Member successor = successorOf(id, text);
    if (successor == null) {
      replaceWithoutSuccessor(id, text);
      return;
    }
    final Member old = members.get(id);
    // The roles of a node that is still a member may have changed since the first step.
    if (old == null ? successor.predecessor().isPending() : old.takesPart()) {
      grant(successor, old == null ? successor.predecessor().pendingRoles() : old.roles());
    } else if (old != null) {
      mustCatchUp.add(successor.id());
      setPredecessor(successor.id(), id, Set.of());
    }
    remove(id);
  }

  /**
   * Returns the member that an earlier step has added in place of another, or null. If both are
   * members and no promotion is pending, the operator may have kept both, and must name the
   * address.
   */
  private Member successorOf(final int id, final String text) {
    return current.members().stream()
        .filter(member -> id > 0 && member.predecessor().id() == id)
        .filter(
            member ->
                text.isEmpty()
                    ? member.predecessor().isPending() || !members.containsKey(id)
                    : member.address().equalsIgnoreCase(normalised(text)))
        .reduce((older, newer) -> newer)
        .orElse(null);
  }

  private void replaceWithoutSuccessor(final int id, final String text) {
    final int index = Configuration.indexOf(current.peers(), id);
    if (index < 0) {
      checkReplaced(id, text.isEmpty() ? null : memberAt(normalised(text)));
      return;
    }
    final Member old = current.peers().get(index);
    final String address = text.isEmpty() ? old.address() : normalised(text);
    final Member next = memberAt(address);
    if (next != null && next.id() == id && !old.takesPart()) {
      awaitReturn(old);
    } else if (next == null || next.id() == id) {
      beginReplacement(old, address);
    } else if (next.takesPart() || next.isLearner() != old.isLearner()) {
      if (members.containsKey(id) || !next.roles().equals(old.roles())) {
        throw invalid(
            "node %d already has the address %s and cannot replace node %d: choose another address",
            next.id(), address, id);
      }
    } else if (old.takesPart()) {
      remove(id);
      grant(member(next.id()), old.roles());
      setPredecessor(next.id(), id, Set.of());
    } else if (members.containsKey(id)) {
      remove(id);
      mustCatchUp.add(next.id());
      setPredecessor(next.id(), id, Set.of());
    }
  }

  /**
   * A member that neither votes nor leads has nothing to forget, so it returns under its own id. A
   * new id would race with a wiped node that is starting and has already taken the old one.
   */
  private void awaitReturn(final Member member) {
    requireReport(member);
    if (reports.lag(member) > reports.maxLag()) {
      throw notReady(
          "node %d lags by %d instances: wait until it has caught up",
          member.id(), reports.lag(member));
    }
  }

  private void beginReplacement(final Member old, final String address) {
    if (!members.containsKey(old.id())) {
      // The next change would drop the last record of the old node's role.
      throw invalid(
          "node %d is already removed, and no member has the address %s: give the address of its"
              + " replacement, or use synod members add and promote",
          old.id(), address);
    }
    final boolean isRunning = isRunning(old);
    if (!isRunning) {
      remove(old.id());
    } else if (address.equalsIgnoreCase(old.address())) {
      throw invalid(
          "node %d is running at %s: stop it first, or give its replacement another address",
          old.id(), address);
    }
    add(address, old.isLearner());
    setPredecessor(memberAt(address).id(), old.id(), old.takesPart() ? old.roles() : Set.of());
    isLastStep = !isRunning && !old.takesPart();
  }

  /** A configuration remembers only the members that its own change removed. */
  private void checkReplaced(final int id, final Member replacement) {
    if (id < 1 || id > current.highestId()) {
      throw notAMember(id);
    }
    if (replacement == null || !replacement.takesPart() || replacement.id() < id) {
      throw invalid(
          "node %d was removed by an earlier change, and no member is waiting to take its place:"
              + " see synod members list, and use synod members add or promote if a voter is"
              + " missing",
          id);
    }
  }

  /** Returns true if a member answers with its own data directory, and false if it is down. */
  private boolean isRunning(final Member member) {
    final MemberReport report = reports.of(member.id());
    if (report == null && !reports.isComplete()) {
      throw notReady("node %d has not answered yet: try again", member.id());
    }
    return report != null && !report.hasForeignDisk();
  }

  private Plan finish(final long instance, final long requestId) {
    final List<Member> nextMembers = List.copyOf(members.values());
    final Quorums quorums = quorums((int) nextMembers.stream().filter(Member::isAcceptor).count());
    if (Set.copyOf(nextMembers).equals(Set.copyOf(current.members()))
        && quorums.equals(current.quorums())
        && agreed.equals(current.agreed())) {
      return new Plan(null, Set.of(), true);
    }
    final Configuration next = current.next(instance, nextMembers, quorums, agreed, requestId);
    if (hasNewAddress) {
      checkPorts(next);
      checkAddressesAreFree(next);
    }
    return new Plan(next, mustCatchUp, isLastStep);
  }

  private Quorums quorums(final int voters) {
    if (voters == 0) {
      throw invalid("the cluster would have no voter: promote another member in the same change");
    }
    final Quorums majority = Quorums.majority(voters);
    if (quorumSizes != null) {
      return new Quorums(
          voters,
          quorumSizes.phase1() == 0 ? majority.phase1() : quorumSizes.phase1(),
          quorumSizes.phase2() == 0 ? majority.phase2() : quorumSizes.phase2());
    }
    final Quorums now = current.quorums();
    if (now.equals(Quorums.majority(now.acceptors()))) {
      return majority;
    }
    if (Math.max(now.phase1(), now.phase2()) > voters || now.phase1() + now.phase2() <= voters) {
      throw invalid(
          "the quorums %d and %d are not valid for %d voters: give new quorums in the same change",
          now.phase1(), now.phase2(), voters);
    }
    return new Quorums(voters, now.phase1(), now.phase2());
  }

  private static void checkPorts(final Configuration next) {
    for (final Member member : next.members()) {
      final Endpoint base = Endpoint.parse(member.address());
      if (base.port() + ClusterMember.PORTS - 1 > MAX_PORT) {
        throw invalid(
            "node %d at %s would need %d ports, past 65535: choose a lower port",
            member.id(), base, ClusterMember.PORTS);
      }
      for (final Member other : next.members().subList(0, next.indexOf(member.id()))) {
        final Endpoint otherBase = Endpoint.parse(other.address());
        if (base.host().equalsIgnoreCase(otherBase.host())
            && Math.abs(base.port() - otherBase.port()) < ClusterMember.PORTS) {
          throw invalid(
              "nodes %d at %s and %d at %s would share ports, because each node uses %d:"
                  + " choose another address, or move one of them first",
              other.id(), otherBase, member.id(), base, ClusterMember.PORTS);
        }
      }
    }
  }

  /** The other nodes disconnect from a removed member at once if its address has a new owner. */
  private void checkAddressesAreFree(final Configuration next) {
    for (final Member removed : next.removed()) {
      if (memberAt(removed.address()) != null && isRunning(removed)) {
        throw invalid(
            "node %d is still running at %s: stop it first, or choose another address",
            removed.id(), removed.address());
      }
    }
  }

  private static void checkNotLower(final String kind, final int active, final int version) {
    if (version < active) {
      throw invalid(
          "%s version %d is active, and an activation cannot be undone: version=%d",
          kind, active, version);
    }
  }

  /** A removed member keeps its slot for one more configuration. */
  private int freeSlot() {
    final List<Integer> taken =
        Stream.concat(current.members().stream(), members.values().stream())
            .map(Member::slot)
            .toList();
    return IntStream.range(0, Configuration.MAX_MEMBERS)
        .filter(slot -> !taken.contains(slot))
        .findFirst()
        .orElseThrow(
            () ->
                invalid(
                    "a cluster has at most %d members: remove one in an earlier change",
                    Configuration.MAX_MEMBERS));
  }

  private Member member(final int id) {
    if (!members.containsKey(id)) {
      throw notAMember(id);
    }
    return members.get(id);
  }

  private Member memberAt(final String address) {
    return members.values().stream()
        .filter(member -> member.address().equalsIgnoreCase(address))
        .findFirst()
        .orElse(null);
  }

  private void put(final Member member) {
    members.put(member.id(), member);
  }

  private MembershipChangeException notAMember(final int id) {
    return invalid("node %d is not a member: the members are %s", id, members.keySet());
  }

  private static Set<Role> nonVotingRoles(final boolean isLearner) {
    return isLearner ? Set.of(Role.LEARNER) : Set.of();
  }

  private static String normalised(final String address) {
    final Endpoint endpoint = Endpoint.parse(address);
    if (endpoint.port() == 0 || Set.of("0.0.0.0", "[::]").contains(endpoint.host())) {
      throw invalid(
          "the other nodes cannot send to %s: give the node's own host and port", address);
    }
    return endpoint.toString();
  }
}
