package io.synod.server.internal.statemachine;

import io.synod.codec.log.RecordedHashDecoder;
import io.synod.paxos.StateOrigin;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Compares a replica with its own past. The replica hashes its state at each checkpoint in the log,
 * and a later entry records the hashes on which a majority has agreed there. Nodes and offline
 * tools apply the log through the same {@link CommandApplier}, so every replay makes this
 * comparison.
 */
public final class Checkpoints {
  /** A leader records the hashes of only this many of the newest checkpoints. */
  public static final int RECORDABLE = 16;

  /** Further checkpoints may be chosen before the record, so a replay remembers more of them. */
  private static final int REMEMBERED = 4 * RECORDABLE;

  private final Checkpoint[] ring = new Checkpoint[REMEMBERED];
  private final int hashVersion;
  private Consumer<HashMismatch> mismatches =
      mismatch -> {
        throw new IllegalStateException("the replay contradicts the log: " + mismatch);
      };
  private Consumer<String> warnings = text -> {};
  private int newestIndex;
  private long restoredAt;
  private long matchedThrough;
  private long matchedCommands;
  private long matchedEvents;
  private long machineMatchedCommands;
  private boolean hasSkippedMachineHash;
  private boolean hasWarned;
  private boolean ignoresMachineHash;

  Checkpoints(final int hashVersion) {
    this.hashVersion = hashVersion;
    Arrays.setAll(ring, index -> new Checkpoint());
  }

  /** Sets the listener for differences. It may throw, as the default does, to end the replay. */
  public void mismatchListener(final Consumer<HashMismatch> listener) {
    mismatches = listener;
  }

  /** Compares only the answers from now on, for a tool that continues with another state hash. */
  public void ignoreMachineHash() {
    ignoresMachineHash = true;
  }

  /** Returns the newest checkpoint that was applied. */
  public Checkpoint newest() {
    return recent(0);
  }

  /** Returns the checkpoint that {@code age} others have followed, below {@link #RECORDABLE}. */
  public Checkpoint recent(final int age) {
    return ring[Math.floorMod(newestIndex - age, REMEMBERED)];
  }

  /** Returns the newest checkpoint that has matched its record, or 0 if none has. */
  public long matchedThrough() {
    return matchedThrough;
  }

  /** Returns how many of the {@link CommandApplier#commands} precede {@link #matchedThrough}. */
  public long matchedCommands() {
    return matchedCommands;
  }

  /** Like {@link #matchedCommands}, but counts only records that compared a {@code stateHash}. */
  public long machineMatchedCommands() {
    return machineMatchedCommands;
  }

  /** Whether the last match left out a {@code stateHash}, because its version was another. */
  public boolean hasSkippedMachineHash() {
    return hasSkippedMachineHash;
  }

  /** Returns the number of the last event that precedes {@link #matchedThrough}. */
  public long matchedEvents() {
    return matchedEvents;
  }

  /**
   * Returns a handler that applies nothing, but compares the recorded hashes that it receives. A
   * leader proposes a record only after the agreement, so a vote for it is evidence even if it is
   * not known to be chosen.
   */
  public EntryHandler voteHandler() {
    return new EntryHandler() {
      @Override
      public void onCommand(
          final long instance,
          final long clusterTimeNs,
          final long sessionId,
          final long sequence,
          final DirectBuffer buffer,
          final int offset,
          final int length) {}

      @Override
      public void onRecordedHash(final long clusterTimeNs, final RecordedHashDecoder recorded) {
        compare(recorded);
      }
    };
  }

  void warnings(final Consumer<String> listener) {
    warnings = listener;
  }

  /** Forgets the checkpoints of a state that the snapshot of an instance has replaced. */
  void restore(final long instance) {
    restoredAt = instance;
    for (final Checkpoint checkpoint : ring) {
      checkpoint.instance = 0;
    }
  }

  /** Hashes the state at the end of a batch that has a checkpoint. */
  void add(final CommandApplier applier) {
    newestIndex = (newestIndex + 1) % REMEMBERED;
    final Checkpoint checkpoint = newest();
    checkpoint.instance = applier.instance();
    checkpoint.logBytes = applier.logBytes();
    checkpoint.clusterTimeNs = applier.clusterTimeNs();
    checkpoint.systemHash = applier.systemHash();
    checkpoint.machineHash = applier.machineHash();
    checkpoint.commands = applier.commands();
    checkpoint.published = applier.systemState().published();
  }

  /** Compares a record with the checkpoint that it names, unless the replay began after that. */
  void compare(final RecordedHashDecoder recorded) {
    for (final Checkpoint own : ring) {
      if (own.instance == recorded.instance() && own.instance > matchedThrough) {
        compare(own, recorded);
      }
    }
  }

  private void compare(final Checkpoint own, final RecordedHashDecoder recorded) {
    final boolean isSameVersion = hashVersion == recorded.hashVersion();
    final boolean comparesMachine = isSameVersion && !ignoresMachineHash;
    if (own.logBytes != recorded.logBytes()) {
      warnOfLostValues(own.instance);
    } else if (own.systemHash != recorded.systemHash()) {
      mismatches.accept(mismatch(own, recorded, true));
    } else if (comparesMachine && own.machineHash != recorded.machineHash()) {
      mismatches.accept(mismatch(own, recorded, false));
    } else {
      matchedThrough = own.instance;
      matchedCommands = own.commands;
      matchedEvents = own.published;
      hasSkippedMachineHash = !isSameVersion && own.machineHash != 0;
      if (comparesMachine && own.machineHash != 0) {
        machineMatchedCommands = own.commands;
      }
    }
  }

  /** The operator has accepted this loss, and no code could reproduce the recorded hash. */
  private void warnOfLostValues(final long instance) {
    if (!hasWarned) {
      hasWarned = true;
      warnings.accept(
          "the recorded hash of instance "
              + instance
              + " cannot be compared, because an unsafe recovery has dropped earlier values from the log");
    }
  }

  private HashMismatch mismatch(
      final Checkpoint own, final RecordedHashDecoder recorded, final boolean isInOutput) {
    return new HashMismatch(
        Math.max(restoredAt, matchedThrough) + 1,
        own.instance,
        own.clusterTimeNs,
        isInOutput,
        isInOutput ? own.systemHash : own.machineHash,
        isInOutput ? recorded.systemHash() : recorded.machineHash(),
        new StateOrigin(recorded.snapshot(), recorded.build()));
  }
}
