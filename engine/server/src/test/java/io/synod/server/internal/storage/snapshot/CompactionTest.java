package io.synod.server.internal.storage.snapshot;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.SnapshotPolicy;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.Role;
import io.synod.server.common.RestartRequiredException;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.ReplayPhase;
import io.synod.server.internal.storage.journal.DiskQuota;
import io.synod.server.internal.storage.journal.HistoryDirectory;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.LogSpace;
import io.synod.server.internal.storage.journal.TestSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node 1 runs a real journal that its snapshots compact. The test runs the workers' tasks and plays
 * the other nodes.
 */
@Timeout(120)
class CompactionTest {
  private static final long CLUSTER = 7;
  private static final long BALLOT = Ballot.of(1, 2);
  private static final int SEGMENT_LENGTH = 64 * 1024;
  private static final int VALUE_LENGTH = 8 * 1024;
  private static final int INTERVAL = 4 * SEGMENT_LENGTH;
  private static final int INTERVALS = 40;
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long LONG_NS = TimeUnit.SECONDS.toNanos(5);
  private static final Configuration SERVERS = Configuration.servers(1, 2, 3);
  private static final Configuration WITH_WITNESS =
      new Configuration(
          1,
          List.of(new Member(1, EnumSet.of(Role.ACCEPTOR)), Member.server(2), Member.server(3)),
          Quorums.majority(3));

  @TempDir private Path temp;

  private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
  private final SnapshotFixtures.Counter machine = new SnapshotFixtures.Counter();
  private SnapshotFixtures.Tasks ofState;
  private SnapshotFixtures.Tasks ofFiles;
  private final List<String> errors = new ArrayList<>();
  private final Map<Integer, Long> retained = new HashMap<>();
  private final List<Long> newestAtSyncs = new ArrayList<>();
  private SnapshotDirectory directory;
  private Journal journal;
  private LongFunction<LogSpace.Deletion> truncations;
  private Replica replica;
  private SnapshotManager snapshots;
  private CompletableFuture<Long> question;
  private boolean isAsked;
  private boolean isSegmentLate;
  private boolean isFeedFull;
  private long extraJournalBytes;
  private long lagBytes;
  private long historyBytes;
  private int dropWarnings;
  private int growthWarnings;
  private long reported;
  private long spareBytes = Long.MAX_VALUE;
  private final FixedPhase replay = new FixedPhase();

  private long nowNs;

  @AfterEach
  void end() {
    snapshots.close();
    journal.close();
  }

  /** A witness only fetches snapshots, and does so when its journal has grown enough. */
  @Test
  @Tag("slow")
  void shouldHoldNoMoreLogOnAWitnessTheLongerItRuns() throws IOException {
    start(WITH_WITNESS, INTERVAL, 1, 0);
    long most = 0;
    for (long i = 1; i * VALUE_LENGTH < (long) INTERVALS * INTERVAL; i++) {
      follow(i);
      pass(RETRY_NS);
      if (isAsked) {
        give(replica.status().chosenThrough());
      }
      most = Math.max(most, journal.maxBytes());
    }

    final long intervals = most / INTERVAL;
    assertTrue(intervals <= 2, () -> "intervals=" + intervals);
  }

  @Test
  void shouldCompactBeforeItsTurnIfTheSpaceRunsShort() {
    start(SERVERS, 1L << 30, 2, 6);
    for (long instance = 1; instance * VALUE_LENGTH < 20 * SEGMENT_LENGTH; instance++) {
      journal.doSlowWork(nowNs += LONG_NS);
      follow(instance);
      assertEquals(instance, replica.status().appliedThrough());
      spareBytes = journal.spareBytes();
      snapshots.onApplied(instance, VALUE_LENGTH);
      snapshots.doSlowWork(nowNs);
      work(ofState);
      work(ofFiles);
    }
  }

  @Test
  void shouldLookForACopyOnAWitnessIfTheSpaceRunsShort() {
    start(WITH_WITNESS, 1L << 30, 2, 0);
    follow(1);
    pass(RETRY_NS);
    assertFalse(isAsked);

    spareBytes = 1;
    pass(RETRY_NS);
    assertTrue(isAsked);
  }

