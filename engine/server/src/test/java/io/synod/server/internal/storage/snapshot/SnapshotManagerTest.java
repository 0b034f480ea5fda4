package io.synod.server.internal.storage.snapshot;

import static io.synod.server.internal.storage.snapshot.SnapshotFixtures.CLUSTER;
import static io.synod.server.internal.storage.snapshot.SnapshotFixtures.save;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.paxos.MemoryVoteStore;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.Role;
import io.synod.server.common.StateHash;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.storage.journal.LogSpace;
import io.synod.server.internal.storage.snapshot.SnapshotFixtures.Counter;
import io.synod.server.internal.storage.snapshot.SnapshotFixtures.NoReplies;
import io.synod.server.internal.storage.snapshot.SnapshotFixtures.Tasks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests one node's snapshots. The test runs the workers' tasks and plays the other nodes. */
class SnapshotManagerTest {
  private static final Configuration CONFIGURATION = Configuration.servers(1, 2, 3);
  private static final SnapshotSettings SETTINGS =
      new SnapshotSettings(CLUSTER, CONFIGURATION, 1, 0, 0, 1 << 20, 1 << 20, 100, 0, 0, "", false);

  @TempDir private Path temp;

  private Tasks ofState = new Tasks();
  private Tasks ofFiles = new Tasks();
  private final Counter machine = new Counter();
  private int kept = 1;
  private final FixedPhase replay = new FixedPhase();
  private long nowNs;

