package io.synod.cli.internal.journal;

import io.synod.api.StateMachine;
import io.synod.cli.internal.SnapshotVerifier;
import io.synod.cli.internal.TaskProgress;
import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ValueView;
import io.synod.server.internal.journal.RecordKind;
import io.synod.server.internal.journal.tools.JournalCorruption;
import io.synod.server.internal.journal.tools.JournalReader;
import io.synod.server.internal.journal.tools.JournalRecord;
import io.synod.server.internal.journal.tools.JournalVisitor;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.MalformedBatchException;
import io.synod.server.internal.rsm.ReplySink;
import io.synod.server.internal.rsm.UnsupportedVersionException;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import io.synod.server.internal.snapshot.SnapshotReader;
import java.nio.file.Path;
import org.agrona.collections.Long2LongHashMap;

/**
 * Replays a journal into a state machine. As on the node, an instance is applied after a record
 * marks it as chosen. Values are not buffered: the replay keeps only the journal positions of those
 * that it has not applied yet.
 */
final class LogReplay implements JournalVisitor {
  private static final long ABSENT = -1;
  private static final int MAX_REPLY_LENGTH = 16 * 1024 * 1024;

  private final JournalReader journal;
  private final JournalFiles files;
  private final TaskProgress progress;
  private final StateMachine machine;
  private final CommandApplier applier;
  private final long until;
  private final ValueView view = new ValueView();
  private final Long2LongHashMap positions = new Long2LongHashMap(ABSENT);
  private final Long2LongHashMap ballots = new Long2LongHashMap(ABSENT);
  private final Long2LongHashMap faultyOffsets = new Long2LongHashMap(ABSENT);
  private long restoredThrough;
  private long chosenThrough;
  private long appliedThrough;
  private long highest;
  private long firstHeld = Long.MAX_VALUE;
  private JournalCorruption firstLoss;
  private String stop;

  LogReplay(
      final JournalReader journal,
      final JournalFiles files,
      final StateMachine machine,
      final ReplySink replies,
      final long until,
      final TaskProgress progress) {
    this.journal = journal;
    this.files = files;
    this.until = until;
    this.progress = progress;
    this.machine = machine;
    applier = new CommandApplier(machine, replies, MAX_REPLY_LENGTH);
  }

  /** Sets the application version of a replay that starts at instance 1. */
  void startAt(final int version) {
    final Configuration first = applier.configuration();
    applier.restore(first.withTerms(first.terms().withApplicationVersion(version)));
  }

  /** Loads a verified snapshot, so that the replay continues after its instance. */
  void load(final Path snapshot, final String application) {
    final SnapshotMetadata head = SnapshotReader.head(snapshot);
    SnapshotVerifier.load(snapshot, head, application, machine, applier.systemState());
    appliedThrough = head.instance();
    restoredThrough = head.instance();
    chosenThrough = head.instance();
    applier.restore(head.clusterTimeNs());
    applier.restore(head.configuration(applier.configuration()));
  }

  /** Returns the instance of the snapshot that was loaded, or 0. */
  long restoredThrough() {
    return restoredThrough;
  }

  /**
   * Replays the journal.
   *
   * @param includesUnchosen whether to apply the votes after the last instance that is known to be
   *     chosen.
   */
  void run(final boolean includesUnchosen) {
    journal.read(this);
    if (includesUnchosen) {
      chosenThrough = highest;
      apply();
      chosenThrough = Math.min(chosenThrough, lastPossible());
    }
    final long wanted = Math.min(until, chosenThrough);
    if (stop == null && appliedThrough < wanted) {
      stop = "instance=" + (appliedThrough + 1) + " " + describeGap(appliedThrough + 1);
    } else if (stop == null && until != Long.MAX_VALUE && appliedThrough < until) {
      stop =
          "instance="
              + until
              + (highest < until ? " is not in the log" : " is in the log, but may not be chosen")
              + ": the log is chosen through instance="
              + chosenThrough
              + (includesUnchosen ? "" : " (--include-unchosen applies the later votes, too)");
    }
  }

