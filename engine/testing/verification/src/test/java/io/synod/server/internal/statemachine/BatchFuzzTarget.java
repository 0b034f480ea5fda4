package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.SnapshotInput;
import io.synod.codec.log.EntryKind;
import io.synod.examples.exchange.Venue;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sequences of log values. The state that they lead to must survive a snapshot. */
public final class BatchFuzzTarget implements FuzzTarget {
  private static final int MAX_LENGTH = 4096;
  private static final long HEAP_BYTES = 256 * 1024;
  private static final ReplySink NO_REPLIES =
      new ReplySink() {
        @Override
        public void onReply(
            final long sessionId,
            final long sequence,
            final long instance,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
          buffer.boundsCheck(offset, length);
        }

        @Override
        public void onBatchApplied() {}
      };

  @Override
  public List<byte[]> seeds() {
    final long session = SessionTable.idOf(1, 0);
    final ExchangeCommands commands = new ExchangeCommands();
    final BatchBuilder batch = new BatchBuilder(MAX_LENGTH, MAX_LENGTH);
    final List<byte[]> values = new ArrayList<>();
    batch.appendOpen(1, 2, 1_000_000, 8, 4, "");
    batch.appendOpen(3, 4, 1_000_000, 8, 4, "alice");
    values.add(take(batch));
    commands.defineAccount("", AccountLimits.ofOpenOrders(4));
    batch.append(session, 0, 1, 0, commands.buffer(), 0, commands.length());
    commands.defineInstrument(Venue.SPEC);
    batch.append(session, 0, 2, 0, commands.buffer(), 0, commands.length());
    commands
        .newOrder(ClientOrderId.of("a"), Venue.ACME, Side.BUY, 5, 5)
        .timeInForce(TimeInForce.GTD)
        .expireTimeNs(1000);
    batch.append(session, 0, 3, 0, commands.buffer(), 0, commands.length());
    values.add(take(batch));
    batch.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, session, 1);
    batch.appendSessionEvent(EntryKind.SESSION_CLOSE, SessionTable.idOf(1, 1), 0);
    batch.appendTime();
    values.add(take(batch));
    return List.of(FuzzInput.join(values));
  }

  @Override
  public boolean run(final byte[] input) {
    final CommandApplier applier;
    try {
      applier = apply(input);
    } catch (final MalformedBatchException expected) {
      return false;
    }
    final SystemState loaded = new SystemState();
    SnapshotBytes.load(loaded::load, SnapshotBytes.save(applier.systemState()::save));
    assertEquals(applier.systemState().hash(true), loaded.hash(true));
    return applier.commands() > 0;
  }

  private static CommandApplier apply(final byte[] input) {
    final CommandApplier applier = new CommandApplier(new ExchangeMachine(HEAP_BYTES), NO_REPLIES);
    long instance = 0;
    for (final byte[] value : FuzzInput.split(input)) {
      applier.apply(++instance, new UnsafeBuffer(value), 0, value.length);
    }
    return applier;
  }

  private static byte[] take(final BatchBuilder batch) {
    batch.finish(1);
    final byte[] value = FuzzInput.copy(batch.buffer(), batch.length());
    batch.clear();
    return value;
  }

  /** The sessions and timers in a snapshot. */
  public static final class Tables implements FuzzTarget {
    @Override
    public List<byte[]> seeds() {
      return List.of(
          SnapshotBytes.save(apply(new BatchFuzzTarget().seeds().get(0)).systemState()::save));
    }

    @Override
    public boolean run(final byte[] input) {
      final SystemState systemState = new SystemState();
      try {
        systemState.load(read(ByteBuffer.wrap(input)));
      } catch (final IllegalArgumentException expected) {
        return false;
      }
      final SystemState again = new SystemState();
      SnapshotBytes.load(again::load, SnapshotBytes.save(systemState::save));
      assertEquals(systemState.hash(true), again.hash(true));
      return true;
    }

    private static SnapshotInput read(final ByteBuffer snapshot) {
      return (buffer, offset, length) -> {
        if (length > snapshot.remaining()) {
          throw new IllegalArgumentException("the snapshot ends at " + snapshot.limit());
        }
        buffer.putBytes(offset, snapshot, length);
      };
    }
  }
}