  /** There is no leader in that state, and only a snapshot can free space. */
  @Test
  void shouldFreeSpaceOnASnapshotRequestIfAllNodesAreFull() {
    start(SERVERS, 0, 2, 6);
    final long last = fill();
    pass(LONG_NS);
    assertEquals(Replica.NO_LEADER, replica.status().leaderId());

    assertEquals(last, take());
    pass(RETRY_NS);
    work(ofFiles);
    awaitSpace();
  }

  @Test
  void shouldLetOnlyUnchangedCodeFreeAFullJournalWithAnUnconfirmedState() {
    start(SERVERS, 0, 2, 6);
    final long last = fill();
    pass(LONG_NS);
    replay.phase = ReplayPhase.STALLED_UNCONFIRMED;
    replay.runsChangedCode = true;
    final CompletableFuture<Long> request = new CompletableFuture<>();
    question = request;
    snapshots.doSlowWork(nowNs);
    assertTrue(request.isCompletedExceptionally());

    replay.runsChangedCode = false;
    assertEquals(last, take());
    pass(RETRY_NS);
    work(ofFiles);
    awaitSpace();
  }

  /** The log must still reach back to the older snapshot, in case the newest is corrupt. */
  @Test
  void shouldNotFreeSpaceOnASnapshotRequestIfASegmentIsOnlyLate() throws IOException {
    start(SERVERS, 0, 2, 6);
    isSegmentLate = true;
    final long last = fill();
    final long before = files();

    assertEquals(last, take());
    pass(RETRY_NS);
    work(ofFiles);

    assertTrue(replica.prefix().compactedThrough() < last);
    assertEquals(before, files());
  }

  /**
   * The other nodes continue and compact their logs, so only a snapshot has the missing instances.
   */
  @Test
  void shouldFetchASnapshotIfTheJournalIsOutOfSpace() throws IOException {
    start(SERVERS, 0, 1, 6);
    final long newer = fill() + 1_000;
    isAsked = false;
    pass(LONG_NS);
    assertTrue(isAsked);

    give(newer);
    work(ofState);
    assertEquals(newer, replica.status().appliedThrough());
    pass(RETRY_NS);
    work(ofFiles);
    awaitSpace();
  }

  /** Each installation uses some of the space that the last segment keeps in reserve. */
  @Test
  @Tag("thorough")
  void shouldDeclineSnapshotsThatAFullJournalCannotRecord() throws IOException {
    start(SERVERS, 0, 1, 6);
    truncations = through -> journal.truncate(0);
    long newest = fill();
    pass(LONG_NS);
    while (replica.status().appliedThrough() == newest) {
      newest += 1_000;
      give(newest);
      work(ofState);
      pass(RETRY_NS);
    }
    assertFalse(journal.canRecordInstallation());

    truncations = journal::truncate;
    pass(LONG_NS);
    work(ofFiles);
    awaitSpace();
    give(newest);
    work(ofState);
    assertEquals(newest, replica.status().appliedThrough());
  }

  @Test
  void shouldFreeAFullJournalWithoutReplacingALiveState() {
    start(SERVERS, 0, 2, 6);
    final long last = fill();
    pass(LONG_NS);

    snapshots.onSnapshotChunk(2, last + 1_000, 0, VALUE_LENGTH, value, 0, 0);
    work(ofState);
    work(ofFiles);
    pass(RETRY_NS);
    work(ofFiles);

    assertEquals(last, snapshots.newest());
    awaitSpace();
  }

  @Test
  void shouldNotSaveUnaskedEvenIfTheJournalIsFull() {
    machine.policy = SnapshotPolicy.ON_REQUEST;
    start(SERVERS, 0, 2, 6);
    final long offered = fill() + 1_000;
    pass(LONG_NS);

    snapshots.onSnapshotChunk(2, offered, 0, VALUE_LENGTH, value, 0, 0);
    work(ofState);
    work(ofFiles);
    pass(5 * RETRY_NS);

    assertEquals(0, snapshots.newest());
    assertEquals(1, growthWarnings);
    assertEquals(offered, reported, "the peers must keep the log during the restart");
  }

