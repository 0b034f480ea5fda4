package io.synod.cli;

import java.io.PrintWriter;
import java.io.StringWriter;

/** The exit code and the output of one run of the {@code synod} command. */
public record CommandRun(int exitCode, String out, String err) {
  /** Runs the command in this process. */
  public static CommandRun of(final String... arguments) {
    final StringWriter out = new StringWriter();
    final StringWriter err = new StringWriter();
    final int exitCode =
        Synod.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
    return new CommandRun(exitCode, out.toString(), err.toString());
  }
}
