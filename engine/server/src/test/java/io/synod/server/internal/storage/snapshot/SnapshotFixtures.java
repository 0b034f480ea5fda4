package io.synod.server.internal.storage.snapshot;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.SnapshotPolicy;
import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.SilentSender;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.SystemState;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The collaborators of a {@link SnapshotManager} that its tests share. */
final class SnapshotFixtures {
  static final long CLUSTER = 7;

  private SnapshotFixtures() {}

  /** Saves a state machine whose value is the instance. */
  static void save(final SnapshotDirectory directory, final long instance) {
    save(directory, instance, null);
  }

  static void save(
      final SnapshotDirectory directory, final long instance, final Configuration change) {
    final Counter state = new Counter();
    state.value = instance;
    final SystemState systemState = new SystemState();
    directory.save(
        new SnapshotMetadata(
            CLUSTER,
            change,
            instance,
            instance,
            instance,
            CommandApplier.stateHash(state.stateHash(), systemState.hash(true)),
            1,
            "",
            1,
            1),
        state::saveSnapshot,
        systemState::save);
  }

  static Replica replica(final Configuration configuration, final VoteStore store) {
    return new Replica(
        ReplicaSettings.defaults(1, configuration),
        new SilentSender(),
        store,
        new ReplicaListener() {
          @Override
          public void onChosen(final long instance, final long ballot, final ValueView value) {}

          @Override
          public void onLeading(final long ballot) {}

          @Override
          public void onFollowing(final int leader, final long ballot) {}
        },
        new Random(1),
        ReplicaTracer.IGNORED);
  }

  /** Runs its tasks on the test's thread, when the test says so. */
  static final class Tasks extends Worker {
    /** Runs all queued tasks, and returns whether there were any. */
    boolean runAll() {
      boolean hasRun = false;
      while (runNextTask()) {
        hasRun = true;
      }
      return hasRun;
    }

    @Override
    public void start(final Runnable loop) {}

    @Override
    public void wake() {}

    @Override
    public void await() {}

    @Override
    public void join() {}

    @Override
    public void idle() {}
  }

  static final class Counter implements StateMachine {
    long value;
    SnapshotPolicy policy = SnapshotPolicy.AUTOMATIC;

    @Override
    public Declaration declaration() {
      return Declaration.DEFAULT.withSnapshotPolicy(policy);
    }

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      throw new AssertionError("no command was sent");
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES]);
      bytes.putLong(0, value);
      output.write(bytes, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES]);
      input.read(bytes, 0, Long.BYTES);
      value = bytes.getLong(0);
    }

    @Override
    public long stateHash() {
      return value;
    }
  }

  static final class NoReplies implements ReplySink {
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
