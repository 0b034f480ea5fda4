package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.StateMachineException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests what a callback can see, and what remains of one that throws. */
class FaultyCallbackTest {
  private static final DirectBuffer TEXT =
      new UnsafeBuffer("abcdefgh".getBytes(StandardCharsets.US_ASCII));
  private static final long SESSION = SessionTable.idOf(1, 0);

  private final Node node = new Node();

  @Test
  void shouldShowACallbackOnlyItsOwnInput() {
    node.command(context -> assertOnlyInput(node.input));
    assertThrows(IndexOutOfBoundsException.class, () -> node.input.getByte(0));

    node.callback = context -> assertOnlyInput(node.input);
    assertFalse(node.query().isRejected());
    assertEquals(List.of("reply 0"), node.outputs);
  }

  @Test
  void shouldKeepTheOutputOfAFailedCommandButReplaceItsReply() {
    node.command(
        context -> {
          context.push(SESSION, TEXT, 0, 1);
          context.reply(TEXT, 0, 2);
          context.publish(TEXT, 0, 3);
          LangUtil.rethrowUnchecked(new IOException("checked, as Kotlin may throw"));
        });
    node.command(context -> context.reply(TEXT, 0, 4));

    assertEquals(
        List.of("push 1", "failed java.io.IOException", "event 3", "reply 4"), node.outputs);
    assertEquals(
        List.of("a command (principal=ann) session=" + SESSION + " sequence=1 bytes=3 instance=2"),
        node.failures);
  }

