package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.StateMachine;
import io.synod.paxos.StateOrigin;
import io.synod.test.StatelessMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replays a short log with two recorded hashes into state machines that differ from its own. */
class CheckpointsTest {
  private static final StateOrigin LEADER = new StateOrigin(0, 1);

  private final List<DirectBuffer> log = new ArrayList<>();
  private final List<HashMismatch> mismatches = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Adds up its messages, and publishes those up to a limit. */
  private static final class Sum extends StatelessMachine {
    private final long limit;
    private final int version;
    private long sum;

    Sum(final long initial, final long limit, final int version) {
      sum = initial;
      this.limit = limit;
      this.version = version;
    }

    @Override
    public void onLeaderMessage(
        final EventContext context, final DirectBuffer buffer, final int offset, final int length) {
      sum += buffer.getByte(offset);
      if (buffer.getByte(offset) <= limit) {
        context.publish(buffer, offset, length);
      }
    }

    @Override
    public long stateHash() {
      return sum;
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(1, version);
    }
  }

  /** The checkpoints are instances 2 and 5. Each follows a message and precedes its record. */
  @BeforeEach
  void writeLog() {
    final CommandApplier leader = new CommandApplier(new Sum(0, 2, 1), ReplySink.NONE);
    for (final byte amount : new byte[] {1, 2}) {
      choose(
          leader, batch -> batch.appendLeaderMessage(new UnsafeBuffer(new byte[] {amount}), 0, 1));
      choose(leader, BatchBuilder::appendCheckpoint);
      choose(leader, batch -> batch.appendHash(leader.checkpoints().newest(), 1, LEADER));
    }
  }

  @Test
  void shouldNameTheInstancesSinceTheLastMatch() {
    final Checkpoints checkpoints = replay(new Sum(0, 1, 1));

    final String text = mismatches.get(0).describe(new StateOrigin(0, 2));
    assertTrue(text.matches("instances 3 to 5 .* other answers .* the builds differ.*"), text);
    assertEquals(1, checkpoints.matchedEvents());
  }

  @Test
  void shouldCompareTheMachineHashOnlyWithinOneVersion() {
    assertEquals(5, replay(new Sum(7, 2, 2)).matchedThrough());
    assertEquals(List.of(), mismatches);

    assertEquals(0, replay(new Sum(7, 2, 1)).matchedThrough());
    assertFalse(mismatches.get(0).isInOutput());
  }

  @Test
  void shouldCompareTheOutputOfANewVersion() {
    assertEquals(2, replay(new Sum(0, 1, 2)).matchedThrough());
    assertTrue(mismatches.get(0).isInOutput());
  }

  @Test
  void shouldOnlyWarnIfAnUnsafeRecoveryHasReplacedAValue() {
    log.set(0, new UnsafeBuffer(new byte[0]));

    assertEquals(0, replay(new Sum(0, 2, 1)).matchedThrough());

    assertEquals(List.of(), mismatches);
    assertEquals(1, warnings.size());
  }

  private void choose(final CommandApplier leader, final Consumer<BatchBuilder> entry) {
    final BatchBuilder batch = new BatchBuilder(256, 1);
    entry.accept(batch);
    batch.finish(log.size() + 1);
    log.add(new UnsafeBuffer(batch.buffer(), 0, batch.length()));
    leader.apply(log.size(), batch.buffer(), 0, batch.length());
  }

  private Checkpoints replay(final StateMachine machine) {
    final CommandApplier applier = new CommandApplier(machine, ReplySink.NONE);
    applier.warnings(warnings::add);
    applier.checkpoints().mismatchListener(mismatches::add);
    for (int i = 0; i < log.size(); i++) {
      applier.apply(i + 1, log.get(i), 0, log.get(i).capacity());
    }
    return applier.checkpoints();
  }
}
