package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("simulation")
class SimulationOutputTest {
  private static final byte CLOSE = 1;

  private long replies;
  private long pushes;
  private long checked;

  @Test
  void shouldShowEachOutputOnceAndInOrder() {
    final Simulation<Counter> simulation =
        Simulation.of(Counter::new)
            .commands(Clients::new)
            .outputInvariant("consecutive", Consecutive::new);
    for (long seed = 1; seed <= 8; seed++) {
      replies = 0;
      final SimulationResult result = simulation.run(seed);
      assertEquals(result.replies(), replies);
    }
    assertTrue(pushes > 100 && checked > 100, "pushes=" + pushes + " checked=" + checked);
  }

  @Test
  void shouldReportTheOutputThatBreaksAnInvariant() {
    final Simulation<Counter> simulation =
        Simulation.of(Counter::new)
            .commands(Clients::new)
            .formatter(bytes -> bytes.length == Long.BYTES ? "count " + number(bytes) : "add")
            .outputInvariant(
                "few events",
                () ->
                    new OutputInvariant() {
                      @Override
                      public boolean onEvent(final byte[] event) {
                        return number(event) < 3;
                      }
                    });
    final String message =
        assertThrows(SimulationFailure.class, () -> simulation.run(1)).getMessage();
    assertTrue(
        message.startsWith("an invariant does not hold: few events: output=count 3"), message);
  }

  private static long number(final byte[] bytes) {
    return new UnsafeBuffer(bytes).getLong(0);
  }

  private final class Clients implements CommandSource {
    private final long[] lastReply = new long[Simulation.MAX_CLIENTS];
    private final long[] lastPush = new long[Simulation.MAX_CLIENTS];

    @Override
    public byte[] next(final RandomGenerator random, final int client, final long sequence) {
      return new byte[] {(byte) random.nextInt(20), (byte) client};
    }

    @Override
    public void onReply(final int client, final byte[] command, final byte[] reply) {
      assertEquals(client, command[1]);
      assertTrue(number(reply) > lastReply[client]);
      lastReply[client] = number(reply);
      replies++;
    }

    @Override
    public void onPush(final int client, final byte[] message) {
      assertTrue(number(message) > lastPush[client]);
      lastPush[client] = number(message);
      pushes++;
    }
  }

  private final class Consecutive implements OutputInvariant {
    private long events;
    private long commands;

    @Override
    public boolean onEvent(final byte[] event) {
      return events == commands && number(event) == ++events;
    }

    @Override
    public boolean onReply(final String principal, final byte[] command, final byte[] reply) {
      checked++;
      return number(reply) == ++commands && commands == events;
    }
  }

  private static final class Counter implements StateMachine {
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
    private long count;

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (buffer.getByte(offset) == CLOSE) {
        context.closeSession(context.sessionId());
      }
      message.putLong(0, ++count);
      context.publish(message, 0, Long.BYTES);
      context.push(context.sessionId(), message, 0, Long.BYTES);
      context.reply(message, 0, Long.BYTES);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.writeLong(count);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      count = input.readLong();
    }
  }
}
