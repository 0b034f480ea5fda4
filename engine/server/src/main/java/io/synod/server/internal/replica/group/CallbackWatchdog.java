package io.synod.server.internal.replica.group;

import io.synod.paxos.Replica;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.statemachine.CallbackGate;
import io.synod.server.internal.statemachine.ServiceTimeouts;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps a node alive in the eyes of its peers and clients while slow callbacks hold up its duty
 * cycle. An election would not help, because the next leader would run the same command or be sent
 * the same query. A single callback that exceeds {@code callback.timeout.ms} counts as hung, and
 * the node then falls silent.
 *
 * <p>One thread other than the node's calls {@link #check} every few milliseconds.
 */
public final class CallbackWatchdog {

  /** Each client costs a system call, so they hear less often than the peers. */
  private static final long CLIENT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** A longer time between two checks is a pause of the process, and not the callback's fault. */
  private static final long MAX_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The node's host. Its methods are called while the watchdog has borrowed the engine. */
  public interface Host {
    /** Sends the queued messages to the peers, and keeps the transport alive. */
    void serveTransport(long nowNs);

    /** Reports that the node makes progress, although its duty cycle is late. */
    default void onNewCallback(final long nowNs) {}

    /** Returns the stack of the node's thread. */
    StackTraceElement[] stackTrace();
  }

  private final CallbackGate gate;
  private final Replica replica;
  private final ClientFrontend frontend;
  private final ErrorLogger logger;
  private final long slowNs;
  private final long timeoutNs;
  private long call;
  private long checkedNs;
  private long ageNs;
  private long clientsToldNs;

  CallbackWatchdog(
      final GroupConfig config,
      final CallbackGate gate,
      final Replica replica,
      final ClientFrontend frontend,
      final ErrorLogger logger) {
    this.gate = gate;
    this.replica = replica;
    this.frontend = frontend;
    this.logger = logger;
    slowNs = Math.min(ServiceTimeouts.SLOW_CALL_NS, config.replica().heartbeatIntervalNs());
    timeoutNs = config.callbackTimeoutNs();
  }

  /**
   * Sends the keep-alives if the duty cycle is late and a callback is running.
   *
   * @param stalledNs the time since the duty cycle began.
   */
  public void check(final long nowNs, final long stalledNs, final Host host) {
    if (stalledNs < slowNs || !gate.tryBorrow()) {
      return;
    }
    try {
      measure(nowNs, host);
      if (ageNs < timeoutNs) {
        keepAlive(nowNs);
      }
      host.serveTransport(nowNs);
    } finally {
      gate.release();
    }
  }

  /**
   * Does not count a wait against the current callback. The caller must have borrowed the engine.
   */
  void excuse(final long waitedNs) {
    checkedNs += waitedNs;
  }

  private void measure(final long nowNs, final Host host) {
    final long previousAgeNs = ageNs;
    if (call == gate.calls()) {
      ageNs += Math.min(nowNs - checkedNs, MAX_INTERVAL_NS);
    } else {
      ageNs = 0;
      call = gate.calls();
      host.onNewCallback(nowNs);
    }
    checkedNs = nowNs;
    if (previousAgeNs < timeoutNs && ageNs >= timeoutNs) {
      logStack("exceeded callback.timeout.ms and counts as hung: it has spent ", host);
    } else if (previousAgeNs < ReplicaTimeouts.CALLBACK_TRACE_NS
        && ageNs >= ReplicaTimeouts.CALLBACK_TRACE_NS) {
      logStack("keeps its clients waiting: it has spent ", host);
    }
  }

  private void keepAlive(final long nowNs) {
    replica.keepAlive();
    if (Math.abs(nowNs - clientsToldNs) >= CLIENT_INTERVAL_NS) {
      clientsToldNs = nowNs;
      frontend.keepAlive(nowNs);
    }
  }

  private void logStack(final String prefix, final Host host) {
    final Throwable stack = new TimeoutException("the stack of the node's thread");
    stack.setStackTrace(host.stackTrace());
    logger.onError(
        prefix
            + TimeUnit.NANOSECONDS.toMillis(ageNs)
            + " ms in "
            + gate.callback().describe(gate.principal()),
        stack);
  }
}
