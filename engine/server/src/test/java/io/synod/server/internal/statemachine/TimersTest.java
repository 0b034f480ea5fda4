package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.synod.api.EventContext;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.agrona.collections.Hashing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimersTest {
  private record Due(long deadlineNs, long id) {}

  private static final Comparator<Due> ORDER =
      Comparator.comparingLong(Due::deadlineNs).thenComparingLong(Due::id);

  private final Timers timers = new Timers();

  @Test
  @Tag("thorough")
  void shouldFireByDeadlineThenByIdWhateverWasSetAndCancelledBefore() {
    final Random random = new Random(1);
    final TreeMap<Due, Long> expected = new TreeMap<>(ORDER);
    final Map<Long, Due> byId = new HashMap<>();
    long nowNs = 0;
    for (int i = 0; i < 200_000; i++) {
      final long id = random.nextInt(300) - 150L;
      if (random.nextInt(3) > 0) {
        final Due due = new Due(nowNs + 1 + random.nextInt(40), id);
        final long intervalNs = random.nextInt(4) == 0 ? 1 + random.nextInt(50) : 0;
        remove(expected, byId, id);
        byId.put(id, due);
        expected.put(due, intervalNs);
        assertTrue(timers.schedule(id, due.deadlineNs, intervalNs));
      } else {
        remove(expected, byId, id);
        timers.cancel(id);
      }
      if (random.nextInt(4) == 0) {
        nowNs += random.nextInt(60);
      }
      while (timers.nextDeadlineNs() <= nowNs) {
        final Map.Entry<Due, Long> first = expected.pollFirstEntry();
        final Due due = first.getKey();
        assertEquals(due.id, timers.fire(nowNs));
        byId.remove(due.id);
        if (first.getValue() > 0) {
          long nextNs = due.deadlineNs;
          while (nextNs <= nowNs) {
            nextNs += first.getValue();
          }
          byId.put(due.id, new Due(nextNs, due.id));
          expected.put(byId.get(due.id), first.getValue());
        }
      }
      assertEquals(expected.size(), timers.size());
      assertEquals(
          expected.isEmpty() ? Timers.NEVER : expected.firstKey().deadlineNs,
          timers.nextDeadlineNs());
    }
  }

  @Test
  void shouldGiveTheSameBytesAndHashWhenTheSameTimersAreSet() {
    for (int id = 0; id < 100; id++) {
      timers.schedule(id, 1000 - id, 0);
    }
    for (int id = 0; id < 100; id += 2) {
      timers.cancel(id);
    }
    final Timers others = new Timers();
    for (int id = 99; id > 0; id -= 2) {
      others.schedule(id, 1000 - id, 0);
    }
    final byte[] bytes = SnapshotBytes.save(timers::save);

    assertArrayEquals(bytes, SnapshotBytes.save(others::save));
    assertEquals(timers.hash(), others.hash());
    others.schedule(7, 1, 0);
    assertNotEquals(timers.hash(), others.hash());
    SnapshotBytes.load(others::load, bytes);
    assertEquals(timers.hash(), others.hash());
    assertEquals(timers.nextDeadlineNs(), others.nextDeadlineNs());
    assertEquals(99, others.fire(2000));
  }

  @Test
  void shouldRejectACorruptTable() {
    timers.schedule(1, 5, 0);
    timers.schedule(2, 5, 9);
    final byte[] bytes = SnapshotBytes.save(timers::save);
    final Random random = new Random(2);
    for (int i = 0; i < 5000; i++) {
      final byte[] corrupt = Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
      if (corrupt.length > 0) {
        corrupt[random.nextInt(corrupt.length)] ^= (byte) (1 << random.nextInt(8));
      }
      try {
        SnapshotBytes.load(new Timers()::load, corrupt);
      } catch (final IllegalArgumentException | IllegalStateException expected) {
        assertNotEquals("", expected.getMessage());
      }
    }
    assertThrows(
        IllegalArgumentException.class,
        () -> SnapshotBytes.load(new Timers()::load, Arrays.copyOf(bytes, 9)));
  }

  @Test
  void shouldRejectNewTimersAtTheMaximumButReplaceExistingOnes() {
    for (int id = 0; id < EventContext.MAX_TIMERS; id++) {
      assertTrue(timers.schedule(id, id, 0));
    }

    assertFalse(timers.schedule(-1, 0, 0));
    assertTrue(timers.schedule(5, 0, 0));
    timers.cancel(6);
    assertTrue(timers.schedule(-1, 0, 0));
    assertEquals(-1, timers.fire(0));
  }

  @Test
  void shouldAllocateNothingWhenSteady() {
    final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    churn(100_000);
    long minAllocated = Long.MAX_VALUE;
    for (int i = 0; i < 10 && minAllocated > 0; i++) {
      final long before = threads.getCurrentThreadAllocatedBytes();
      churn(10_000);
      minAllocated = Math.min(minAllocated, threads.getCurrentThreadAllocatedBytes() - before);
    }
    assertEquals(0, minAllocated);
  }

  private void churn(final int times) {
    for (int i = 0; i < times; i++) {
      timers.schedule(i % 1000, i + i * 31 % 100, i % 3 == 0 ? 10 : 0);
      timers.cancel(i * 7 % 1000);
      if (timers.nextDeadlineNs() <= i) {
        timers.fire(i);
      }
    }
  }

  /**
   * A client that influences which timers exist can keep those whose hashes are adjacent. In a
   * table with linear probing, they would form one cluster that slows down all other timers.
   */
  @Test
  void shouldNotSlowDownIfTheHashesOfIdsAreAdjacent() {
    final int count = 4096;
    final long[] adjacent =
        LongStream.range(0, Long.MAX_VALUE)
            .filter(id -> Hashing.evenHash(id, 4 * count - 1) < count)
            .limit(count)
            .toArray();
    long ordinaryNs = Long.MAX_VALUE;
    long chosenNs = Long.MAX_VALUE;
    for (int attempt = 0; attempt < 5; attempt++) {
      ordinaryNs = Math.min(ordinaryNs, costOfOtherTimersNs(LongStream.range(0, count).toArray()));
      chosenNs = Math.min(chosenNs, costOfOtherTimersNs(adjacent));
    }
    assertTrue(chosenNs < 5 * ordinaryNs, "chosen=" + chosenNs + " ordinary=" + ordinaryNs);
  }

  private static long costOfOtherTimersNs(final long[] ids) {
    final Timers table = new Timers();
    Arrays.stream(ids).forEach(id -> table.schedule(id, 1, 0));
    final long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    for (long id = -20_000; id < 0; id++) {
      table.schedule(id, 2, 0);
      table.cancel(id);
    }
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs;
  }

  private static void remove(
      final Map<Due, Long> expected, final Map<Long, Due> byId, final long id) {
    final Due before = byId.remove(id);
    if (before != null) {
      expected.remove(before);
    }
  }
}
