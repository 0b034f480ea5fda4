package io.synod.cli.journal;

import io.synod.archive.ValueVisitor;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.ValueView;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.EntryHandler;
import io.synod.server.internal.storage.datadir.Host;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.journal.RecordKind;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import io.synod.server.internal.storage.journal.tools.JournalReader;
import io.synod.server.internal.storage.journal.tools.JournalRecord;
import io.synod.server.internal.storage.journal.tools.JournalVisitor;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.MutableLong;

/**
 * The history in a node's data directory, which is only read. As on the node, a value counts as
 * chosen after a record marks it so.
 */
public final class DirectoryHistory implements ClusterHistory {
  private static final long ABSENT = -1;

  private final JournalFiles files;
  private final JournalReader journal;
  private final boolean includesUnchosen;
  private final StoredMembership membership;
  private Scan last;
  private long unbrokenAfter = ABSENT;

  /**
   * Opens a directory.
   *
   * @param includesUnchosen whether the log continues with the votes that may have been chosen.
   */
  public DirectoryHistory(final Path directory, final boolean includesUnchosen) {
    this.includesUnchosen = includesUnchosen;
    files = new JournalFiles(directory);
    journal = files.open();
    membership = files.membership();
  }

  @Override
  public long clusterId() {
    return membership == null ? UNKNOWN_CLUSTER : membership.clusterId();
  }

  @Override
  public String application() {
    return journal.application();
  }

  @Override
  public Configuration origin() {
    return membership == null ? null : membership.origin();
  }

  @Override
  public long unbrokenAfter() {
    if (unbrokenAfter == ABSENT) {
      unbrokenAfter = TaskProgress.during("scanning", journal::unbrokenAfter);
    }
    return unbrokenAfter;
  }

  @Override
  public boolean hasFirstInstance() {
    if (unbrokenAfter() > 0) {
      return false;
    }
    // A node that started late may have voted for later instances before it learned the first.
    final MutableLong first = new MutableLong();
    journal.read(
        new JournalVisitor() {
          @Override
          public boolean onRecord(final JournalRecord record) {
            first.set(record.kind().hasValue() ? record.instance() : 0);
            return first.get() != 1;
          }

          @Override
          public void onCorruption(final JournalCorruption corruption) {}
        });
    return first.get() == 1;
  }

  @Override
  public List<Snapshot> snapshots() {
    return files.snapshots().stream().map(this::describe).toList();
  }

  private Snapshot describe(final Path file) {
    try {
      final SnapshotMetadata head = SnapshotReader.head(files.located(file));
      return new Snapshot(head.instance(), head.clusterTimeNs(), () -> files.located(file));
    } catch (final SnapshotException e) {
      // It stays in the list, so that its verification reports the damage.
      final String digits = file.getFileName().toString().replaceAll("[^0-9]", "");
      return new Snapshot(Long.parseLong(digits), 0, () -> files.located(file));
    }
  }

  @Override
  public void read(final ReplayStart start, final ValueVisitor visitor) {
    try (TaskProgress progress = new TaskProgress("replay", journal.totalBytes())) {
      last = new Scan(start, visitor, progress);
      journal.readAfter(start.instance(), last);
      last.finish();
    }
  }

  @Override
  public String describeEnd(final long instance) {
    return last.lastPossible() > instance
        ? "the log is known to be chosen through instance "
            + instance
            + " (--include-unchosen applies the later votes, too)"
        : ClusterHistory.super.describeEnd(instance);
  }

  @Override
  public void forEachUnchosen(final EntryHandler handler) {
    final Commands commands = new Commands(handler, change -> {});
    final long through = last.lastPossible();
    for (long instance = last.passedThrough + 1; instance <= through; instance++) {
      if (last.find(instance)) {
        commands.read(instance, last.view.buffer(), last.view.offset(), last.view.length());
      }
    }
  }

  /** A vote counts too, because the operator may have been told that its change was chosen. */
  @Override
  public List<Long> revokedAfter(final long instance, final Consumer<String> losses) {
    final Configuration known = membership.latest();
    final List<Configuration> changes = new ArrayList<>();
    for (final Path file : files.snapshots()) {
      try {
        changes.add(SnapshotReader.head(files.located(file)).change());
      } catch (final SnapshotException e) {
        // The seal or the journal has the same change.
      }
    }
    journal.readAfter(
        instance,
        new JournalVisitor() {
          @Override
          public boolean onRecord(final JournalRecord record) {
            if (record.kind().hasValue()
                && record.isIntact()
                && record.length() > 0
                && ConfigurationCodec.isChange(record.buffer(), record.offset(), record.length())) {
              changes.add(
                  BatchReader.readChange(
                      record.instance(), record.buffer(), record.offset(), record.length()));
            }
            return true;
          }

          @Override
          public void onCorruption(final JournalCorruption corruption) {
            if (corruption.kind() != JournalCorruption.Kind.TORN) {
              losses.accept(CorruptionText.line(corruption, files));
            }
          }
        });
    changes.removeIf(change -> change == null || change.number() <= known.number());
    changes.add(known);
    return changes.stream().flatMap(change -> change.agreed().revoked().stream()).toList();
  }

