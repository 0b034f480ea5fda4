package io.synod.server.internal.group;

import io.synod.paxos.internal.Replica;
import io.synod.server.common.NodeRole;
import io.synod.server.internal.journal.LogStore;
import java.util.function.Consumer;

/**
 * Tracks a node's role, vote recovery, journal corruption and free space, and logs their changes.
 * Any thread may call {@link #role} and {@link #outOfSpaceReason}.
 */
public final class NodeHealth {
  private final Replica replica;
  private final LogStore journal;
  private final Consumer<String> warnings;

  private volatile NodeRole role = new NodeRole(false, Replica.NO_LEADER);
  private volatile String outOfSpaceReason = "";
  private boolean isRecovering;
  private boolean isCorrupt;
  private boolean isUpstreamDown;
  private boolean hasCapacity = true;

  public NodeHealth(
      final Replica replica, final LogStore journal, final Consumer<String> warnings) {
    this.replica = replica;
    this.journal = journal;
    this.warnings = warnings;
  }

  /** Returns whether this node leads, and which leader it knows. */
  public NodeRole role() {
    return role;
  }

  /** Returns why the journal will soon refuse votes, or an empty string if it has enough space. */
  public String outOfSpaceReason() {
    return outOfSpaceReason;
  }

  /** Returns 1 if the journal accepted votes at the last update, otherwise 0. */
  public long hasCapacity() {
    return hasCapacity ? 1 : 0;
  }

  /** Reads the current state and logs the changes since the last call. */
  public void update() {
    if (role.isLeader() != replica.isLeader() || role.leaderId() != replica.leaderId()) {
      role = new NodeRole(replica.isLeader(), replica.leaderId());
    }
    logVoteRecovery();
    logCorruption();
    logOutOfSpace();
    logUpstream();
  }

  /** Describes a corrupt journal for an operator. */
  public static String describeCorruption(final long firstCorrupt) {
    return "its journal is corrupt from instance "
        + firstCorrupt
        + " on: it applies nothing from there until it has fetched the missing values from its peers; synod journal verify lists each corrupt record";
  }

  private void logVoteRecovery() {
    if (replica.isRecoveringVotes() == isRecovering) {
      return;
    }
    isRecovering = replica.isRecoveringVotes();
    warnings.accept(
        isRecovering
            ? "does not vote: it may have lost votes, because its host crashed at durability=replicated or its journal lost its end; it votes again after a leader has brought it up to date"
            : "has recovered its votes and votes again");
  }

  private void logUpstream() {
    if (replica.isUpstreamDown() != isUpstreamDown) {
      isUpstreamDown = replica.isUpstreamDown();
      warnings.accept(
          isUpstreamDown
              ? "fetches from other nodes because its upstream delivers nothing: check that node"
              : "no longer fetches from other nodes in place of its upstream");
    }
  }

  private void logCorruption() {
    final boolean isCorruptNow = replica.firstFaulty() != Long.MAX_VALUE;
    if (isCorrupt == isCorruptNow) {
      return;
    }
    isCorrupt = isCorruptNow;
    warnings.accept(
        isCorrupt ? describeCorruption(replica.firstFaulty()) : "its journal is repaired");
  }

  private void logOutOfSpace() {
    // The value is cached because a failed journal would throw when the metrics are last published.
    hasCapacity = journal.hasCapacity();
    final String now = journal.outOfSpaceReason();
    if (!now.isEmpty() && outOfSpaceReason.isEmpty()) {
      warnings.accept(
          "cannot create the next segment of its journal, and stops voting when the current one is full; it resumes by itself after disk space is freed: "
              + now);
    } else if (now.isEmpty() && !outOfSpaceReason.isEmpty()) {
      warnings.accept("has enough disk space for its journal again");
    }
    outOfSpaceReason = now;
  }
}