  /**
   * By the time that the load ends, its snapshot is outdated and deleted. Seed 200017599 of the
   * journal simulation found this case.
   */
  @Test
  void shouldInstallWhatWasFetchedWhileAnOlderSnapshotWasLoaded() throws IOException {
    final SnapshotDirectory own = directory("own");
    save(own, 10);
    final SnapshotDirectory other = directory("other");
    save(other, 20);
    final byte[] newer = Files.readAllBytes(other.file(20));
    own.findNewest(warning -> {});
    final Replica replica = replica();
    try (SnapshotManager snapshots =
        new SnapshotManager(
            SETTINGS,
            own,
            machine,
            new CommandApplier(machine, new NoReplies()),
            replica,
            new EmptyLog(),
            replay,
            new SilentSnapshotSender(),
            name -> name.contains("state") ? ofState : ofFiles,
            () -> null,
            new Failing())) {
      replica.start(nowNs, snapshots.restore(), null);
      snapshots.start();

      replay.offer(snapshots, 20, new UnsafeBuffer(newer));
      work(snapshots, ofFiles);
      snapshots.onSnapshotChunk(2, 20, 0, newer.length, new UnsafeBuffer(newer), 0, newer.length);
      work(snapshots, ofFiles);
      assertTrue(snapshots.isSnapshotInProgress());
      assertEquals(10, replica.status().appliedThrough());
      work(snapshots, ofState);

      assertFalse(snapshots.isSnapshotInProgress());
      assertEquals(20, replica.status().appliedThrough());
      assertEquals(20, machine.value);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldEnterTheConfigurationOfASnapshotAcrossSeveralChanges(final boolean isWitness)
      throws IOException {
    final Member own = isWitness ? new Member(1, Set.of(Role.ACCEPTOR)) : Member.server(1);
    final Configuration origin =
        new Configuration(1, List.of(own, Member.server(2)), Quorums.majority(2));
    final Configuration third = with(with(origin, 5, 3), 15, 4);
    final SnapshotDirectory other = directory("other");
    save(other, 20, third);
    final UnsafeBuffer file = new UnsafeBuffer(Files.readAllBytes(other.file(20)));
    final CommandApplier applier = new CommandApplier(machine, new NoReplies());
    final Replica replica = SnapshotFixtures.replica(origin, new MemoryVoteStore(false));
    try (SnapshotManager snapshots = started(origin, 0, applier, replica)) {
      replay.offer(snapshots, 20, file);
      work(snapshots, ofFiles);
      snapshots.onSnapshotChunk(2, 20, 0, file.capacity(), file, 0, file.capacity());
      work(snapshots, ofFiles);
      assertEquals(isWitness ? third : origin, replica.status().configuration());
      work(snapshots, ofState);
      assertEquals(third, replica.status().configuration());
      assertEquals(isWitness ? origin : third, applier.configuration());
    }

    final Replica restarted = SnapshotFixtures.replica(origin, new MemoryVoteStore(false));
    started(origin, 0, new CommandApplier(machine, new NoReplies()), restarted).close();
    assertEquals(third, restarted.status().configuration());
  }

  /**
   * The peers have compacted the corrupt record, and have no newer snapshot than this node. If the
   * next configuration needs this node's vote, they will never have one. A server that has not
   * applied the record must load the snapshot.
   */
  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "false, false"})
  void shouldSealIfItsNewestSnapshotCoversTheCorruptRecord(
      final boolean isWitness, final boolean hasApplied) throws IOException {
    final Member own = isWitness ? new Member(1, Set.of(Role.ACCEPTOR)) : Member.server(1);
    final Configuration origin =
        new Configuration(1, List.of(own, Member.server(2)), Quorums.majority(2));
    final Configuration next = with(origin, 11, 3);
    final UnsafeBuffer change = new UnsafeBuffer(ConfigurationCodec.encode(next));
    final SnapshotDirectory other = directory("other");
    save(other, 10);
    final UnsafeBuffer file = new UnsafeBuffer(Files.readAllBytes(other.file(10)));
    final boolean[] isFull = {false};
    final MemoryVoteStore store =
        new MemoryVoteStore(false) {
          @Override
          public boolean hasCapacity() {
            return !isFull[0];
          }
        };
    final Replica replica = SnapshotFixtures.replica(origin, store);
    final long ballot = Ballot.of(1, 2);
    kept = 2;
    try (SnapshotManager snapshots =
        started(origin, 0, new CommandApplier(machine, new NoReplies()), replica)) {
      for (long instance = 1; instance <= 10; instance++) {
        replica.inbox().onAccept(2, ballot, 1, instance, instance, change, 0, 0);
      }
      if (hasApplied) {
        replica.doWork(nowNs);
      }
      // A node without space fetches a copy although it lacks nothing.
      isFull[0] = true;
      nowNs += 1000;
      snapshots.doSlowWork(nowNs);
      replay.offer(snapshots, 10, file);
      work(snapshots, ofFiles);
      snapshots.onSnapshotChunk(2, 10, 0, file.capacity(), file, 0, file.capacity());
      work(snapshots, ofFiles);
      isFull[0] = false;
      store.corrupt(10);
      replica.inbox().onAccept(2, ballot, 1, 11, 10, change, 0, change.capacity());
      replica.inbox().onResign(2, ballot, 1, 11, 2);
      assertEquals(10, replica.status().firstFaulty());
      assertEquals(origin, replica.status().configuration());

      replay.offer(snapshots, 10, file);
      work(snapshots, ofFiles);
      replica.doWork(nowNs);
      snapshots.doSlowWork(nowNs);
      work(snapshots, ofState);

      assertEquals(next, replica.status().configuration());
      assertEquals(hasApplied ? 0 : 10, machine.value);
    }
  }

  @Test
  void shouldNotPauseALeaderInTheInstanceThatGivesItAFollower() {
    final Configuration origin = Configuration.servers(1);
    final Configuration joined =
        origin.next(2, CONFIGURATION.members(), Quorums.majority(3), origin.agreed(), 0);
    final UnsafeBuffer change = new UnsafeBuffer(ConfigurationCodec.encode(joined));
    final CommandApplier applier = new CommandApplier(machine, new NoReplies());
    final Replica replica = SnapshotFixtures.replica(origin, new MemoryVoteStore(false));
    try (SnapshotManager snapshots = started(origin, 1, applier, replica)) {
      replica.campaign();
      for (int i = 0; i < 10; i++) {
        replica.doWork(nowNs);
      }
      replica.propose(new UnsafeBuffer(new byte[1]), 0, 1);
      replica.doWork(nowNs);
      assertTrue(replica.status().isLeader() && replica.status().appliedThrough() > 0);

      applier.apply(2, change, 0, change.capacity());
      snapshots.onApplied(2, change.capacity());

      assertFalse(snapshots.isSnapshotInProgress());
    }
  }

