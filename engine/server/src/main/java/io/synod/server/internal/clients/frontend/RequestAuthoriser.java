package io.synod.server.internal.clients.frontend;

import io.synod.api.Authoriser;
import io.synod.codec.client.RejectCode;
import io.synod.server.internal.replica.rsm.Callback;
import io.synod.server.internal.replica.rsm.CallbackGate;
import io.synod.server.internal.replica.rsm.CommandProposer;
import io.synod.server.internal.replica.rsm.CommandRun;
import org.agrona.DirectBuffer;

/**
 * Asks the application's {@link Authoriser}, if there is one, about each command and query. It also
 * rejects the commands that exceed a lowered limit.
 */
final class RequestAuthoriser {
  private final Authoriser authoriser;
  private final CommandProposer proposer;
  private final FrontendCounts counts;
  private final CallbackGate gate;

  private int maxCommandLength = Integer.MAX_VALUE;

  /** Creates an instance. If {@code authoriser} is null, every request is allowed. */
  RequestAuthoriser(
      final Authoriser authoriser,
      final CommandProposer proposer,
      final FrontendCounts counts,
      final CallbackGate gate) {
    this.authoriser = authoriser;
    this.proposer = proposer;
    this.counts = counts;
    this.gate = gate;
  }

  /**
   * Offers commands to the proposer. A forbidden command is replaced by a rejection, which goes
   * through the log so that it uses up the command's sequence number.
   *
   * @return false on back pressure. The rest of the run must be offered again.
   */
  boolean offerCommands(final String principal, final CommandRun run) {
    if (authoriser == null) {
      return proposer.offer(run);
    }
    return offerEach(principal, run, Quota.UNLIMITED);
  }

  /**
   * Like {@link #offerCommands}, but stops after a number of commands, and also rejects those that
   * exceed the agreed limit. If such a command was applied before the limit was lowered, its
   * rejection is a duplicate in the log, and the client gets the first reply.
   */
  boolean offerEach(final String principal, final CommandRun run, final long maxCount) {
    for (long count = 0; count < maxCount && !run.isEmpty(); count++) {
      final boolean isTooLong = run.length() > maxCommandLength;
      final String reason = isTooLong ? tooLong(run) : checkCommand(principal, run);
      if (!(reason == null ? proposer.offerNext(run) : proposer.rejectNext(run, reason))) {
        return false;
      }
      counts.authorisationFailures += reason == null || isTooLong ? 0 : 1;
    }
    return run.isEmpty();
  }

  /** Sets the agreed limit on commands, in bytes. */
  void maxCommandLength(final int length) {
    maxCommandLength = length;
  }

  /** Returns the reason why the next query of a run is forbidden, or null if it is allowed. */
  String checkQuery(final String principal, final CommandRun run) {
    final String reason =
        authoriser == null ? null : check(Authoriser.Operation.QUERY, principal, run);
    if (reason == null) {
      return null;
    }
    counts.authorisationFailures++;
    return RejectCode.NOT_AUTHORISED + ": " + ControlPublisher.sanitise(reason);
  }

  private String checkCommand(final String principal, final CommandRun run) {
    return authoriser != null ? check(Authoriser.Operation.COMMAND, principal, run) : null;
  }

  private String tooLong(final CommandRun run) {
    return RejectCode.TOO_LONG
        + ": length="
        + run.length()
        + " max.command.length="
        + maxCommandLength;
  }

  private String check(
      final Authoriser.Operation operation, final String principal, final CommandRun run) {
    final DirectBuffer request = gate.input(run.buffer(), run.commandOffset(), run.length());
    gate.enter(Callback.AUTHORISER, principal);
    try {
      return authoriser.rejectionReason(operation, principal, request, 0, run.length());
    } catch (final Exception | OutOfMemoryError | StackOverflowError e) {
      gate.onFailure("operation=" + operation + " bytes=" + run.length(), e);
      return "the node's authoriser threw " + e.getClass().getName();
    } finally {
      gate.exit();
    }
  }
}
