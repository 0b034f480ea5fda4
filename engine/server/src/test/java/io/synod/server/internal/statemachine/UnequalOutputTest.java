package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests what the nodes compare if a state machine's output depends on its node. */
class UnequalOutputTest {
  private static final DirectBuffer BYTES = new UnsafeBuffer(new byte[16]);

  @Test
  void shouldHashOutputOnlyIfItMustBeEqual() {
    assertEquals(hash(new Machine(1, false)), hash(new Machine(2, false)));
    assertNotEquals(hash(new Machine(1, true)), hash(new Machine(2, true)));
  }

  @Test
  void shouldHashAStackOverflowInAnyCase() {
    assertNotEquals(hash(new Machine(2, false)), hash(new Machine(3, false)));
  }

  private static long hash(final Machine machine) {
    final CommandApplier applier = new CommandApplier(machine, new DiscardedReplies());
    final BatchBuilder batch = new BatchBuilder(1024, 16);
    batch.appendOpen(1, 1, 1000, 4, 4, "");
    batch.append(SessionTable.idOf(1, 0), 1, 1, 0, BYTES, 0, 1);
    batch.append(SessionTable.idOf(1, 0), 1, 2, 0, BYTES, 0, 1);
    batch.finish(1);
    applier.apply(1, batch.buffer(), 0, batch.length());
    return applier.stateHash();
  }

  private record Machine(int node, boolean hasEqualOutput) implements StateMachine {
    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withEqualOutput(hasEqualOutput);
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      context.reply(BYTES, 0, node * 4);
      if (node == 3) {
        throw new StackOverflowError();
      }
      if (node == 1 && context.sequence() == 1) {
        context.push(context.sessionId(), BYTES, 0, 1);
        context.push(EventContext.ALL_SESSIONS, BYTES, 0, 1);
        throw new IllegalStateException("only here");
      }
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.writeInt(node);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.readInt();
    }
  }

  private static final class DiscardedReplies implements ReplySink {
    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void onBatchApplied() {}
  }
}
