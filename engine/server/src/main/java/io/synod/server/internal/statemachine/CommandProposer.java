package io.synod.server.internal.statemachine;

import io.synod.codec.log.EntryKind;
import io.synod.paxos.Replica;
import io.synod.paxos.StateOrigin;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochNanoClock;

/**
 * Batches commands and session entries on the leader, and proposes each batch as one log value. It
 * never waits for more entries (smart batching): the entries from one poll share a batch. A batch
 * grows over several polls only while the proposal window is full or the leader holds its batches
 * back.
 *
 * <p>The methods that add an entry return false on back pressure. The caller must then offer the
 * entry again later.
 */
public final class CommandProposer {

  private final Replica replica;
  private final EpochNanoClock clock;
  private final BatchBuilder batch;
  private final BatchLimit limit;
  private IntConsumer onBatched = commands -> {};
  private long lastTimestampNs = Long.MIN_VALUE;
  private long batches;
  private long windowFull;

  /**
   * Creates a proposer with an empty batch.
   *
   * @param clock the source of cluster time, which is read once for each batch.
   * @param batchLength the length in bytes up to which entries share a batch.
   * @param maxValueLength the length in bytes of the longest value that every node can hold.
   * @param maxCommandLength the maximum length of a command in bytes.
   */
  public CommandProposer(
      final Replica replica,
      final EpochNanoClock clock,
      final int batchLength,
      final int maxValueLength,
      final int maxCommandLength) {
    this.replica = replica;
    this.clock = clock;
    limit = new BatchLimit(Math.min(batchLength, maxValueLength));
    batch = new BatchBuilder(limit.length(), maxCommandLength);
  }

  /** Sets the listener that is told how many commands have just joined the current batch. */
  public void onBatched(final IntConsumer listener) {
    onBatched = listener;
  }

