package io.synod.bench.compare;

import io.aeron.exceptions.AeronException;
import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.Pacing;
import io.synod.cli.UserException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/** The part of a trial that depends on its situation. It runs in the trial's own JVM. */
abstract class SituationTrial implements TrialProgram {
  static final long TIMEOUT_S = 60;

  /** Marks the lines of the trial's output that the comparison shows. */
  static final String PROGRESS = "progress: ";

  private static final int WINDOW_HEADROOM = 4;

  final Trial trial;
  final TrialSizes workload;
  final Outcome outcome;

  /** The system under test, while {@link #measure} runs. */
  RunningSystem system;

  SituationTrial(final Trial trial) {
    this.trial = trial;
    workload = trial.workload();
    outcome = new Outcome(trial);
  }

  /**
   * Prepares this process before the system starts.
   *
   * @return node settings for Synod, or system properties for the nodes of the other systems.
   */
  Map<String, String> prepare() throws IOException, InterruptedException {
    return Map.of();
  }

  /** Runs before the client connects, if the nodes may take longer than it would wait. */
  void awaitLaunch(final Nodes nodes) throws IOException, InterruptedException {}

  /** Returns the most commands that the system's client will have in flight. */
  int window() {
    return trial.loads().stream().mapToInt(this::window).max().orElse(1);
  }

  /** An open loop gets the window that the page on placement recommends for its network. */
  final int window(final Pacing load) {
    final long inFlight = load.ratePerSecond() * trial.setup().network().minimumLatencyMs() / 1000;
    return load.isOpen()
        ? (int) Math.max(1, Math.min(load.window(), WINDOW_HEADROOM * inFlight))
        : load.window();
  }

  static void progress(final String step) {
    System.out.println(PROGRESS + step);
  }

  /** Adds results to the outcome. */
  abstract void measure() throws IOException, InterruptedException;

  /** Starts the system, measures it and stops it. A failure after the first sample keeps them. */
  @Override
  public final Outcome run(final Path directory) throws IOException, InterruptedException {
    final Map<String, String> overrides = prepare();
    final Deployment deployment = trial.deployment();
    final Nodes nodes =
        trial.remote().isEmpty()
            ? new LocalNodes(deployment, deployment.nodeIds(), directory, overrides)
            : new RemoteNodes(deployment, trial.remote().logins(), directory);
    try {
      awaitLaunch(nodes);
    } catch (final IOException | InterruptedException | RuntimeException e) {
      nodes.close();
      throw e;
    }
    try (RunningSystem running = new RunningSystem(deployment, nodes, directory, window())) {
      system = running;
      try {
        measure();
        outcome.settings = running.settings();
      } finally {
        // A node that has exited by itself explains more than a timeout does.
        nodes.checkAlive();
      }
      outcome.isComplete = true;
    } catch (final UserException | IllegalStateException | AeronException e) {
      if (outcome.samples.isEmpty()) {
        throw e;
      }
      outcome.failure = e.getMessage();
    }
    return outcome;
  }

  /** Warms up under a load and then measures it, with a meter's reading at each end. */
  final <T> Measurement.Result<T> measure(
      final Connection connection,
      final CommandSupplier source,
      final Pacing pacing,
      final long warmUpMs,
      final long measuredMs,
      final Supplier<T> meter)
      throws InterruptedException {
    return new Measurement(trial.tuning().otherIdle(), warmUpMs, measuredMs)
        .run(connection, source, pacing, meter);
  }
}
