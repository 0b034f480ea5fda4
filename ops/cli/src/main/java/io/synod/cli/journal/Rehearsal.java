package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.api.StateMachineException;
import io.synod.cli.UserException;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * The result of a restart that was tried in a tool's own process: a new state machine has loaded a
 * snapshot, has replayed the log after it, and has matched every recorded hash.
 *
 * @param snapshot the instance of the snapshot, or 0 if the replay began with the first instance.
 * @param commands the number of commands that were replayed.
 * @param confirmedCommands how many of them precede the last recorded hash.
 * @param caveat what the recorded hashes could not show, or an empty string.
 */
public record Rehearsal(long snapshot, long commands, long confirmedCommands, String caveat) {
  /** What a command says if it has no application with which to rehearse. */
  public static final String BYTES_ONLY =
      "checked only the bytes: to rehearse a restart, give the application with --class-path or --application";

  /**
   * Rehearses a restart.
   *
   * @throws UserException if a node could not restart like this.
   */
  public static Rehearsal run(
      final ClusterHistory history, final ReplayStart start, final Application application) {
    try {
      final LogReplay replay = new LogReplay(history, start, application);
      start.play(history, Moment.END, replay);
      replay.compareWithLaterRecords(Moment.END);
      return new Rehearsal(
          start.instance(), replay.commands(), replay.confirmedCommands(), replay.caveat());
    } catch (final UserException | StateMachineException e) {
      throw new UserException(
          "the rehearsal of a restart failed: "
              + e.getMessage()
              + ". Restart no node with this code. Run synod journal replay --from-beginning on a node's data directory or on the archive,"
              + " and see \"Repair a faulty snapshot\" in the operations guide",
          e);
    }
  }

  /** Rehearses a restart from the newest usable snapshot, and reports those that it skips. */
  public static Rehearsal ofNewest(
      final ClusterHistory history, final Application application, final PrintWriter err) {
    return run(history, ReplayStart.latest(history, Moment.END, err), application);
  }

  @Override
  public String toString() {
    final String result =
        String.format(
            Locale.ROOT,
            "rehearsed a restart from %s: recorded hashes confirm %d of the %d replayed commands",
            snapshot == 0 ? "the beginning of the log" : "the snapshot of instance " + snapshot,
            confirmedCommands,
            commands);
    if (!caveat.isEmpty()) {
      return result + "; " + caveat;
    }
    return snapshot > 0 && confirmedCommands == 0
        ? result + ". The snapshot loads, but only later commands can show whether it is complete"
        : result;
  }
}
