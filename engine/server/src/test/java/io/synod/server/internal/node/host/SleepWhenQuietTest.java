package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Test;

class SleepWhenQuietTest {
  private final List<String> waits = new ArrayList<>();
  private long progress;
  private long nowNs;

  @Test
  void shouldSleepThroughHeartbeatsAndWakeForProgress() {
    final IdleStrategy idle =
        new SleepWhenQuiet(recording("awake"), recording("asleep"), () -> progress, () -> nowNs);
    idle.idle(0);
    nowNs += SleepWhenQuiet.QUIET_NS;
    idle.idle(1);
    idle.idle(0);
    progress++;
    idle.idle(0);
    nowNs += SleepWhenQuiet.QUIET_NS - 1;
    idle.idle(0);
    nowNs++;
    idle.idle(0);
    assertEquals(List.of("awake", "asleep", "awake", "awake", "asleep"), waits);
  }

  private IdleStrategy recording(final String name) {
    return new IdleStrategy() {
      @Override
      public void idle(final int workCount) {
        throw new AssertionError("the work count was already considered");
      }

      @Override
      public void idle() {
        waits.add(name);
      }

      @Override
      public void reset() {}
    };
  }
}
