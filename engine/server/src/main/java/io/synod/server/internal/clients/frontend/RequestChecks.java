package io.synod.server.internal.clients.frontend;

import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.api.Throttle;
import io.synod.api.Throttle.Request;
import io.synod.codec.client.RejectCode;
import io.synod.server.internal.statemachine.CommandRun;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.TimeSlices;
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
  private static final String QUERY_THROTTLED =
      RejectCode.LIMIT + ": the query exceeds the rate that the application allows";

  private final DirectBuffer empty = new UnsafeBuffer(new byte[0]);
  private final Authoriser authoriser;
  private final Throttle throttle;
  private final UserCode code;
  private final TimeSlices.Slice checks;
  private final TimeSlices.Slice queries;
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
    checks = code.time().checks();
    queries = code.time().queries();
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
    if (!mayAsk()) {
      return false;
    }
    final long delayNs =
        code.delayNs(checks, throttle, Request.CONNECTION, connection.principal, empty, 0, 0);
    return delayNs == 0 ? connection.verdict.decide(null) : onThrottled(connection, delayNs);
  }

  /** Decides about the next command of a run, or returns false if it must wait. */
  boolean checkCommand(final ClientConnection connection, final CommandRun run) {
    final RequestVerdict verdict = connection.verdict;
    if (isEmpty() || verdict.isPending()) {
      return true;
    }
    if (!mayAsk()) {
      return false;
    }
    final String principal = connection.principal;
    final DirectBuffer buffer = run.buffer();
    final int offset = run.commandOffset();
    final long delayNs = delayNs(checks, Request.COMMAND, principal, buffer, offset, run.length());
    return delayNs == 0
        ? verdict.decide(
            authorise(checks, Operation.COMMAND, principal, buffer, offset, run.length()))
        : onThrottled(connection, delayNs);
  }

  /** Returns the check of a connection's queries, or null if the application has none. */
  QueryApplier.Check ofQueries(final ClientConnection connection) {
    return isEmpty()
        ? null
        : (query, offset, length) -> checkQuery(connection, query, offset, length);
  }

  private String checkQuery(
      final ClientConnection connection,
      final DirectBuffer query,
      final int offset,
      final int length) {
    final String principal = connection.principal;
    final long delayNs = delayNs(queries, Request.QUERY, principal, query, offset, length);
    if (delayNs != 0) {
      connection.pause.penalise(clock.nanoTime());
      return delayNs == UserCode.THROTTLE_FAILED ? THROTTLE_FAILED : QUERY_THROTTLED;
    }
    final String reason = authorise(queries, Operation.QUERY, principal, query, offset, length);
    return reason == null
        ? null
        : RejectCode.NOT_AUTHORISED + ": " + ControlPublisher.sanitise(reason);
  }

  /** A throttle may read the state, which belongs to another thread during a snapshot. */
  private boolean mayAsk() {
    return checks.mayCall() && (throttle == null || !isSnapshotInProgress.getAsBoolean());
  }

  private boolean onThrottled(final ClientConnection connection, final long delayNs) {
    if (delayNs == UserCode.THROTTLE_FAILED) {
      connection.pause.penalise(clock.nanoTime());
      return connection.verdict.decide(THROTTLE_FAILED);
    }
    connection.pause.holdBack(clock.nanoTime(), delayNs);
    return false;
  }

  private long delayNs(
      final TimeSlices.Slice slice,
      final Request kind,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    return throttle == null
        ? 0
        : code.delayNs(slice, throttle, kind, principal, buffer, offset, length);
  }

  private String authorise(
      final TimeSlices.Slice slice,
      final Operation operation,
      final String principal,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String reason =
        authoriser == null
            ? null
            : code.rejectionReason(slice, authoriser, operation, principal, buffer, offset, length);
    if (reason != null) {
      counts.authorisationFailures++;
    }
    return reason;
  }
}
