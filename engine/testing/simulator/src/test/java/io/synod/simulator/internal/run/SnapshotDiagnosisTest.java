package io.synod.simulator.internal.run;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.history.AppliedCommand;
import io.synod.simulator.internal.history.History;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

class SnapshotDiagnosisTest {
  private static final class AddingMachine implements StateMachine {
    private long count;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count++;
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.writeLong(count);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      count += input.readLong();
    }
  }

  @Test
  void shouldFindALoadThatKeepsTheOldStateAfterOneCommand() {
    final List<AppliedCommand> log = List.of(new AppliedCommand(1, 0, 0, 1, 1, new byte[1]));

    final SimulationFailure failure =
        new SnapshotDiagnosis(AddingMachine::new, machine -> null, client -> "", 1)
            .find(new History(), log, List.of());

    assertNotNull(failure);
    assertTrue(failure.getMessage().contains("does not replace the state"), failure::getMessage);
  }
}
