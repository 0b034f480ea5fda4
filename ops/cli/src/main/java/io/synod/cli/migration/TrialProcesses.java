package io.synod.cli.migration;

import com.google.gson.Gson;
import io.synod.cli.ChildProcess;
import io.synod.cli.TaskProgress;
import io.synod.server.internal.runtime.ComparedJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Runs the child processes of a trial. They take turns, because a service may own ports or files.
 */
final class TrialProcesses {
  /** The hidden option that makes the command do the work of a child. */
  static final String CHILD_OPTION = "--child-in";

  private static final long POLL_MS = 100;

  private final Path directory;
  private final List<String> arguments = new ArrayList<>();
  private final long first;
  private final long end;
  private int count;

  /** Prepares processes that get the parent's arguments, for the log between two positions. */
  TrialProcesses(
      final Path directory, final List<String> parentArguments, final long first, final long end) {
    this.directory = directory;
    this.first = first;
    this.end = end;
    arguments.addAll(parentArguments);
    arguments.add(CHILD_OPTION + "=" + directory);
  }

  /** Divides the log into equal parts, and returns the boundaries after a position. */
  List<Long> spread(final int restarts, final long after) {
    return LongStream.rangeClosed(1, restarts)
        .mapToObj(i -> first + i * ((end - first) / (restarts + 1L)))
        .filter(position -> position > after)
        .toList();
  }

  /** Runs one {@link TrialPass} to its end. */
  Findings run(final Path snapshot, final List<Long> restarts)
      throws IOException, InterruptedException {
    return run(new TrialPass.Order(++count, snapshot.toString(), restarts, end, false));
  }

  /** Returns how many requests the service makes if it does not lead. */
  long countRequestsOfFollower(final Path snapshot) throws IOException, InterruptedException {
    return run(new TrialPass.Order(++count, snapshot.toString(), List.of(), end, true)).requests;
  }

  private Findings run(final TrialPass.Order order) throws IOException, InterruptedException {
    final Path findings = directory.resolve(TrialPass.FINDINGS);
    final Path log = directory.resolve("output");
    final Path position = Files.write(directory.resolve(TrialPass.PROGRESS), new byte[Long.BYTES]);
    Files.writeString(directory.resolve(TrialPass.ORDER), new Gson().toJson(order));
    Files.deleteIfExists(findings);
    Files.deleteIfExists(log);
    final String name = "process " + count;
    try (TaskProgress progress = new TaskProgress(name, end - first);
        ChildProcess child =
            ChildProcess.start(name, log, ComparedJvm.inheritedFlags(), arguments)) {
      while (!child.process().waitFor(POLL_MS, TimeUnit.MILLISECONDS)) {
        progress.to(Math.max(0, ByteBuffer.wrap(Files.readAllBytes(position)).getLong() - first));
      }
      if (!Files.exists(findings)) {
        child.checkAlive();
      }
    }
    return new Gson().fromJson(Files.readString(findings), Findings.class);
  }
}
