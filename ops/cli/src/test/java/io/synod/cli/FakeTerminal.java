package io.synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.regex.Pattern;

/** Makes this process believe that it has a terminal, and records what is written to that. */
public final class FakeTerminal implements AutoCloseable {
  private static final Pattern BAR = Pattern.compile("\r(\\w+) +(\\d+|\\?) ?%");

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final PrintStream original = System.err;

  public FakeTerminal() {
    System.setErr(new PrintStream(bytes, true, UTF_8));
    System.setProperty("synod.terminal", "true");
  }

  /** Runs a command whose output and errors go to this terminal, and returns its exit code. */
  public int run(final String... arguments) {
    final PrintWriter screen = new PrintWriter(System.err, true, UTF_8);
    final int exitCode = Synod.run(screen, screen, arguments);
    screen.flush();
    return exitCode;
  }

  /** Returns the names of the tasks that have drawn a bar. */
  public List<String> tasks() {
    return BAR.matcher(bytes.toString(UTF_8))
        .results()
        .map(bar -> bar.group(1))
        .distinct()
        .toList();
  }

  /** Returns the text that remains on the screen after the erased bars. */
  public String screen() {
    return bytes.toString(UTF_8).replaceAll("\r[^\n\033]*\033\\[K", "");
  }

  @Override
  public void close() {
    System.clearProperty("synod.terminal");
    System.setErr(original);
  }
}
