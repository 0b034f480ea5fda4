package io.synod.verification.disk;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import io.synod.simulator.internal.plan.SeededRandom;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the recovery checker accepts correct behaviour. */
class JournalDiskTest {
  private static final int NODE = 1;
  private static final int MAX_SEEDS = 2_000;
  private static final long BALLOT = Ballot.of(1, NODE);
  private static final int SMALL = 1_000;
  private static final int OF_TWO_PAGES = FileImage.PAGE_LENGTH + SMALL;

  @TempDir private Path temp;

  /**
   * Votes in the middle are lost, and only the next segment's header survives after them. That
   * header alone bounds the loss, so even intact votes within the bounds are FAULTY.
   */
  @Test
  void shouldAllowFaultyInstancesIfNoVoteSurvivesAfterAGap() {
    boolean isFound = false;
    for (long seed = 0; !isFound; seed++) {
      assertTrue(seed < MAX_SEEDS, "no seed produces this crash state");
      final Path scratch = temp.resolve("seed-" + seed);
      try (JournalDisk disk = new JournalDisk(NODE, scratch, false, false, 0, seed)) {
        disk.enroll(Configuration.servers(NODE), null, 0);
        disk.opened();
        recover(disk);
        disk.promise(BALLOT);
        final long last = fillSegment(disk, seed);
        disk.crashHost(new SeededRandom(seed), true);
        final boolean isFirstLeft = disk.durableBallot(1) == BALLOT;
        final boolean isLastLeft = disk.durableBallot(last) == BALLOT;

        disk.opened();
        final Set<Long> faulty = recover(disk);

        isFound = isFirstLeft && !isLastLeft && faulty.contains(1L);
      }
    }
  }

  /**
   * A marker that crosses the end of a page is lost, and the vote after it survives. The marker may
   * have recorded an installed snapshot, so the chosen vote before it is FAULTY.
   */
  @Test
  @Tag("slow")
  void shouldAllowAFaultyInstanceIfOnlyAMarkerIsLost() {
    final UnsafeBuffer value = new UnsafeBuffer(new byte[FileImage.PAGE_LENGTH]);
    boolean isFound = false;
    for (int seed = 0; !isFound; seed++) {
      assertTrue(seed < MAX_SEEDS, "no seed produces this crash state");
      final Path scratch = temp.resolve("seed-" + seed);
      try (JournalDisk disk = new JournalDisk(NODE, scratch, false, false, 0, seed)) {
        disk.enroll(Configuration.servers(NODE), null, 0);
        disk.opened();
        recover(disk);
        disk.vote(1, BALLOT, value, 0, seed * SegmentRecords.HEAD_LENGTH % value.capacity());
        disk.chosenThrough(1);
        disk.recordChosen();
        disk.vote(2, BALLOT, value, 0, 1);
        disk.crashHost(new SeededRandom(seed), true);

        disk.opened();
        isFound = recover(disk).contains(1L) && disk.durableBallot(1) == BALLOT;
      }
    }
  }

  /** Returns the instances that are FAULTY. */
  private static Set<Long> recover(final JournalDisk disk) {
    final Set<Long> faulty = new HashSet<>();
    disk.recover(
        new VoteStore.Recovery() {
          @Override
          public void onRecord(final long instance, final long ballot, final byte state) {
            if (state == VoteRanges.FAULTY) {
              faulty.add(instance);
            }
          }

          @Override
          public void onChosenThrough(final long instance) {}
        });
    return faulty;
  }

  /** Votes until the journal rolls, and returns the instance of the new segment's only vote. */
  private static long fillSegment(final JournalDisk disk, final long seed) {
    final UnsafeBuffer value = new UnsafeBuffer(new byte[OF_TWO_PAGES]);
    long instance = 1;
    while (disk.vote(instance, BALLOT, value, 0, SMALL) != VoteStore.REFUSED) {
      instance++;
    }
    long nowNs = 0;
    while (disk.vote(instance, BALLOT, value, 0, OF_TWO_PAGES) == VoteStore.REFUSED) {
      disk.doWork();
      disk.doSlowWork(nowNs);
      disk.advance(nowNs++, new SeededRandom(seed));
    }
    return instance;
  }
}