  @Test
  void shouldStoreAPeersSnapshotAndCompactAfterTheRestartThatLoadsIt() throws IOException {
    machine.policy = SnapshotPolicy.ON_REQUEST;
    start(SERVERS, 0, 2, 0);
    followThrough(30);
    assertEquals(30, take());
    replay.phase = ReplayPhase.REPLAYING;

    assertThrows(RestartRequiredException.class, () -> give(1_000));
    end();
    start(SERVERS, 0, 2, 0);
    work(ofState);
    work(ofFiles);

    assertEquals(1_000, snapshots.newest());
    assertEquals(30, directory.coveredThrough());
  }

  @Test
  void shouldLookForACopyIfSpaceRunsShortDuringAReplay() {
    start(SERVERS, INTERVAL, 1, 0);
    replay.phase = ReplayPhase.REPLAYING;
    followThrough(1);
    snapshots.onApplied(1, INTERVAL);
    pass(RETRY_NS);
    assertFalse(isAsked);

    spareBytes = 1;
    pass(RETRY_NS);
    assertTrue(isAsked);
  }

  @Test
  void shouldRetryAFailedDeletion() throws IOException {
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    final long before = files();
    final Path obstacle = Files.createDirectory(temp.resolve("journal").resolve("truncated.new"));
    take();
    pass(RETRY_NS);
    work(ofFiles);
    assertEquals(1, errors.size());
    assertTrue(files() >= before);

    Files.delete(obstacle);
    pass(LONG_NS);
    work(ofFiles);

    // Only the active segment and the preallocated one remain.
    assertTrue(files() <= 2, () -> before + " files before");
    assertEquals(1, errors.size());
  }

  @Test
  void shouldReportAnUnreadableHistory() throws IOException {
    historyBytes = 1;
    start(SERVERS, 0, 1, 0);
    followThrough(20);
    take();
    pass(RETRY_NS);
    work(ofFiles);
    final Path loop = temp.resolve("journal").resolve("snapshots");
    Files.createSymbolicLink(loop, loop);

    pass(RETRY_NS);
    work(ofFiles);

    assertTrue(errors.toString().contains("could not read its history"), errors::toString);
  }

  /** The journal releases nothing while an old segment may be the only evidence of corruption. */
  @Test
  void shouldCompactAfterTheBlockingCorruptionIsRepaired() throws IOException {
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    truncations = through -> journal.truncate(0);
    take();
    pass(LONG_NS);
    assertTrue(journal.segments() > 2);

    truncations = journal::truncate;
    pass(LONG_NS);

    assertEquals(1, journal.segments());
  }

  @Test
  void shouldKeepTheLogThatAPeerNeedsUntilThePeerFallsSilent() {
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    snapshots.onRetainLog(3, 40, true);
    take();
    pass(RETRY_NS);
    work(ofFiles);
    assertEquals(40, replica.prefix().compactedThrough());

    pass(20 * RETRY_NS);
    assertEquals(100, replica.prefix().compactedThrough());
  }

  @Test
  void shouldNotKeepTheLogForAPeerIfTheJournalIsOutOfSpace() {
    start(SERVERS, 0, 1, 6);
    final long last = fill();
    snapshots.onRetainLog(3, 1, true);
    take();
    pass(RETRY_NS);

    assertEquals(last, replica.prefix().compactedThrough());
  }

  @Test
  void shouldLimitTheLogThatItKeepsForAPeer() {
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    snapshots.onRetainLog(3, 40, true);
    take();
    pass(RETRY_NS);
    work(ofFiles);

    extraJournalBytes = 2 * LogCompactor.MIN_RETAINED_BYTES;
    pass(RETRY_NS);

    assertEquals(100, replica.prefix().compactedThrough());
  }

  @ParameterizedTest
  @CsvSource({
    "1000000, 2000000, 9000000000",
    "9000000000, 2000000000, 9000000000",
    "1000000, 0, 200000"
  })
  void shouldKeepTheLogForASilentMemberWithinTheBudgetTheBoundAndTheDisk(
      final long budget, final long growth, final long spare) {
    lagBytes = budget;
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    snapshots.onRetainLog(2, 100, false);
    snapshots.onRetainLog(3, 80, false);
    take();
    pass(LONG_NS);
    work(ofFiles);
    assertEquals(80 - LogCompactor.LAG_MARGIN_INSTANCES, replica.prefix().compactedThrough());

    extraJournalBytes = growth;
    spareBytes = spare;
    pass(RETRY_NS);
    work(ofFiles);
    assertEquals(100, replica.prefix().compactedThrough());

    // Node 3 needs a snapshot now, so it holds nothing back.
    extraJournalBytes = 0;
    spareBytes = Long.MAX_VALUE;
    follow(101);
    snapshots.onRetainLog(2, 101, false);
    take();
    pass(RETRY_NS);
    assertEquals(101, replica.prefix().compactedThrough());
  }

