package io.synod.cli.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Application;
import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.StateMachine;
import io.synod.archive.ValueVisitor;
import io.synod.cli.UserException;
import io.synod.paxos.Configuration;
import io.synod.paxos.StateOrigin;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.test.StatelessMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests what a rehearsal claims about a service whose answers are not hashed. */
class RehearsalTest {
  private final List<DirectBuffer> log = new ArrayList<>();

  @Test
  void shouldConfirmTheCommandsThatTheStateHashCovers() {
    record(new Sum(1, 1));

    assertEquals(new Rehearsal(0, 1, 1, ""), rehearse(new Sum(1, 1)));
    assertThrows(UserException.class, () -> rehearse(new Sum(2, 1)));
  }

  @Test
  void shouldConfirmNothingIfTheStateHashHasAnotherVersion() {
    record(new Sum(1, 1));

    final String text = rehearse(new Sum(2, 2)).toString();
    assertTrue(text.contains("confirm 0 of the 1 replayed commands; stateHash() was not"), text);
  }

  @Test
  void shouldConfirmNothingWithoutAStateHash() {
    record(new Sum(0, 1));

    final String text = rehearse(new Sum(0, 1)).toString();
    assertTrue(text.contains("confirm 0 of the 1 replayed commands; the hashes cover"), text);
  }

  /** Writes a log with one command and its recorded hash. */
  private void record(final Sum machine) {
    final CommandApplier leader = new CommandApplier(machine, ReplySink.NONE);
    final DirectBuffer command = new UnsafeBuffer(new byte[1]);
    choose(leader, batch -> batch.appendOpen(1, 1, Integer.MAX_VALUE, 8, 10, ""));
    choose(leader, batch -> batch.append(machine.session, 0, 1, 0, command, 0, 1));
    choose(leader, BatchBuilder::appendCheckpoint);
    choose(
        leader, batch -> batch.appendHash(leader.checkpoints().newest(), 1, new StateOrigin(0, 0)));
  }

  private void choose(final CommandApplier leader, final Consumer<BatchBuilder> entry) {
    final BatchBuilder batch = new BatchBuilder(1024, 1);
    entry.accept(batch);
    batch.finish(log.size() + 1);
    log.add(new UnsafeBuffer(batch.buffer(), 0, batch.length()));
    leader.apply(log.size(), batch.buffer(), 0, batch.length());
  }

  private Rehearsal rehearse(final Sum machine) {
    return Rehearsal.run(
        new LogHistory(),
        ReplayStart.EMPTY,
        new Application() {
          @Override
          public String name() {
            return "sum";
          }

          @Override
          public StateMachine createStateMachine() {
            return machine;
          }
        });
  }

  /** Adds a step for each command. With a step of 0, its {@code stateHash} is the default. */
  private static final class Sum extends StatelessMachine {
    private final int step;
    private final int version;
    private long sum;
    private long session;

    Sum(final int step, final int version) {
      this.step = step;
      this.version = version;
    }

    @Override
    public void onSessionOpened(
        final EventContext context, final long sessionId, final String principal) {
      session = sessionId;
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      sum += step;
    }

    @Override
    public long stateHash() {
      return sum;
    }

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withVersions(1, version).withEqualOutput(false);
    }
  }

  private final class LogHistory implements ClusterHistory {
    @Override
    public long clusterId() {
      return 1;
    }

    @Override
    public String application() {
      return "sum";
    }

    @Override
    public Configuration origin() {
      return Configuration.servers(1);
    }

    @Override
    public boolean hasFirstInstance() {
      return true;
    }

    @Override
    public List<Snapshot> snapshots() {
      return List.of();
    }

    @Override
    public void read(final ReplayStart start, final ValueVisitor visitor) {
      for (int i = 0; i < log.size(); i++) {
        visitor.onValue(i + 1, log.get(i), 0, log.get(i).capacity());
      }
    }

    @Override
    public void close() {}
  }
}
