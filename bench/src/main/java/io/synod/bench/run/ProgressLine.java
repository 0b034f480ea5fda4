package io.synod.bench.run;

import io.synod.cli.Durations;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * Shows the progress of a run. A terminal gets one line that is updated in place. A pipe gets one
 * line per second, or only the name of the phase if there is one. The figures cover the time since
 * the previous update.
 *
 * <p>This class writes plain characters and does not change the terminal's mode, because a library
 * that takes over the terminal also intercepts Ctrl-C.
 */
public final class ProgressLine implements AutoCloseable {
  private static final long INTERVAL_MS = 1_000;
  private static final String CLEAR = "\r\u001b[K";
  private static final String BLOCKS = " ▏▎▍▌▋▊▉█";
  private static final int PARTS = BLOCKS.length() - 1;
  private static final int MAX_BAR = 40;

  /**
   * The columns reserved for the leader and the figures, so that the bar keeps a constant width.
   */
  private static final int MAX_TEXT_LENGTH = 64;

  /** The columns reserved for the name of a phase, and for the figures that follow its bar. */
  private static final int PHASE_LENGTH = 24;

  private static final int PHASE_TEXT_LENGTH = 36;

  private final PrintWriter out;
  private final String phase;
  private final long totalMs;
  private final int columns;
  private final Histogram latencies = new Histogram(3);
  private final List<Second> seconds = new ArrayList<>();
  private String results = "";
  private long resultsMs;

  /**
   * The figures of one second of the run. The last interval may be shorter. The latencies are in
   * microseconds, and are null if there was no reply.
   *
   * @param endSeconds the end of the interval, measured from the start of the run.
   */
  public record Second(
      double endSeconds,
      String leader,
      double commandsPerSecond,
      Double p50Us,
      Double p99Us,
      Double maxUs) {
    private String describe() {
      return String.format(
          Locale.ROOT,
          "%,d/s  p50 %s  p99 %s  max %s",
          Math.round(commandsPerSecond),
          latency(p50Us),
          latency(p99Us),
          latency(maxUs));
    }

    private String describeBriefly() {
      return String.format(
          Locale.ROOT, "%,d/s  p50 %s", Math.round(commandsPerSecond), latency(p50Us));
    }

    private static String latency(final Double us) {
      return us == null ? "-" : Durations.format(us);
    }
  }

  /**
   * Creates a line that remains on the screen after the run.
   *
   * @param columns the width of the terminal, or 0 if the output is not a terminal.
   */
  public ProgressLine(final PrintWriter out, final long totalMs, final int columns) {
    this(out, null, totalMs, columns);
  }

  private ProgressLine(
      final PrintWriter out, final String phase, final long totalMs, final int columns) {
    this.out = out;
    this.phase = phase;
    this.totalMs = totalMs;
    this.columns = columns;
  }

  /**
   * Creates the line of one phase of a longer run. A terminal erases it on close, so that the next
   * phase reuses the same line. A pipe only gets the name of the phase.
   */
  static ProgressLine ofPhase(
      final PrintWriter out, final String phase, final long totalMs, final int columns) {
    if (columns == 0) {
      out.println(phase + " ...");
    }
    return new ProgressLine(out, phase, totalMs, columns);
  }

  /**
   * Adds a sample, and updates the output if an update is due.
   *
   * @param sample the latencies since the previous call, in nanoseconds.
   */
  public void show(final long elapsedMs, final String leader, final Histogram sample) {
    latencies.add(sample);
    final boolean isEnd = elapsedMs >= totalMs;
    final boolean isDue = isEnd || elapsedMs / INTERVAL_MS > resultsMs / INTERVAL_MS;
    if (isDue) {
      final Second last = second(elapsedMs, leader);
      seconds.add(last);
      results = phase == null ? last.describe() : last.describeBriefly();
      resultsMs = elapsedMs;
      latencies.reset();
    }
    // Round up only at the end, so that no second is printed twice.
    final double time = isEnd ? Math.ceil(totalMs / 1e3) : Math.floor(elapsedMs / 1e3);
    final String name = phase == null ? "" : String.format("%-" + PHASE_LENGTH + "s", phase);
    final String begin = name + String.format(Locale.ROOT, "%3.0f s ", time);
    if (columns > 0) {
      final String text = leader + "  " + results;
      final int textLength = phase == null ? MAX_TEXT_LENGTH : PHASE_TEXT_LENGTH;
      final int barWidth = Math.min(MAX_BAR, columns - 1 - begin.length() - 1 - textLength);
      final String line = begin + (barWidth > 0 ? bar(elapsedMs, barWidth) + ' ' : "") + text;
      out.print(CLEAR + line.substring(0, Math.min(line.length(), columns - 1)));
      out.flush();
    } else if (isDue && phase == null) {
      print(begin + leader + "  " + results);
    }
  }

  /** Returns the figures of each second so far. */
  public List<Second> seconds() {
    return List.copyOf(seconds);
  }

  /** Prints a message on its own line. */
  public void print(final String text) {
    out.println((columns > 0 ? CLEAR : "") + text);
  }

  @Override
  public void close() {
    if (columns > 0) {
      out.print(phase == null ? System.lineSeparator() : CLEAR);
      out.flush();
    }
  }

  private Second second(final long elapsedMs, final String leader) {
    return new Second(
        elapsedMs / 1e3,
        leader,
        latencies.getTotalCount() * 1e3 / Math.max(1, elapsedMs - resultsMs),
        percentileUs(50),
        percentileUs(99),
        percentileUs(100));
  }

  private Double percentileUs(final double percentile) {
    return latencies.getTotalCount() == 0
        ? null
        : (Double) (latencies.getValueAtPercentile(percentile) / 1e3);
  }

  private String bar(final long elapsedMs, final int width) {
    final int parts = (int) (Math.min(elapsedMs, totalMs) * width * PARTS / totalMs);
    final int rest = width - (parts + PARTS - 1) / PARTS;
    final StringBuilder bar = new StringBuilder();
    bar.append(String.valueOf(BLOCKS.charAt(PARTS)).repeat(parts / PARTS));
    if (parts % PARTS > 0) {
      bar.append(BLOCKS.charAt(parts % PARTS));
    }
    return bar.append("·".repeat(rest)).toString();
  }
}
