package io.synod.cli.migration;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.CloseHelper;

/**
 * The outputs of every callback of a trial, by log position. The first process writes them, and
 * each later one compares its own with them. They are kept on disk, because they grow with the log.
 */
final class AnswerFile implements Closeable {
  private static final int BUFFER_LENGTH = 1 << 16;

  /** Exactly one of the two streams is null. */
  private final DataOutputStream output;

  private final DataInputStream input;

  /** Opens the file for comparison, or creates it if it does not exist. */
  AnswerFile(final Path file) throws IOException {
    if (Files.exists(file)) {
      input =
          new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_LENGTH));
      output = null;
    } else {
      input = null;
      output =
          new DataOutputStream(
              new BufferedOutputStream(Files.newOutputStream(file), BUFFER_LENGTH));
    }
  }

  /** Records or compares the outputs of a callback, and returns the first difference or null. */
  String accept(final long position, final List<CallOutput> outputs) throws IOException {
    if (input != null) {
      return difference(read(position), outputs);
    }
    output.writeLong(position);
    output.writeInt(outputs.size());
    for (final CallOutput each : outputs) {
      each.write(output);
    }
    return null;
  }

  @Override
  public void close() {
    CloseHelper.closeAll(input, output);
  }

  /** A process that starts from a snapshot skips the callbacks before it. */
  private List<CallOutput> read(final long position) throws IOException {
    final List<CallOutput> outputs = new ArrayList<>();
    for (long found = -1; found < position; ) {
      found = input.readLong();
      outputs.clear();
      for (int left = input.readInt(); left > 0; left--) {
        outputs.add(CallOutput.read(input));
      }
    }
    return outputs;
  }

  private static String difference(final List<CallOutput> expected, final List<CallOutput> actual) {
    for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
      final CallOutput first = i < expected.size() ? expected.get(i) : null;
      final CallOutput second = i < actual.size() ? actual.get(i) : null;
      if (!Objects.equals(first, second)) {
        return "straight through, it "
            + describe(first, second)
            + "\nin this process, it  "
            + describe(second, first);
      }
    }
    return null;
  }

  private static String describe(final CallOutput output, final CallOutput other) {
    return output == null ? "does nothing more" : output.describe(other);
  }
}
