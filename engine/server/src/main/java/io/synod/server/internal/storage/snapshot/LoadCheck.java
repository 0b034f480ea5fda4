package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Member;
import io.synod.paxos.ReplicaStatus;
import io.synod.paxos.SnapshotSender;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Keeps the log until a snapshot has proved loadable. A state machine whose {@code loadSnapshot} is
 * faulty would otherwise be found out at a restart, when the log that could replace it is gone.
 *
 * <p>One follower loads each of its snapshots back before it publishes it, and tells its peers. The
 * load replaces that node's state, because a second copy may not fit into the heap. If all
 * followers did this, a faulty load could destroy the majority of the states. For the same reason,
 * no node loads a snapshot back while a peer reports that it has failed to.
 */
final class LoadCheck {
  private static final int RETRIES_PER_REPORT = 4;

  private final SnapshotSettings settings;
  private final ReplicaStatus replica;
  private final SnapshotSender sender;
  private final IntPredicate isAbsent;
  private long ownLoaded;
  private volatile long loadedThrough;
  private boolean hasFailed;
  private boolean hasPeerFailed;
  private long peerFailedNs;
  private long nextReportNs;

  /** Creates the check. {@code isAbsent} tells by id whether a peer needs a substitute. */
  LoadCheck(
      final SnapshotSettings settings,
      final ReplicaStatus replica,
      final SnapshotSender sender,
      final IntPredicate isAbsent) {
    this.settings = settings;
    this.replica = replica;
    this.sender = sender;
    this.isAbsent = isAbsent;
  }

  /**
   * Returns true if this node must load its next snapshot back. That is the duty of the voting
   * follower with the highest id, or of every node if there is no such follower.
   */
  boolean isOwnDuty() {
    final int own = settings.nodeId();
    return replica.latestConfiguration().members().stream()
            .filter(member -> member.isLearner() && member.isAcceptor())
            .mapToInt(Member::id)
            .filter(id -> id != replica.leaderId() && !isAbsent.test(id))
            .max()
            .orElse(own)
        == own;
  }

  /**
   * Returns the newest instance whose snapshot some node has loaded, or 0 if none is known. Any
   * thread may call this.
   */
  long loadedThrough() {
    return loadedThrough;
  }

  /** Notes that this node has loaded a snapshot that is on its disk. */
  void onLoaded(final long instance, final long nowNs) {
    ownLoaded = instance;
    nextReportNs = nowNs;
    onReported(instance, nowNs);
  }

  /** Notes that this node has lost its state in a load. */
  void onFailed(final long nowNs) {
    hasFailed = true;
    onLoaded(SnapshotSender.LOAD_FAILED, nowNs);
  }

  boolean hasPeerFailed() {
    return hasPeerFailed;
  }

  void onReported(final long instance, final long nowNs) {
    if (instance == SnapshotSender.LOAD_FAILED) {
      hasPeerFailed = true;
      peerFailedNs = nowNs;
    } else if (instance > loadedThrough) {
      loadedThrough = instance;
    }
  }

  /** Repeats the report, because it may be lost, and a peer that restarts forgets it. */
  void doSlowWork(final long nowNs) {
    hasPeerFailed &= nowNs - peerFailedNs < settings.expiryNs();
    if ((ownLoaded == 0 && !hasFailed) || nowNs - nextReportNs < 0) {
      return;
    }
    nextReportNs = nowNs + RETRIES_PER_REPORT * settings.retryNs();
    final List<Member> members = replica.latestConfiguration().members();
    for (int i = 0; i < members.size(); i++) {
      if (members.get(i).id() != settings.nodeId()) {
        sender.snapshotLoaded(members.get(i).id(), ownLoaded);
      }
    }
  }
}