  /**
   * Adds the commands of a run, which must have no oversized command.
   *
   * @return false on back pressure. The run's cursor then marks the first command not yet added.
   */
  public boolean offer(final CommandRun run) {
    while (!run.isEmpty()) {
      final int count = batch.append(run);
      if (count > 0) {
        onBatched.accept(count);
      } else if (propose() == 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Adds only the next command of a non-empty run and advances its cursor.
   *
   * @return false on back pressure, in which case the cursor does not move.
   */
  public boolean offerNext(final CommandRun run) {
    return advanceIf(run, append(run) || (propose() > 0 && append(run)));
  }

  /**
   * Adds a rejection in place of the next command of a non-empty run, and advances its cursor.
   *
   * @param reason the text for the client.
   * @return false on back pressure. The command must then be authorised again.
   */
  public boolean rejectNext(final CommandRun run, final String reason) {
    return advanceIf(
        run,
        batch.appendRejection(run, reason)
            || (propose() > 0 && batch.appendRejection(run, reason)));
  }

  private boolean append(final CommandRun run) {
    return batch.append(
        run.sessionId(),
        run.epoch(),
        run.sequence(),
        run.confirmedThrough(),
        run.buffer(),
        run.commandOffset(),
        run.length());
  }

  private boolean advanceIf(final CommandRun run, final boolean isAppended) {
    if (isAppended) {
      run.advance();
      onBatched.accept(1);
    }
    return isAppended;
  }

  /** Adapts the length of batches to the time that this node has taken for one with commands. */
  public void onApplied(final int length, final long elapsedNs) {
    limit.onApplied(length, elapsedNs);
    batch.batchLength(limit.length());
  }

  /** Sets the reply cache limit, in bytes, that {@link #openSession} proposes. */
  public void replyCacheBytes(final long bytes) {
    batch.replyCacheBytes(bytes);
  }

  /** Adds a session-open entry. {@link BatchBuilder#appendOpen} describes the parameters. */
  public boolean openSession(
      final long clientId,
      final long nonce,
      final long timeoutNs,
      final int window,
      final int limit,
      final String principal) {
    return batch.appendOpen(clientId, nonce, timeoutNs, window, limit, principal)
        || (propose() > 0
            && batch.appendOpen(clientId, nonce, timeoutNs, window, limit, principal));
  }

  /**
   * Returns true if the session may still be opened, because the instance that its id refers to has
   * been proposed but not yet applied.
   */
  public boolean mayBeProposed(final long sessionId) {
    final long instance = SessionTable.instanceOf(sessionId);
    return instance > replica.status().appliedThrough() && instance <= replica.status().tail();
  }

  /**
   * Returns true if a session id refers to an instance beyond this node's log. A newer leader, of
   * which this node has not yet heard, may have opened that session.
   */
  public boolean isBeyondLog(final long sessionId) {
    return SessionTable.instanceOf(sessionId) > replica.status().tail();
  }

  /**
   * Asks a quorum to confirm this node's leadership, as for a linearizable read.
   *
   * @return the read round to pass to {@link #isConfirmed}, at least 1.
   */
  public long confirmLeadership() {
    return replica.reads().join();
  }

  /**
   * Returns true once this node has applied everything that any node had acknowledged before the
   * call of {@link #confirmLeadership} that returned the round.
   */
  public boolean isConfirmed(final long round) {
    return replica.reads().readable() >= round;
  }

  /**
   * Adds a keep-alive entry for a session.
   *
   * @param epoch the epoch of the connection to admit when the entry is applied, or 0 for none.
   */
  public boolean keepAlive(final long sessionId, final long epoch) {
    return appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, sessionId, epoch);
  }

  /**
   * Adds a client's request to close its session.
   *
   * @param epoch the epoch of the client's connection. The entry is ignored if a higher epoch
   *     precedes it in the log.
   */
  public boolean closeSession(final long sessionId, final long epoch) {
    return appendSessionEvent(EntryKind.SESSION_CLOSE, sessionId, epoch);
  }

  /** Adds an entry that expires an inactive session. */
  public boolean expireSession(final long sessionId) {
    return appendSessionEvent(EntryKind.SESSION_EXPIRE, sessionId, 0);
  }

  /** Adds a message of the state machine. */
  public boolean appendLeaderMessage(
      final DirectBuffer buffer, final int offset, final int length) {
    return batch.appendLeaderMessage(buffer, offset, length)
        || (propose() > 0 && batch.appendLeaderMessage(buffer, offset, length));
  }

  /**
   * Adds this leader's limit on timers, if it differs from the cluster's.
   *
   * @return false until the given instance is applied, and on back pressure.
   */
  boolean appendTimerLimit(final TimerLimit timers, final long afterInstance) {
    return replica.status().appliedThrough() >= afterInstance && timers.propose(batch);
  }

  /** Adds a checkpoint. */
  public boolean appendCheckpoint() {
    return batch.appendCheckpoint() || (propose() > 0 && batch.appendCheckpoint());
  }

  /** Adds the hashes of a checkpoint. {@link BatchBuilder#appendHash} describes the parameters. */
  public boolean appendHash(
      final Checkpoint checkpoint, final int hashVersion, final StateOrigin origin) {
    return batch.appendHash(checkpoint, hashVersion, origin)
        || (propose() > 0 && batch.appendHash(checkpoint, hashVersion, origin));
  }

  /** Returns true if no entry is waiting to be proposed. */
  public boolean isEmpty() {
    return batch.count() == 0;
  }

  /**
   * Returns true if this node leads and only a time entry would advance cluster time to {@code
   * dueNs}: no entry is waiting, and no batch of this leadership has a timestamp that late.
   */
  boolean mayProposeTime(final long dueNs) {
    return batch.count() == 0 && lastTimestampNs < dueNs && replica.status().isLeader();
  }

  /** Returns the highest instance that has been proposed. */
  public long lastInstance() {
    return replica.status().proposedThrough();
  }

  /** Returns true if an instance is proposed or is being filled, and has yet to be applied. */
  boolean isPending(final long instance) {
    return instance > replica.status().appliedThrough()
        && instance <= lastInstance() + (isEmpty() ? 0 : 1);
  }

  /** Adds an entry that only advances cluster time, and returns the work count. */
  int proposeTime() {
    batch.appendTime();
    return 1;
  }

  /** Discards the entries that have not been proposed. Clients resend them to the next leader. */
  public void drop() {
    batch.clear();
    lastTimestampNs = Long.MIN_VALUE;
  }

  /**
   * Proposes the current batch, if the window has space and cluster time is known. If this node no
   * longer leads, the batch is discarded, and clients resend their commands to the next leader.
   *
   * @return the number of batches proposed, which is 0 or 1.
   */
  public int propose() {
    if (isEmpty()) {
      return 0;
    }
    if (!replica.status().isLeader()) {
      batch.clear();
      return 0;
    }
    if (!replica.mayPropose(batch.length())) {
      windowFull++;
      return 0;
    }
    final long nowNs = clock.nanoTime();
    if (nowNs == ClusterClock.UNKNOWN) {
      return 0;
    }
    batch.finish(nowNs);
    if (replica.propose(batch.buffer(), 0, batch.length()) < 0) {
      windowFull++;
      return 0;
    }
    lastTimestampNs = nowNs;
    batches++;
    batch.clear();
    return 1;
  }

  private boolean appendSessionEvent(final EntryKind kind, final long sessionId, final long epoch) {
    return batch.appendSessionEvent(kind, sessionId, epoch)
        || (propose() > 0 && batch.appendSessionEvent(kind, sessionId, epoch));
  }

  public long batches() {
    return batches;
  }

  /** Returns how often a batch had to wait because the window or the store was full. */
  public long windowFull() {
    return windowFull;
  }
}
