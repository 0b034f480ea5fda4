package io.synod.server.internal.replica.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.PermitStep;
import io.synod.paxos.Configuration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three voters run one duty cycle in each millisecond, unless they are paused. */
class QueryPermitTest {
  private static final Configuration THREE = Configuration.servers(1, 2, 3);
  private static final int SECOND = 1000;

  private record Message(int from, int to, PermitStep step, long ticket) {}

  private final List<Message> network = new ArrayList<>();
  private final QueryPermit[] permits = new QueryPermit[4];
  private final int[] turns = new int[4];
  private Predicate<Message> isLost = message -> false;
  private Predicate<Message> isDelayed = message -> false;
  private Predicate<Message> isDuplicated = message -> false;
  private IntPredicate isPaused = id -> false;
  private long nowNs;
  private int sent;

  /** The number of milliseconds in which more than one node had the permit. */
  private int overlaps;

  QueryPermitTest() {
    Arrays.setAll(permits, this::start);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void shouldServeOneNodeAtATimeDespiteLossAndReordering(final int seed) {
    final Random random = new Random(seed);
    isLost = message -> random.nextInt(20) == 0;
    isDelayed = message -> random.nextInt(3) > 0;
    isDuplicated = message -> random.nextInt(4) == 0;

    run(100 * SECOND, id -> random.nextInt(4 * seed) > 0);

    assertEquals(0, overlaps);
    assertTrue(turns[1] > 100 && turns[2] > 100 && turns[3] > 100, Arrays.toString(turns));
  }

  @Test
  void shouldGiveBusyNodesEqualShares() {
    run(3 * SECOND, id -> true);

    assertEquals(turns[1], turns[2], 1.0);
    assertEquals(turns[1], turns[3], 1.0);
    assertTrue(turns[1] > SECOND / 4);
  }

  @Test
  void shouldSendNothingWhileOnlyOneNodeHasQueries() {
    run(10, id -> id == 2);
    sent = 0;
    turns[2] = 0;

    run(SECOND, id -> id == 2);

    assertEquals(0, sent);
    assertEquals(SECOND, turns[2]);
  }

  @Test
  void shouldGoOnWithoutAFailedPeerOnceItCouldHaveAnnouncedAQuery() {
    isPaused = id -> id == 1;

    run(200, id -> true);
    assertEquals(0, turns[2] + turns[3]);
    run(100, id -> true);

    assertTrue(turns[2] > 0 && turns[3] > 0);
    assertEquals(0, overlaps);
  }

  /** The answers to node 1 wait for it, and so do the requests of node 2 that follow them. */
  @ParameterizedTest
  @ValueSource(ints = {50, 120, 200, 270, 275, 280, 400})
  void shouldNotUseAConsentThatArrivedDuringAStall(final int stallMs) {
    run(1, id -> id == 1);
    isPaused = id -> id == 1;
    run(stallMs, id -> id == 2);
    final boolean hasPresumed = turns[2] > 0;
    isPaused = id -> false;

    run(2, id -> id != 3);

    assertEquals(0, overlaps);
    assertFalse(hasPresumed && turns[1] > 0);
  }

  @Test
  void shouldGoOnWithoutAPeerThatSendsButHearsNothing() {
    isLost = message -> message.to == 2;
    run(SECOND, id -> id == 2);

    run(SECOND, id -> id != 3);

    assertTrue(turns[1] > SECOND / 2);
  }

  @Test
  void shouldReadItsBacklogAfterALateCycleBeforeItStartsAQuery() {
    run(10, id -> id == 1);
    nowNs += TimeUnit.MILLISECONDS.toNanos(300);

    permits[1].onCycle(nowNs);
    permits[1].onPolled(64);
    assertFalse(permits[1].tryAcquire());

    permits[1].onCycle(nowNs);
    permits[1].onPolled(0);
    assertTrue(permits[1].tryAcquire());
  }

  @Test
  void shouldNotMistakeTheTicketOfARestartedPeerForARepeatedOne() {
    run(10, id -> id == 1);
    isPaused = id -> id == 1;
    isLost = message -> message.to == 1;
    run(310, id -> id == 2);
    permits[1] = start(1);
    isPaused = id -> false;
    isLost = message -> false;

    run(100, id -> id != 3);

    assertEquals(0, overlaps);
  }

  @Test
  void shouldNotStarveBesideAPeerWhoseMessagesArriveInBursts() {
    isDelayed = message -> message.from == 1 && TimeUnit.NANOSECONDS.toMillis(nowNs) % 200 != 0;

    run(10 * SECOND, id -> id != 3);

    assertTrue(turns[2] > 20, Arrays.toString(turns));
  }

  @Test
  void shouldStartNoQueryAtTheEndOfALateCycle() {
    run(10, id -> id == 1);
    permits[1].onCycle(nowNs);

    nowNs += TimeUnit.MILLISECONDS.toNanos(300);

    assertFalse(permits[1].tryAcquire());
  }

  @Test
  void shouldRestoreTheExclusionAfterAPartition() {
    isLost = message -> message.from == 1 || message.to == 1;
    run(SECOND, id -> true);
    assertTrue(turns[1] > 0 && turns[2] > 0);
    isLost = message -> false;
    run(100, id -> false);
    overlaps = 0;

    run(SECOND, id -> true);

    assertEquals(0, overlaps);
  }

  @Test
  void shouldNotPresumeTheConsentOfAPeerThatWaitsForItsOwnTurn() {
    isPaused = id -> id == 3;
    run(20, id -> id == 1);
    for (int i = 0; i < SECOND; i++) {
      // Node 1 is in reserve, so it keeps its place without using the permit.
      run(1, id -> id == 2);
      permits[1].tryAcquire();
    }

    assertEquals(0, turns[2]);
  }

  private QueryPermit start(final int id) {
    return new QueryPermit(
        id,
        () -> THREE,
        () -> nowNs,
        (to, step, ticket) -> {
          sent++;
          network.add(new Message(id, to, step, ticket));
        });
  }

  private void run(final int ms, final IntPredicate hasQueries) {
    for (int i = 0; i < ms; i++) {
      nowNs += TimeUnit.MILLISECONDS.toNanos(1);
      final List<Message> due = takeDue();
      int holders = 0;
      for (int id = 1; id <= 3; id++) {
        if (!isPaused.test(id) && runCycle(id, due, hasQueries.test(id))) {
          turns[id]++;
          holders++;
        }
      }
      overlaps += holders > 1 ? 1 : 0;
    }
  }

  private List<Message> takeDue() {
    final List<Message> due = new ArrayList<>();
    network.removeIf(isLost);
    network.removeIf(
        message -> {
          if (isPaused.test(message.to) || isDelayed.test(message)) {
            return false;
          }
          due.add(message);
          return !isDuplicated.test(message);
        });
    return due;
  }

  /** Returns true if the node has run a query. */
  private boolean runCycle(final int id, final List<Message> due, final boolean hasQuery) {
    final QueryPermit permit = permits[id];
    permit.onCycle(nowNs);
    final List<Message> own = due.stream().filter(message -> message.to == id).toList();
    own.forEach(message -> permit.onQueryPermit(message.from, message.step, message.ticket));
    permit.onPolled(own.size());
    final boolean runs = hasQuery && permit.tryAcquire();
    if (runs) {
      permit.onUsed();
    }
    permit.doSlowWork(nowNs);
    return runs;
  }
}