  @Test
  void shouldSendACommittedReplyInOrderAlthoughTheCommandFails() {
    final DirectBuffer push = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH + 1]);
    node.command(
        context -> {
          context.reply(TEXT, 0, 2);
          context.commitReply();
          for (int i = 0; i < 5; i++) {
            context.push(SESSION, push, 0, EventContext.MAX_MESSAGE_LENGTH);
          }
          context.push(SESSION, push, 0, push.capacity());
        });

    assertEquals("reply 2", node.outputs.get(0));
    assertEquals(6, node.outputs.size());
    assertEquals(1, node.failures.size(), "the last push is too long");
  }

  @Test
  void shouldHoldTheReplyBackWhileLongOutputIsPassedOn() {
    final DirectBuffer event = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH]);
    final Consumer<CommandContext> flood =
        context -> {
          context.publish(TEXT, 0, 1);
          context.reply(TEXT, 0, 2);
          for (int i = 0; i < 10; i++) {
            context.publish(event, 0, event.capacity());
          }
        };
    node.command(flood);
    node.command(
        flood.andThen(
            context -> {
              throw new ArithmeticException();
            }));

    assertEquals(24, node.outputs.size());
    node.outputs.removeIf(output -> output.startsWith("event"));
    assertEquals(List.of("reply 2", "failed java.lang.ArithmeticException"), node.outputs);
  }

  @Test
  void shouldReportTheFailureToARetryAfterASnapshot() {
    node.command(context -> context.reply(TEXT, 0, -1));
    final Node restored = new Node();
    SnapshotBytes.load(
        restored.applier.systemState()::load, SnapshotBytes.save(node.applier.systemState()::save));

    restored.command(context -> context.push(SESSION, TEXT, 0, 1));

    assertEquals(List.of("failed "), restored.outputs);
    assertEquals(node.applier.stateHash(), restored.applier.stateHash());
  }

  @Test
  void shouldKeepEveryKindOfOutputInTheRunningHash() {
    final List<Consumer<CommandContext>> variants =
        List.of(
            context -> {},
            context -> context.reply(TEXT, 0, 1),
            context -> context.reply(TEXT, 1, 1),
            context -> context.reply(TEXT, 8, 1),
            context -> context.push(SESSION, TEXT, 0, 1),
            context -> context.push(SESSION, TEXT, 1, 1),
            context -> context.publish(TEXT, 0, 1),
            context -> context.publish(TEXT, 1, 1),
            context -> context.schedule(1, 500),
            context -> context.schedule(1, 501),
            context -> context.cancel(2));
    final Set<Long> hashes = new HashSet<>();
    for (final Consumer<CommandContext> variant : variants) {
      assertTrue(hashes.add(hashAfter(variant)), "variant " + hashes.size());
      assertEquals(hashAfter(variant), hashAfter(variant));
    }
  }

  @Test
  void shouldStopOnALocalFaultOrIfTheStateMachineChoosesTo() {
    for (final Throwable thrown : fatal()) {
      final Node other = new Node();
      assertThrows(StateMachineException.class, () -> other.command(throwing(thrown)));
      assertFalse(other.applier.gate().tryBorrow(), "a failed node must fall silent");
    }
  }

  @Test
  void shouldFailACommandWhoseErrorEveryNodeRepeats() {
    final long failed = hashAfter(throwing(new ArithmeticException()));

    assertEquals(failed, hashAfter(throwing(new AssertionError())));
    assertEquals(failed, hashAfter(throwing(new StackOverflowError())));
    assertEquals(failed, hashAfter(throwing(new Error("not implemented"))));
    assertEquals(failed, hashAfter(context -> TEXT.getBytes(0, new byte[Integer.MAX_VALUE])));
  }

  @Test
  void shouldRejectAQueryWhateverItThrows() {
    for (final Throwable thrown : fatal()) {
      node.callback = throwing(thrown);
      assertTrue(node.query().isRejected());
    }
  }

  @Test
  void shouldContinueIfTheHashThrows() {
    node.hashError = new AssertionError();

    assertNotEquals(0, node.applier.machineHash());
    assertEquals(1, node.failures.size());
  }

  private static List<Throwable> fatal() {
    final Exception first = new ArithmeticException();
    first.addSuppressed(new InternalError());
    return List.of(
        new NoSuchElementException(),
        new NoClassDefFoundError(),
        new OutOfMemoryError("Metaspace"),
        first);
  }

  private static Consumer<CommandContext> throwing(final Throwable thrown) {
    return context -> LangUtil.rethrowUnchecked(thrown);
  }

  @Test
  void shouldRejectAQueryThatAsksForTooMuchMemory() {
    node.callback = context -> TEXT.getBytes(0, new byte[Integer.MAX_VALUE]);
    assertTrue(node.query().isRejected());
    assertEquals(1, node.failures.size());
  }

  @Test
  void shouldLendTheEngineOnlyWhileNoSinkRuns() {
    final DirectBuffer event = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH]);
    final CallbackGate gate = node.applier.gate();
    node.onEvent = () -> assertFalse(gate.tryBorrow());
    node.command(
        context -> {
          for (int i = 0; i < 10; i++) {
            context.publish(event, 0, event.capacity());
            assertTrue(gate.tryBorrow());
            gate.release();
          }
          assertEquals(8, node.outputs.size(), "the pending output is bounded");
        });
    assertEquals(11, node.outputs.size());
  }

  @Test
  void shouldStopIfASinkFailsAlthoughTheCallbackCatchesThat() {
    final DirectBuffer event = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH]);
    node.onEvent =
        () -> {
          throw new ArithmeticException();
        };
    final Consumer<CommandContext> flood =
        context -> {
          for (int i = 0; i < 5; i++) {
            context.publish(event, 0, event.capacity());
          }
        };
    assertThrows(
        ArithmeticException.class,
        () ->
            node.command(
                context -> assertThrows(ArithmeticException.class, () -> flood.accept(context))));
  }

  /** The later commands remove the timer and the reply from the state. */
  private static long hashAfter(final Consumer<CommandContext> callback) {
    final Node other = new Node();
    other.command(callback);
    other.command(context -> context.cancel(1));
    other.command(context -> {});
    return other.applier.stateHash();
  }

  private static void assertOnlyInput(final DirectBuffer input) {
    assertEquals("cde", input.getStringWithoutLengthAscii(0, input.capacity()));
    assertThrows(IndexOutOfBoundsException.class, () -> input.getByte(-1));
    assertThrows(IndexOutOfBoundsException.class, () -> input.getInt(0));
    assertNull(input.byteArray());
    assertNull(input.byteBuffer());
  }

  /** An applier with one session, together with its state machine and its sinks. */
  private static final class Node implements StateMachine, ReplySink, PushSink, EventSink {
    private final BatchBuilder batch = new BatchBuilder(4096, 1024);
    private final List<String> outputs = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final CommandApplier applier;
    private Consumer<CommandContext> callback;
    private Runnable onEvent = () -> {};
    private DirectBuffer input;
    private Error hashError;
    private long applied;

    Node() {
      applier = new CommandApplier(this, this, this, this);
      applier.code().failureListener((kind, call, thrown) -> failures.add(call));
      batch.appendOpen(1, 0, 1_000, 1, 8, "ann");
      apply();
    }

    void command(final Consumer<CommandContext> body) {
      callback = body;
      batch.append(SESSION, 0, applied, 0, TEXT, 2, 3);
      apply();
    }

    QueryInvoker query() {
      final UnsafeBuffer direct = new UnsafeBuffer(ByteBuffer.allocateDirect(TEXT.capacity()));
      direct.putBytes(0, TEXT, 0, TEXT.capacity());
      final QueryInvoker invoker = new QueryInvoker(applier);
      invoker.invoke("ann", applied, direct, 2, 3);
      return invoker;
    }

    private void apply() {
      batch.finish(100);
      applier.apply(++applied, batch.buffer(), 0, batch.length());
      batch.clear();
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      input = buffer;
      callback.accept(context);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      onCommand(null, buffer, offset, length);
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.stoppingOn(NoSuchElementException.class);
    }

    @Override
    public long stateHash() {
      if (hashError != null) {
        throw hashError;
      }
      return 0;
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {}

    @Override
    public void loadSnapshot(final SnapshotInput snapshot) {}

    @Override
    public void onReply(
        final long sessionId,
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      outputs.add("reply " + length);
    }

    @Override
    public void onCommandFailed(
        final long sessionId, final long sequence, final long instance, final String exception) {
      outputs.add("failed " + exception);
    }

    @Override
    public void onBatchApplied() {}

    @Override
    public void onPush(
        final ClientSession session,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      outputs.add("push " + length);
    }

    @Override
    public void onPushToAll(
        final long instance, final DirectBuffer buffer, final int offset, final int length) {}

    @Override
    public void onEvent(
        final long number,
        final long timeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      onEvent.run();
      outputs.add("event " + length);
    }
  }
}
