package io.synod.bench.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.warmup.internal.CompilerActivity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final long NEVER = 120_000;

  private long nowMs;

  @Test
  void shouldReportTheShareOfACoreThatTheCompilersDemanded() {
    final long[] compilingNs = {7_000_000_000L};
    final WarmUpDetector compilers = new WarmUpDetector(() -> compilingNs[0]);
    compilingNs[0] += 750_000_000;
    assertEquals(0.25, compilers.busyShare(3_000), 1e-9);
  }

  @Test
  void shouldEndSoonAfterTheCompilersDo() {
    final long endMs = end(ms -> Math.min(ms, 30_000) / 2 + ms / 100);
    assertTrue(endMs > 30_000 && endMs < 35_000, "endMs=" + endMs);
  }

  @Test
  void shouldNotEndAfterOneIdleSecondLateInTheWarmUp() {
    assertEquals(NEVER, end(ms -> Math.min(ms, 25_000) + Math.max(0, ms - 26_000)));
  }

  @Test
  void shouldNotMistakeAnExitedCompilerThreadForIdleness() {
    assertEquals(NEVER, end(ms -> ms < 10_000 ? ms : ms - 5_000));
  }

  @Test
  void shouldNeverEndEarlyIfCompilerTimeIsUnknown() {
    assertEquals(NEVER, end(ms -> 0));
  }

  @Test
  void shouldSeeTheCompilersOfThisJvm() {
    assertEquals(
        Files.exists(Path.of("/proc/self/schedstat")),
        CompilerActivity.busyNs(ProcessHandle.current().pid()) > 0);
    assertEquals(0, CompilerActivity.busyNs(Long.MAX_VALUE));
  }

  private long end(final LongUnaryOperator compilingMs) {
    final WarmUpDetector warmUp =
        new WarmUpDetector(() -> TimeUnit.MILLISECONDS.toNanos(compilingMs.applyAsLong(nowMs)));
    while (nowMs < NEVER && !warmUp.isOver(nowMs)) {
      nowMs += 100;
    }
    return nowMs;
  }
}
