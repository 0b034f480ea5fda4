package io.synod.client.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HandshakeLimitTest {
  @Test
  void shouldPreferFirstConnectionsAndForgetHandshakesThatHang() {
    final HandshakeLimit limit = new HandshakeLimit();
    final long nowNs = System.nanoTime();
    final AtomicBoolean isOver = new AtomicBoolean();
    limit.onStarted(isOver::get, nowNs);
    for (int i = 1; i < HandshakeLimit.MAX_HANDSHAKES; i++) {
      limit.onStarted(() -> false, nowNs);
    }
    assertFalse(limit.mayStart(false, nowNs));

    isOver.set(true);
    assertTrue(limit.mayStart(false, nowNs));
    assertFalse(limit.mayStart(true, nowNs));
    assertTrue(limit.mayStart(true, nowNs + HandshakeLimit.MAX_HOLD_NS));
  }
}
