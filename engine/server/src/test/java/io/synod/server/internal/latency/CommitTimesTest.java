package io.synod.server.internal.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitTimesTest {
  private static final int WINDOW = 4;

  /** The histograms record multiples of this value exactly. */
  private static final long UNIT = 1_024;

  private long nowNs;
  private CommitTimes times;

  @Test
  void shouldTimeEveryStageWhenACommitPassesThemAll() {
    lead(false);
    commit(1, 100);
    assertEquals(
        Map.of(
            Stage.QUEUED, 0L,
            Stage.SENT, 20L,
            Stage.FIRST_ACCEPTED, 180L,
            Stage.QUORUM_ACCEPTED, 0L,
            Stage.CHOSEN, 10L,
            Stage.APPLIED, 40L,
            Stage.REPLIED, 10L,
            Stage.COMMIT, 260L,
            Stage.JOURNALED, 15L),
        longest());
    assertEquals(0, times.missed());
  }

  @Test
  void shouldCountTheWaitWhenTheWindowIsFull() {
    lead(false);
    poll(100, true);
    poll(200, false);
    // The commands that were polled at 100 are proposed now, and those polled at 200 go into the
    // next value.
    at(210).onProposing(1);
    at(210).onWritten(1);
    at(210).onSent(1);
    at(220).onProposing(2);
    at(220).onWritten(2);
    at(220).onSent(2);
    poll(300, true);
    times.onAccepted(2);
    times.onQuorum(2);
    apply(1);
    apply(2);
    final Histogram commits = of(Stage.COMMIT);
    assertEquals(200, longest(commits));
    assertEquals(100, shortest(commits));
  }

  @Test
  void shouldCountEveryCommandThatHasWaitedForAPause() {
    lead(false);
    poll(4_000, true);
    times.onArrived(0, nowNs);
    times.onBatched(160);
    times.onProposing(1);
    times.onWritten(1);
    times.onSent(1);
    times.onQuorum(1);
    apply(1);
    for (final Stage stage : Stage.of(Stage.Side.LEADER)) {
      assertEquals(160, of(stage).getTotalCount(), stage.label());
    }
    final Histogram commits = of(Stage.COMMIT);
    assertEquals(2_000, commits.getMean() / UNIT, 20);
    assertEquals(120.0, (double) commits.getCountBetweenValues(1_000 * UNIT, 4_000 * UNIT), 10);
    assertEquals(4_000.0, (double) longest(commits), 250);
    assertEquals(160, times.slowCommits(0).stream().mapToLong(SlowCommit::commands).sum());
  }

  @Test
  void shouldTimeSomeCommitsIfMoreWaitToBeAppliedThanTheRingHolds() {
    lead(false);
    final int backlog = 3 * WINDOW;
    for (int i = 1; i <= 4 * backlog; i++) {
      poll(100L * i, true);
      times.onProposing(i);
      times.onWritten(i);
      times.onSent(i);
      times.onQuorum(i);
      if (i > backlog) {
        apply(i - backlog);
      }
    }
    assertEquals(100.0 * backlog, (double) shortest(of(Stage.COMMIT)), 10);
  }

  @Test
  void shouldCountTheOwnDiskOnceWhenItIsSlowerThanAQuorum() {
    lead(true);
    commit(1, 100);
    assertEquals(null, longest().get(Stage.JOURNALED));
    at(900).onDurable(1);
    at(950).onDurable(1);
    commit(2, 1000);
    at(1500).onDurable(2);
    final Histogram journaled = of(Stage.JOURNALED);
    assertEquals(2, journaled.getTotalCount());
    assertEquals(800, longest(journaled));
    assertEquals(500, shortest(journaled));
  }

  @Test
  void shouldCountTheOwnDiskIntoTheQuorumWhenItCompletesIt() {
    lead(true);
    poll(100, true);
    at(110).onProposing(1);
    at(110).onWritten(1);
    at(110).onSent(1);
    poll(200, true);
    times.onAccepted(1);
    poll(500, true);
    at(510).onDurable(1);
    times.onQuorum(1);
    apply(1);
    final Map<Stage, Long> longest = longest();
    assertEquals(90, longest.get(Stage.FIRST_ACCEPTED));
    assertEquals(310, longest.get(Stage.QUORUM_ACCEPTED));
    assertEquals(410, longest.get(Stage.JOURNALED));
  }

  @Test
  void shouldNotTimeValuesThatNoClientWaitsFor() {
    lead(false);
    poll(100, true);
    times.onWritten(1);
    times.onSent(1);
    times.onAccepted(1);
    times.onQuorum(1);
    apply(1);
    assertEquals(Map.of(), longest());
  }

  @Test
  void shouldDiscardInFlightTimingsAfterARoleChange() {
    lead(false);
    poll(100, true);
    times.onProposing(1);
    times.onWritten(1);
    times.onSent(1);
    times.onQuorum(1);
    times.onRole(false);
    apply(1);
    assertEquals(Map.of(), longest());
    times.onRole(true);
    commit(1, 200);
    assertEquals(260, longest().get(Stage.COMMIT));
  }

  @Test
  void shouldCountMissedCommitsIfTheRingOverflows() {
    lead(false);
    poll(100, true);
    for (int i = 1; i <= 3 * WINDOW; i++) {
      times.onProposing(i);
      times.onWritten(i);
      times.onSent(i);
    }
    assertEquals(WINDOW, times.missed());
  }

  @Test
  void shouldTimeAVoteOnceWhenTheAcceptComesTwice() {
    follow();
    poll(100, true);
    times.onVoted(7);
    poll(120, true);
    times.onVoted(7);
    times.onVoted(8);
    at(130).onDurable(8);
    at(150).onAnswered(8);
    poll(160, true);
    times.onVoted(8);
    at(170).onDurable(8);
    at(180).onAnswered(8);
    assertEquals(2, of(Stage.VOTE).getTotalCount());
    assertEquals(
        Map.of(Stage.VOTE, 50L, Stage.VOTE_JOURNALED, 30L, Stage.VOTE_ACKNOWLEDGED, 20L),
        longest());
  }

  @Test
  void shouldTellTheFlightRecorderWhenACommitIsSlow(@TempDir final Path directory)
      throws IOException {
    final Path file = directory.resolve("run.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("io.synod.Commit");
      recording.start();
      lead(false);
      commit(1, 100);
      poll(1_000, true);
      times.onProposing(2);
      times.onWritten(2);
      at(5_000).onSent(2);
      times.onQuorum(2);
      apply(2);
      times.flush();
      recording.stop();
      recording.dump(file);
    }
    final var events =
        RecordingFile.readAllEvents(file).stream()
            .filter(event -> event.getEventType().getName().equals("io.synod.Commit"))
            .toList();
    assertEquals(1, events.size());
    final RecordedEvent event = events.get(0);
    assertEquals(2, event.getLong("instance"));
    assertEquals(7, event.getInt("node"));
    assertEquals(4_000 * UNIT, event.getDuration("sent").toNanos());
    final Duration parts =
        Stream.of("sent", "firstAccepted", "quorum", "chosen", "applied", "replied")
            .map(event::getDuration)
            .reduce(Duration.ZERO, Duration::plus);
    assertEquals(event.getDuration("whole"), parts);
  }

  @Test
  void shouldTellTheFlightRecorderWhenAVoteIsSlow(@TempDir final Path directory)
      throws IOException {
    final Path file = directory.resolve("run.jfr");
    try (Recording recording = new Recording()) {
      recording.enable("io.synod.Vote");
      recording.start();
      follow();
      poll(100, true);
      times.onVoted(1);
      at(110).onDurable(1);
      at(120).onAnswered(1);
      poll(200, true);
      times.onVoted(2);
      at(5_000).onDurable(2);
      at(5_100).onAnswered(2);
      times.flush();
      recording.stop();
      recording.dump(file);
    }
    final List<RecordedEvent> events =
        RecordingFile.readAllEvents(file).stream()
            .filter(event -> event.getEventType().getName().equals("io.synod.Vote"))
            .toList();
    assertEquals(1, events.size());
    assertEquals(2, events.get(0).getLong("instance"));
    assertEquals(4_800 * UNIT, events.get(0).getDuration("journaled").toNanos());
    assertEquals(100 * UNIT, events.get(0).getDuration("acknowledged").toNanos());
  }

  private void lead(final boolean isSynced) {
    times = new CommitTimes(7, WINDOW, isSynced, () -> nowNs);
    times.onRole(true);
  }

  private void follow() {
    times = new CommitTimes(7, WINDOW, false, () -> nowNs);
    times.onRole(false);
  }

  private CommitTimes at(final long units) {
    nowNs = units * UNIT;
    return times;
  }

  private void poll(final long units, final boolean isBatchEmpty) {
    at(units).onPoll(nowNs, isBatchEmpty);
  }

  private void commit(final long instance, final long startNs) {
    poll(startNs, true);
    at(startNs + 10).onProposing(instance);
    at(startNs + 15).onWritten(instance);
    at(startNs + 20).onSent(instance);
    poll(startNs + 200, true);
    times.onAccepted(instance);
    at(startNs + 210).onQuorum(instance);
    at(startNs + 220).onApplying(instance);
    at(startNs + 250).onReplying();
    at(startNs + 260).onApplied();
  }

  private void apply(final long instance) {
    times.onApplying(instance);
    times.onReplying();
    times.onApplied();
  }

  /** Returns the maximum of each stage in units, after flushing the completed commits. */
  private Map<Stage, Long> longest() {
    times.flush();
    return StageHistogramsTest.totals(times.histograms()).entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, e -> longest(e.getValue())));
  }

  private static long longest(final Histogram histogram) {
    return histogram.lowestEquivalentValue(histogram.getMaxValue()) / UNIT;
  }

  private static long shortest(final Histogram histogram) {
    return histogram.getMinValue() / UNIT;
  }

  private Histogram of(final Stage stage) {
    times.flush();
    return StageHistogramsTest.totals(times.histograms()).get(stage);
  }
}
