package io.synod.server.internal.statemachine;

import io.synod.codec.log.EntryKind;
import io.synod.codec.log.RecordedHashDecoder;
import org.agrona.DirectBuffer;

/**
 * Receives the entries of a batch from a {@link BatchReader}, in order. In every method, {@code
 * clusterTimeNs} is the leader's timestamp on the batch, and a buffer is valid only during the
 * call.
 */
@FunctionalInterface
public interface EntryHandler {
  /** Handles a command of the batch that was chosen in {@code instance}. */
  void onCommand(
      long instance,
      long clusterTimeNs,
      long sessionId,
      long sequence,
      DirectBuffer buffer,
      int offset,
      int length);

  /**
   * Reports the origin of the commands that follow. It is called before the first of them.
   *
   * @param epoch the epoch of the connection on which the commands arrived.
   * @param confirmedThrough the sequence number through which the client has received all replies.
   */
  default void onOrigin(final long sessionId, final long epoch, final long confirmedThrough) {}

  /**
   * Handles a command that the authoriser rejected. It uses up its sequence number but is not
   * applied.
   *
   * @param buffer the reason for the rejection, in US-ASCII.
   */
  default void onRejectedCommand(
      final long instance,
      final long clusterTimeNs,
      final long sessionId,
      final long sequence,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  /**
   * Reports the leader's reply cache limit, which every session-open entry carries.
   *
   * @param bytes the limit for all sessions together, which applies from this entry on.
   */
  default void onReplyCacheLimit(final long bytes) {}

  /**
   * Handles a client's request to open a session. The client may already have one.
   *
   * @param sessionId the id to use if the session is new.
   * @param clientId one half of the client's random id.
   * @param nonce the other half.
   * @param timeoutNs the inactivity, in cluster time, after which the session may expire.
   * @param window the maximum number of in-flight commands of the client, at least 1.
   * @param limit the maximum number of open sessions.
   */
  default void onSessionOpen(
      final long clusterTimeNs,
      final long sessionId,
      final long clientId,
      final long nonce,
      final long timeoutNs,
      final int window,
      final int limit,
      final String principal) {}

  /**
   * Handles an entry that closes a session, keeps it alive or expires it.
   *
   * @param kind SESSION_CLOSE, SESSION_KEEP_ALIVE or SESSION_EXPIRE.
   * @param epoch the epoch of the client's connection, or 0 if no connection caused the entry.
   */
  default void onSessionEvent(
      final long clusterTimeNs, final EntryKind kind, final long sessionId, final long epoch) {}

  /** Handles the start of a history. {@link Histories#next} describes the parameters. */
  default void onHistory(final long salt, final long lastSafeEvent) {}

  /** Handles a message that the leader's state machine has appended. */
  default void onLeaderMessage(
      final long instance,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {}

  /** Handles an entry that only advances cluster time, because a timer is due. */
  default void onTime(final long clusterTimeNs) {}

  /** Handles an entry that sets how many timers may be set at once. */
  default void onTimerLimit(final long clusterTimeNs, final int limit) {}

  /** Handles a checkpoint, which makes every learner hash its state at the end of the batch. */
  default void onCheckpoint(final long clusterTimeNs) {}

  /** Handles the hashes of an earlier checkpoint. The decoder is valid only during the call. */
  default void onRecordedHash(final long clusterTimeNs, final RecordedHashDecoder recorded) {}
}
