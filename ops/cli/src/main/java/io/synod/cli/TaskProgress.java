package io.synod.cli;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;
import me.tongfei.progressbar.ProgressBarStyle;

/** Shows the progress of a task: a bar on a terminal, and otherwise one line every 30 seconds. */
public final class TaskProgress implements AutoCloseable {
  private static final int UPDATE_MS = 200;
  private static final long MIB = 1024 * 1024;
  private static final long LINE_NS = TimeUnit.SECONDS.toNanos(30);

  /**
   * The bars of the running tasks, innermost first. They share one line, which this lock guards.
   */
  private static final Deque<Display> DISPLAYS = new ArrayDeque<>();

  private static boolean isBarShown;

  private final Display display;
  private final ProgressBar bar;
  private final String task;
  private final long total;
  private final boolean printsLines;
  private long lastTimestampNs = System.nanoTime();

  /** Starts a task that is measured in bytes. Its name should be one word. */
  public TaskProgress(final String task, final long totalBytes) {
    this(task, totalBytes, " MiB", MIB, true);
  }

  private TaskProgress(
      final String task,
      final long total,
      final String unit,
      final long unitSize,
      final boolean printsLines) {
    this.printsLines = printsLines;
    this.task = task;
    this.total = total;
    final int columns = Terminal.progressColumns();
    display = columns == 0 ? null : Display.open(columns);
    bar =
        display == null
            ? null
            : new ProgressBarBuilder()
                .setTaskName(task)
                .setInitialMax(total)
                .setUnit(unit, unitSize)
                .setStyle(ProgressBarStyle.ASCII)
                .setUpdateIntervalMillis(UPDATE_MS)
                .continuousUpdate()
                .setConsumer(display)
                .build();
  }

  /** Starts a task that is measured in steps. */
  public static TaskProgress ofSteps(final String task, final long total) {
    return new TaskProgress(task, total, "", 1, true);
  }

  /** Starts a task that is measured in bytes, and that prints nothing without a terminal. */
  public static TaskProgress onTerminal(final String task, final long totalBytes) {
    return new TaskProgress(task, totalBytes, " MiB", MIB, false);
  }

  /** Runs work that cannot be measured. A terminal shows its name and the elapsed time. */
  @SuppressWarnings("try") // The bar updates itself.
  public static <T> T during(final String task, final Supplier<T> work) {
    try (TaskProgress progress = ofSteps(task, -1)) {
      return work.get();
    }
  }

  /** Erases the bar, and runs an action that prints whole lines. The bar reappears below them. */
  static void printAbove(final Runnable print) {
    synchronized (DISPLAYS) {
      if (Terminal.columns() > 0) {
        erase();
      }
      print.run();
    }
  }

  private static void erase() {
    if (isBarShown) {
      isBarShown = false;
      System.err.print("\r\033[K");
      System.err.flush();
    }
  }

  /** Sets the number of bytes or steps that are done. */
  public void to(final long done) {
    if (bar != null) {
      bar.stepTo(done);
    } else if (printsLines && total > 0 && System.nanoTime() - lastTimestampNs >= LINE_NS) {
      lastTimestampNs = System.nanoTime();
      System.err.println(task + ": " + 100 * done / total + "%");
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      // The library would swallow the interrupt with which Ctrl-C ends a command.
      final boolean isInterrupted = Thread.interrupted();
      bar.close();
      // The library leaves the display open if the task ends before its bar was drawn.
      display.close();
      if (isInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Draws a task's bar unless an inner task is running, and leaves nothing on the screen. */
  private static final class Display extends ConsoleProgressBarConsumer {
    private Display(final int columns) {
      super(System.err, columns);
    }

    static Display open(final int columns) {
      final Display display = new Display(columns);
      synchronized (DISPLAYS) {
        DISPLAYS.push(display);
      }
      return display;
    }

    @Override
    public void accept(final String text) {
      synchronized (DISPLAYS) {
        if (equals(DISPLAYS.peek())) {
          isBarShown = true;
          super.accept(text);
        }
      }
    }

    @Override
    public void close() {
      synchronized (DISPLAYS) {
        DISPLAYS.remove(this);
        erase();
      }
    }
  }
}
