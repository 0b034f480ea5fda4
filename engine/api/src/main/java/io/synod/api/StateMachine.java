package io.synod.api;

import java.util.Optional;
import org.agrona.DirectBuffer;

/**
 * The application logic that a cluster replicates. Every replica applies the same commands in the
 * same order.
 *
 * <p>A state machine must be deterministic. Do not read the system clock, use unseeded random
 * numbers, let a result depend on identity hash codes or the iteration order of a {@code HashMap},
 * or touch the state from another thread. Use {@link EventContext#clusterTimeNs()} for the time.
 *
 * <p>The node makes one call at a time, and each call sees the effects of all earlier calls, so no
 * locking is needed. Commands, timers, session events and queries arrive on the node's thread, so
 * all clients wait for a slow one. It causes no election unless it exceeds {@code
 * callback.timeout.ms}. Snapshots may be saved and loaded on another thread; meanwhile the node
 * continues to vote but applies nothing.
 *
 * <p>If a callback throws, the node logs it and continues, and the sender of a command is told that
 * it failed. Nothing is rolled back: the changes, pushes, events and timers of the callback remain.
 * See {@link Declaration#stoppingOn}.
 *
 * <p>Contexts and buffers are valid only during the call that receives them. A buffer holds only
 * the input of its call, and reading beyond it throws {@link IndexOutOfBoundsException}.
 */
public interface StateMachine {
  /**
   * Applies a command that the cluster has chosen.
   *
   * @param buffer a view of the command in the log.
   * @param length the command's length in bytes, from 0 to {@code max.command.length}.
   */
  void onCommand(CommandContext context, DirectBuffer buffer, int offset, int length);

  /**
   * Handles the expiry of a timer that was set with {@link EventContext#schedule}. The timer fires
   * at the same position in the log on every node, and cluster time is then at or after its
   * deadline. A one-shot timer may be scheduled again from this method.
   *
   * @throws UnsupportedOperationException by default, so a state machine that schedules timers must
   *     override this method.
   */
  default void onTimer(final EventContext context, final long timerId) {
    throw new UnsupportedOperationException(
        getClass().getName() + " sets timers, but does not implement onTimer");
  }

  /**
   * Called when a client opens a session. It is not called when a client reconnects and resumes its
   * session.
   *
   * @param sessionId the value of {@link CommandContext#sessionId()} for the session's commands.
   * @param principal the value of {@link CommandContext#principal()} for the session's commands.
   */
  default void onSessionOpened(
      final EventContext context, final long sessionId, final String principal) {}

  /** Called when a session ends. No command of that session follows. */
  default void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {}

  /**
   * Applies a message that a leader has appended with {@link LocalNode#append}.
   *
   * @throws UnsupportedOperationException by default.
   */
  default void onLeaderMessage(
      final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
    throw new UnsupportedOperationException(
        getClass().getName() + " appends messages, but does not implement onLeaderMessage");
  }

  /**
   * Called at the instance that activates an application version, so that the state machine can
   * migrate its state. The call is part of the log: it happens on every node and again during
   * replay, and must be deterministic. If an operator skips versions, it happens once for each of
   * them, in ascending order. It does not happen for the version at which a cluster starts.
   *
   * <p>The cluster changes its leader at this instance, so clients may miss pushes made here.
   *
   * @param version the new version, which {@link EventContext#applicationVersion()} also returns.
   */
  default void onVersionActivated(final EventContext context, final int version) {}

  /**
   * Answers a query on a single node, between two instances of the log. This method must not change
   * the state, or the replicas diverge. Whatever it throws, the client is told and the node
   * continues. The default rejects every query.
   *
   * @param length the query's length in bytes, from 0 to {@code max.command.length}.
   */
  default void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not implement onQuery, so it answers no queries");
  }

  /**
   * Writes the whole state. The order of the entries may differ between nodes, so this method may
   * iterate over a hash table. This method must not change the state. Write the format of {@link
   * SnapshotOutput#applicationVersion()}, so that the previous release can load the snapshot until
   * a new version is activated.
   *
   * <p>If the node must campaign for leadership meanwhile, it aborts the snapshot by throwing from
   * {@code output}. Let that exception propagate. Write incrementally rather than once at the end,
   * so that an abort takes effect soon. Chunks of about 16 KiB work best.
   */
  void saveSnapshot(SnapshotOutput output);

  /**
   * Replaces the whole state with one that {@link #saveSnapshot} wrote, possibly on another node.
   * The current state need not be the initial one. The snapshot has the format of {@link
   * SnapshotInput#applicationVersion()}, and that version is active afterwards.
   *
   * <p>A node calls this method only when it starts, or if no peer can supply the log that it
   * lacks. Use {@code synod snapshot verify} to try it without risk.
   *
   * @throws IllegalArgumentException if the bytes are not a snapshot of this state machine.
   */
  void loadSnapshot(SnapshotInput input);

  /**
   * Returns a hash of the state that the nodes compare in addition to their own. They already hash
   * every reply, push, event, timer and failure, which reveals a divergence as soon as it affects
   * an output. Override this method to reveal it earlier.
   *
   * <p>Every node calls this method on its thread once per {@code state.hash.interval.ms}, while
   * clients wait. Maintain the hash incrementally, for example as the sum of a hash of each entry.
   * Two hashes are compared only if they were computed by code with the same {@link
   * Declaration#maxVersion()}.
   *
   * <p>The hash is also stored with each snapshot, and verified after the snapshot is loaded. A
   * node does not compare the bytes of snapshots, so without this hash an incomplete snapshot shows
   * only when it affects an output.
   *
   * @return a value that is equal on all nodes that have applied the same prefix of the log. The
   *     default is 0.
   */
  default long stateHash() {
    return 0;
  }

  /** Returns the limits and versions of this code. Every call must return an equal value. */
  default Declaration declaration() {
    return Declaration.DEFAULT;
  }

  /**
   * Creates this state machine's counters and gauges, which the node publishes beside its own
   * metrics. A node calls this method once, before it loads a snapshot or applies a command. Tools
   * such as {@code synod journal replay} do not call it, so initialise the fields with {@link
   * MetricRegistry.Counter#NONE} and {@link MetricRegistry.Gauge#NONE}. This method must not change
   * the replicated state.
   */
  default void registerMetrics(final MetricRegistry registry) {}

  /**
   * Returns the listener for the start, the role and the end of the node. A node calls this method
   * once, when it starts. By default there is none.
   */
  default Optional<Lifecycle> lifecycle() {
    return Optional.empty();
  }
}
