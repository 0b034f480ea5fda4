package io.synod.server.internal.replica.membership;

import io.synod.server.common.Membership;
import io.synod.server.common.Membership.Member;
import io.synod.server.common.Membership.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Derives from the conditions of the members which of them could take over, and how many more the
 * cluster can lose. A running leader needs only a phase-2 quorum, but its successor needs both
 * quorums, so the larger one counts.
 *
 * @param conditions by node id. A member without an entry is down.
 */
public record ClusterHealth(Membership membership, Map<Integer, Condition> conditions) {
  /**
   * The condition of one member.
   *
   * @param problem why it is not ready, as a phrase that follows its name, or an empty string.
   * @param unreachable the members that it has no contact with.
   */
  public record Condition(String problem, Set<Integer> unreachable) {
    private Condition with(final Condition own) {
      final Set<Integer> both = new HashSet<>(unreachable);
      both.addAll(own.unreachable);
      return new Condition(own.problem.isEmpty() ? problem : own.problem, both);
    }
  }

  private static final Condition DOWN = new Condition("does not answer", Set.of());

  /** Returns the health according to the members' answers to a probe. */
  public static ClusterHealth probed(final Membership membership) {
    final Map<Integer, Condition> conditions = new HashMap<>();
    membership.statuses().forEach((id, status) -> conditions.put(id, condition(status)));
    return new ClusterHealth(membership, conditions);
  }

  /** Adds what members say about themselves. A problem from either source counts. */
  public ClusterHealth with(final Map<Integer, Condition> own) {
    final Map<Integer, Condition> merged = new HashMap<>(conditions);
    own.forEach((id, condition) -> merged.put(id, merged.getOrDefault(id, DOWN).with(condition)));
    return new ClusterHealth(membership, merged);
  }

  /** Describes each member that is not ready, and each broken link that an election could need. */
  public List<String> problems() {
    final List<String> problems = new ArrayList<>(describeUnready(member -> true));
    problems.addAll(brokenLinks());
    return problems;
  }

  /** Describes each voter that is not ready. */
  List<String> unreadyVoters() {
    return describeUnready(ClusterHealth::votes);
  }

  int readyVoters() {
    return (int) membership.members().stream().filter(each -> votes(each) && isReady(each)).count();
  }

  /** Says why the members cannot elect a leader, or not the one that is wanted. */
  public String describeObstacle() {
    final List<String> problems =
        new ArrayList<>(describeUnready(each -> votes(each) || mayLead(each)));
    problems.addAll(brokenLinks());
    return "a leader must be ready and reach "
        + quorum()
        + " ready voters, but "
        + (problems.isEmpty() ? "the other members are too few" : String.join(", and ", problems));
  }

  /** Describes each ready server that has no contact with a ready voter. */
  public List<String> brokenLinks() {
    final List<String> links = new ArrayList<>();
    for (final Member member : membership.members()) {
      for (final Member voter : membership.members()) {
        final boolean isNeeded = mayLead(member) && votes(voter);
        final boolean isRepeated = mayLead(voter) && votes(member) && voter.id() < member.id();
        if (isNeeded && !isRepeated && isReady(member) && isReady(voter) && !meet(member, voter)) {
          links.add("nodes " + member.id() + " and " + voter.id() + " have no contact");
        }
      }
    }
    return links;
  }

  /** Returns the ids of the members that could be elected and commit now. */
  public List<Integer> candidates() {
    return membership.members().stream()
        .filter(member -> canLead(member, Set.of()))
        .map(Member::id)
        .toList();
  }

  public String describeTolerance() {
    final int tolerance = tolerance();
    if (tolerance <= 0) {
      return tolerance < 0
          ? "no node could be elected now"
          : "the cluster cannot lose another voter";
    }
    return "the cluster can lose " + tolerance + (tolerance == 1 ? " more node" : " more nodes");
  }

  /** Returns true if the other members could elect a leader and commit without the given one. */
  public boolean survivesWithout(final int id) {
    return survives(Set.of(id));
  }

  /**
   * Returns how many more members can fail, whichever they are, or -1 if no leader could be elected
   * even now.
   */
  public int tolerance() {
    final List<Integer> ids =
        membership.members().stream()
            .filter(member -> isReady(member) && (votes(member) || mayLead(member)))
            .map(Member::id)
            .toList();
    final long leaders = candidates().size();
    final int most = (int) Math.max(-1, Math.min(readyVoters() - quorum(), leaders - 1));
    if (brokenLinks().isEmpty()) {
      return most;
    }
    int failures = 0;
    while (failures <= most && survivesAny(failures, ids, new ArrayList<>())) {
      failures++;
    }
    return failures - 1;
  }

  /** Returns the number of voters that a new leader needs. */
  public int quorum() {
    return Math.max(membership.phase1Quorum(), membership.phase2Quorum());
  }

  private List<String> describeUnready(final Predicate<Member> filter) {
    return membership.members().stream()
        .filter(member -> filter.test(member) && !isReady(member))
        .map(member -> "node " + member.id() + " " + condition(member).problem())
        .toList();
  }

  private boolean survivesAny(final int more, final List<Integer> ids, final List<Integer> lost) {
    if (more == 0) {
      return survives(Set.copyOf(lost));
    }
    for (int i = 0; i < ids.size(); i++) {
      lost.add(ids.get(i));
      if (!survivesAny(more - 1, ids.subList(i + 1, ids.size()), lost)) {
        return false;
      }
      lost.remove(lost.size() - 1);
    }
    return true;
  }

  private boolean survives(final Set<Integer> lost) {
    return membership.members().stream().anyMatch(member -> canLead(member, lost));
  }

  private boolean canLead(final Member candidate, final Set<Integer> lost) {
    if (!mayLead(candidate) || !isReady(candidate) || lost.contains(candidate.id())) {
      return false;
    }
    return membership.members().stream()
            .filter(voter -> votes(voter) && isReady(voter) && !lost.contains(voter.id()))
            .filter(voter -> meet(candidate, voter))
            .count()
        >= quorum();
  }

  private boolean meet(final Member one, final Member other) {
    return !condition(one).unreachable().contains(other.id())
        && !condition(other).unreachable().contains(one.id());
  }

  private boolean isReady(final Member member) {
    return condition(member).problem().isEmpty();
  }

  private Condition condition(final Member member) {
    return conditions.getOrDefault(member.id(), DOWN);
  }

  private static Condition condition(final Membership.Status status) {
    String problem = status.problem();
    if (problem.isEmpty() && !status.isCaughtUp()) {
      problem = "lags by " + status.lag() + " instances";
    } else if (problem.isEmpty() && !status.isReady()) {
      problem = "is not ready";
    }
    return new Condition(problem, status.unreachable());
  }

  private static boolean votes(final Member member) {
    return member.role() == Role.SERVER || member.role() == Role.WITNESS;
  }

  private static boolean mayLead(final Member member) {
    return member.role() == Role.SERVER || member.role() == Role.PROPOSER;
  }
}
