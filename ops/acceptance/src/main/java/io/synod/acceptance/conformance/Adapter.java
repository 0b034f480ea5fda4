package io.synod.acceptance.conformance;

import io.synod.cli.ChildProcess;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * The process of a client's adapter, which exchanges the lines that conformance.md defines. A
 * thread reads its output all the time, so the adapter never waits for the caller.
 */
public final class Adapter implements AutoCloseable {
  private static final String NO_BYTES = "-";

  /** Marks the end of the output. No line can equal it. */
  private static final String END = "\n";

  private final Process process;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private boolean hasEnded;

  /**
   * Starts an adapter.
   *
   * @param errors the file to which its standard error is appended.
   * @throws UserException if it cannot be started.
   */
  public Adapter(final List<String> command, final Path errors) {
    this(ChildProcess.piped("the adapter", errors, command).process());
  }

  /** Takes over the standard input and output of an adapter that has just been started. */
  public Adapter(final Process process) {
    this.process = process;
    new ThreadWorker("adapter-" + process.pid()).start(this::read);
  }

  /** Returns the command that starts the adapter of the Java client, with flags for a short run. */
  public static List<String> javaCommand() {
    return ChildProcess.javaCommand(
        List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx512m"),
        JavaAdapter.class.getName());
  }

  /** Encodes a field of the type {@code BYTES}. */
  public static String hex(final byte[] bytes) {
    return bytes.length == 0 ? NO_BYTES : HexFormat.of().formatHex(bytes);
  }

  /** Decodes a field of the type {@code BYTES}. */
  public static byte[] bytes(final String hex) {
    return hex.equals(NO_BYTES) ? new byte[0] : HexFormat.of().parseHex(hex);
  }

  /** Writes a line. It blocks while the pipe is full, and does nothing after the adapter's exit. */
  public void send(final String line) {
    try {
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (final IOException hasExited) {
      // The caller notices the end of the output.
    }
  }

  /** Closes the adapter's standard input. */
  void endInput() {
    CloseHelper.quietClose(process.getOutputStream());
  }

  /** Returns the next line, or null after the timeout or the end of the output. */
  public String poll(final Duration timeout) throws InterruptedException {
    final String line = hasEnded ? null : lines.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    hasEnded |= END.equals(line);
    return hasEnded ? null : line;
  }

  /** Returns true if {@link #poll} has reached the end of the output. */
  public boolean hasEnded() {
    return hasEnded;
  }

  /** Returns the adapter's exit code, or -1 if it still runs after the timeout. */
  public int awaitExit(final Duration timeout) throws InterruptedException {
    return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS) ? process.exitValue() : -1;
  }

  /** Sends SIGKILL. The lines that the adapter has already written can still be read. */
  public void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.toHandle().destroyForcibly();
  }

  @Override
  public void close() {
    kill();
  }

  private void read() {
    try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8)) {
      reader.lines().forEach(lines::add);
    } catch (final IOException | UncheckedIOException closed) {
      // A closed pipe is the end of the output.
    }
    lines.add(END);
  }
}
