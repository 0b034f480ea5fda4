package io.synod.paxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The members of the cluster, the quorum sizes and the agreed settings.
 *
 * <p>The first configuration comes from the settings of the bootstrap. Each later one is a value in
 * the log, called a change, and governs the instances after its own. A change is the last value
 * that its predecessor chooses, so the quorums of two configurations need not intersect (Lamport,
 * Malkhi and Zhou, "Stoppable Paxos").
 *
 * @param number counts the configurations, from 1.
 * @param instance the instance in which this configuration is chosen; 0 for the first.
 * @param members the nodes, with unique ids and slots. A member's position in this list is its
 *     index.
 * @param removed the members of the previous configuration that this one has removed. They keep
 *     their slots, and serve the log until this configuration has chosen a value.
 * @param introductions those of this change and of earlier ones, the newest last.
 * @param quorums the quorum sizes, which count only the acceptors.
 * @param agreed the settings on which all members must agree.
 * @param highestId the highest id that any member has ever had.
 * @param requestId identifies the request that caused the change; 0 for none. In the first
 *     configuration of a restored cluster, it identifies the backup.
 */
public record Configuration(
    int number,
    long instance,
    List<Member> members,
    List<Member> removed,
    List<Introduction> introductions,
    Quorums quorums,
    AgreedSettings agreed,
    int highestId,
    long requestId) {
  /** The maximum number of members in a cluster, including those that were just removed. */
  public static final int MAX_MEMBERS = 32;

  /** The maximum encoded length in bytes. Without introductions, the longest takes 17 KiB. */
  public static final int MAX_LENGTH = 19 * 1024;

  /**
   * Validates the configuration and copies the lists.
   *
   * @throws IllegalArgumentException if an id or a slot is duplicated, there are too many members,
   *     there is no proposer, or the quorums are defined for a different number of acceptors.
   */
  public Configuration {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
    introductions = List.copyOf(introductions);
    if (number < 1 || number > Ballot.MAX_CONFIGURATION) {
      throw new IllegalArgumentException(
          "the configuration number must be at least 1 and at most "
              + Ballot.MAX_CONFIGURATION
              + ": number="
              + number);
    }
    if (instance < 0 || highestId > Member.MAX_ID) {
      throw new IllegalArgumentException(
          "out of range: instance=" + instance + " highestId=" + highestId);
    }
    checkSize(members);
    checkUnique(Stream.concat(members.stream(), removed.stream()).toList(), highestId);
    checkRoles(members, quorums);
  }

  /** Creates a configuration with the default settings, whose slots are the members' indexes. */
  public Configuration(final int number, final List<Member> members, final Quorums quorums) {
    this(
        number,
        0,
        inSlots(members),
        List.of(),
        List.of(),
        quorums,
        AgreedSettings.DEFAULT,
        members.stream().mapToInt(Member::id).max().orElse(0),
        0);
  }

  /** Returns configuration number 1 for a cluster of servers with majority quorums. */
  public static Configuration servers(final int... ids) {
    final List<Member> members = Arrays.stream(ids).mapToObj(Member::server).toList();
    return new Configuration(1, members, Quorums.majority(ids.length));
  }

  /**
   * Returns this configuration with other settings. Use {@link #next} to change a running cluster.
   */
  public Configuration withAgreedSettings(final AgreedSettings value) {
    return new Configuration(
        number, instance, members, removed, introductions, quorums, value, highestId, requestId);
  }

  /**
   * Returns this configuration with other members. Use {@link #next} to change a running cluster.
   */
  public Configuration withMembers(final List<Member> value) {
    return new Configuration(
        number, instance, value, removed, introductions, quorums, agreed, highestId, requestId);
  }

  /** Returns this configuration with other introductions. */
  public Configuration withIntroductions(final List<Introduction> value) {
    return new Configuration(
        number, instance, members, removed, value, quorums, agreed, highestId, requestId);
  }

  /** Returns this first configuration for a cluster that starts from the identified backup. */
  public Configuration restoredFrom(final long backupId) {
    return new Configuration(
        number, instance, members, removed, introductions, quorums, agreed, highestId, backupId);
  }

  /**
   * Returns the successor of this configuration.
   *
   * @param at the instance in which it will be proposed.
   * @param nextMembers the members in any order. A new one needs an id above {@link #highestId} and
   *     a slot that no member of this configuration has.
   * @throws IllegalArgumentException if the result is invalid, an id is reused, the application
   *     version decreases, or a member changes its slot or gains or loses the learner role.
   */
  public Configuration next(
      final long at,
      final List<Member> nextMembers,
      final Quorums nextQuorums,
      final AgreedSettings nextSettings,
      final long nextRequestId) {
    nextMembers.forEach(this::checkSuccessor);
    if (nextSettings.applicationVersion() < agreed.applicationVersion()) {
      throw new IllegalArgumentException(
          "application version "
              + agreed.applicationVersion()
              + " is active, and an activation cannot be undone: version="
              + nextSettings.applicationVersion());
    }
    final List<Member> sorted =
        nextMembers.stream().sorted(Comparator.comparingInt(Member::id)).toList();
    return new Configuration(
        number + 1,
        at,
        sorted,
        members.stream().filter(member -> indexOf(sorted, member.id()) < 0).toList(),
        introductions,
        nextQuorums,
        nextSettings,
        sorted.stream().mapToInt(Member::id).reduce(highestId, Math::max),
        nextRequestId);
  }

  /** Returns the nodes that exchange messages: the members, followed by the removed members. */
  public List<Member> peers() {
    final List<Member> peers = new ArrayList<>(members);
    peers.addAll(removed);
    return List.copyOf(peers);
  }

  /**
   * Returns true if this or an earlier configuration has removed a node. A node that is added later
   * has a higher id, so it is not mistaken for a removed one.
   */
  public boolean hasRemoved(final int id) {
    return id <= highestId && indexOf(id) < 0;
  }

  /** Returns the index of a node in {@link #members()}, or -1 if the node is not a member. */
  public int indexOf(final int id) {
    return indexOf(members, id);
  }

  /**
   * Returns the member with the given id.
   *
   * @throws IllegalArgumentException if the node is not a member.
   */
  public Member member(final int id) {
    final int index = indexOf(id);
    if (index < 0) {
      throw new IllegalArgumentException("node " + id + " is not a member of the cluster");
    }
    return members.get(index);
  }

  /** Returns the index of a node in a list, or -1 if it is not in the list. */
  public static int indexOf(final List<Member> nodes, final int id) {
    for (int i = 0; i < nodes.size(); i++) {
      if (nodes.get(i).id() == id) {
        return i;
      }
    }
    return -1;
  }

  private void checkSuccessor(final Member next) {
    if (hasRemoved(next.id())) {
      throw new IllegalArgumentException(
          "a new member needs an id above "
              + highestId
              + ", because ids are never reused: id="
              + next.id());
    }
    if (indexOf(next.id()) >= 0) {
      final Member now = member(next.id());
      if (now.slot() != next.slot() || now.isLearner() != next.isLearner()) {
        throw new IllegalArgumentException(
            "node "
                + next.id()
                + " cannot change its slot, or gain or lose its state machine: add a new node instead");
      }
    }
  }

  private static List<Member> inSlots(final List<Member> members) {
    checkSize(members);
    return IntStream.range(0, members.size()).mapToObj(i -> members.get(i).withSlot(i)).toList();
  }

  private static void checkSize(final List<Member> members) {
    if (members.isEmpty() || members.size() > MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "a cluster must have from 1 to " + MAX_MEMBERS + " members: members=" + members.size());
    }
  }

  private static void checkUnique(final List<Member> nodes, final int highestId) {
    final Set<Integer> ids = new HashSet<>();
    final Set<Integer> slots = new HashSet<>();
    for (final Member node : nodes) {
      if (!ids.add(node.id())) {
        throw new IllegalArgumentException("two members have the same id: id=" + node.id());
      }
      if (!slots.add(node.slot())) {
        throw new IllegalArgumentException("two members have the same slot: slot=" + node.slot());
      }
      if (node.id() > highestId) {
        throw new IllegalArgumentException(
            "an id is above the highest id: id=" + node.id() + " highestId=" + highestId);
      }
    }
  }

  private static void checkRoles(final List<Member> members, final Quorums quorums) {
    if (members.stream().noneMatch(Member::isProposer)) {
      throw new IllegalArgumentException(
          "the cluster needs at least one member with the proposer role");
    }
    final long acceptors = members.stream().filter(Member::isAcceptor).count();
    if (acceptors != quorums.acceptors()) {
      throw new IllegalArgumentException(
          "the quorums are defined for "
              + quorums.acceptors()
              + " acceptors, but the members include "
              + acceptors);
    }
  }
}
