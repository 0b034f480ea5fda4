package io.synod.client.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HandshakeLimitTest {
  @Test
  void shouldNotLetASilentHostHoldUpTheOtherAttempts() {
    final HandshakeLimit silent = new HandshakeLimit();
    for (int i = 0; i < HandshakeLimit.MAX_HANDSHAKES; i++) {
      silent.onStarted(() -> true, () -> false, 0);
    }
    assertFalse(silent.mayStart(false, HandshakeLimit.MAX_SILENT_NS - 1));
    assertTrue(silent.mayStart(false, HandshakeLimit.MAX_SILENT_NS));
  }

  @Test
  void shouldPreferFirstConnectionsAndForgetHandshakesThatHang() {
    final HandshakeLimit limit = new HandshakeLimit();
    final long nowNs = System.nanoTime();
    final AtomicBoolean isOver = new AtomicBoolean();
    limit.onStarted(() -> false, isOver::get, nowNs);
    for (int i = 1; i < HandshakeLimit.MAX_HANDSHAKES; i++) {
      limit.onStarted(() -> false, () -> false, nowNs);
    }
    assertFalse(limit.mayStart(false, nowNs));

    isOver.set(true);
    assertTrue(limit.mayStart(false, nowNs));
    assertFalse(limit.mayStart(true, nowNs));
    assertTrue(limit.mayStart(true, nowNs + HandshakeLimit.MAX_HOLD_NS));
  }
}
