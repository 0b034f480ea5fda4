package io.synod.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.DivergenceDetector.Agreement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests detectors that exchange state hashes. A diverged node must detect its own divergence. */
class DivergenceDetectorTest {
  private static final long RIGHT = 0xA;
  private static final long WRONG = 0xB;
  private static final StateOrigin ORIGIN = new StateOrigin(0, 0xC0DE);
  private static final StateOrigin REPLAYED = new StateOrigin(0, 1, true);
  private static final long INTERVAL = 10;
  private static final long RARELY = 1_000_000;
  private static final long RESEND_NS = 100;
  private static final long GRACE_NS = 1_000;

  private final Map<Integer, DivergenceDetector> nodes = new HashMap<>();
  private final Map<Integer, String> diverged = new HashMap<>();
  private final Map<Integer, String> right = new HashMap<>();
  private final Set<Integer> deaf = new HashSet<>();
  private final List<String> sent = new ArrayList<>();
  private final Map<Integer, String> undecided = new TreeMap<>();
  private final Map<Integer, Integer> versions = new TreeMap<>();
  private Configuration applied;
  private boolean isRefused;

  private long chosen;
  private long nowNs = 1;

  @Test
  void shouldReportAnAgreementOnlyToTheMajority() {
    start(Configuration.servers(1, 2, 3));
    record(10, WRONG, RIGHT);
    work();
    nodes.values().forEach(node -> assertEquals(Agreement.NONE, node.agreementAt(10)));

    nodes.get(3).record(10, 0, RIGHT, applied, ORIGIN);
    work();

    assertEquals(Agreement.NONE, nodes.get(1).agreementAt(10));
    assertEquals(Agreement.BOTH_HASHES, nodes.get(2).agreementAt(10));
  }

  @Test
  void shouldAgreeOnlyOnTheOutputWithAnotherVersion() {
    versions.put(3, 2);
    start(Configuration.servers(1, 2, 3));
    record(10, RIGHT, RIGHT, WRONG);
    work();
    nodes.forEach((id, node) -> node.record(20, of(3, id), 0, applied, ORIGIN));
    work();

    assertEquals(Agreement.SYSTEM_HASH, nodes.get(3).agreementAt(10));
    assertEquals(Agreement.NONE, nodes.get(3).agreementAt(20));
  }

  @Test
  void shouldAgreeWhenAllStatesAreEqual() {
    start(Configuration.servers(1, 2, 3));
    record(10, RIGHT, RIGHT, RIGHT);
    work();
    record(20, WRONG, WRONG, WRONG);
    work();
    assertEquals(Set.of(), diverged.keySet());
    assertEquals(Set.of(), right.keySet());
    nodes.values().forEach(node -> assertEquals(20, node.agreedThrough()));
    assertEquals(2, nodes.get(1).comparisons());
  }

  @Test
  void shouldCompareAlthoughEveryCycleResendsTheHashes() {
    start(Configuration.servers(1, 2, 3));
    record(10, WRONG, RIGHT, RIGHT);

    for (int cycle = 0; cycle < 2; cycle++) {
      nodes.values().forEach(DivergenceDetector::resend);
      nodes.values().forEach(node -> node.doWork(nowNs));
    }

    assertEquals(Set.of(1), diverged.keySet());
  }

  @Test
  void shouldCompareAlthoughEveryCycleHasANewCheckpoint() {
    start(Configuration.servers(1, 2, 3));

    for (long instance = 10; instance <= 20; instance += 10) {
      record(instance, WRONG, RIGHT, RIGHT);
      nodes.values().forEach(node -> node.doWork(nowNs));
    }

    assertEquals(Set.of(1), diverged.keySet());
  }

