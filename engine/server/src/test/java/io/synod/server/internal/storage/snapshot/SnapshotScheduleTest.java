package io.synod.server.internal.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SnapshotScheduleTest {
  @Test
  void shouldGiveEveryTurnToOneNodeAlone() {
    final List<List<Long>> taken = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      taken.add(run(new SnapshotSchedule(6_000, 0, 3, node), 1, 0, 1000));
    }

    final List<Long> all = taken.stream().flatMap(List::stream).sorted().toList();
    assertEquals(all.stream().distinct().toList(), all);
    taken.forEach(turns -> assertEquals(true, turns.size() >= 30, turns::toString));
  }

  @Test
  void shouldHaveTheSameTurnsAfterResumingFromASnapshot() {
    final SnapshotSchedule whole = new SnapshotSchedule(5_000, 900, 3, 1);
    final List<Long> first = run(whole, 1, 0, 500);
    final SnapshotSchedule restarted = new SnapshotSchedule(5_000, 900, 3, 1);
    final SnapshotSchedule before = new SnapshotSchedule(5_000, 900, 3, 1);
    run(before, 1, 0, 250);
    restarted.start(before.logBytes(), time(250));

    assertEquals(first.stream().filter(each -> each > 250).toList(), run(restarted, 251, 0, 500));
    assertEquals(whole.logBytes(), restarted.logBytes());
  }

  @Test
  void shouldNeverTakeOneWhenItIsOff() {
    final SnapshotSchedule off = new SnapshotSchedule(0, 0, 1, 0);
    for (int i = 1; i < 10_000; i++) {
      assertFalse(off.onApplied(1000, i));
    }
  }

  @Test
  void shouldMissNoTurnWhenAValueIsLongerThanTheInterval() {
    assertEquals(List.of(1L, 2L, 3L), run(new SnapshotSchedule(100, 0, 2, 0), 1, 1000, 3));
  }

  @Test
  void shouldGiveTheTurnsOfTheClustersTimeToOneNodeAfterTheOther() {
    final List<Long> first = run(new SnapshotSchedule(0, 200, 2, 0), 1, 0, 100);
    final List<Long> second = run(new SnapshotSchedule(0, 200, 2, 1), 1, 0, 100);

    assertEquals(List.of(20L, 40L, 60L, 80L, 100L), first);
    assertEquals(List.of(10L, 30L, 50L, 70L, 90L), second);
  }

  @Test
  void shouldTakeOneOnlyWhenTheTimeComesAfterALongSilence() {
    for (int node = 0; node < 2; node++) {
      final SnapshotSchedule schedule = new SnapshotSchedule(0, 200, 2, node);
      assertFalse(schedule.onApplied(10, 5_000_000), "the first timestamp starts no turn");
      assertEquals(node == 0, schedule.onApplied(10, 9_000_000_000_000L + 200));
      assertFalse(schedule.onApplied(10, 9_000_000_000_000L + 210));
    }
  }

  /** Returns a cluster time that advances by 10 ns per instance. */
  private static long time(final long instance) {
    return instance * 10 + 1_000_000;
  }

  private static List<Long> run(
      final SnapshotSchedule schedule, final long first, final int atLeast, final long last) {
    final List<Long> taken = new ArrayList<>();
    for (long i = first; i <= last; i++) {
      if (schedule.onApplied(atLeast + new Random(i).nextInt(200), time(i))) {
        taken.add(i);
      }
    }
    return taken;
  }
}