  /**
   * After a read to the end, says why the node may have held later values than those that were
   * read, and what to do. Returns null if there is no sign of that.
   */
  public String doubtAboutEnd() {
    if (last.finalLoss != null) {
      return "its journal ends with "
          + CorruptionText.line(last.finalLoss, files)
          + "; use another node's directory";
    }
    if (last.faultyOffsets.keySet().stream().anyMatch(instance -> instance > last.passedThrough)) {
      return "a later vote is corrupt (journal verify gives details); use another node's directory";
    }
    final NodeManifest manifest = NodeManifest.read(files.directory());
    return journal.hasRedoLog()
            && manifest.mayHaveLostPages(Host.systemBootId(), Host.systemMountId(files.directory()))
        ? "its host may have crashed, and the last records may be only in the redo log; start the node once and stop it"
        : null;
  }

  @Override
  public void close() {
    journal.close();
  }

  /** One pass. It buffers no values, but the positions of those that it has not passed on yet. */
  private final class Scan implements JournalVisitor {
    private final ValueView view = new ValueView();
    private final Long2LongHashMap positions = new Long2LongHashMap(ABSENT);
    private final Long2LongHashMap ballots = new Long2LongHashMap(ABSENT);
    private final Long2LongHashMap faultyOffsets = new Long2LongHashMap(ABSENT);
    private final long after;
    private final ValueVisitor visitor;
    private final TaskProgress progress;
    private int configuration;
    private long chosenThrough;
    private long passedThrough;
    private long highest;
    private long firstHeld = Long.MAX_VALUE;
    private JournalCorruption firstLoss;
    private JournalCorruption finalLoss;
    private boolean isWanted = true;

    Scan(final ReplayStart start, final ValueVisitor visitor, final TaskProgress progress) {
      this.visitor = visitor;
      this.progress = progress;
      after = start.instance();
      chosenThrough = after;
      passedThrough = after;
      configuration =
          start.head() == null || start.head().change() == null
              ? 1
              : start.head().change().number();
    }

    @Override
    public boolean onRecord(final JournalRecord record) {
      if (record.kind() == RecordKind.INSTALLED) {
        dropVotes();
      }
      // A record's chosen mark applies to the records before it. The mark can decrease after an
      // unsafe recovery, because the records that replace lost votes do not hold the chosen values.
      chosenThrough = Math.max(after, record.chosenThrough());
      pass();
      if (record.kind().hasValue() && record.instance() > passedThrough) {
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
      return isWanted;
    }

    @Override
    public void onCorruption(final JournalCorruption corruption) {
      final JournalCorruption.Kind kind = corruption.kind();
      if (kind != JournalCorruption.Kind.BODY) {
        if (firstLoss == null) {
          firstLoss = corruption;
        }
        if (kind != JournalCorruption.Kind.TORN) {
          finalLoss = corruption;
        }
      }
      if (kind == JournalCorruption.Kind.LOST) {
        dropVotes();
      }
    }

    @Override
    public void onProgress(final long readBytes, final long totalBytes) {
      progress.to(readBytes);
    }

    void finish() {
      if (includesUnchosen) {
        final long known = chosenThrough;
        chosenThrough = highest;
        pass();
        chosenThrough = Math.max(known, lastPossible());
      }
      if (isWanted && passedThrough < chosenThrough) {
        throw new UserException(
            "instance=" + (passedThrough + 1) + " " + describeGap(passedThrough + 1));
      }
    }

    /**
     * Discards the votes above the chosen mark. A lost record may have held a newer vote that was
     * chosen, or an installed snapshot has replaced them.
     */
    private void dropVotes() {
      positions.keySet().removeIf(instance -> instance > chosenThrough);
    }

    /** Stops at an instance that is missing, because a later record may still supply it. */
    private void pass() {
      while (isWanted && passedThrough < chosenThrough && find(passedThrough + 1)) {
        final long instance = ++passedThrough;
        positions.remove(instance);
        ballots.remove(instance);
        // The log continues after the loss, so that has not hidden its end.
        finalLoss = null;
        isWanted = visitor.onValue(instance, view.buffer(), view.offset(), view.length());
        if (view.length() > 0
            && ConfigurationCodec.isChange(view.buffer(), view.offset(), view.length())) {
          configuration =
              BatchReader.readChange(instance, view.buffer(), view.offset(), view.length())
                  .number();
        }
      }
    }

    /** Wraps the view around an instance's newest value, and returns false if there is none. */
    private boolean find(final long instance) {
      final long place = positions.get(instance);
      if (place == ABSENT || isVoid(instance)) {
        return false;
      }
      if (!journal.value(place, view)) {
        throw new UserException(
            "instance=" + instance + " has become unreadable while it was replayed");
      }
      return true;
    }

    /** Whether the record of an instance is a vote that a change has made impossible to choose. */
    private boolean isVoid(final long instance) {
      return ballots.containsKey(instance) && ballots.get(instance) < Ballot.floor(configuration);
    }

    /** Returns the last instance whose record was applied or may still be chosen. */
    private long lastPossible() {
      long instance = highest;
      while (instance > passedThrough && (isVoid(instance) || !ballots.containsKey(instance))) {
        instance--;
      }
      return instance;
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
}
