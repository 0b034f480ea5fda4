package io.synod.server.internal.replica.health;

import io.synod.codec.peer.Fitness;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import io.synod.server.internal.storage.journal.LogStore;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Tracks a node's role, vote recovery, journal corruption, free space, contact with its peers and
 * readiness, and logs their changes. Any thread may call {@link #role}, {@link #readiness} and
 * {@link #outOfSpaceReason}.
 */
public final class NodeHealth {
  private final ReplicaStatus replica;
  private final LogStore journal;
  private final int nodeId;
  private final BooleanSupplier isLoading;
  private final BooleanSupplier isReplayOver;
  private final LongSupplier snapshotProgress;
  private final ErrorLogger logger;
  private final PeerContact contact;
  private final Readiness readiness;
  private final Set<Handicap> handicaps = EnumSet.of(Handicap.NONE);

  private volatile NodeRole role = new NodeRole(false, Replica.NO_LEADER);
  private volatile String outOfSpaceReason = "";
  private Handicap handicap = Handicap.NONE;
  private Member self;
  private int votersNeeded;
  private long updatedNs;
  private long seenSnapshotProgress;
  private long snapshotStalledNs;
  private boolean isRecovering;
  private boolean isCorrupt;
  private boolean hasCapacity = true;

  /**
   * Creates the health of one node.
   *
   * @param snapshotProgress changes while a snapshot is being written.
   */
  public NodeHealth(
      final ReplicaSettings settings,
      final ReplicaStatus replica,
      final LogStore journal,
      final BooleanSupplier isLoading,
      final BooleanSupplier isReplayOver,
      final LongSupplier snapshotProgress,
      final ErrorLogger logger) {
    this.replica = replica;
    this.journal = journal;
    this.isLoading = isLoading;
    this.isReplayOver = isReplayOver;
    this.snapshotProgress = snapshotProgress;
    this.logger = logger;
    nodeId = settings.nodeId();
    contact = new PeerContact(nodeId, logger);
    readiness = new Readiness(new ReplicaProbe(), contact, settings.electionTimeoutNs(), logger);
  }

  public Readiness readiness() {
    return readiness;
  }

  public PeerContact contact() {
    return contact;
  }

  /** Returns whether this node leads, and which leader it knows. */
  public NodeRole role() {
    return role;
  }

  /** Returns why the journal will soon refuse votes, or an empty string if it has enough space. */
  String outOfSpaceReason() {
    return outOfSpaceReason;
  }

  /** Returns 1 if the journal accepted votes at the last update, otherwise 0. */
  public long hasCapacity() {
    return hasCapacity ? 1 : 0;
  }

  /** Takes the result of the host's storage check, which is empty if there is no fault. */
  public void onStorageFault(final String fault) {
    // After a pause of the whole process, the check is overdue although the disk works.
    if (!readiness.isResuming() && !fault.equals(readiness.storageFault())) {
      readiness.storageFault(fault);
      set(Handicap.STORAGE_FAULT, !fault.isEmpty());
      logger.onWarning(fault.isEmpty() ? "can use its storage again" : fault);
    }
  }

  /** Takes the time for which the node has applied nothing, because its event feed has no room. */
  public void onFeedWait(final long waitedNs) {
    set(Handicap.FEED_STUCK, waitedNs >= ReplicaTimeouts.MAX_STALL_NS);
  }

  /** Sets whether the node has a handicap that only the caller can see. */
  public void set(final Handicap kind, final boolean applies) {
    if (applies ? handicaps.add(kind) : handicaps.remove(kind)) {
      handicap = handicaps.iterator().next();
    }
  }

  /** Returns the first of the node's handicaps, or {@link Handicap#NONE}. */
  public Handicap handicap() {
    return handicap;
  }

  /** Returns what the node tells the members that probe it. */
  public Fitness fitness() {
    if (!replica.hasCapacity()
        || !outOfSpaceReason.isEmpty()
        || !readiness.storageFault().isEmpty()
        || isCorrupt
        || isSnapshotStuck()) {
      return Fitness.FAULTY;
    }
    // Such a node cannot serve clients, but its successor may need its vote.
    if (handicap.isUrgent()) {
      return Fitness.UNREACHABLE;
    }
    return readiness.isReady() ? Fitness.READY : Fitness.NOT_READY;
  }

  public boolean isVoter() {
    return self != null && self.isAcceptor();
  }

  /** Returns the number of voters that a new leader needs. */
  public int votersNeeded() {
    return votersNeeded;
  }

  /**
   * Returns true if this node could replace the leader, as far as it can tell. Only {@link
   * io.synod.server.internal.replica.membership.ClusterHealth} also knows whether the voters that
   * it reaches are ready.
   */
  public boolean canTakeOver() {
    return self != null
        && self.isProposer()
        && readiness.isReady()
        && contact.votersUpBesides(role.leaderId()) + (isVoter() ? 1 : 0) >= votersNeeded;
  }

  public void start(final long nowNs) {
    updatedNs = nowNs;
    update(nowNs);
  }

  public void reconfigure(final Configuration latest) {
    self = latest.indexOf(nodeId) < 0 ? null : latest.member(nodeId);
    votersNeeded = Math.max(latest.quorums().phase1(), latest.quorums().phase2());
    contact.reconfigure(latest);
    readiness.reconfigure(latest);
  }

  /** Reads the current state and logs the changes since the last call. */
  public void update(final long nowNs) {
    if (role.isLeader() != replica.isLeader() || role.leaderId() != replica.leaderId()) {
      role = new NodeRole(replica.isLeader(), replica.leaderId());
    }
    logVoteRecovery();
    logCorruption();
    logOutOfSpace();
    // A node hears nobody while it is paused, which says nothing about its peers.
    final long elapsedNs = Math.min(nowNs - updatedNs, ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS);
    readiness.onGap(nowNs - updatedNs);
    updatedNs = nowNs;
    watchSnapshot(elapsedNs);
    contact.update(elapsedNs);
    readiness.update(elapsedNs);
  }

  /** Describes a corrupt journal for an operator. */
  static String describeCorruption(final long firstCorrupt) {
    return "its journal is unreadable or corrupt from instance "
        + firstCorrupt
        + " on: it applies nothing from there until it has fetched the missing values from its peers; synod journal verify tells which, for each record";
  }

  /** A node that must lead abandons a snapshot, but only the snapshot's next write notices that. */
  private void watchSnapshot(final long elapsedNs) {
    final long progress = snapshotProgress.getAsLong();
    final boolean isSaving = replica.isApplyingPaused() && !isLoading.getAsBoolean();
    snapshotStalledNs =
        isSaving && progress == seenSnapshotProgress ? snapshotStalledNs + elapsedNs : 0;
    seenSnapshotProgress = progress;
  }

  private boolean isSnapshotStuck() {
    return snapshotStalledNs >= ReplicaTimeouts.MAX_STALL_NS;
  }

  private void logVoteRecovery() {
    if (replica.isRecoveringVotes() == isRecovering) {
      return;
    }
    isRecovering = replica.isRecoveringVotes();
    logger.onEvent(
        isRecovering ? Level.WARN : Level.INFO,
        Kind.RECOVERY,
        isRecovering
            ? "may have lost votes, because its host crashed or its volume was remounted at durability=replicated or its journal lost its end; it takes no part in elections until a leader has brought it up to date"
            : "has recovered its votes and takes part in elections again");
  }

  private void logCorruption() {
    final boolean isCorruptNow = replica.firstFaulty() != Long.MAX_VALUE;
    if (isCorrupt == isCorruptNow) {
      return;
    }
    isCorrupt = isCorruptNow;
    logger.onWarning(
        isCorrupt ? describeCorruption(replica.firstFaulty()) : "its journal is repaired");
  }

  private void logOutOfSpace() {
    // The value is cached because a failed journal would throw when the metrics are last published.
    hasCapacity = journal.hasCapacity();
    final String now = journal.outOfSpaceReason();
    if (!now.isEmpty() && outOfSpaceReason.isEmpty()) {
      logger.onWarning(
          "cannot create the next segment of its journal, and stops voting when the current one is full; it resumes by itself once this is resolved: "
              + now);
    } else if (now.isEmpty() && !outOfSpaceReason.isEmpty()) {
      logger.onWarning("can extend its journal again");
    }
    outOfSpaceReason = now;
    set(Handicap.OUT_OF_SPACE, !now.isEmpty());
  }

  private final class ReplicaProbe implements Readiness.Probe {
    @Override
    public int leaderId() {
      return replica.leaderId();
    }

    @Override
    public long knownChosen() {
      return Math.max(replica.knownChosen(), replica.chosenThrough());
    }

    @Override
    public long position() {
      return replica.applies() ? replica.appliedThrough() : replica.storedThrough();
    }

    @Override
    public Readiness.State obstacle() {
      if (replica.latestConfiguration().hasRemoved(nodeId)) {
        return Readiness.State.REMOVED;
      }
      if (replica.hasForeignDisk()) {
        return Readiness.State.FOREIGN_DISK;
      }
      // A full disk is often the cause of the other handicaps.
      if (!outOfSpaceReason.isEmpty()) {
        return Readiness.State.OUT_OF_SPACE;
      }
      if (handicap.isUrgent()) {
        return handicap.state;
      }
      if (isLoading.getAsBoolean()) {
        return Readiness.State.LOADING;
      }
      if (isSnapshotStuck()) {
        return Readiness.State.SNAPSHOT_STUCK;
      }
      if (replica.configuration().indexOf(nodeId) < 0) {
        return Readiness.State.JOINING;
      }
      if (isRecovering) {
        return Readiness.State.RECOVERING_VOTES;
      }
      if (isCorrupt) {
        return Readiness.State.CORRUPT;
      }
      return isReplayOver.getAsBoolean() ? Readiness.State.READY : Readiness.State.UNCONFIRMED;
    }
  }
}
