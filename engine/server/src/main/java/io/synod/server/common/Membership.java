package io.synod.server.common;

import io.synod.api.Durability;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable view of a cluster's configuration: its members, quorums, active versions and agreed
 * settings.
 *
 * @param number counts the configurations, from 1. Every change increments it.
 * @param leaderId the leader's id, or -1 if the node that was asked knows no leader.
 * @param members the members in ascending order of id.
 * @param phase1Quorum the number of voters that elect a leader.
 * @param phase2Quorum the number of voters that commit a command.
 * @param applicationVersion the active version of the state machine.
 * @param formatVersion the active version of the engine's formats.
 * @param settings the settings on which all members agree, by name.
 * @param revoked the ids of the revoked certificates, as {@code synod cert list} prints them.
 * @param statuses by node id, the status of each member that answered a probe within an election
 *     timeout. It is empty in the result of a change, which does not wait for probes.
 */
public record Membership(
    int number,
    int leaderId,
    List<Member> members,
    int phase1Quorum,
    int phase2Quorum,
    int applicationVersion,
    int formatVersion,
    Map<String, String> settings,
    List<String> revoked,
    Map<Integer, Status> statuses) {

  /** What a member does. Whether it has a state machine never changes. */
  public enum Role {
    /** Votes, applies the log and may lead. */
    SERVER,
    /** Votes and stores the log, but has no state machine. */
    WITNESS,
    /** Applies the log and may lead, but does not vote. */
    PROPOSER,
    /** Only applies the log. A promotion makes it a server. */
    OBSERVER,
    /** Only stores the log. A promotion makes it a witness. */
    NON_VOTING_WITNESS
  }

  /**
   * A node of the cluster.
   *
   * @param id from 1 to 65535. No other node ever gets the same id.
   * @param address the advertised {@code host:port}.
   */
  public record Member(int id, Role role, String address) {}

  /**
   * A member's answer to a probe.
   *
   * @param storedThrough the instance through which it holds the log.
   * @param appliedThrough the last instance that it has applied.
   * @param lag the number of chosen instances that it had yet to apply when it was probed. For a
   *     witness, the number that it had yet to store.
   * @param isCaughtUp whether the lag is small enough for a promotion.
   * @param problem why it could not vote now, or an empty string.
   * @param isReady whether it passes its own readiness check.
   * @param unreachable the ids of the members to which it cannot send.
   * @param minApplicationVersion the oldest version that its state machine supports; 0 for a
   *     witness.
   * @param maxApplicationVersion the newest version that its state machine supports; 0 for a
   *     witness.
   * @param maxFormatVersion the highest format version that its engine supports.
   * @param durability the level at which it runs, which may be above the agreed one.
   * @param maxCommandLength the length of the longest command that its buffers hold, in bytes.
   */
  public record Status(
      long storedThrough,
      long appliedThrough,
      long lag,
      boolean isCaughtUp,
      String problem,
      boolean isReady,
      Set<Integer> unreachable,
      int minApplicationVersion,
      int maxApplicationVersion,
      int maxFormatVersion,
      Durability durability,
      int maxCommandLength) {
    /** Copies the set. */
    public Status {
      unreachable = Collections.unmodifiableSet(new TreeSet<>(unreachable));
    }
  }

  /** Copies the collections, and sorts the maps by key. */
  public Membership {
    members = List.copyOf(members);
    revoked = List.copyOf(revoked);
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    statuses = Collections.unmodifiableMap(new TreeMap<>(statuses));
  }

  /** Returns the member with the given id, if there is one. */
  public Optional<Member> member(final int id) {
    return members.stream().filter(member -> member.id() == id).findFirst();
  }

  /** Returns the member with the given {@code host:port}, such as one that was just added. */
  public Optional<Member> memberAt(final String address) {
    return members.stream()
        .filter(member -> member.address().equalsIgnoreCase(address))
        .findFirst();
  }
}
