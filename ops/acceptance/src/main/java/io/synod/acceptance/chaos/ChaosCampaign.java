package io.synod.acceptance.chaos;

import io.synod.cli.ChildProcess;
import io.synod.cli.Choice;
import io.synod.cli.Json;
import io.synod.cli.Termination;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Runs rounds, each in a new sandbox, and reports on them. */
final class ChaosCampaign {
  /** Each failed round keeps its data, so a broken build must not fill the disk for an hour. */
  private static final int MAX_FAILED_ROUNDS = 5;

  private static final List<String> JVM_FLAGS =
      List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData");

  private final Sandbox sandbox;
  private final Path output;
  private final boolean keepsLogs;
  private final PrintWriter out;
  private final List<String> transcript = new ArrayList<>();
  private final List<RoundResult> results = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int failedRounds;
  private volatile Process process;

  ChaosCampaign(
      final Sandbox sandbox, final Path output, final boolean keepsLogs, final PrintWriter out) {
    this.sandbox = sandbox;
    this.output = output;
    this.keepsLogs = keepsLogs;
    this.out = out;
    print("output: " + output);
    print("A gap is the longest time without a commit while a quorum was running and connected.");
  }

  boolean mayContinue() {
    return failedRounds < MAX_FAILED_ROUNDS && !Termination.isInProgress();
  }

  void run(final RoundPlan plan) throws IOException, InterruptedException {
    final int number = results.size() + 1;
    final String name = String.format(Locale.ROOT, "round-%02d-%s", number, plan.topology());
    final Path directory = Files.createDirectory(output.resolve(name));
    print("");
    print(
        "round %s: %s (%s), seed %s"
            .formatted(number, plan.topology(), plan.topology().describe(), plan.seed()));
    Json.write(directory.resolve(RoundPlan.FILE), plan);
    final int exitCode = runInSandbox(directory);
    if (Termination.isInProgress()) {
      return;
    }
    final RoundResult result = readResult(plan, directory, exitCode);
    results.add(result);
    if (result.failures().isEmpty() && plan.isExchange()) {
      print("  passed: each request was entered once, and the reports match the replicated state");
      deleteLogs(directory);
    } else if (result.failures().isEmpty()) {
      print(
          String.format(
              Locale.ROOT,
              "  passed: %,d commands and %,d reads are linearizable, and the state hashes match",
              result.commands(),
              result.reads()));
      print("  each command was applied exactly once, and no session was lost");
      deleteLogs(directory);
    } else {
      failedRounds++;
      failures.add("round " + number + " FAILED; its logs are in " + directory);
      result.failures().forEach(text -> failures.add("  " + text.lines().findFirst().orElse("")));
      failures.add("  repeat it: " + repeatCommand(plan));
    }
  }

  /** Kills the current round with all its processes. Any thread may call this. */
  void stop() {
    final Process current = process;
    if (current != null) {
      current.toHandle().destroyForcibly();
    }
  }

  /** Prints the summary, saves everything that was printed, and returns whether all went well. */
  boolean finish(final List<?> faults) throws IOException {
    print("");
    Summary.lines(faults.stream().map(Object::toString).toList(), results).forEach(this::print);
    failures.forEach(this::print);
    final boolean isPassed = failedRounds == 0 && !Termination.isInProgress();
    final String verdict = isPassed ? "PASSED" : failedRounds == 0 ? "INTERRUPTED" : "FAILED";
    print(verdict + "; the results and this report are in " + output);
    Files.write(output.resolve("report.txt"), transcript);
    return isPassed;
  }

  /** The round exits when its standard input closes, so it does not outlive this process. */
  private int runInSandbox(final Path directory) throws IOException, InterruptedException {
    final List<String> arguments = List.of("chaos-round", directory.toString());
    process =
        new ProcessBuilder(ChildProcess.command(sandbox.launcher(), JVM_FLAGS, arguments))
            .redirectErrorStream(true)
            .start();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      lines.lines().forEach(line -> print("  " + line));
    }
    return process.waitFor();
  }

  private static RoundResult readResult(
      final RoundPlan plan, final Path directory, final int exitCode) throws IOException {
    if (exitCode == 0) {
      return Json.read(directory.resolve(RoundResult.FILE), RoundResult.class);
    }
    final String failure = "the round itself exited with code " + exitCode;
    return new RoundResult(plan.topology(), plan.seed(), List.of(), 0, 0, 0, 0, List.of(failure));
  }

  private void deleteLogs(final Path directory) {
    for (final File file : directory.toFile().listFiles()) {
      if (!keepsLogs && !RoundResult.FILE.equals(file.getName())) {
        CloseHelper.quietClose(() -> Directories.delete(file.toPath()));
      }
    }
  }

  private static String repeatCommand(final RoundPlan plan) {
    final List<ChaosFault> skipped =
        Stream.of(ChaosFault.values()).filter(fault -> !plan.faults().contains(fault)).toList();
    return ("./ops/synod chaos --topology " + plan.topology() + " --seed " + plan.seed())
        + (" --rate " + plan.rate() + " --max-gap " + plan.maxGapMs() + "ms")
        + (plan.kind() != RoundPlan.Kind.FAULTS
            ? " --" + Choice.word(plan.kind())
            : skipped.size() < plan.faults().size()
                ? option(" --skip ", skipped)
                : option(" --fault ", plan.faults()));
  }

  private static String option(final String name, final List<ChaosFault> faults) {
    return faults.isEmpty()
        ? ""
        : faults.stream().map(ChaosFault::toString).collect(Collectors.joining(",", name, ""));
  }

  private void print(final String line) {
    transcript.add(line);
    out.println(line);
  }
}
