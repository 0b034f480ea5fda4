package io.synod.bench.compare;

import io.synod.bench.network.DelayLine;
import io.synod.bench.network.EmulatedNetwork;
import io.synod.bench.network.NetworkNamespace;
import io.synod.cli.Json;
import io.synod.cli.Termination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Runs one trial in a new JVM, whose JIT compiler has not seen any other system. */
@Command(
    name = "bench-trial",
    hidden = true,
    description = "Runs one trial of synod bench compare.")
public final class TrialCommand implements Callable<Integer> {
  /** The file beside the trial's to which the outcome is written. */
  static final String OUTCOME_FILE = "outcome.json";

  @Parameters(index = "0", paramLabel = "FILE", description = "The trial, as JSON.")
  private Path file;

  @Parameters(
      index = "1",
      paramLabel = "NAMESPACE",
      description = "The network namespace of the comparison, if the trial has its own.")
  private String outerNamespace;

  @Override
  @SuppressWarnings("try") // The delay line runs while it is open.
  public Integer call() throws Exception {
    final Path directory = file.toAbsolutePath().getParent();
    final Trial trial = Json.read(file, Trial.class);
    final TrialProgram situation =
        switch (trial.situation()) {
          case STEADY -> new SteadyTrial(trial);
          case FAILOVER -> new FailoverTrial(trial);
          case MANY_CLIENTS -> new ManyClientsTrial(trial);
          case READS -> new ReadsTrial(trial);
          case INTERFACES -> new InterfacesTrial(trial);
          case LARGE_STATE ->
              trial.system().isSynod()
                  ? new SynodLargeStateTrial(trial)
                  : new AeronLargeStateTrial(trial);
        };
    return Termination.guard(
        () -> {
          try (DelayLine line = emulateNetwork(trial)) {
            Json.write(directory.resolve(OUTCOME_FILE), situation.run(directory));
          }
          return 0;
        });
  }

  /** Returns null for plain loopback. */
  private DelayLine emulateNetwork(final Trial trial) throws IOException, InterruptedException {
    final EmulatedNetwork network = trial.setup().network();
    return network.isLoopback()
        ? null
        : NetworkNamespace.emulate(network, outerNamespace, trial.deployment().clientPorts());
  }
}
