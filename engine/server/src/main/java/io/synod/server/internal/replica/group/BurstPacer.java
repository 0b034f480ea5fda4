package io.synod.server.internal.replica.group;

import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.statemachine.CallbackGate;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Slows a callback that sends megabytes down to the pace of its readers, so that a burst may exceed
 * the memory for backlogs. The {@link CallbackWatchdog} keeps the node alive meanwhile. A token
 * bucket bounds the waits of all callbacks together, so a client that is always too slow is evicted
 * and does not hold up the cluster.
 */
final class BurstPacer {

  /** The node earns this fraction of the time between its waits as credit for later waits. */
  private static final int CREDIT_DIVISOR = 10;

  private final CallbackGate gate;
  private final CallbackWatchdog watchdog;
  private final ClientFrontend frontend;
  private final NanoClock clock;
  private final long maxCreditNs;
  private long creditNs;
  private long lastNs;
  private long silenceNs;

  BurstPacer(
      final GroupConfig config,
      final CallbackGate gate,
      final CallbackWatchdog watchdog,
      final ClientFrontend frontend,
      final NanoClock clock) {
    this.gate = gate;
    this.watchdog = watchdog;
    this.frontend = frontend;
    this.clock = clock;
    maxCreditNs = config.callbackTimeoutNs();
    creditNs = maxCreditNs;
    lastNs = clock.nanoTime();
  }

  /** Waits on the node's thread, within a callback, until the backlogs have room again. */
  void awaitReaders(final IdleStrategy idleStrategy) {
    creditNs = Math.min(maxCreditNs, creditNs + takeElapsedNs() / CREDIT_DIVISOR);
    idleStrategy.reset();
    while (creditNs > 0 && (!gate.tryBorrow() || flushAndRelease())) {
      idleStrategy.idle();
    }
  }

  /** Returns true if the backlogs are still long, and a client reads. */
  private boolean flushAndRelease() {
    try {
      final long waitedNs = takeElapsedNs();
      creditNs -= waitedNs;
      watchdog.excuse(waitedNs);
      final boolean isStuck = frontend.isBacklogged() && frontend.flushBlocked(lastNs) == 0;
      silenceNs = isStuck ? silenceNs + waitedNs : 0;
      return frontend.isBacklogged() && silenceNs < ReplicaTimeouts.BURST_READER_SILENCE_NS;
    } finally {
      gate.release();
    }
  }

  private long takeElapsedNs() {
    final long previousNs = lastNs;
    lastNs = clock.nanoTime();
    return lastNs - previousNs;
  }
}
