package io.synod.acceptance.chaos;

import io.synod.cli.Synod;
import io.synod.cli.UserException;
import io.synod.cli.status.ClusterFinder;
import io.synod.server.common.Membership;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the membership of a testbed with the {@code synod} commands that the runbooks give. The
 * commands run on a thread of the round's process, so that the round can kill nodes meanwhile.
 */
final class RunbookOperator {
  /** Generous, because a new node may have to start twice on a busy machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  private static final String ATTEMPT_TIMEOUT = "1m";
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  record Outcome(int exitCode, String output) {}

  /** Something that the round does while a command runs. */
  interface Interference {
    Interference NONE = command -> {};

    void run(CompletableFuture<Outcome> command) throws IOException, InterruptedException;
  }

  private final Testbed testbed;
  private final Monitor monitor;
  private final Path log;

  /** Creates an operator that appends the commands and their output to the given file. */
  RunbookOperator(final Testbed testbed, final Monitor monitor, final Path log) {
    this.testbed = testbed;
    this.monitor = monitor;
    this.log = log;
  }

  /** Returns the newest configuration that a running member knows. */
  Membership membership() throws InterruptedException {
    return new ClusterFinder(
            testbed.admin(),
            testbed.nodes().stream().map(host -> Testbed.endpoint(host).adminApi()).toList())
        .find()
        .membership();
  }

  /** Returns the member id of the node on a host. The two differ after a replacement. */
  int memberId(final int host) throws InterruptedException {
    return membership()
        .memberAt(Testbed.endpoint(host).toString())
        .orElseThrow(() -> new UserException("no member has the address of host " + host))
        .id();
  }

  /** Replaces the node on one host by a new node on another host, or on the same if it is wiped. */
  void replace(final int oldHost, final int newHost, final Interference interference)
      throws IOException, InterruptedException {
    final int id = memberId(oldHost);
    testbed.join(newHost);
    change(interference, "members replace " + id + " --address " + Testbed.endpoint(newHost));
  }

  /** Repeats a command until it succeeds. The leader may reject it while a member restarts. */
  void change(final Interference interference, final String command)
      throws IOException, InterruptedException {
    final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    Outcome outcome = attempt(interference, command);
    while (outcome.exitCode != 0) {
      if (System.nanoTime() - deadlineNs >= 0) {
        throw new UserException("synod " + command + " keeps failing: " + outcome.output.strip());
      }
      monitor.sleep(RETRY_INTERVAL);
      outcome = attempt(Interference.NONE, command);
    }
  }

  /** Runs a command once. */
  Outcome attempt(final Interference interference, final String command)
      throws IOException, InterruptedException {
    final List<String> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
    arguments.add("--nodes=" + testbed.addresses());
    arguments.add(testbed.operatorOption());
    arguments.add("--timeout=" + ATTEMPT_TIMEOUT);
    final StringWriter output = new StringWriter();
    final PrintWriter out = new PrintWriter(output, true);
    final LocalTime start = LocalTime.now(ZoneId.systemDefault());
    final CompletableFuture<Outcome> outcome =
        CompletableFuture.supplyAsync(
            () ->
                new Outcome(
                    Synod.run(out, out, arguments.toArray(String[]::new)), output.toString()));
    try {
      interference.run(outcome);
      monitor.require(() -> outcome.isDone() ? "" : "synod " + command + " has not returned");
      return outcome.join();
    } finally {
      Files.writeString(
          log,
          start + " $ synod " + command + "\n" + output,
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    }
  }
}
