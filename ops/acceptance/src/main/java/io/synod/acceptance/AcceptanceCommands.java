package io.synod.acceptance;

import io.synod.acceptance.chaos.ChaosCommand;
import io.synod.acceptance.chaos.ChaosNodeCommand;
import io.synod.acceptance.chaos.RoundCommand;
import io.synod.acceptance.conformance.ConformanceCommand;
import io.synod.acceptance.conformance.JavaAdapter;
import io.synod.acceptance.simulation.SimulateCommand;
import io.synod.acceptance.simulation.TraceCommand;
import io.synod.api.CommandProvider;
import java.util.List;

/**
 * Adds the simulator, the protocol traces, the fault campaign and the conformance suite to the
 * {@code synod} command.
 */
public final class AcceptanceCommands implements CommandProvider {
  @Override
  public List<Class<?>> commands() {
    return List.of(
        TraceCommand.class,
        SimulateCommand.class,
        ChaosCommand.class,
        ConformanceCommand.class,
        RoundCommand.class,
        ChaosNodeCommand.class,
        JavaAdapter.class);
  }
}
