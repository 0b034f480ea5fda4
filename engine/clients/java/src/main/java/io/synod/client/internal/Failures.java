package io.synod.client.internal;

import io.synod.api.ReadConsistency;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.QueryTimeoutException;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.OfferResult;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Creates the exceptions that the blocking and the asynchronous calls have in common. */
final class Failures {
  private Failures() {}

  static NotSentException notSent(final Duration timeout, final String reason) {
    return new NotSentException("not sent within " + timeout.toMillis() + " ms: " + reason, null);
  }

  /** Withdraws a timed-out command if it is still unsent, and returns its failure. */
  static RuntimeException abandon(
      final ClientCore core, final long sequence, final Duration timeout) {
    return core.withdraw(sequence)
        ? notSent(timeout, OfferResult.describe(OfferResult.BACK_PRESSURED))
        : new OutcomeUnknownException(
            sequence, "no reply within " + timeout.toMillis() + " ms" + backlog(core), null);
  }

  /**
   * Returns the failure of a replayed command that this client did not send, but that the session's
   * previous owner may have sent.
   */
  static OutcomeUnknownException notReplayed(final NotSentException reason) {
    final String advice =
        reason.getCause() instanceof SessionEndedException
            ? ""
            : "; the previous client may have sent it, so offer it again before any other"
                + " command";
    return new OutcomeUnknownException(0, reason.getMessage() + advice, reason.getCause());
  }

  /**
   * Returns the failure of a timed-out query.
   *
   * @param result the last result of offering the query, which is positive if it was accepted.
   */
  static QueryTimeoutException queryTimeout(
      final ClientCore core,
      final long result,
      final ReadConsistency consistency,
      final Duration timeout) {
    final String reason =
        result > 0 && core.isConnected()
            ? "the node could not confirm that it is up to date, or is busy"
            : describe(core, result);
    final String advice =
        consistency == ReadConsistency.STALE && !core.isConnected()
            ? "; only a readOnly client can query a node that is not the leader"
            : "";
    return new QueryTimeoutException(
        "no answer within "
            + timeout
            + ": "
            + reason
            + advice
            + backlog(core)
            + "; it is safe to retry the query",
        null);
  }

  /** Describes why a command or query was not accepted. */
  static String describe(final ClientCore core, final long result) {
    return core.isConnected()
        ? OfferResult.describe(result)
        : "no node is connected: " + core.connectionProblem();
  }

  private static String backlog(final ClientCore core) {
    return core.isBehind()
        ? "; this client's listeners are behind, so move their work to another thread"
        : "";
  }

  /** Returns the deadline of a call that starts now, by {@link System#nanoTime}. */
  static long deadlineNs(final Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    if (timeout.isZero() || timeout.isNegative()) {
      throw new IllegalArgumentException("timeout=" + timeout + " must be above 0");
    }
    return System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
  }
}
