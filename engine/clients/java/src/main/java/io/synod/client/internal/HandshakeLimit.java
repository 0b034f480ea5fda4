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

  /** An attempt counts only this long unless the node answers, so a silent host holds up nobody. */
  static final long MAX_SILENT_NS = TimeUnit.MILLISECONDS.toNanos(25);

  /** A node that hangs after its answer, or a client that is not polled, counts this long. */
  static final long MAX_HOLD_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Handshake(BooleanSupplier isSilent, BooleanSupplier isOver, long startNs) {}

  private final List<Handshake> running = new ArrayList<>();
  private long refusedNs = System.nanoTime() - MAX_HOLD_NS;

  /** Standby connections wait until no other client has had to wait for a while. */
  synchronized boolean mayStart(final boolean isStandby, final long nowNs) {
    int count = 0;
    for (int i = running.size() - 1; i >= 0; i--) {
      final Handshake each = running.get(i);
      if (nowNs - each.startNs >= MAX_HOLD_NS || each.isOver.getAsBoolean()) {
        running.remove(i);
      } else if (nowNs - each.startNs < MAX_SILENT_NS || !each.isSilent.getAsBoolean()) {
        count++;
      }
    }
    if (isStandby) {
      return count < MAX_HANDSHAKES / 4 && nowNs - refusedNs >= MAX_HOLD_NS;
    }
    if (count >= MAX_HANDSHAKES) {
      refusedNs = nowNs;
    }
    return count < MAX_HANDSHAKES;
  }

  /** Counts a handshake. Other threads ask for its state, and a stale answer is harmless. */
  synchronized void onStarted(
      final BooleanSupplier isSilent, final BooleanSupplier isOver, final long nowNs) {
    running.add(new Handshake(isSilent, isOver, nowNs));
  }
}
