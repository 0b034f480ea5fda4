package io.synod.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;

/** A buffered standard output that fails after some text, as a full disk or a closed pipe does. */
public final class FailingOutput extends Writer {
  private final StringBuilder buffered = new StringBuilder();
  private final StringWriter written = new StringWriter();
  private final int capacity;
  private long offered;

  public FailingOutput(final int capacity) {
    this.capacity = capacity;
  }

  /** Runs a command that prints to this output. */
  public CommandRun run(final String... arguments) {
    final StringWriter err = new StringWriter();
    final int exitCode =
        Synod.run(new PrintWriter(this, true), new PrintWriter(err, true), arguments);
    return new CommandRun(exitCode, written(), err.toString());
  }

  /** Returns the text that has been flushed successfully. Any thread may call this. */
  public String written() {
    return written.toString();
  }

  /** Returns the number of characters that the command has tried to write. */
  public long offered() {
    return offered;
  }

  @Override
  public void write(final char[] characters, final int offset, final int length) {
    buffered.append(characters, offset, length);
    offered += length;
  }

  @Override
  public void flush() throws IOException {
    if (written.getBuffer().length() + buffered.length() > capacity) {
      throw new IOException("No space left on device");
    }
    written.append(buffered);
    buffered.setLength(0);
  }

  @Override
  public void close() {}
}