  @Test
  void shouldStopOnlyTheDivergedNode() {
    for (int odd = 1; odd <= 3; odd++) {
      start(Configuration.servers(1, 2, 3));
      record(10, of(odd, 1), of(odd, 2), of(odd, 3));
      work();
      assertEquals(Set.of(odd), diverged.keySet());
      assertTrue(diverged.get(odd).contains("instance=10"), diverged.get(odd));
      assertTrue(diverged.get(odd).contains("this node " + odd + "=000000000000000b"));
      assertEquals(2, right.size());
      assertEquals(0, nodes.get(odd).agreedThrough());
    }
  }

  @Test
  void shouldStopBothWhenThereAreTwoThatDiffer() {
    start(Configuration.servers(1, 2));
    record(10, RIGHT, WRONG);
    work();
    assertEquals(Set.of(1, 2), diverged.keySet());
    assertTrue(diverged.get(1).contains("no majority"), diverged.get(1));
  }

  @Test
  void shouldStopOnlyTheNodeThatHasReplayedIfTwoDiffer() {
    start(Configuration.servers(1, 2));
    nodes.get(1).record(10, RIGHT, 0, applied, ORIGIN);
    nodes.get(2).record(10, WRONG, 0, applied, REPLAYED);
    work();

    assertEquals(Set.of(2), diverged.keySet());
    assertEquals(Set.of(1), right.keySet());
  }

