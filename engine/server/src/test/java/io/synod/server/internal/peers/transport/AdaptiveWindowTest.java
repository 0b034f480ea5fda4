package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.driver.CongestionControl;
import org.junit.jupiter.api.Test;

class AdaptiveWindowTest {
  private static final int MTU = 1_000;
  private static final int MAX_LENGTH = 128_000;

  private final AdaptiveWindow window = new AdaptiveWindow(MTU, MAX_LENGTH);

  @Test
  void shouldDoubleUpToTheLimitWhileNothingIsLost() {
    assertEquals(16_000, window.initialWindowLength());
    assertEquals(32_000, receive(16_000, false));
    assertEquals(64_000, receive(32_000, false));
    assertEquals(MAX_LENGTH, receive(64_000, false));
    assertEquals(MAX_LENGTH, receive(MAX_LENGTH, false));
  }

  @Test
  void shouldHalveAtAGapAndThenGrowSlowly() {
    receive(16_000, false);
    receive(32_000, false);

    assertEquals(32_000, receive(0, true));
    assertEquals(34_000, receive(32_000, false));
  }

  @Test
  void shouldNeitherGrowWhileIdleNorShrinkBelowItsMinimum() {
    assertEquals(16_000, receive(0, false));
    assertEquals(16_000, receive(0, true));
  }

  private int receive(final int bytes, final boolean isNewGap) {
    return CongestionControl.receiverWindowLength(
        window.onTrackRebuild(0, 0, 0, bytes, 0, bytes, isNewGap));
  }
}
