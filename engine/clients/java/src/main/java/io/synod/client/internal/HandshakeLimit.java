package io.synod.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits the TLS handshakes that the clients of a process perform at once. A thread that polls a
 * thousand clients would otherwise interleave their handshakes until all of them time out. This
 * class is thread-safe.
 */
final class HandshakeLimit {
  static final HandshakeLimit PROCESS = new HandshakeLimit();
  static final int MAX_HANDSHAKES = 16;

  /** A node that does not answer, or a client that is not polled, delays the others this long. */
  static final long MAX_HOLD_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Handshake(BooleanSupplier isOver, long startNs) {}

  private final List<Handshake> running = new ArrayList<>();
  private long refusedNs = System.nanoTime() - MAX_HOLD_NS;

  /** Standby connections wait until no other client has had to wait for a while. */
  synchronized boolean mayStart(final boolean isStandby, final long nowNs) {
    for (int i = running.size() - 1; i >= 0; i--) {
      if (nowNs - running.get(i).startNs >= MAX_HOLD_NS || running.get(i).isOver.getAsBoolean()) {
        running.remove(i);
      }
    }
    if (isStandby) {
      return running.size() < MAX_HANDSHAKES / 4 && nowNs - refusedNs >= MAX_HOLD_NS;
    }
    if (running.size() >= MAX_HANDSHAKES) {
      refusedNs = nowNs;
    }
    return running.size() < MAX_HANDSHAKES;
  }

  /** Counts a handshake. Other threads ask whether it is over, and a stale answer is harmless. */
  synchronized void onStarted(final BooleanSupplier isOver, final long nowNs) {
    running.add(new Handshake(isOver, nowNs));
  }
}
