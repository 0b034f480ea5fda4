package io.synod.server.internal.clients.frontend;

import io.synod.api.Throttle;
import io.synod.api.Throttle.Request;
import io.synod.server.internal.replica.rsm.Callback;
import io.synod.server.internal.replica.rsm.CallbackGate;
import io.synod.server.internal.replica.rsm.CommandRun;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/** Asks the application's {@link Throttle}, if there is one, about each request. */
final class RequestThrottle {
  private final DirectBuffer empty = new UnsafeBuffer(new byte[0]);
  private final CommandRun ahead = new CommandRun();
  private final Throttle throttle;
  private final CallbackGate gate;
  private final NanoClock clock;

  /** Creates an instance. If {@code throttle} is null, every request passes. */
  RequestThrottle(final Throttle throttle, final CallbackGate gate, final NanoClock clock) {
    this.throttle = throttle;
    this.gate = gate;
    this.clock = clock;
  }

  /** Returns true if a Connect message may pass. Otherwise the connection is held back. */
  boolean admitsConnect(final ClientConnection connection) {
    return throttle == null || passes(connection, Request.CONNECTION, empty, 0, 0);
  }

  /** Returns true if the next query of a run may pass. A rejection costs its connection time. */
  boolean admitsQuery(final ClientConnection connection, final CommandRun run) {
    if (throttle == null || run.sequence() == connection.passedQuery) {
      return true;
    } else if (!passes(
        connection, Request.QUERY, run.buffer(), run.commandOffset(), run.length())) {
      connection.penalise(clock.nanoTime());
      return false;
    }
    connection.passedQuery = run.sequence();
    return true;
  }

  /**
   * Returns the number of commands of a run that may pass, and holds the connection back after
   * them. The result is {@link Quota#UNLIMITED} if all may pass.
   */
  long allowance(final ClientConnection connection, final CommandRun run) {
    if (throttle == null) {
      return Quota.UNLIMITED;
    }
    ahead.wrapRest(run);
    for (long count = 0; !ahead.isEmpty(); count++, ahead.advance()) {
      if (count == connection.passedCommands) {
        if (!passes(
            connection, Request.COMMAND, ahead.buffer(), ahead.commandOffset(), ahead.length())) {
          return count;
        }
        connection.passedCommands++;
      }
    }
    return Quota.UNLIMITED;
  }

  private boolean passes(
      final ClientConnection connection,
      final Request kind,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final long nowNs = clock.nanoTime();
    final DirectBuffer request = gate.input(buffer, offset, length);
    long delayNs = 0;
    gate.enter(Callback.THROTTLE, connection.principal);
    try {
      delayNs = throttle.delayNs(kind, connection.principal, nowNs, request, 0, length);
    } catch (final Exception | OutOfMemoryError | StackOverflowError e) {
      gate.onFailure("request=" + kind + " bytes=" + length, e);
    } finally {
      gate.exit();
    }
    if (delayNs > 0 && kind != Request.QUERY) {
      connection.holdBack(nowNs, delayNs);
    }
    return delayNs <= 0;
  }
}