  /** Node 1 is blank and has not been added before instance 7, so it has no turn until then. */
  @Test
  void shouldTakeTurnsByTheAppliedConfigurationAndRecordIt() {
    final Configuration origin = Configuration.servers(2, 3);
    final Configuration joined =
        new Configuration(
            2,
            7,
            CONFIGURATION.members(),
            List.of(),
            List.of(),
            Quorums.majority(3),
            origin.agreed(),
            3,
            0);
    final UnsafeBuffer change = new UnsafeBuffer(ConfigurationCodec.encode(joined));
    final CommandApplier applier = new CommandApplier(machine, new NoReplies());
    final List<Long> taken = new ArrayList<>();
    final Replica replica = replica();
    try (SnapshotManager snapshots = started(origin, 6 * 128, applier, replica)) {
      for (long instance = 1; instance <= 20; instance++) {
        final int length = instance == 7 ? change.capacity() : 0;
        replica.inbox().onAccept(2, Ballot.of(1, 2), 1, instance, instance, change, 0, 0);
        replica.doWork(nowNs);
        applier.apply(instance, change, 0, length);
        snapshots.onApplied(instance, 0);
        if (snapshots.isSnapshotInProgress()) {
          taken.add(instance);
          work(snapshots, ofState);
          work(snapshots, ofFiles);
        }
      }
    }
    assertEquals(List.of(12L, 18L), taken);
    assertEquals(joined, SnapshotReader.head(directory("own").file(18)).change());
  }

  @Test
  void shouldAnswerARequestForAFullHashIfItIsClosedMeanwhile() {
    final CompletableFuture<StateHash> request = new CompletableFuture<>();
    try (SnapshotManager snapshots =
        started(CONFIGURATION, 0, new CommandApplier(machine, new NoReplies()), replica())) {
      snapshots.hashFully(request);
    }

    assertTrue(request.isCompletedExceptionally());
  }

  /** Kotlin, for example, throws such exceptions without declaring them. */
  @Test
  void shouldTakeTheStateMachineBackAfterACheckedException() {
    final IOException checked = new IOException();
    final List<Throwable> outcomes = new ArrayList<>();
    final Replica replica = replica();
    replica.start(nowNs, 0, null);
    try (SnapshotTask task = new SnapshotTask(machine, replica.prefix(), ofState, false)) {
      task.submit(state -> LangUtil.rethrowUnchecked(checked), outcomes::add);
      ofState.runAll();
      task.doWork();
      assertEquals(List.of(checked), outcomes);
      assertFalse(task.isInProgress());
    }
  }

  private static Configuration with(
      final Configuration previous, final long instance, final int id) {
    final List<Member> members = new ArrayList<>(previous.members());
    members.add(Member.server(id).withSlot(id - 1));
    return previous.next(instance, members, Quorums.majority(members.size()), previous.agreed(), 0);
  }

  private SnapshotManager started(
      final Configuration origin,
      final long intervalBytes,
      final CommandApplier applier,
      final Replica replica) {
    ofState = new Tasks();
    ofFiles = new Tasks();
    final SnapshotDirectory own = directory("own");
    own.findNewest(warning -> {});
    final SnapshotManager snapshots =
        new SnapshotManager(
            new SnapshotSettings(
                CLUSTER, origin, 1, intervalBytes, 0, 1 << 20, 1 << 20, 100, 0, 0, "", false),
            own,
            machine,
            applier,
            replica,
            new EmptyLog(),
            replay,
            new SilentSnapshotSender(),
            name -> name.contains("state") ? ofState : ofFiles,
            () -> null,
            new Failing());
    final long restoredThrough = snapshots.restore();
    replica.start(nowNs, restoredThrough, applier.configuration());
    snapshots.start();
    return snapshots;
  }