  @Test
  void shouldWarnOnceThatItDropsHistoryWhichNoArchiveHas() {
    historyBytes = 1;
    start(SERVERS, 0, 1, 0);
    for (long last = 20; last <= 60; last += 20) {
      final boolean isArchived = last == 20;
      LongStream.rangeClosed(last - 19, last).forEach(this::follow);
      snapshots.retainAfter(Long.MAX_VALUE, isArchived ? last : Long.MAX_VALUE);
      take();
      pass(RETRY_NS);
      work(ofFiles);
      pass(RETRY_NS);
      assertEquals(isArchived ? 0 : 1, dropWarnings);
    }
  }

  @Test
  void shouldLimitTheLogThatItKeepsForAReader() {
    start(SERVERS, 0, 1, 0);
    followThrough(100);
    snapshots.retainAfter(40, Long.MAX_VALUE);
    take();
    pass(RETRY_NS);
    work(ofFiles);
    assertEquals(40, replica.prefix().compactedThrough());

    extraJournalBytes = 2 * LogCompactor.MIN_RETAINED_BYTES;
    pass(RETRY_NS);

    assertEquals(100, replica.prefix().compactedThrough());
  }

  @Test
  void shouldKeepTheLogForTheArchiveUntilTheDiskIsNearlyFull() {
    start(SERVERS, 0, 1, 0);
    final Metrics metrics = new Metrics();
    snapshots.registerMetrics(metrics);
    followThrough(100);
    snapshots.retainAfter(Long.MAX_VALUE, 40);
    take();
    pass(RETRY_NS);
    work(ofFiles);

    extraJournalBytes = 80L << 30;
    spareBytes = 20L << 30;
    pass(RETRY_NS);
    assertEquals(40, replica.prefix().compactedThrough());
    assertEquals(9, metrics.values().get(Metric.ARCHIVE_ROOM_BYTES.key()) >> 30);

    spareBytes = 9L << 30;
    pass(RETRY_NS);
    assertEquals(100, replica.prefix().compactedThrough());
  }

  @Test
  void shouldNotKeepTheLogForAnArchiverIfTheJournalIsOutOfSpace() {
    start(SERVERS, 0, 1, 6);
    final long last = fill();
    snapshots.retainAfter(1, 1);
    take();
    pass(RETRY_NS);

    assertEquals(last, replica.prefix().compactedThrough());
  }

  @Test
  void shouldAskForTheLogAfterASnapshotUntilItHasCaughtUp() throws IOException {
    start(SERVERS, 0, 1, 0);
    replica.inbox().onHeartbeat(2, BALLOT, 1, 101, 101, 1, new long[0]);
    give(100);
    pass(RETRY_NS);
    assertEquals(Map.of(2, 100L, 3, 100L), retained);

    work(ofState);
    retained.clear();
    pass(RETRY_NS);
    assertEquals(Map.of(2, 100L, 3, 100L), retained);

    replica.inbox().onLearn(2, 101, BALLOT, value, 0, VALUE_LENGTH);
    retained.clear();
    pass(LONG_NS);
    assertEquals(Map.of(), retained);
  }

  @Test
  void shouldSyncTheEventsBeforeASavedOrAFetchedSnapshotCounts() throws IOException {
    start(SERVERS, 0, 1, 0);
    followThrough(10);
    take();
    give(100);

    assertEquals(List.of(0L, 10L), newestAtSyncs);
  }

  @Test
  void shouldDeleteASnapshotWhoseEventsHaveNoRoom() {
    start(SERVERS, 0, 1, 0);
    followThrough(10);
    isFeedFull = true;
    assertThrows(CompletionException.class, this::take);
    assertEquals(0, directory.newestInstance());
    assertFalse(Files.exists(directory.outgoing()));
    assertTrue(errors.remove(0).contains("its events are not stored"));

    isFeedFull = false;
    assertEquals(10, take());
  }

