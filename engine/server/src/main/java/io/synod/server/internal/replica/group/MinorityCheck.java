package io.synod.server.internal.replica.group;

import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.peers.wire.DissentHandler;
import io.synod.server.internal.replica.ReplicaTimeouts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a node from leading if its answers are known to differ from the cluster's. It serves state
 * machines that compare their own answers with the leader's, and {@linkplain
 * io.synod.api.LocalNode#dissent dissent} if they differ.
 *
 * <p>Clients have got the leader's answers, so those stand unless a majority of the servers share
 * one dissent. A dissenting node is therefore in the minority until it has heard of that majority,
 * and any other node is in the minority from then on. A node in the minority keeps voting, because
 * its log is intact.
 *
 * <p>Only dissenting nodes send reports, so a healthy cluster sends nothing.
 */
final class MinorityCheck implements DissentHandler {
  private static final long NONE = 0;

  /** Sends this node's report to a peer. */
  @FunctionalInterface
  interface Sender {
    void send(int to, long dissent, long appliedThrough);
  }

  private record Report(long dissent, long appliedThrough, long receivedNs) {}

  private final int nodeId;
  private final Replica replica;
  private final ReplicaStatus status;
  private final Sender peers;
  private final Map<Integer, Report> reports = new HashMap<>();
  private long dissent = NONE;

  /** The instance at which the state machine has last set the dissent, or loaded a snapshot. */
  private long since;

  /**
   * The dissent that a majority has shared since then, or {@link #NONE} for the leader's answers.
   */
  private long prevailing = NONE;

  private boolean needsCount;
  private long nowNs;
  private long reportedNs;

  MinorityCheck(final int nodeId, final Replica replica, final Sender peers) {
    this.nodeId = nodeId;
    this.replica = replica;
    this.peers = peers;
    status = replica.status();
  }

  /** Takes the dissent of this node's state machine. It may be called during a callback. */
  void onOwnDissent(final long value, final long instance) {
    dissent = value;
    since = instance;
    prevailing = NONE;
    needsCount = true;
  }

  @Override
  public void onDissent(final int from, final long value, final long appliedThrough) {
    reports.put(from, new Report(value, appliedThrough, nowNs));
    count(value);
  }

  boolean isInMinority() {
    return dissent != prevailing;
  }

  /**
   * Whether the state differs from that of the last leader, or is outvoted. A snapshot does not
   * record that, so a node that loaded it would count as agreeing.
   */
  boolean isStateSuspect() {
    return dissent != NONE || prevailing != NONE;
  }

  /** Call this after each run of applied instances, before their replies are sent. */
  void doWork() {
    if (needsCount) {
      needsCount = false;
      count(dissent);
    }
    replica.isBarredFromLeading(isInMinority());
  }

  void doSlowWork(final long nowNs) {
    this.nowNs = nowNs;
    if (dissent != NONE && Math.abs(nowNs - reportedNs) >= ReplicaTimeouts.DISSENT_INTERVAL_NS) {
      reportedNs = nowNs;
      for (final Member member : status.configuration().members()) {
        if (member.isLearner() && member.id() != nodeId) {
          peers.send(member.id(), dissent, status.appliedThrough());
        }
      }
    }
  }

  /** Lets a dissent prevail if a majority of the servers share it. */
  private void count(final long value) {
    final List<Member> members = status.configuration().members();
    int servers = 0;
    int sharing = 0;
    for (int i = 0; i < members.size(); i++) {
      final Member member = members.get(i);
      if (member.isLearner() && member.isProposer()) {
        servers++;
        sharing += shares(member.id(), value) ? 1 : 0;
      }
    }
    if (value != NONE && sharing > servers / 2) {
      prevailing = value;
    }
  }

  private boolean shares(final int id, final long value) {
    if (id == nodeId) {
      return value == dissent;
    }
    final Report report = reports.get(id);
    // A peer that lags may report a dissent that a later leader has settled.
    return report != null
        && report.dissent == value
        && nowNs - report.receivedNs < ReplicaTimeouts.DISSENT_LIFETIME_NS
        && (value == dissent || report.appliedThrough >= since);
  }
}