  /** The load of the newer snapshot starts before the outcome of the save is handled. */
  @Test
  void shouldLogNoErrorIfASaveIsAbandonedForANewerSnapshot() throws IOException {
    final SnapshotDirectory own = directory("own");
    save(own, 10);
    final SnapshotDirectory other = directory("other");
    save(other, 20);
    final UnsafeBuffer newer = new UnsafeBuffer(Files.readAllBytes(other.file(20)));
    final Warnings warnings = new Warnings();
    own.findNewest(warning -> {});
    final Replica replica = replica();
    try (SnapshotManager snapshots =
        new SnapshotManager(
            new SnapshotSettings(
                CLUSTER, CONFIGURATION, 1, 1, 0, 1 << 20, 1 << 20, 100, 0, 0, "", false),
            own,
            machine,
            new CommandApplier(machine, new NoReplies()),
            replica,
            new EmptyLog(),
            replay,
            new SilentSnapshotSender(),
            name -> name.contains("state") ? ofState : ofFiles,
            () -> null,
            warnings)) {
      replica.start(nowNs, snapshots.restore(), null);
      snapshots.start();
      work(snapshots, ofState);
      final long ballot = Ballot.of(1, 2);
      for (long instance = 11; !snapshots.isSnapshotInProgress(); instance++) {
        replica.inbox().onAccept(2, ballot, 11, instance, instance - 1, newer, 0, 1);
        replica.inbox().onHeartbeat(2, ballot, 11, instance, instance, instance, new long[0]);
        replica.doWork(nowNs);
        assertEquals(instance, replica.status().appliedThrough());
        snapshots.onApplied(instance, 1);
      }

      replay.offer(snapshots, 20, newer);
      work(snapshots, ofFiles);
      snapshots.onSnapshotChunk(2, 20, 0, newer.capacity(), newer, 0, newer.capacity());
      work(snapshots, ofFiles);
      work(snapshots, ofState);

      assertEquals(20, machine.value);
      assertEquals(1, warnings.count);
    }
  }

  /** Otherwise the node would never take another snapshot or compact its log. */
  @Test
  void shouldTakeAnotherSnapshotAfterAnUnexpectedError() {
    final boolean[] isBroken = {false};
    final SnapshotDirectory own =
        new SnapshotDirectory(
            temp.resolve("own"),
            CLUSTER,
            3,
            synced -> {
              if (isBroken[0]) {
                throw new OutOfMemoryError("Cannot reserve direct buffer memory");
              }
            });
    save(own, 10);
    final Queue<CompletableFuture<Long>> questions = new ArrayDeque<>();
    final List<Throwable> errors = new ArrayList<>();
    own.findNewest(warning -> {});
    final Replica replica = replica();
    try (SnapshotManager snapshots =
        new SnapshotManager(
            SETTINGS,
            own,
            machine,
            new CommandApplier(machine, new NoReplies()),
            replica,
            new EmptyLog(),
            replay,
            new SilentSnapshotSender(),
            name -> name.contains("state") ? ofState : ofFiles,
            questions::poll,
            new Failing() {
              @Override
              public void onError(final String words, final Throwable cause) {
                errors.add(cause);
              }
            })) {
      replica.start(nowNs, snapshots.restore(), null);
      snapshots.start();
      work(snapshots, ofState);
      final long ballot = Ballot.of(1, 2);
      replica.inbox().onAccept(2, ballot, 11, 11, 10, new UnsafeBuffer(new byte[1]), 0, 1);
      replica.inbox().onHeartbeat(2, ballot, 11, 11, 11, 11, new long[0]);
      replica.doWork(nowNs);

      isBroken[0] = true;
      final CompletableFuture<Long> failed = ask(snapshots, questions);
      assertTrue(failed.isCompletedExceptionally());
      assertEquals(1, errors.size());

      isBroken[0] = false;
      assertEquals(11, ask(snapshots, questions).getNow(0L));
    }
  }

