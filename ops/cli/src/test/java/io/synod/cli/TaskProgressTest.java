package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.Await;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class TaskProgressTest {
  @Test
  void shouldPrintLinesAboveTheBarAndLeaveOnlyThose() {
    try (FakeTerminal terminal = new FakeTerminal()) {
      final LineBuffer out =
          new LineBuffer(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
      try (TaskProgress progress = TaskProgress.onTerminal("reading", 100)) {
        progress.to(1);
        Await.await("the bar", () -> terminal.tasks().contains("reading"));
        out.text().append("a line\n");
        assertTrue(out.flushIfFull());
      }
      assertEquals("a line\n", terminal.screen());
    }
  }

  @Test
  void shouldShowABarWhileTheOutputGoesToAFile() {
    System.setProperty("synod.columns", "80");
    try (FakeTerminal terminal = new FakeTerminal()) {
      System.clearProperty("synod.terminal");
      try (TaskProgress progress = TaskProgress.onTerminal("reading", 100)) {
        progress.to(1);
        Await.await("the bar", () -> terminal.tasks().contains("reading"));
      }
      assertEquals("", terminal.screen());
    } finally {
      System.clearProperty("synod.columns");
    }
  }

  @Test
  void shouldKeepAnInterruptWhenABarCloses() {
    try (FakeTerminal terminal = new FakeTerminal()) {
      TaskProgress.during(
          "waiting",
          () -> {
            Thread.currentThread().interrupt();
            return 0;
          });
      assertTrue(Thread.interrupted());
      assertEquals("", terminal.screen());
    }
  }
}
