package io.synod.cli.recover;

import io.synod.cli.JvmSetup;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.server.common.SafetyStopException;
import io.synod.server.internal.clients.feed.EventFeed;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SafetyStop;
import io.synod.server.internal.storage.journal.RecoveryProgress;
import io.synod.server.internal.storage.journal.tools.UnsafeRecovery;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code synod unsafe-recover}: allows a node that may have lost votes to vote again, after the
 * operator has confirmed the risk.
 */
@Command(
    name = "unsafe-recover",
    description = {
      "Lets a node vote again although its votes may be lost or corrupt. COMMITTED"
          + " COMMANDS MAY BE LOST.",
      "Use it only if so many nodes are recovering (see synod status) that the others"
          + " cannot elect a leader. Otherwise just start the node, and the leader repairs it."
    })
public final class UnsafeRecoverCommand implements Callable<Integer> {
  private static final int NOT_CONFIRMED = 1;

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "The data directory of a stopped node.")
  private Path directory;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  public Integer call() throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new UserException("no such directory: " + directory);
    }
    JvmSetup.allowNativeLibrariesIn(directory);
    try {
      SafetyStop.check(directory);
    } catch (final SafetyStopException e) {
      throw new UserException("this command cannot undo a safety stop; " + e.getMessage(), e);
    } catch (final JournalException e) {
      throw new UserException(e.getMessage(), e);
    }
    final long covered = coveredThrough();
    try (UnsafeRecovery lost =
        TaskProgress.during(
            "reading", () -> UnsafeRecovery.open(directory, covered, RecoveryProgress.NONE))) {
      return recover(lost);
    } catch (final JournalException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  private int recover(final UnsafeRecovery lost) throws IOException {
    final PrintWriter out = spec.commandLine().getOut();
    final String node = "node " + lost.nodeId() + " of cluster " + lost.clusterId();
    if (!lost.mayHaveLostVotes() && lost.firstLost() == Long.MAX_VALUE) {
      out.println(node + " has lost no votes: there is nothing to recover");
      return 0;
    }
    lost.checkHasState();
    out.println(
        lost.mayHaveLostVotes()
            ? node
                + " may have lost votes, because its host crashed or the end of its journal is missing."
            : node
                + " has corrupt votes, starting at instance "
                + lost.firstLost()
                + ". If the other nodes can elect a leader, just start it, and they repair it.");
    out.println(
        "It still holds records through instance " + lost.tail() + ", and every chosen value");
    out.println(
        "through instance " + lost.heldThrough() + ". If it votes again now, later commands");
    out.println("that clients saw committed are lost unless a node in the next election holds");
    out.println("them. Another node that holds them may then stop permanently.");
    out.println(
        "It votes in configuration "
            + lost.configuration().number()
            + ". If any node has a later one (synod");
    out.println("members list), do not continue: the two would form separate clusters.");
    out.println("If several nodes need this, recover those that hold the most first.");
    if (!isConfirmed && !confirms(out)) {
      out.println("no vote was changed");
      return NOT_CONFIRMED;
    }
    EventFeed.doubt(directory);
    lost.accept();
    out.println(node + " votes again when it is started");
    out.println("If it helps to elect a leader, the event feed begins a new history. A subscriber");
    out.println("that has read lost events then stops, and is told the last safe event.");
    return 0;
  }

  /**
   * Returns the instance of the newest intact snapshot, or 0. Corrupt records up to that instance
   * do not matter.
   */
  private long coveredThrough() throws IOException {
    for (final Path file : SnapshotDirectory.list(directory.resolve("snapshots"))) {
      try {
        return SnapshotVerifier.verify(file).instance();
      } catch (final SnapshotException e) {
        if (e.isIoError()) {
          throw new UserException(
              e.getMessage()
                  + "; the snapshot may be intact, so check the disk and the permissions, and try"
                  + " again. Move it away only if it is permanently unreadable: committed commands"
                  + " that only this snapshot holds are then lost",
              e);
        }
        // An older snapshot may be intact.
      }
    }
    return 0;
  }

  private static boolean confirms(final PrintWriter out) throws IOException {
    out.print("Continue? (yes/no) ");
    out.flush();
    final String answer =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    return answer != null && answer.strip().equalsIgnoreCase("yes");
  }
}
