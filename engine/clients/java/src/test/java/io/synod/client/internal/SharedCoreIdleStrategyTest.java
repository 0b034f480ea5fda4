package io.synod.client.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SharedCoreIdleStrategyTest {
  private static final Path STATUS = Path.of("/proc/thread-self/status");
  private static final String SLEEPS = "voluntary_ctxt_switches:";
  private static final int IDLE_CYCLES = 10_000;

  private final SharedCoreIdleStrategy idle = new SharedCoreIdleStrategy();

  /** A yield alone does not give way to a process that was started in another terminal. */
  @Test
  void shouldSleepOccasionallyWhenIdle() throws IOException {
    assumeTrue(Files.exists(STATUS));
    final long before = sleeps();
    for (int i = 0; i < IDLE_CYCLES; i++) {
      idle.idle(0);
    }
    final long sleeps = sleeps() - before;

    assertTrue(sleeps >= IDLE_CYCLES / 100, "sleeps=" + sleeps);
    assertTrue(sleeps <= IDLE_CYCLES / 20, "sleeps=" + sleeps);
  }

  @Test
  void shouldSleepRarelyWhenAlwaysBusy() throws IOException {
    assumeTrue(Files.exists(STATUS));
    final long before = sleeps();
    for (int i = 0; i < IDLE_CYCLES; i++) {
      idle.idle(1);
    }

    final long sleeps = sleeps() - before;

    assertTrue(sleeps >= IDLE_CYCLES / 2000, "sleeps=" + sleeps);
    assertTrue(sleeps < IDLE_CYCLES / 100, "sleeps=" + sleeps);
  }

  @Test
  void shouldSleepRarelyWhenResponsesArriveQuickly() throws IOException {
    assumeTrue(Files.exists(STATUS));
    final long before = sleeps();
    for (int i = 0; i < IDLE_CYCLES; i++) {
      idle.idle(i % 8 == 0 ? 1 : 0);
    }

    final long sleeps = sleeps() - before;

    assertTrue(sleeps >= IDLE_CYCLES / 4000, "sleeps=" + sleeps);
    assertTrue(sleeps < IDLE_CYCLES / 100, "sleeps=" + sleeps);
  }

  private static long sleeps() throws IOException {
    return Files.readAllLines(STATUS).stream()
        .filter(line -> line.startsWith(SLEEPS))
        .mapToLong(line -> Long.parseLong(line.substring(SLEEPS.length()).strip()))
        .findFirst()
        .orElseThrow();
  }
}
