package io.synod.acceptance.chaos;

import io.synod.api.CommandContext;
import io.synod.cli.UserException;
import io.synod.simulator.internal.history.AppliedCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The commands that the nodes applied. Each node records them outside its disk, so the record
 * survives log compaction and power loss. A node skips the commands that a snapshot covers, but
 * every command is in the file of at least one node.
 */
final class AppliedCommands {
  /**
   * An applied command.
   *
   * @param command has the client's id as its session, because the clients' history uses that.
   * @param session the id of the session in which the node applied the command.
   * @param serial the number that version 2 of the state machine gave the command, or 0.
   */
  record Entry(AppliedCommand command, long session, long serial) {
    @Override
    public String toString() {
      return command + " sessionId=" + session + " serial=" + serial;
    }
  }

  private record Slot(long instance, int position) {}

  private record Applied(int node, String line) {}

  private AppliedCommands() {}

  static Path file(final Path directory, final int node) {
    return directory.resolve("node-" + node + ".applied");
  }

  static String format(
      final CommandContext context, final int position, final long serial, final Payload payload) {
    return (context.instance() + " " + position + " " + payload.client() + " " + context.sequence())
        + (" " + context.sessionId() + " " + serial + " " + payload.text());
  }

  /**
   * Merges the nodes' files into one log.
   *
   * @throws UserException if two different commands were applied at one position.
   */
  static List<Entry> merge(final Path directory, final List<Integer> nodes) throws IOException {
    final Map<Slot, Applied> log =
        new TreeMap<>(Comparator.comparingLong(Slot::instance).thenComparingInt(Slot::position));
    for (final int node : nodes) {
      for (final String line : new LineFile.Reader(file(directory, node)).poll()) {
        final AppliedCommand command = parse(line).command;
        final Applied other =
            log.putIfAbsent(
                new Slot(command.instance(), command.position()), new Applied(node, line));
        if (other != null && !other.line.equals(line)) {
          throw new UserException(
              ("node " + other.node + " applied " + parse(other.line))
                  + (", but node " + node + " applied " + parse(line)));
        }
      }
    }
    return log.values().stream().map(applied -> parse(applied.line)).toList();
  }

  private static Entry parse(final String line) {
    final String[] fields = line.split(" ", 7);
    final AppliedCommand command =
        new AppliedCommand(
            Long.parseLong(fields[0]),
            Integer.parseInt(fields[1]),
            0,
            Long.parseLong(fields[2]),
            Long.parseLong(fields[3]),
            fields[6].getBytes(StandardCharsets.ISO_8859_1));
    return new Entry(command, Long.parseLong(fields[4]), Long.parseLong(fields[5]));
  }
}
