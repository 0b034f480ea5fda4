package io.synod.server.internal.clients.frontend;

import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.api.Throttle;
import io.synod.api.Throttle.Request;
import io.synod.codec.client.RejectCode;
import io.synod.server.internal.statemachine.CommandRun;
import io.synod.server.internal.statemachine.UserCode;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Asks the application's {@link Throttle} and {@link Authoriser}, if it has them, about each
 * request.
 */
final class RequestChecks {
  private static final String THROTTLE_FAILED = "the node's throttle has failed; see its log";

  private final DirectBuffer empty = new UnsafeBuffer(new byte[0]);
  private final Authoriser authoriser;
  private final Throttle throttle;
  private final UserCode code;
  private final BooleanSupplier isSnapshotInProgress;
  private final NanoClock clock;
  private final FrontendCounts counts;

  RequestChecks(
      final FrontendSettings settings,
      final UserCode code,
      final BooleanSupplier isSnapshotInProgress,
      final NanoClock clock,
      final FrontendCounts counts) {
    authoriser = settings.authoriser();
    throttle = settings.throttle();
    this.code = code;
    this.isSnapshotInProgress = isSnapshotInProgress;
    this.clock = clock;
    this.counts = counts;
  }

  /** Returns true if the application allows every request. */
  boolean isEmpty() {
    return authoriser == null && throttle == null;
  }

  /** Decides about a Connect message, or returns false if it must wait. */
  boolean checkConnect(final ClientConnection connection) {
    // A reader must be able to learn that the node is busy with a snapshot.
    if (throttle == null || isSnapshotInProgress.getAsBoolean()) {
      return connection.verdict.decide(null);
    }
    if (!mayAsk(connection)) {
      return false;
    }
    final long delayNs =
        code.delayNs(
            connection.verdict.party,
            throttle,
            Request.CONNECTION,
            connection.principal,
            empty,
            0,
            0);
    return delayNs == 0
        ? connection.verdict.decide(null)
        : onThrottled(connection, Request.CONNECTION, delayNs);
  }

  /** Decides about the next command or query of a run, or returns false if it must wait. */
  boolean check(final ClientConnection connection, final Request kind, final CommandRun run) {
    final RequestVerdict verdict = connection.verdict;
    if (isEmpty() || verdict.isPending()) {
      return true;
    }
    if (!mayAsk(connection)) {
      return false;
    }
    final long delayNs =
        throttle == null
            ? 0
            : code.delayNs(
                verdict.party,
                throttle,
                kind,
                connection.principal,
                run.buffer(),
                run.commandOffset(),
                run.length());
    if (delayNs != 0) {
      return onThrottled(connection, kind, delayNs);
    }
    return verdict.decide(authoriser == null ? null : authorise(connection, kind, run));
  }

  /** A throttle may read the state, which belongs to another thread during a snapshot. */
  private boolean mayAsk(final ClientConnection connection) {
    return !code.time().isSliceOver()
        && code.time().mayCall(connection.verdict.party)
        && (throttle == null || !isSnapshotInProgress.getAsBoolean());
  }

  private boolean onThrottled(
      final ClientConnection connection, final Request kind, final long delayNs) {
    if (delayNs > 0 && kind != Request.QUERY) {
      connection.pause.holdBack(clock.nanoTime(), delayNs);
      return false;
    }
    connection.pause.penalise(clock.nanoTime());
    return connection.verdict.decide(
        delayNs == UserCode.THROTTLE_FAILED
            ? THROTTLE_FAILED
            : RejectCode.LIMIT + ": the query exceeds the rate that the application allows");
  }

  private String authorise(
      final ClientConnection connection, final Request kind, final CommandRun run) {
    final Operation operation = kind == Request.QUERY ? Operation.QUERY : Operation.COMMAND;
    final String reason =
        code.rejectionReason(
            connection.verdict.party,
            authoriser,
            operation,
            connection.principal,
            run.buffer(),
            run.commandOffset(),
            run.length());
    if (reason == null) {
      return null;
    }
    counts.authorisationFailures++;
    return kind == Request.QUERY
        ? RejectCode.NOT_AUTHORISED + ": " + ControlPublisher.sanitise(reason)
        : reason;
  }
}