  @Override
  public boolean onRecord(final JournalRecord record) {
    if (record.kind() == RecordKind.INSTALLED) {
      dropVotes();
    }
    // A record's chosen mark applies to the records before it. The mark can decrease after an
    // unsafe recovery, because the records that replace lost votes do not hold the chosen values.
    chosenThrough = Math.max(restoredThrough, record.chosenThrough());
    apply();
    if (record.kind().hasValue() && record.instance() > appliedThrough) {
      final long instance = record.instance();
      if (record.isIntact()) {
        positions.put(instance, record.place());
        ballots.put(instance, record.ballot());
        faultyOffsets.remove(instance);
        highest = Math.max(highest, instance);
        firstHeld = Math.min(firstHeld, instance);
      } else {
        positions.remove(instance);
        faultyOffsets.put(instance, record.fileOffset());
      }
    }
    return stop == null && appliedThrough < until;
  }

  @Override
  public void onCorruption(final JournalCorruption corruption) {
    if (firstLoss == null && corruption.kind() != JournalCorruption.Kind.BODY) {
      firstLoss = corruption;
    }
    if (corruption.kind() == JournalCorruption.Kind.LOST) {
      dropVotes();
    }
  }

  /**
   * Discards the votes above the chosen mark. A lost record may have held a newer vote that was
   * chosen, or an installed snapshot has replaced them.
   */
  private void dropVotes() {
    positions.keySet().removeIf(instance -> instance > chosenThrough);
  }

  @Override
  public void onProgress(final long readBytes, final long totalBytes) {
    progress.to(readBytes);
  }

  /** Returns the last instance that was applied. */
  long appliedThrough() {
    return appliedThrough;
  }

  /** Returns the instance through which the log is known to be chosen. */
  long chosenThrough() {
    return chosenThrough;
  }

  /** Returns the number of commands that were applied. */
  long commands() {
    return applier.commands();
  }

  /** Returns the hash of the state machine and the system state, as a node reports it. */
  long stateHash() {
    return applier.stateHash();
  }

  /** Returns the application version that is active after the last applied instance. */
  int applicationVersion() {
    return applier.applicationVersion();
  }

  /** Returns the cluster time of the last applied entry. */
  long clusterTimeNs() {
    return applier.clusterTimeNs();
  }

  /** Returns why the replay stopped early, or null if it did not. */
  String stop() {
    return stop;
  }

  private void apply() {
    final long through = Math.min(until, chosenThrough);
    while (stop == null && appliedThrough < through) {
      final long instance = appliedThrough + 1;
      final long place = positions.get(instance);
      if (place == ABSENT || isVoid(instance)) {
        // A later record may still supply this instance.
        return;
      }
      if (!journal.value(place, view)) {
        stop = "instance=" + instance + " has become unreadable while it was replayed";
        return;
      }
      try {
        applier.apply(instance, view.buffer(), view.offset(), view.length());
      } catch (final MalformedBatchException e) {
        stop = Commands.describe(e);
        return;
      } catch (final UnsupportedVersionException e) {
        stop = e.getMessage();
        return;
      }
      positions.remove(instance);
      ballots.remove(instance);
      appliedThrough = instance;
    }
  }

  /** Whether the record of an instance is a vote that a change has made impossible to choose. */
  private boolean isVoid(final long instance) {
    return ballots.containsKey(instance)
        && ballots.get(instance) < Ballot.floor(applier.configuration().number());
  }

  /** Returns the last instance whose record was applied or may still be chosen. */
  private long lastPossible() {
    long last = highest;
    while (last > appliedThrough && (isVoid(last) || !ballots.containsKey(last))) {
      last--;
    }
    return last;
  }

  private String describeGap(final long instance) {
    if (faultyOffsets.get(instance) != ABSENT) {
      return "is corrupt at offset "
          + faultyOffsets.get(instance)
          + " of its file (journal verify gives details)";
    }
    if (firstLoss != null) {
      return "is missing; the first corruption is: " + CorruptionText.line(firstLoss, files);
    }
    return firstHeld > instance && firstHeld != Long.MAX_VALUE
        ? "is missing: the journal begins with instance=" + firstHeld
        : "is missing: the node had not learned it";
  }
}
