package io.synod.cli.migration;

import io.synod.aeron.internal.CallListener;
import io.synod.aeron.internal.LogConverter;
import io.synod.aeron.internal.MemberRecording;
import io.synod.aeron.internal.MemberRecording.Extent;
import io.synod.aeron.internal.MemberSnapshot;
import io.synod.aeron.internal.RecordedCalls;
import io.synod.api.Application;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.cli.TaskProgress;
import io.synod.cli.journal.LogReplay;
import io.synod.cli.journal.ReplayStart;
import io.synod.server.internal.node.export.ValueHandler;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * Applies a recorded log to a service in this process, as the values that the nodes would replay.
 */
final class RecordedReplay {
  /**
   * The cluster id of the converted history. A cluster that is restored from it must have another
   * one.
   */
  static final long CLUSTER_ID = 1_000_000_000;

  private final BatchBuilder batch =
      new BatchBuilder(LogConverter.MAX_MESSAGE_LENGTH, LogConverter.MAX_MESSAGE_LENGTH);
  private final RecordedCalls calls;
  private final LogReplay replay;
  private final LogConverter converter;
  private ValueHandler afterValue = (instance, buffer, offset, length) -> {};

  /**
   * Starts the service from a snapshot that {@link #saveStart} or an earlier replay has written.
   */
  RecordedReplay(
      final MemberRecording member,
      final Path snapshot,
      final Application application,
      final CallListener listener) {
    final StateMachine machine = application.createStateMachine();
    calls = RecordedCalls.attach(machine, listener);
    replay =
        new LogReplay(
            new ReplayStart(snapshot, SnapshotReader.head(snapshot)), application.name(), machine);
    converter = new LogConverter(member, calls, this::apply);
    calls.container().service();
  }

  /** Writes the first state into a new directory, and returns its file. */
  static Path saveStart(
      final MemberSnapshot start,
      final Extent extent,
      final String application,
      final Path directory) {
    final SystemState empty = new SystemState();
    // A session's id exceeds its instance, so the new sessions get ids that the state cannot hold.
    final long instance = extent.nextSessionId();
    final long hash = CommandApplier.stateHash(0, empty.hash(false));
    final SnapshotDirectory snapshots = new SnapshotDirectory(directory, CLUSTER_ID, 1);
    snapshots.save(
        new SnapshotMetadata(
            CLUSTER_ID, null, instance, start.clusterTimeNs(), 0, hash, 1, application, 1, 1),
        output -> write(start, extent, output),
        empty::save);
    return snapshots.file(instance);
  }

  /** Sets the handler that receives each value after it has been applied. */
  void afterValue(final ValueHandler handler) {
    afterValue = handler;
  }

  RecordedCalls calls() {
    return calls;
  }

  LogReplay replay() {
    return replay;
  }

  LogConverter converter() {
    return converter;
  }

  private void apply(final long clusterTimeNs, final DirectBuffer message, final int length) {
    final long instance = replay.appliedThrough() + 1;
    batch.clear();
    batch.appendLeaderMessage(message, 0, length);
    batch.finish(clusterTimeNs);
    replay.onValue(instance, batch.buffer(), 0, batch.length());
    afterValue.onValue(instance, batch.buffer(), 0, batch.length());
  }

  private static void write(
      final MemberSnapshot start, final Extent extent, final SnapshotOutput output) {
    try (TaskProgress progress = new TaskProgress("snapshot", start.length())) {
      start.writeTo(output, extent.appVersion(), progress::to);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
