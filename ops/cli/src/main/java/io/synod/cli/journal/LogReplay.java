package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.archive.ValueVisitor;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.UserException;
import io.synod.server.internal.replica.rsm.CommandApplier;
import io.synod.server.internal.replica.rsm.EventSink;
import io.synod.server.internal.replica.rsm.MalformedBatchException;
import io.synod.server.internal.replica.rsm.PushSink;
import io.synod.server.internal.replica.rsm.ReplySink;
import io.synod.server.internal.replica.rsm.UnsupportedVersionException;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.PrintWriter;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/** A state machine to which a history is applied, exactly as a node would apply it. */
public final class LogReplay implements ValueVisitor {
  private static final int MAX_REPLY_LENGTH = 16 * 1024 * 1024;

  private static final ReplySink NO_REPLIES =
      new ReplySink() {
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
      };

  private final long clusterId;
  private final String application;
  private final StateMachine machine;
  private final CommandApplier applier;
  private long appliedThrough;
  private long failures;
  private String lastFailedCall;
  private Throwable lastFailure;

  /** Loads the start into a new state machine, whose replies and events are discarded. */
  public LogReplay(
      final ClusterHistory history, final ReplayStart start, final Application application) {
    this(
        history,
        start,
        application.name(),
        application.createStateMachine(),
        NO_REPLIES,
        PushSink.NONE,
        EventSink.NONE);
  }

  LogReplay(
      final ClusterHistory history,
      final ReplayStart start,
      final String application,
      final StateMachine machine,
      final ReplySink replies,
      final PushSink pushes,
      final EventSink events) {
    this.application = application;
    this.machine = machine;
    clusterId = history.clusterId();
    applier = new CommandApplier(machine, replies, pushes, events, MAX_REPLY_LENGTH);
    applier
        .gate()
        .failureListener(
            (callback, call, thrown) -> {
              failures++;
              lastFailedCall = call;
              lastFailure = thrown;
            });
    final SnapshotMetadata head = start.head();
    if (head != null) {
      SnapshotVerifier.load(start.file(), head, application, machine, applier.systemState());
      applier.restore(head.instance(), head.clusterTimeNs(), head.logBytes());
      applier.restore(head.configuration(applier.configuration()));
      appliedThrough = head.instance();
    } else if (history.origin() != null) {
      applier.restore(history.origin());
    } else if (machine.maxVersion() > 1) {
      throw new UserException(
          "the manifest is unreadable, so the first application version is unknown: replay from a snapshot");
    }
  }

  @Override
  public boolean onValue(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    try {
      applier.apply(instance, buffer, offset, length);
    } catch (final MalformedBatchException e) {
      throw new UserException(Commands.describe(e), e);
    } catch (final UnsupportedVersionException e) {
      throw new UserException(e.getMessage(), e);
    }
    appliedThrough = instance;
    return true;
  }

  public long appliedThrough() {
    return appliedThrough;
  }

  /** Warns if any callback has thrown, with the stack trace of the last one. */
  public void reportFailures(final PrintWriter err) {
    if (failures > 0) {
      err.println(
          "warning: the replay continued after exceptions, as a node does: failures="
              + failures
              + "; the last one came from "
              + lastFailedCall);
      lastFailure.printStackTrace(err);
      err.flush();
    }
  }

  long failures() {
    return failures;
  }

  StateMachine machine() {
    return machine;
  }

  CommandApplier applier() {
    return applier;
  }

  /** Describes the state that has been reached. */
  SnapshotMetadata head() {
    return SnapshotMetadata.of(clusterId, application, appliedThrough, machine, applier);
  }

  /** Writes the snapshot that a node would take now into a new directory, and returns its file. */
  public Path save(final Path directory) {
    final SnapshotDirectory snapshots = new SnapshotDirectory(directory, clusterId, 1);
    snapshots.save(head(), machine::saveSnapshot, applier.systemState()::save);
    return snapshots.file(appliedThrough);
  }
}
