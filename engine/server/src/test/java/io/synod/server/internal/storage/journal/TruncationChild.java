package io.synod.server.internal.storage.journal;

import io.synod.paxos.Ballot;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A process that votes, takes snapshots and compacts its journal until it is killed. It prints each
 * acknowledged step.
 */
final class TruncationChild {
  static final int KEPT = 2;

  private static final int SNAPSHOT_INTERVAL = 40;
  private static final int STATE_LENGTH = 100_000;

  private TruncationChild() {}

  static Process start(final Path directory, final long firstInstance) throws IOException {
    final List<String> command =
        ChildJvm.command(
            List.of("-Xmx256m"),
            TruncationChild.class,
            directory.toString(),
            Long.toString(firstInstance));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /**
   * Votes until the process is killed.
   *
   * @param args the directory and the first instance.
   */
  public static void main(final String[] args) {
    // The parent parses every line of the output.
    System.setProperty("org.slf4j.simpleLogger.log.net.openhft", "off");
    final PrintStream out = new PrintStream(System.out, true, StandardCharsets.US_ASCII);
    try {
      final Path directory = Path.of(args[0]);
      final Journal journal = Held.reopen(directory, new Held());
      final SnapshotDirectory snapshots =
          new SnapshotDirectory(directory.resolve("snapshots"), Held.CLUSTER, KEPT);
      snapshots.findNewest(out::println);
      final UnsafeBuffer state = new UnsafeBuffer(new byte[STATE_LENGTH]);
      long ballot = journal.promised();
      for (long instance = Long.parseLong(args[1]); ; instance++) {
        if (instance % 97 == 0) {
          ballot = Ballot.of(Ballot.round(ballot) + 1, Held.NODE);
          journal.promise(ballot);
          out.println("promised " + ballot + JournalChild.WHOLE_LINE);
        }
        Held.vote(journal, instance, ballot, Held.value(instance, ballot, 3_000));
        out.println("voted " + instance + " " + ballot + JournalChild.WHOLE_LINE);
        journal.chosenThrough(instance);
        if (instance % SNAPSHOT_INTERVAL == 0) {
          snapshots.save(
              new SnapshotMetadata(Held.CLUSTER, null, instance, 0, 0, 0, 1, "", 1, 1),
              output -> output.write(state, 0, STATE_LENGTH),
              output -> {});
          out.println("saved " + instance + " 0" + JournalChild.WHOLE_LINE);
          journal.truncate(snapshots.coveredThrough()).run();
        }
      }
    } catch (final RuntimeException ex) {
      out.println(ex.getMessage());
      System.exit(1);
    }
  }
}
