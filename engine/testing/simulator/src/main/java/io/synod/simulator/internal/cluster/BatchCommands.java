package io.synod.simulator.internal.cluster;

import io.synod.codec.frame.Bytes;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.MalformedBatchException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;

/** Extracts the clients' commands from a log value, for traces and failure messages. */
public final class BatchCommands {
  private static final int MAX_NAMES = 5;

  private BatchCommands() {}

  /** Summarises a value as the session/sequence of its commands, or else as its text or length. */
  public static String text(final byte[] value) {
    final Set<Subject.Command> names = of(value).keySet();
    return names.isEmpty()
        ? Message.valueText(value)
        : names.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(" "))
            + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
  }

  /**
   * Returns a value's commands in order, by session and sequence. The map is empty if the value is
   * not a batch.
   */
  public static Map<Subject.Command, byte[]> of(final byte[] value) {
    final Map<Subject.Command, byte[]> commands = new LinkedHashMap<>();
    if (value.length > 0 && ConfigurationHistory.parse(value) == null) {
      try {
        new BatchReader()
            .read(
                0,
                new UnsafeBuffer(value),
                0,
                value.length,
                (instance, timeNs, session, sequence, buffer, offset, length) -> {
                  commands.put(
                      new Subject.Command(session, sequence), Bytes.copy(buffer, offset, length));
                });
      } catch (final MalformedBatchException ex) {
        // The malformed batch may be the violation, so show the commands that precede the error.
      }
    }
    return commands;
  }
}