  @Test
  void shouldSaveNothingUntilItsReplayIsOver() {
    start(SERVERS, INTERVAL, 1, 0);
    replay.phase = ReplayPhase.REPLAYING;
    final CompletableFuture<Long> request = new CompletableFuture<>();
    question = request;
    for (long instance = 1; instance <= 100; instance++) {
      follow(instance);
      snapshots.onApplied(instance, VALUE_LENGTH);
      snapshots.doSlowWork(nowNs);
    }
    assertFalse(snapshots.isSnapshotInProgress());
    assertFalse(request.isDone(), "the request waits for the end of the replay");

    question = null;
    replay.phase = ReplayPhase.STALLED;
    snapshots.doSlowWork(nowNs);
    assertFalse(snapshots.isSnapshotInProgress());

    replay.phase = ReplayPhase.LIVE;
    snapshots.doSlowWork(nowNs);
    assertTrue(snapshots.isSnapshotInProgress());
  }

  @Test
  void shouldRefuseToSaveCommandsThatNoHashConfirms() {
    start(SERVERS, 0, 1, 0);
    followThrough(10);
    replay.phase = ReplayPhase.STALLED_UNCONFIRMED;
    final CompletableFuture<Long> request = new CompletableFuture<>();
    question = request;

    snapshots.doSlowWork(nowNs);

    assertTrue(request.isCompletedExceptionally());
    assertFalse(snapshots.isSnapshotInProgress());
  }

  @Test
  void shouldDeclineASnapshotWhileAnotherPeerSuppliesTheLog() {
    start(SERVERS, 0, 1, 0);
    for (long instance = 1; instance <= 3; instance++) {
      follow(instance);
      assertFalse(fetchesAfterAnOffer());
      pass(LONG_NS);
    }

    assertTrue(fetchesAfterAnOffer());
  }

  private boolean fetchesAfterAnOffer() {
    snapshots.onSnapshotChunk(2, 100, 0, VALUE_LENGTH, value, 0, 0);
    work(ofFiles);
    return isAsked;
  }

  private void start(
      final Configuration configuration,
      final long intervalBytes,
      final int kept,
      final int maxSegments) {
    ofState = new SnapshotFixtures.Tasks();
    ofFiles = new SnapshotFixtures.Tasks();
    journal =
        new Journal(
            new TestSettings(temp.resolve("journal"), CLUSTER, 1)
                .withBootstrap(journal == null)
                .withSegmentLengthBytes(SEGMENT_LENGTH)
                .withMaxValueLength(VALUE_LENGTH)
                .withQuota(new DiskQuota(0, (long) maxSegments * SEGMENT_LENGTH, 0, historyBytes))
                .build());
    truncations = journal::truncate;
    replica = SnapshotFixtures.replica(configuration, journal);
    directory = new SnapshotDirectory(temp.resolve("own"), CLUSTER, kept);
    directory.findNewest(errors::add);
    snapshots =
        new SnapshotManager(
            new SnapshotSettings(
                CLUSTER,
                configuration,
                1,
                intervalBytes,
                0,
                1 << 20,
                1 << 20,
                RETRY_NS,
                0,
                lagBytes,
                "",
                false),
            directory,
            machine,
            new CommandApplier(
                machine, new SnapshotFixtures.NoReplies(), PushSink.NONE, new Feed()),
            replica,
            new Space(),
            replay,
            new Others(),
            name -> name.contains("state") ? ofState : ofFiles,
            () -> {
              final CompletableFuture<Long> asked = question;
              question = null;
              return asked;
            },
            new Errors());
    replica.start(nowNs, snapshots.restore(), null);
    snapshots.start();
  }

  /** Votes for a proposal of node 2, which is chosen immediately. */
  private void follow(final long instance) {
    replica.inbox().onAccept(2, BALLOT, 1, instance, instance - 1, value, 0, VALUE_LENGTH);
    replica.inbox().onHeartbeat(2, BALLOT, 1, instance, instance, instance, new long[0]);
    replica.doWork(nowNs);
    await(() -> journal.hasCapacity() || !journal.outOfSpaceReason().isEmpty(), "the next segment");
  }

