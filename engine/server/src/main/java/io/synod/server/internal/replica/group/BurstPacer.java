package io.synod.server.internal.replica.group;

import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.replica.rsm.CallbackGate;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Slows a callback that sends megabytes down to the pace of its readers, so that a burst may exceed
 * the memory for backlogs. The wait is part of the callback, and the {@link CallbackWatchdog} keeps
 * the node alive meanwhile. It ends if nobody reads, and long before the callback counts as hung.
 */
final class BurstPacer {
  private static final long MAX_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

  private final CallbackGate gate;
  private final ClientFrontend frontend;
  private final NanoClock clock;
  private final long maxWaitNs;
  private long call;
  private long startNs;
  private long progressNs;

  BurstPacer(
      final GroupConfig config,
      final CallbackGate gate,
      final ClientFrontend frontend,
      final NanoClock clock) {
    this.gate = gate;
    this.frontend = frontend;
    this.clock = clock;
    maxWaitNs = config.callbackTimeoutNs() / 2;
  }

  /** Waits on the node's thread, within a callback, until the backlogs have room again. */
  void awaitReaders(final IdleStrategy idleStrategy) {
    if (call != gate.calls()) {
      call = gate.calls();
      startNs = clock.nanoTime();
      progressNs = startNs;
    }
    while (!gate.tryBorrow() || flushAndRelease(clock.nanoTime())) {
      idleStrategy.idle();
    }
  }

  /** Returns true if the callback should wait longer. */
  private boolean flushAndRelease(final long nowNs) {
    try {
      if (!frontend.isBacklogged() || frontend.flushBlocked(nowNs) > 0) {
        progressNs = nowNs;
      }
      return frontend.isBacklogged()
          && nowNs - progressNs < MAX_SILENCE_NS
          && nowNs - startNs < maxWaitNs;
    } finally {
      gate.release();
    }
  }
}
