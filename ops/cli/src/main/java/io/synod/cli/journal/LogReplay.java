package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.archive.ValueVisitor;
import io.synod.cli.SnapshotVerifier;
import io.synod.cli.UserException;
import io.synod.paxos.StateOrigin;
import io.synod.server.internal.node.host.ServiceBuild;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.Checkpoints;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.HashMismatch;
import io.synod.server.internal.statemachine.MalformedBatchException;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.UnsupportedVersionException;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableBoolean;

/**
 * A state machine to which a history is applied, exactly as a node would apply it. It is compared
 * with the hashes that the log records.
 */
public final class LogReplay implements ValueVisitor {
  /** The record of a checkpoint is not sought for longer than this after the replay's end. */
  private static final long RECORD_SEARCH_NS = TimeUnit.MINUTES.toNanos(1);

  private final ClusterHistory history;
  private final long clusterId;
  private final ReplayStart start;
  private final StateOrigin origin;
  private final List<String> warnings = new ArrayList<>();
  private final Queue<HashMismatch> unreported = new ArrayDeque<>();
  private final String application;
  private final StateMachine machine;
  private final CommandApplier applier;
  private final int firstVersion;
  private final int firstFormat;
  private long appliedThrough;
  private long failures;
  private String lastFailedCall;
  private Throwable lastFailure;

  /** The first difference in the state machine's own hash, if that precedes any in the answers. */
  private HashMismatch stateMismatch;

  /** The first difference in the answers, or null. All later hashes differ too. */
  private HashMismatch outputMismatch;

  /** Loads the start into a new state machine, whose replies and events are discarded. */
  public LogReplay(
      final ClusterHistory history, final ReplayStart start, final Application application) {
    this(
        history,
        start,
        application.name(),
        application.createStateMachine(),
        ReplySink.NONE,
        PushSink.NONE,
        EventSink.NONE);
  }

  /** Loads a snapshot for values that belong to no history and record no hashes. */
  public LogReplay(final ReplayStart start, final String application, final StateMachine machine) {
    this(null, start, application, machine, ReplySink.NONE, PushSink.NONE, EventSink.NONE);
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
    this.history = history;
    this.start = start;
    clusterId = history == null ? start.head().clusterId() : history.clusterId();
    origin = new StateOrigin(start.instance(), ServiceBuild.of(machine));
    applier = new CommandApplier(machine, replies, pushes, events);
    applier
        .code()
        .failureListener(
            (callback, call, thrown) -> {
              failures++;
              lastFailedCall = call;
              lastFailure = thrown;
            });
    applier.checkpoints().mismatchListener(this::onMismatch);
    applier.warnings(warnings::add);
    if (history != null && history.origin() != null) {
      applier.foundingId(Founding.historyId(history.origin()));
    }
    final SnapshotMetadata head = start.head();
    if (head != null) {
      applier.restore(head.histories());
      SnapshotVerifier.load(start.file(), head, application, machine, applier.systemState());
      applier.restore(head.instance(), head.clusterTimeNs(), head.logBytes());
      applier.restore(head.configuration(applier.configuration()));
      appliedThrough = head.instance();
    } else if (history.origin() != null) {
      applier.restore(history.origin());
    } else if (machine.declaration().maxVersion() > 1) {
      throw new UserException(
          "the manifest is unreadable, so the first application version is unknown: replay from a snapshot");
    }
    firstVersion = applier.applicationVersion();
    firstFormat = applier.configuration().agreed().formatVersion();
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
    reportMismatch();
    return true;
  }

  /**
   * Compares the last checkpoints with their records, which may follow the replay's target or be
   * mere votes. Call this after {@link ReplayStart#play}.
   */
  public void compareWithLaterRecords(final Moment target) {
    if (isAwaitingRecord() && (target.equals(Moment.END) || searchRestOfLog())) {
      history.forEachUnchosen(applier.checkpoints().voteHandler());
    }
    reportMismatch();
  }