  private void followThrough(final long last) {
    for (long instance = 1; instance <= last; instance++) {
      follow(instance);
    }
    assertEquals(last, replica.status().appliedThrough());
  }

  /** Votes until the journal reaches its size limit. */
  private long fill() {
    long instance = 0;
    while (journal.hasCapacity()) {
      follow(++instance);
    }
    assertEquals(instance, replica.status().appliedThrough());
    return instance;
  }

  /** Advances the time without any message from a leader. */
  private void pass(final long durationNs) {
    final long endNs = nowNs + durationNs;
    while (nowNs < endNs) {
      nowNs += RETRY_NS / 10;
      replica.doWork(nowNs);
      snapshots.doWork(nowNs);
      snapshots.doSlowWork(nowNs);
    }
  }

  /** Requests a snapshot and advances the time until it is taken. */
  private long take() {
    final CompletableFuture<Long> asked = new CompletableFuture<>();
    question = asked;
    snapshots.doSlowWork(nowNs);
    snapshots.doSlowWork(nowNs);
    work(ofState);
    work(ofFiles);
    return asked.getNow(0L);
  }

  /** Serves a snapshot from another node. */
  private void give(final long instance) throws IOException {
    isAsked = false;
    final SnapshotDirectory other = new SnapshotDirectory(temp.resolve("other"), CLUSTER, 1);
    SnapshotFixtures.save(other, instance);
    final UnsafeBuffer bytes = new UnsafeBuffer(Files.readAllBytes(other.file(instance)));
    replay.offer(snapshots, instance, bytes);
    work(ofFiles);
    snapshots.onSnapshotChunk(2, instance, 0, bytes.capacity(), bytes, 0, bytes.capacity());
    work(ofFiles);
  }

  private void work(final SnapshotFixtures.Tasks tasks) {
    tasks.runAll();
    do {
      snapshots.doWork(nowNs);
      snapshots.doWork(nowNs);
    } while (tasks.runAll());
  }

  private void awaitSpace() {
    assertFalse(journal.hasCapacity());
    await(
        () -> {
          journal.doSlowWork(nowNs += LONG_NS);
          return journal.hasCapacity();
        },
        "room");
  }

  private static void await(final Callable<Boolean> condition, final String what) {
    // Some mutants fail here, so the timeout is short.
    polling(1).alias(what).atMost(Duration.ofSeconds(20)).until(condition);
  }

  /** Reads only the names, because the preallocator renames files meanwhile. */
  private long files() {
    return temp.resolve("journal/segments")
        .toFile()
        .list((in, name) -> name.endsWith(".cq4"))
        .length;
  }

  private final class Others extends SilentSnapshotSender {
    @Override
    public boolean fetchSnapshot(final int to, final long instance, final long position) {
      isAsked = true;
      return true;
    }

    @Override
    public boolean retainLog(final int to, final long after, final boolean isCatchingUp) {
      if (isCatchingUp) {
        retained.put(to, after);
      } else {
        reported = after;
      }
      return true;
    }
  }

  private final class Feed implements EventSink {
    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void sync() {
      newestAtSyncs.add(directory.newestInstance());
      if (isFeedFull) {
        throw new UncheckedIOException(new IOException("expected"));
      }
    }
  }

  private final class Errors implements ErrorLogger {
    @Override
    public void onWarning(final String words) {
      if (words.contains("takes no snapshot by itself")) {
        growthWarnings++;
        return;
      }
      if (!words.contains("drop history")) {
        throw new AssertionError(words);
      }
      dropWarnings++;
    }

    @Override
    public void onError(final String words, final Throwable cause) {

      errors.add(words + ": " + cause);
    }
  }

  private final class Space implements LogSpace {
    @Override
    public Optional<HistoryDirectory> history() {
      return journal.history();
    }

    @Override
    public String outOfSpaceReason() {
      return isSegmentLate ? "" : journal.outOfSpaceReason();
    }

    @Override
    public long maxBytes() {
      return journal.maxBytes() + extraJournalBytes;
    }

    @Override
    public boolean canRecordInstallation() {
      return journal.canRecordInstallation();
    }

    @Override
    public long spareBytes() {
      return Math.min(spareBytes, LogSpace.super.spareBytes());
    }

    @Override
    public Deletion truncate(final long through) {
      return truncations.apply(through);
    }
  }
}