  @Test
  void shouldApplyTheLogForAsLongAsTheLastSaveTook() {
    final Replica replica = replica();
    final List<Long> startsNs = new ArrayList<>();
    try (SnapshotManager snapshots =
        started(CONFIGURATION, 1, new CommandApplier(machine, new NoReplies()), replica)) {
      for (long instance = 1; nowNs <= 200; instance++, nowNs += 10) {
        snapshots.doWork(nowNs);
        apply(instance, replica, snapshots);
        if (snapshots.isSnapshotInProgress()) {
          startsNs.add(nowNs);
          nowNs += 50;
          work(snapshots, ofState);
          work(snapshots, ofFiles);
        }
      }
    }
    assertEquals(List.of(0L, 100L, 200L), startsNs);
  }

  /** The node saves instance 1 while it fetches a copy of it, and then postpones its next turn. */
  @Test
  void shouldKeepItsTurnIfAFetchedSnapshotIsNotNewer() throws IOException {
    final SnapshotDirectory other = directory("other");
    save(other, 1);
    final UnsafeBuffer file = new UnsafeBuffer(Files.readAllBytes(other.file(1)));
    final Replica replica = replica();
    try (SnapshotManager snapshots =
        started(CONFIGURATION, 1, new CommandApplier(machine, new NoReplies()), replica)) {
      replay.offer(snapshots, 1, file);
      work(snapshots, ofFiles);
      apply(1, replica, snapshots);
      nowNs += 50;
      work(snapshots, ofState);
      snapshots.onSnapshotChunk(2, 1, 0, file.capacity(), file, 0, file.capacity());
      ofFiles.runAll();
      snapshots.doWork(nowNs);
      apply(2, replica, snapshots);
      work(snapshots, ofFiles);
      assertFalse(snapshots.isSnapshotInProgress());

      snapshots.doSlowWork(nowNs + 50);

      assertTrue(snapshots.isSnapshotInProgress());
    }
  }

  private void apply(final long instance, final Replica replica, final SnapshotManager snapshots) {
    replica
        .inbox()
        .onAccept(2, Ballot.of(1, 2), 1, instance, instance, new UnsafeBuffer(new byte[1]), 0, 1);
    replica.doWork(nowNs);
    snapshots.onApplied(instance, 1);
  }

  private CompletableFuture<Long> ask(
      final SnapshotManager snapshots, final Queue<CompletableFuture<Long>> questions) {
    final CompletableFuture<Long> question = new CompletableFuture<>();
    questions.add(question);
    snapshots.doSlowWork(nowNs);
    work(snapshots, ofState);
    try {
      work(snapshots, ofFiles);
    } catch (final OutOfMemoryError e) {
      // A real worker's thread would end here without reporting the error.
      snapshots.doWork(nowNs);
    }
    return question;
  }

  private void work(final SnapshotManager snapshots, final Tasks tasks) {
    tasks.runAll();
    do {
      snapshots.doWork(nowNs);
      snapshots.doWork(nowNs);
    } while (tasks.runAll());
  }

  private SnapshotDirectory directory(final String name) {
    return new SnapshotDirectory(temp.resolve(name), CLUSTER, kept);
  }

  private static Replica replica() {
    return SnapshotFixtures.replica(CONFIGURATION, new MemoryVoteStore(false));
  }

  private static final class Warnings extends Failing {
    private int count;

    @Override
    public void onWarning(final String words) {
      count++;
    }
  }

  private static class Failing implements ErrorLogger {
    @Override
    public void onWarning(final String words) {
      throw new AssertionError(words);
    }

    @Override
    public void onError(final String words, final Throwable cause) {
      throw new AssertionError(words, cause);
    }
  }

  private static final class EmptyLog implements LogSpace, LogSpace.Deletion {
    @Override
    public String outOfSpaceReason() {
      return "";
    }

    @Override
    public long maxBytes() {
      return 0;
    }

    @Override
    public Deletion truncate(final long through) {
      return this;
    }

    @Override
    public boolean isEmpty() {
      return true;
    }

    @Override
    public void run() {}
  }
}
