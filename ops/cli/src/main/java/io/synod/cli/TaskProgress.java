package io.synod.cli;

import java.util.concurrent.TimeUnit;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows the progress of a task: a bar on a terminal, and otherwise one line every 30 seconds. */
public final class TaskProgress implements AutoCloseable {
  private static final int UPDATE_MS = 200;
  private static final long MIB = 1024 * 1024;
  private static final long LINE_NS = TimeUnit.SECONDS.toNanos(30);

  private final ProgressBar bar;
  private final String task;
  private final long total;
  private long lastTimestampNs = System.nanoTime();

  /** Starts a task that is measured in bytes. Its name should be one word. */
  public TaskProgress(final String task, final long totalBytes) {
    this(task, totalBytes, " MiB", MIB);
  }

  private TaskProgress(
      final String task, final long total, final String unit, final long unitSize) {
    this.task = task;
    this.total = total;
    final int columns = Terminal.columns();
    bar =
        columns == 0
            ? null
            : new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(total)
                .setUnit(unit, unitSize)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(UPDATE_MS)
                .setConsumer(new ConsoleProgressBarConsumer(System.err, columns))
                .clearDisplayOnFinish()
                .build();
  }

  /** Starts a task that is measured in steps. */
  public static TaskProgress ofSteps(final String task, final long total) {
    return new TaskProgress(task, total, "", 1);
  }

  /** Sets the number of bytes or steps that are done. */
  public void to(final long done) {
    if (bar != null) {
      bar.stepTo(done);
    } else if (total > 0 && System.nanoTime() - lastTimestampNs >= LINE_NS) {
      lastTimestampNs = System.nanoTime();
      System.err.println(task + ": " + 100 * done / total + "%");
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
    }
  }
}