  /** Says how much of the replay the recorded hashes have confirmed. */
  public String evidence() {
    return String.format(
        Locale.ROOT,
        "recorded hashes confirm %d of the %d replayed commands%s%s%s",
        confirmedCommands(),
        commands(),
        caveat().isEmpty() ? "" : "; " + caveat(),
        range("stateHash()", stateMismatch),
        range("the history", outputMismatch));
  }

  private static String range(final String subject, final HashMismatch mismatch) {
    return mismatch == null
        ? ""
        : "; "
            + subject
            + " differs within instances "
            + mismatch.first()
            + " to "
            + mismatch.last();
  }

  /** Returns the number of commands that were applied after the start. */
  public long commands() {
    return applier.commands();
  }

  /**
   * Returns how many of them precede the last matching hash that covers the answers or the state of
   * the service.
   */
  public long confirmedCommands() {
    final Checkpoints checkpoints = applier.checkpoints();
    return machine.declaration().hasEqualOutput()
        ? checkpoints.matchedCommands()
        : checkpoints.machineMatchedCommands();
  }

  /** Says what the recorded hashes could not show, or returns an empty string. */
  String caveat() {
    if (applier.checkpoints().hasSkippedMachineHash()) {
      return "stateHash() was not compared, because the log has it for another maxVersion";
    }
    return machine.declaration().hasEqualOutput() || UserCode.hashOf(machine) != 0
        ? ""
        : "the hashes cover neither the answers nor the state of this service";
  }

  private boolean isAwaitingRecord() {
    return outputMismatch == null
        && applier.checkpoints().newest().instance() > applier.checkpoints().matchedThrough();
  }

  /** Reads on without applying, and returns true if the log has ended without the record. */
  private boolean searchRestOfLog() {
    final Commands records = new Commands(applier.checkpoints().voteHandler(), change -> {});
    final BatchReader batches = new BatchReader();
    final MutableBoolean isSearching = new MutableBoolean(true);
    try {
      history.read(
          new ReplayStart(null, head()),
          (instance, buffer, offset, length) -> {
            records.read(instance, buffer, offset, length);
            final long elapsedNs =
                batches.clusterTimeNs(buffer, offset, length) - applier.clusterTimeNs();
            isSearching.set(isAwaitingRecord() && elapsedNs < RECORD_SEARCH_NS);
            return isSearching.get();
          });
      return isSearching.get();
    } catch (final UserException e) {
      // The log may be damaged after the target, which is often the reason for choosing one.
      return false;
    }
  }

  /** A correction often changes {@code stateHash}, which must not hide later wrong answers. */
  private void onMismatch(final HashMismatch found) {
    if (outputMismatch != null) {
      return;
    }
    unreported.add(found);
    if (found.isInOutput()) {
      outputMismatch = found;
    } else {
      stateMismatch = found;
      applier.checkpoints().ignoreMachineHash();
    }
  }

  private void reportMismatch() {
    while (!unreported.isEmpty()) {
      start.mismatches().accept(unreported.remove().describe(origin));
    }
  }

  /**
   * Whether the nodes of a new cluster could repeat this replay. They would stop at a contradicted
   * hash, and they do not inherit the activation of a version.
   */
  public boolean isRepeatable() {
    return stateMismatch == null
        && outputMismatch == null
        && applier.applicationVersion() == firstVersion
        && applier.configuration().agreed().formatVersion() == firstFormat;
  }

  public long appliedThrough() {
    return appliedThrough;
  }

  /** Prints the warnings that a node would log, and the stack trace of the last failed callback. */
  public void reportFailures(final PrintWriter err) {
    warnings.forEach(warning -> err.println("warning: " + warning));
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

  public StateMachine machine() {
    return machine;
  }

  CommandApplier applier() {
    return applier;
  }

  /** Describes the state that has been reached. */
  public SnapshotMetadata head() {
    return SnapshotMetadata.of(clusterId, application, appliedThrough, machine, applier);
  }

  /** Writes the snapshot that a node would take now into a new directory, and returns its file. */
  public Path save(final Path directory) {
    final SnapshotDirectory snapshots = new SnapshotDirectory(directory, clusterId, 1);
    snapshots.save(head(), machine::saveSnapshot, applier.systemState()::save);
    return snapshots.file(appliedThrough);
  }
}
