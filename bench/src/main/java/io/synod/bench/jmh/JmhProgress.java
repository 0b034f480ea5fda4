package io.synod.bench.jmh;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.format.OutputFormat;

/**
 * Replaces JMH's console output with one line for each fork. Failures and the output of the forks
 * remain visible.
 */
final class JmhProgress implements OutputFormat {
  private static final String PROGRESS = "# Run progress: ";

  private final PrintWriter out;
  private String benchmark = "";
  private boolean hasEnded;

  JmhProgress(final PrintWriter out) {
    this.out = out;
  }

  @Override
  public void startBenchmark(final BenchmarkParams params) {
    final Map<String, String> parameters = new TreeMap<>();
    params.getParamsKeys().forEach(key -> parameters.put(key, params.getParam(key)));
    final String name = RowNames.of(JmhResults.shortName(params.getBenchmark()), parameters);
    benchmark = name + " (" + params.getMode().shortLabel() + ")";
  }

  /** JMH reports its estimate of the remaining time only as text. */
  @Override
  public void println(final String line) {
    if (line.startsWith(PROGRESS)) {
      out.printf("%29s  %s%n", line.substring(PROGRESS.length()), benchmark);
    } else if (!hasEnded && !line.isBlank() && !line.startsWith("#")) {
      out.println(line);
    }
    flush();
  }

  @Override
  public void print(final String text) {
    out.print(text);
    flush();
  }

  @Override
  public void write(final int value) {
    write(new byte[] {(byte) value});
  }

  @Override
  public void write(final byte[] bytes) {
    print(new String(bytes, Charset.defaultCharset()));
  }

  @Override
  public void endRun(final Collection<RunResult> results) {
    hasEnded = true;
  }

  @Override
  public void flush() {
    out.flush();
  }

  @Override
  public void startRun() {}

  @Override
  public void iteration(
      final BenchmarkParams params, final IterationParams kind, final int index) {}

  @Override
  public void iterationResult(
      final BenchmarkParams params,
      final IterationParams kind,
      final int index,
      final IterationResult result) {}

  @Override
  public void endBenchmark(final BenchmarkResult result) {}

  @Override
  public void verbosePrintln(final String line) {}

  @Override
  public void close() {}
}