  @Test
  void shouldNotLetReplaysWithOtherCodeOutvoteAStateInUse() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, RIGHT, 0, applied, new StateOrigin(5, ORIGIN.build()));
    nodes.get(2).record(10, WRONG, 0, applied, REPLAYED);
    nodes.get(3).record(10, WRONG, 0, applied, REPLAYED);
    work();

    assertEquals(Set.of(2, 3), diverged.keySet());
    assertEquals(Set.of(1), right.keySet());
  }

  @Test
  void shouldSupportAMajorityOfReplaysOnlyAfterAllLearnersHaveReported() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, RIGHT, 0, applied, REPLAYED);
    nodes.get(2).record(10, RIGHT, 0, applied, REPLAYED);
    work();
    assertEquals(0, nodes.get(1).supportedThrough());

    nodes.get(3).record(10, RIGHT, 0, applied, REPLAYED);
    work();
    assertEquals(10, nodes.get(1).supportedThrough());
  }

  @Test
  void shouldSupportAReplayThatFormsAMajorityWithAStateInUseOfAnotherVersion() {
    versions.put(1, 2);
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, RIGHT, 1, applied, REPLAYED);
    nodes.get(2).record(10, RIGHT, 2, applied, ORIGIN);
    work();

    assertEquals(10, nodes.get(1).supportedThrough());
  }

  @Test
  void shouldNotLetReplaysFromANewerSnapshotOutvoteAStateInUse() {
    start(Configuration.servers(1, 2, 3));
    final StateOrigin sameCode = new StateOrigin(5, ORIGIN.build(), true);
    nodes.get(1).record(10, RIGHT, 0, applied, ORIGIN);
    nodes.get(2).record(10, WRONG, 0, applied, sameCode);
    nodes.get(3).record(10, WRONG, 0, applied, sameCode);
    work();

    assertEquals(Set.of(2, 3), diverged.keySet());
  }

  /** The live node may have loaded a faulty snapshot, which must not stop the others. */
  @Test
  void shouldLetLongerReplaysWithTheSameCodeOutvoteAStateInUse() {
    start(Configuration.servers(1, 2, 3));
    final StateOrigin sameCode = new StateOrigin(0, ORIGIN.build(), true);
    nodes.get(1).record(10, WRONG, 0, applied, new StateOrigin(5, ORIGIN.build()));
    nodes.get(2).record(10, RIGHT, 0, applied, sameCode);
    nodes.get(3).record(10, RIGHT, 0, applied, sameCode);
    work();

    assertEquals(Set.of(1), diverged.keySet());
  }

  @Test
  void shouldLetAReplayDecideBetweenTwoStatesInUse() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, WRONG, 0, applied, ORIGIN);
    nodes.get(2).record(10, RIGHT, 0, applied, ORIGIN);
    nodes.get(3).record(10, RIGHT, 0, applied, REPLAYED);
    work();

    assertEquals(Set.of(1), diverged.keySet());
  }

  @Test
  void shouldStopAReplayOfANewVersionWhoseAnswersDiffer() {
    versions.put(2, 2);
    start(Configuration.servers(1, 2));
    nodes.get(1).record(10, RIGHT, 0, applied, ORIGIN);
    nodes.get(2).record(10, WRONG, 0, applied, REPLAYED);
    work();

    assertEquals(Set.of(2), diverged.keySet());
  }

  @Test
  void shouldNotStopInTheCycleInWhichItSendsItsHash() {
    start(Configuration.servers(1, 2));
    final DivergenceDetector divergence = nodes.get(1);
    divergence.record(10, 0, RIGHT, applied, ORIGIN);
    divergence.onStateHash(2, 10, 0, WRONG, 1, 0, 0, false);
    divergence.doWork(nowNs);
    assertEquals(List.of("1>2"), sent.subList(sent.size() - 1, sent.size()));
    assertEquals(Set.of(), diverged.keySet());
    divergence.doWork(nowNs);
    assertEquals(Set.of(1), diverged.keySet());
  }

  @Test
  void shouldWaitForATieBreakerUntilTheGracePeriodEnds() {
    start(Configuration.servers(1, 2, 3));
    deaf.add(3);
    nodes.get(1).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(2).record(10, 0, WRONG, applied, ORIGIN);
    work();
    assertEquals(Set.of(), diverged.keySet());
    nodes.get(3).record(10, 0, RIGHT, applied, ORIGIN);
    work();
    assertEquals(Set.of(2), diverged.keySet());

    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(2).record(10, 0, WRONG, applied, ORIGIN);
    work();
    nowNs += GRACE_NS;
    work();
    assertEquals(Set.of(1, 2), diverged.keySet());
  }

  @Test
  void shouldCountThoseThatApplyTheLogAndNotThoseThatOnlyVote() {
    final Configuration configuration =
        new Configuration(
            1,
            List.of(
                Member.server(1),
                Member.server(2),
                new Member(3, EnumSet.of(Role.ACCEPTOR)),
                new Member(4, EnumSet.of(Role.LEARNER))),
            Quorums.majority(3));
    start(configuration);
    nodes.get(1).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(2).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(4).record(10, 0, WRONG, applied, ORIGIN);
    work();
    assertEquals(Set.of(4), diverged.keySet());
    assertTrue(sent.stream().noneMatch(each -> each.endsWith(">3")), sent::toString);
  }

  @Test
  void shouldContinueWithTheServersHoweverManyObserversDiffer() {
    final List<Member> members = new ArrayList<>();
    for (int id = 1; id <= 7; id++) {
      members.add(id <= 3 ? Member.server(id) : new Member(id, EnumSet.of(Role.LEARNER)));
    }
    start(new Configuration(1, members, Quorums.majority(3)));
    record(10, RIGHT, RIGHT, RIGHT, WRONG, WRONG, WRONG, WRONG);
    work();
    assertEquals(Set.of(4, 5, 6, 7), diverged.keySet());
    assertEquals(Set.of(1, 2, 3), right.keySet());
  }

  @Test
  void shouldAskAnObserverWhenTheServersAreAtOdds() {
    start(
        new Configuration(
            1,
            List.of(Member.server(1), Member.server(2), new Member(3, EnumSet.of(Role.LEARNER))),
            Quorums.majority(2)));
    record(10, RIGHT, WRONG, RIGHT);
    work();
    assertEquals(Set.of(2), diverged.keySet());
    assertEquals(Set.of(1, 3), right.keySet());
  }

  @Test
  void shouldDetectItsDivergenceIfItReportsLate() {
    start(Configuration.servers(1, 2, 3));
    deaf.add(3);
    record(10, RIGHT, RIGHT);
    record(20, RIGHT, RIGHT);
    work();
    deaf.clear();
    nodes.get(3).record(10, 0, WRONG, applied, ORIGIN);
    work();
    assertEquals(Set.of(3), diverged.keySet());
    assertTrue(diverged.get(3).contains("instance=10"), diverged.get(3));
  }

  @Test
  void shouldResendAHashThatWasRefusedOrLost() {
    start(Configuration.servers(1, 2, 3));
    isRefused = true;
    record(10, RIGHT, RIGHT, WRONG);
    work();
    assertEquals(Set.of(), diverged.keySet());
    isRefused = false;
    deaf.add(3);
    work();
    deaf.clear();
    nowNs += RESEND_NS;
    work();
    assertEquals(Set.of(3), diverged.keySet());
  }

  @Test
  void shouldDecideAsSoonAsMoreThanHalfAgreeAndNotBefore() {
    start(Configuration.servers(1, 2, 3, 4, 5));
    record(10, RIGHT, RIGHT, WRONG);
    work();
    assertEquals(Map.of(), diverged);
    assertEquals(Map.of(), right);
    nodes.get(4).record(10, 0, RIGHT, applied, ORIGIN);
    work();
    assertEquals(Set.of(3), diverged.keySet());
    assertEquals(Set.of(1, 2, 4), right.keySet());
  }

  @Test
  void shouldStopThoseThatWereFirstWhenTheOthersOutnumberThem() {
    start(Configuration.servers(1, 2, 3, 4, 5));
    record(10, WRONG, WRONG, RIGHT);
    work();
    nodes.get(4).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(5).record(10, 0, RIGHT, applied, ORIGIN);
    work();
    assertEquals(Set.of(1, 2), diverged.keySet());
  }

  @Test
  void shouldNotTakeAnOldStateForADifferentOne() {
    start(Configuration.servers(1, 2, 3));
    final DivergenceDetector divergence = nodes.get(1);
    divergence.record(90, 0, RIGHT, applied, ORIGIN);
    divergence.onStateHash(2, 10, 0, WRONG, 1, 0, 0, false);
    divergence.doWork(nowNs);
    assertEquals(Map.of(), right);
    divergence.onStateHash(2, 90, 0, RIGHT, 1, 0, 0, false);
    divergence.onStateHash(3, 10, 0, WRONG, 1, 0, 0, false);
    divergence.onStateHash(3, 90, 0, WRONG, 1, 0, 0, false);
    divergence.doWork(nowNs);
    assertEquals(Set.of(1), right.keySet());
    assertTrue(right.get(1).contains("instance=90"), right.get(1));
  }

  @Test
  void shouldSendBoundedMessagesIfStatesDiffer() {
    start(Configuration.servers(1, 2, 3));
    record(10, RIGHT, RIGHT, WRONG);
    work();
    final int count = sent.size();
    assertTrue(count <= 12, sent::toString);
    work();
    assertEquals(count, sent.size());
  }

  @Test
  void shouldIgnoreHashesOfOtherInstancesOrNonMembers() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).onStateHash(1, 10, 0, WRONG, 1, 0, 0, false);
    nodes.get(1).record(10, 0, RIGHT, applied, ORIGIN);
    nodes.get(1).onStateHash(2, 11, 0, WRONG, 1, 0, 0, false);
    nodes.get(1).onStateHash(9, 10, 0, WRONG, 1, 0, 0, false);
    nodes.get(1).onStateHash(2, 10, 0, RIGHT, 1, 0, 0, false);
    nodes.get(1).onStateHash(3, 10, 0, RIGHT, 1, 0, 0, false);
    work();
    assertEquals(10, nodes.get(1).agreedThrough());
    assertEquals(Map.of(), right);
  }

  @Test
  void shouldResendALostHashIfItIsPolledMoreOftenThanTheResendInterval() {
    start(Configuration.servers(1, 2));
    deaf.add(2);
    record(10, RIGHT, RIGHT);
    work();
    assertEquals(0, nodes.get(2).agreedThrough());
    deaf.clear();
    while (nowNs < 2 * RESEND_NS) {
      work();
    }
    assertEquals(10, nodes.get(2).agreedThrough());
  }

  @Test
  void shouldCompareALateHashWithTheOldestOfEightRounds() {
    start(Configuration.servers(1, 2));
    final DivergenceDetector detector = nodes.get(1);
    for (long instance = INTERVAL; instance <= 8 * INTERVAL; instance += INTERVAL) {
      detector.record(instance, 0, RIGHT, applied, ORIGIN);
    }
    detector.onStateHash(2, INTERVAL, 0, RIGHT, 1, 0, 0, false);
    work();
    assertEquals(INTERVAL, detector.agreedThrough());
  }

  @Test
  void shouldMeasureTheGracePeriodFromTheFirstDifference() {
    start(Configuration.servers(1, 2, 3));
    nowNs = 10 * GRACE_NS;
    record(10, RIGHT, WRONG);
    work();
    nowNs += GRACE_NS / 2;
    work();
    assertEquals(Map.of(), diverged);
    nowNs += GRACE_NS / 2;
    work();
    assertEquals(Set.of(1, 2), diverged.keySet());
  }

  @Test
  void shouldCompareOnlyHashesOfOneVersion() {
    versions.put(3, 2);
    start(Configuration.servers(1, 2, 3));
    record(10, RIGHT, RIGHT, WRONG);
    outwait();
    assertEquals(10, nodes.get(1).agreedThrough());
    assertEquals(0, nodes.get(3).agreedThrough());
    assertEquals(List.of(Map.of(), Map.of(), Map.of()), List.of(diverged, right, undecided));

    // Node 3 cannot break the tie, even though its hash happens to equal that of node 2.
    record(20, RIGHT, WRONG, WRONG);
    outwait();
    assertEquals(Map.of(), diverged);
    assertEquals(Set.of(1, 2), undecided.keySet());
    assertTrue(undecided.get(1).contains("(version 2, not compared)"), undecided::toString);
  }

  @Test
  void shouldStopADivergedNodeIfItsVersionHasAMajority() {
    versions.put(4, 2);
    versions.put(5, 2);
    versions.put(3, 2);
    versions.put(2, 2);
    start(Configuration.servers(1, 2, 3, 4, 5));
    record(10, WRONG, RIGHT, RIGHT, RIGHT, WRONG);
    outwait();
    assertEquals(Set.of(5), diverged.keySet());
  }

  /** Nodes 4 and 5 have joined since, and replay the instance. They have no vote on it. */
  @Test
  void shouldJudgeARoundByTheConfigurationOfItsInstance() {
    final Configuration first = Configuration.servers(1, 2, 3);
    start(successor(first, 1, 2, 3, 4, 5));
    applied = first;
    record(10, RIGHT, RIGHT, WRONG, WRONG, WRONG);
    outwait();
    assertEquals(Set.of(3, 4, 5), diverged.keySet());
    assertEquals(Set.of(1, 2), right.keySet());
  }

  /** Nodes 2 and 3 are gone, so nobody can tell whether node 1 or the new node is right. */
  @Test
  void shouldLeaveATieInAnOldConfigurationToALaterRound() {
    final Configuration first = Configuration.servers(1, 2, 3);
    final Configuration second = successor(first, 1, 4);
    start(second);
    nodes.get(1).record(10, 0, RIGHT, first, ORIGIN);
    nodes.get(4).record(10, 0, WRONG, first, ORIGIN);
    outwait();
    assertEquals(Map.of(), diverged);
    assertEquals(Set.of(4), undecided.keySet());

    nodes.get(1).record(20, 0, RIGHT, second, ORIGIN);
    nodes.get(4).record(20, 0, WRONG, second, ORIGIN);
    outwait();
    assertEquals(Set.of(1, 4), diverged.keySet());
  }

  @Test
  void shouldSendTheNewestHashToANewMember() {
    final Configuration first = Configuration.servers(1, 2);
    start(first);
    record(10, RIGHT, RIGHT);
    work();
    sent.clear();
    nodes.get(1).reconfigure(successor(first, 1, 3));
    work();
    assertEquals(List.of("1>3"), sent);
  }

  @Test
  void shouldStopANodeThatRestartsWithAnotherStateAtAnyLoad() {
    for (final int load : new int[] {1, 7}) {
      startAt(3, 1, 2, 3);
      run(3, load, 0);
      nodes.put(2, divergence(applied, 2));
      run(2, load, 2);
      assertEquals(Set.of(2), diverged.keySet(), "load=" + load);
    }
  }

  @Test
  void shouldSuspectTheSnapshotOfAMajorityThatHasAppliedLessOfTheLog() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(10, WRONG, 0, applied, new StateOrigin(5, 0xC0DE));
    nodes.get(2).record(10, WRONG, 0, applied, new StateOrigin(7, 0xC0DE));
    nodes.get(3).record(10, RIGHT, 0, applied, ORIGIN);
    work();

    for (final String report : List.of(diverged.get(3), right.get(1), right.get(2))) {
      assertTrue(report.contains("a (build 0000c0de from the beginning of the log)"), report);
      assertTrue(report.contains("b (build 0000c0de from the snapshot of instance 7)"), report);
      assertTrue(report.contains("causes are a fault in the snapshot of instance 5"), report);
    }
  }

  @Test
  void shouldCompareAfterAReportForADistantInstance() {
    startAt(3, 1, 2, 3);
    for (int i = 0; i < 100; i++) {
      nodes.get(3).onStateHash(1, (1L << 30) * RARELY + i * RARELY, 0, RIGHT, 1, 0, 0, false);
    }

    run(2, 1, 3);
    assertEquals(Set.of(3), diverged.keySet());
  }

  @Test
  void shouldCompareTheOutputOfDifferentVersions() {
    versions.put(3, 2);
    start(Configuration.servers(1, 2, 3));
    nodes.forEach((id, node) -> node.record(10, of(3, id), 0, applied, ORIGIN));
    work();
    assertEquals(Set.of(3), diverged.keySet());
  }

  @Test
  void shouldEndTheGracePeriodAlthoughManyRoundsFollow() {
    startAt(3, 1, 2, 3);
    nodes.remove(3);
    run(11, 1, 2);
    assertEquals(Set.of(1, 2), diverged.keySet());
  }

  @Test
  void shouldWaitForATieBreakerThatSavesASnapshot() {
    startAt(3, 1, 2, 3);
    final DivergenceDetector third = runWithoutThirdHash(50);
    assertEquals(Map.of(), diverged);

    nodes.put(3, third);
    run(1, 1, 2);
    nodes.remove(3);
    nodes.remove(2);
    run(20, 0, 2);
    assertEquals(Set.of(2), diverged.keySet());
  }

  @Test
  @Tag("thorough")
  void shouldNotWaitForEverForATieBreakerThatIsStuck() {
    startAt(3, 1, 2, 3);
    runWithoutThirdHash(310);
    assertEquals(Set.of(1, 2), diverged.keySet());
  }

  @Test
  void shouldKeepItsRoundsWhileAPeerReplaysAnOldLog() {
    start(Configuration.servers(1, 2, 3));
    nodes.get(1).record(1_000, 0, RIGHT, applied, ORIGIN);
    for (int instance = 1; instance < 100; instance++) {
      nodes.get(1).onStateHash(3, instance, 0, RIGHT, 1, 0, 0, false);
    }
    nodes.get(1).onStateHash(2, 1_000, 0, RIGHT, 1, 0, 0, false);
    work();
    assertEquals(1_000, nodes.get(1).agreedThrough());
  }

  /** Lets node 2 diverge while node 3, which is returned, is alive but sends no hash. */
  private DivergenceDetector runWithoutThirdHash(final int periods) {
    run(1, 1, 0);
    final DivergenceDetector third = nodes.remove(3);
    for (int i = 0; i < periods; i++) {
      run(1, 1, 2);
      nodes.values().forEach(node -> node.onHeard(3));
    }
    return third;
  }

  private void startAt(final long instance, final int... ids) {
    start(Configuration.servers(ids));
    chosen = instance;
  }

  /** Runs for some resend intervals, and chooses {@code load} instances in each nanosecond. */
  private void run(final int periods, final int load, final int odd) {
    for (long i = 0; i < periods * RESEND_NS; i++) {
      nowNs++;
      for (int j = 0; j < load; j++) {
        chosen++;
        if (chosen % INTERVAL == 0) {
          nodes.forEach((id, node) -> node.record(chosen, 0, of(odd, id), applied, ORIGIN));
        }
      }
      for (final int id : nodes.keySet()) {
        nodes.get(id).doWork(nowNs);
      }
    }
  }

  private static Configuration successor(final Configuration first, final int... ids) {
    final List<Member> members =
        Arrays.stream(ids).mapToObj(id -> Member.server(id).withSlot(id - 1)).toList();
    return first.next(15, members, Quorums.majority(ids.length), first.agreed(), 0);
  }

  private void outwait() {
    work();
    nowNs += GRACE_NS;
    work();
  }

  private static long of(final int odd, final int id) {
    return odd == id ? WRONG : RIGHT;
  }

  private void start(final Configuration configuration) {
    nodes.clear();
    diverged.clear();
    right.clear();
    deaf.clear();
    sent.clear();
    for (final Member member : configuration.members()) {
      if (member.isLearner()) {
        nodes.put(member.id(), divergence(configuration, member.id()));
      }
    }
  }

  private DivergenceDetector divergence(final Configuration configuration, final int id) {
    applied = configuration;
    return new DivergenceDetector(
        configuration,
        id,
        versions.getOrDefault(id, 1),
        RESEND_NS,
        GRACE_NS,
        new Sender(id),
        new DivergenceDetector.Listener() {
          @Override
          public void onPeersDiverged(final long instance, final String description) {
            right.put(id, description);
          }

          @Override
          public void onDiverged(final long instance, final String description) {
            diverged.put(id, description);
          }

          @Override
          public void onUndecided(final long instance, final String description) {
            undecided.put(id, description);
          }
        });
  }

  private final class Sender implements StateHashSender {
    private final int from;

    Sender(final int from) {
      this.from = from;
    }

    @Override
    public boolean stateHash(
        final int to,
        final long instance,
        final long systemHash,
        final long hash,
        final int version,
        final StateOrigin origin) {
      if (isRefused) {
        return false;
      }
      sent.add(from + ">" + to);
      if (!deaf.contains(to) && nodes.containsKey(to)) {
        nodes
            .get(to)
            .onStateHash(
                from,
                instance,
                systemHash,
                hash,
                version,
                origin.snapshot(),
                origin.build(),
                origin.isFromReplay());
      }
      return true;
    }

    @Override
    public boolean requestCheckpoint(final int to, final long after) {
      throw new AssertionError("the detector asks for no checkpoint");
    }
  }

  private void record(final long instance, final long... hashes) {
    for (int i = 0; i < hashes.length; i++) {
      nodes.get(i + 1).record(instance, 0, hashes[i], applied, ORIGIN);
    }
  }

  private void work() {
    for (int i = 0; i < 3; i++) {
      nowNs++;
      nodes.values().forEach(node -> node.doWork(nowNs));
    }
  }
}
