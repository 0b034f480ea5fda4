package io.synod.server.internal.storage.journal;

import io.synod.paxos.Ballot;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.storage.datadir.Disk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/** Collects the results of a journal's recovery, and has helpers to write and read a journal. */
final class Held implements VoteStore.Recovery {
  static final long CLUSTER = 77;
  static final int NODE = 3;
  static final long BALLOT = Ballot.of(1, NODE);
  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);
  static final int SMALL_SEGMENT = 64 * 1024;

  final Map<Long, Long> votes = new TreeMap<>();
  final Map<Long, Long> faulty = new TreeMap<>();
  long chosenThrough;

  static TestSettings settings(final Path directory) {
    return new TestSettings(directory, CLUSTER, NODE)
        .withSegmentLengthBytes(SMALL_SEGMENT)
        .withMaxValueLength(64 * 1024)
        .withRecentInstances(64)
        .withQuota(new DiskQuota(0, 0, 2, 0));
  }

  static Journal bootstrap(final Path directory) {
    return opened(settings(directory).withBootstrap(true), new Held());
  }

  static Journal reopen(final Path directory, final Held held) {
    return opened(settings(directory), held);
  }

  static Journal opened(final TestSettings settings, final Held held) {
    return recovered(new Journal(settings.build()), held);
  }

  static Journal opened(final TestSettings settings, final Held held, final Disk disk) {
    return recovered(new Journal(settings.build(), RecoveryProgress.NONE, disk), held);
  }

  private static Journal recovered(final Journal journal, final Held held) {
    try {
      journal.recover(held);
    } catch (final RuntimeException ex) {
      journal.close();
      throw ex;
    }
    return journal;
  }

  static long vote(
      final Journal journal, final long instance, final long ballot, final String value) {
    final byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
    awaitSpace(journal);
    return journal.vote(instance, ballot, new UnsafeBuffer(bytes), 0, bytes.length);
  }

  static long learned(
      final Journal journal, final long instance, final long ballot, final String value) {
    final byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
    awaitSpace(journal);
    return journal.learned(instance, ballot, new UnsafeBuffer(bytes), 0, bytes.length);
  }

  /** Waits for the next segment if the active one is nearly full. */
  static void awaitSpace(final Journal journal) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (!journal.hasCapacity()) {
      journal.doSlowWork(System.nanoTime());
      if (System.nanoTime() - deadlineNs > 0) {
        throw new AssertionError("out of space: " + journal.outOfSpaceReason());
      }
      Thread.onSpinWait();
    }
  }

  /** Returns an instance as {@code ballot:value}, {@code not held} or {@code faulty}. */
  static String read(final Journal journal, final long instance) {
    final ValueView view = new ValueView();
    final long ballot = journal.read(instance, view);
    if (ballot == VoteStore.NOT_HELD) {
      return "not held";
    }
    if (ballot == VoteStore.FAULTY) {
      return "faulty";
    }
    final byte[] bytes = new byte[view.length()];
    view.buffer().getBytes(view.offset(), bytes);
    return Ballot.format(ballot) + ":" + new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Returns a value that is unique to this instance and ballot. */
  static String value(final long instance, final long ballot, final int maxLength) {
    final Random random = new Random(instance * 31 + ballot);
    final byte[] bytes = new byte[random.nextInt(maxLength)];
    random.nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Override
  public void onRecord(final long instance, final long ballot, final byte state) {
    if (state == VoteRanges.VOTE) {
      votes.put(instance, ballot);
      faulty.remove(instance);
    } else {
      faulty.put(instance, ballot);
      votes.remove(instance);
    }
  }

  @Override
  public void onChosenThrough(final long instance) {
    chosenThrough = instance;
  }
}
