package io.synod.server;

import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A request to change a cluster's members, quorums, versions or agreed settings, for {@link
 * SynodNode#changeMembership}. All its edits take effect together, at one instance of the log:
 *
 * <pre>{@code
 * leader.changeMembership(new MembershipChange().promote(4).remove(1)).join();
 * }</pre>
 *
 * <p>A change is idempotent. It has a random request id, so the same object may be sent again, to
 * any node, if its outcome is unknown. Adding an edit draws a new id. An edit that already holds,
 * such as the removal of a removed node, succeeds without effect. The leader validates the edits.
 *
 * <p>This class is not thread-safe. A node copies the edits when it receives the change.
 */
public final class MembershipChange {
  private static final SecureRandom REQUEST_IDS = new SecureRandom();

  private final List<Edit> edits = new ArrayList<>();
  private long requestId;
  private boolean hasChosenId;
  private int expectedNumber;
  private long timeoutNs;

  /** Creates a change without edits. */
  public MembershipChange() {}

  /**
   * Adds a node that applies the log but does not vote. The leader chooses its id. Start the node
   * with the settings {@code join} and {@code address}, before or after this change.
   *
   * @param address the new node's advertised {@code host:port}.
   */
  public MembershipChange addObserver(final String address) {
    return with(new Edit.Add(Objects.requireNonNull(address, "address"), false));
  }

  /** Adds a node that only stores the log. It becomes a witness when it is promoted. */
  public MembershipChange addWitness(final String address) {
    return with(new Edit.Add(Objects.requireNonNull(address, "address"), true));
  }

  /** Lets a member vote. It must be running and caught up; see {@link #timeout}. */
  public MembershipChange promote(final int nodeId) {
    return with(new Edit.Promote(nodeId));
  }

  /** Stops a member from voting and leading. It continues to receive the log. */
  public MembershipChange demote(final int nodeId) {
    return with(new Edit.Demote(nodeId));
  }

  /** Removes a member, which may be the leader. The node stops, and its id is never used again. */
  public MembershipChange remove(final int nodeId) {
    return with(new Edit.Remove(nodeId));
  }

  /**
   * Replaces a member with a new node that has the same role. This cannot be combined with other
   * edits, and takes two configurations. The first adds the new node, and removes the old one if
   * that is down. The second follows after the new node has caught up: it promotes the new node,
   * and removes the old one if that is still a member.
   *
   * <p>If the {@link #timeout} ends or the leader changes in between, the first step remains in
   * effect. Repeat the change to continue.
   *
   * @param address the new node's advertised {@code host:port}. It may be the old node's address if
   *     that node is down.
   */
  public MembershipChange replace(final int nodeId, final String address) {
    return with(new Edit.Replace(nodeId, Objects.requireNonNull(address, "address")));
  }

  /**
   * Gives a member another {@code host:port}. Stop the node before the change, and start it at the
   * new address afterwards. The other members must form a quorum without it.
   */
  public MembershipChange move(final int nodeId, final String address) {
    return with(new Edit.Move(nodeId, Objects.requireNonNull(address, "address")));
  }

  /**
   * Sets the quorum sizes, whose sum must exceed the number of voters. Without this edit, majority
   * quorums remain majorities and other quorums keep their sizes.
   *
   * @param phase1 the number of voters that elect a leader, or 0 for a majority.
   * @param phase2 the number of voters that commit a command, or 0 for a majority.
   */
  public MembershipChange quorums(final int phase1, final int phase2) {
    return with(new Edit.QuorumSizes(phase1, phase2));
  }

  /**
   * Changes a setting on which all members agree. Every member must be running and support it.
   *
   * @param name {@code lease.ms}, {@code lease.drift.percent}, {@code durability} or {@code
   *     max.command.length}.
   * @param value the value as it would be written in a settings file.
   */
  public MembershipChange set(final String name, final String value) {
    return with(
        new Edit.Setting(
            Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value")));
  }

  /**
   * Makes every node refuse a certificate and end its connections. The party may get a new one.
   *
   * @param certificate the certificate's id, as {@code synod cert list} prints it.
   */
  public MembershipChange revoke(final String certificate) {
    return with(new Edit.Revoke(Objects.requireNonNull(certificate, "certificate"), false));
  }

  /**
   * Activates a version of the state machine. Every member must be running and support it. An
   * activation cannot be undone.
   */
  public MembershipChange activateApplicationVersion(final int version) {
    return with(new Edit.ApplicationVersion(version));
  }

  /**
   * Activates a version of the engine's formats. Every member must be running and support it. An
   * activation cannot be undone.
   */
  public MembershipChange activateFormatVersion(final int version) {
    return with(new Edit.FormatVersion(version));
  }

  /**
   * Rejects the change unless the cluster is still in the given configuration. Of two changes that
   * expect the same number, at most one takes effect.
   *
   * @param number the result of {@link io.synod.server.common.Membership#number}, or 0 for any.
   */
  public MembershipChange expectedNumber(final int number) {
    expectedNumber = number;
    return this;
  }

  /**
   * Replaces the random request id, so that another process can repeat this change.
   *
   * @param id a number other than 0 that no different change of this cluster uses.
   */
  public MembershipChange requestId(final long id) {
    requestId = id;
    hasChosenId = true;
    return this;
  }

  /**
   * Sets how long the leader waits for the members to become ready, for example for a new node to
   * catch up. Clients are served meanwhile. The default and minimum is two election timeouts.
   */
  public MembershipChange timeout(final Duration timeout) {
    timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
    return this;
  }

  ChangeRequest request() {
    return new ChangeRequest(requestId, expectedNumber, timeoutNs, edits);
  }

  private MembershipChange with(final Edit edit) {
    edits.add(edit);
    if (!hasChosenId) {
      // The former id may have been sent, and the leader would take this change for a repetition.
      requestId = REQUEST_IDS.nextLong(1, Long.MAX_VALUE);
    }
    return this;
  }
}
