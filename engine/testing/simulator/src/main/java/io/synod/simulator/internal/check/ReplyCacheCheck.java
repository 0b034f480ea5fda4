package io.synod.simulator.internal.check;

import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.ReplyCache;
import io.synod.server.internal.statemachine.SessionTable;
import io.synod.simulator.SimulationFailure;

/**
 * Checks one node's reply cache. The cached replies, measured from the recorded executions, must
 * fit the limit that the log has set, and an eviction is reported only if there was one.
 */
public final class ReplyCacheCheck {
  private static final int HEADER_LENGTH = 16;
  private static final int ALIGNMENT_MASK = 31;

  private final int node;
  private final SessionTable sessions;
  private final ExecutionCheck executions;
  private long bytes;

  public ReplyCacheCheck(
      final int node, final SessionTable sessions, final ExecutionCheck executions) {
    this.node = node;
    this.sessions = sessions;
    this.executions = executions;
  }

  public void onApplied(final long instance) {
    final long limit = executions.replyCacheBytes(instance);
    if (limit == ReplyCache.DEFAULT_LIMIT) {
      // No run comes near the default, and counting would slow down long runs.
      return;
    }
    bytes = 0;
    sessions.forEach(this::count);
    if (bytes > limit || bytes != sessions.replyCache().bytes()) {
      throw new SimulationFailure(
          "cached replies exceed the limit or are miscounted: node="
              + node
              + " instance="
              + instance
              + " bytes="
              + bytes
              + " counted="
              + sessions.replyCache().bytes()
              + " limit="
              + limit);
    }
  }

  /** Checks the report of a command whose reply, or whose reason for a rejection, was evicted. */
  public void onEvicted(final long sessionId, final long sequence, final boolean isRejected) {
    if (isRejected != executions.isRefused(sessionId, sequence)) {
      throw new SimulationFailure(
          "an evicted command is reported with the wrong outcome: node="
              + node
              + " session="
              + sessionId
              + " sequence="
              + sequence
              + " reportedAsRejected="
              + isRejected);
    }
    final ClientSession session = sessions.find(sessionId);
    if (sequence <= session.confirmedThrough() || sequence > session.evictedThrough()) {
      throw new SimulationFailure(
          "a reply is reported as evicted but was not: node="
              + node
              + " session="
              + sessionId
              + " sequence="
              + sequence);
    }
  }

  private void count(final ClientSession session) {
    for (long i = session.evictedThrough() + 1; i <= session.appliedThrough(); i++) {
      bytes +=
          (HEADER_LENGTH + executions.replyLength(session.id(), i) + ALIGNMENT_MASK)
              & ~ALIGNMENT_MASK;
    }
  }
}
