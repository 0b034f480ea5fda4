package io.synod.server.internal.storage.snapshot;

import static io.synod.server.internal.storage.datadir.PacedWriter.PIECE_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Node 3 fetches a snapshot that nodes 1 and 2 hold, over a network made of method calls. */
@Timeout(60)
@Tag("slow")
class SnapshotTransferTest {
  private static final long CLUSTER = 7;
  private static final long INSTANCE = 42;
  private static final int STATE_LENGTH = 37_654_321;
  private static final int PART_LENGTH = 1024 * 1024;
  private static final int CHUNK_LENGTH = 8_000;
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

  @TempDir private Path temp;

  private final Configuration configuration =
      new Configuration(
          1, List.of(Member.server(1), Member.server(2), Member.server(3)), Quorums.majority(3));
  private final SnapshotServer[] servers = new SnapshotServer[3];
  private final ThreadWorker worker = new ThreadWorker("test-snapshots");
  private final List<String> failures = new ArrayList<>();
  private final long[] sentBy = new long[3];
  private SnapshotDirectory source;
  private SnapshotDirectory target;
  private SnapshotFetcher fetcher;
  private final Queue<Runnable> link = new ArrayDeque<>();
  private boolean isQueueing;
  private int leader = -1;
  private int deaf;
  private boolean isNarrow;
  private boolean isFull;
  private int gone;
  private int refused;
  private long total;
  private long fetched;
  private SnapshotDisk targetDisk = SnapshotDisk.SYSTEM;
  private long nowNs = System.nanoTime();

  @BeforeEach
  void prepare() throws IOException {
    source = new SnapshotDirectory(temp.resolve("source"), CLUSTER, 1);
    final byte[] state = new byte[STATE_LENGTH];
    new Random(1).nextBytes(state);
    source.save(
        new SnapshotMetadata(CLUSTER, null, INSTANCE, 2, 3, 4, 1, "", 1, 1),
        output -> output.write(new UnsafeBuffer(state), 0, state.length),
        output -> {});
    total = Files.size(source.file(INSTANCE));
    for (int id = 1; id <= 2; id++) {
      servers[id] =
          new SnapshotServer(
              settings(id), SnapshotDisk.SYSTEM, new FromServer(id), worker, source::file);
      servers[id].newest(INSTANCE, total);
    }
    start();
  }

  @AfterEach
  void end() {
    worker.close();
    fetcher.close();
    servers[1].close();
    servers[2].close();
  }

  @Test
  void shouldFetchEachByteOnceWhenNothingIsLost() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    assertEquals(total, sentBy[1] + sentBy[2]);
    assertSame();
  }

  @Test
  void shouldSyncTheFileInPieces() {
    final List<Long> lengths = new CopyOnWriteArrayList<>();
    targetDisk = path -> lengths.add(Files.size(path));
    start();

    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    assertEquals(
        LongStream.rangeClosed(1, total / PIECE_LENGTH).map(i -> i * PIECE_LENGTH).boxed().toList(),
        lengths);
  }

  /** The file stays, as it does if the process dies right after the sync. */
  @Test
  void shouldNotResumeAfterBytesThatAFailedSyncHasLost() throws IOException {
    final AtomicBoolean hasFailed = new AtomicBoolean();
    final AtomicBoolean hasEvicted = new AtomicBoolean();
    targetDisk =
        new SnapshotDisk() {
          @Override
          public void sync(final Path path) throws IOException {
            if (!hasFailed.getAndSet(true)) {
              throw new IOException("expected");
            }
          }

          @Override
          public void delete(final Path file) {}

          @Override
          public void evict(final Path file) throws IOException {
            Files.write(file, new byte[PIECE_LENGTH]);
            hasEvicted.set(true);
          }
        };
    start();
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> !failures.isEmpty());

    drive(
        () -> {
          fetcher.look(nowNs);
          return fetched == INSTANCE;
        });

    assertTrue(hasEvicted.get());
    assertSame();
  }

  @Test
  void shouldResumeFromAnotherNodeIfTheSourceIsSilent() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > total / 2);
    deaf = sentBy[1] > 0 ? 1 : 2;
    final int other = 3 - deaf;
    final long received = fetcher.received();
    drive(() -> fetched == INSTANCE);

    assertTrue(sentBy[other] <= total - received + 16 * PART_LENGTH);
    assertSame();
  }

  @Test
  void shouldStartAgainIfTheOtherNodeHasSavedOtherBytes() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > 0);
    deaf = sentBy[1] > 0 ? 1 : 2;
    source = new SnapshotDirectory(temp.resolve("other"), CLUSTER, 1);
    source.save(
        new SnapshotMetadata(CLUSTER, null, INSTANCE, 2, 3, 4, 1, "", 1, 1),
        output -> output.write(new UnsafeBuffer(new byte[STATE_LENGTH]), 0, STATE_LENGTH - 1),
        output -> {});
    final int other = 3 - deaf;
    servers[other].close();
    servers[other] =
        new SnapshotServer(
            settings(other), SnapshotDisk.SYSTEM, new FromServer(other), worker, source::file);
    servers[other].newest(INSTANCE, total - 1);

    drive(
        () -> {
          fetcher.look(nowNs += RETRY_NS / 100_000);
          return fetched == INSTANCE;
        });

    assertSame();
  }

  /** The link is slower than the servers, and stalls until the fetcher has changed its source. */
  @ParameterizedTest
  @ValueSource(doubles = {0.1, 0.6})
  void shouldFetchLittleTwiceAfterTheLinkHasStalled(final double share) throws IOException {
    isQueueing = true;
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> deliverOne() && fetcher.received() > share * total);
    nowNs += RETRY_NS;
    drive(() -> sentBy[1] > 0 && sentBy[2] > 0);
    drive(() -> deliverOne() && fetched == INSTANCE);

    assertTrue(sentBy[1] + sentBy[2] <= 1.3 * total, "sent=" + (sentBy[1] + sentBy[2]));
    assertSame();
  }

  @Test
  void shouldFinishATransferAlthoughNewerSnapshotsDeleteTheFile() throws IOException {
    final Path copy = Files.copy(source.file(INSTANCE), temp.resolve("copy"));
    isQueueing = true;
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> deliverOne() && fetcher.received() > 0);

    Files.delete(source.file(INSTANCE));
    for (int id = 1; id <= 2; id++) {
      servers[id].newest(INSTANCE + 1, total);
      servers[id].newest(INSTANCE + 2, total);
    }
    drive(() -> deliverOne() && (fetched == INSTANCE || !failures.isEmpty()));

    assertEquals(List.of(), failures);
    assertEquals(-1, Files.mismatch(copy, target.file(INSTANCE)));
  }

  private boolean deliverOne() {
    if (!link.isEmpty()) {
      link.remove().run();
    }
    return true;
  }

  @Test
  void shouldResumeAfterARestart() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > total * 3 / 4);
    fetcher.close();
    sentBy[1] = 0;
    sentBy[2] = 0;

    start();
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    // Bytes that were received but not written, and any incomplete chunk, are sent again.
    assertTrue(sentBy[1] + sentBy[2] < total, "sent=" + (sentBy[1] + sentBy[2]));
    assertSame();
  }

  @Test
  void shouldRefetchOnlyFromTheCorruptChunk() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > total / 2);
    try (RandomAccessFile file = new RandomAccessFile(target.incoming().toFile(), "rw")) {
      file.seek(1_000_000);
      final int before = file.read();
      file.seek(1_000_000);
      file.write(before ^ 1);
    }
    drive(() -> !failures.isEmpty());
    assertEquals(0, fetched);
    sentBy[1] = 0;
    sentBy[2] = 0;
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    assertTrue(sentBy[1] + sentBy[2] < total, "sent=" + (sentBy[1] + sentBy[2]));
    assertSame();
  }

  /** The stray chunk has the same total length and position as the expected one. */
  @Test
  void shouldNotTakeAPartOfAnotherSnapshot() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > total / 2);
    final long received = fetcher.received();
    final UnsafeBuffer stray = new UnsafeBuffer(new byte[CHUNK_LENGTH]);

    fetcher.onChunk(1, INSTANCE - 1, received, total, stray, 0, CHUNK_LENGTH, nowNs);

    assertEquals(received, fetcher.received());
    drive(() -> fetched == INSTANCE);
    assertSame();
  }

  /** If one of three nodes is down, the other two need each other to make progress. */
  @Test
  void shouldServeTheOthersWhenANodeIsGoneThatHadAsked() throws IOException {
    for (int i = 0; i < 8; i++) {
      servers[1].onFetch(2, INSTANCE, (long) i * PART_LENGTH, nowNs);
    }
    deaf = 2;

    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    assertEquals(0, sentBy[2]);
    assertSame();
  }

  /**
   * Each of the server's duty cycles ends in back pressure, for longer than its timeout in total.
   */
  @Test
  void shouldKeepServingASlowReceiver() throws IOException {
    isNarrow = true;

    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetched == INSTANCE);

    assertEquals(total, Math.max(sentBy[1], sentBy[2]), "one server sends all");
    assertSame();
  }

  @Test
  void shouldAskAnotherNodeWhenTheNextSourceCannotBeReached() throws IOException {
    fetcher.look(nowNs += RETRY_NS);
    drive(() -> fetcher.received() > total / 2);
    final int first = sentBy[1] > 0 ? 1 : 2;
    gone = 3 - first;
    // This source stalls, so the fetcher asks the other one.
    deaf = first;
    drive(() -> refused > 0);
    deaf = 0;

    drive(() -> fetched == INSTANCE);

    assertSame();
  }

  @Test
  void shouldSpareTheLeaderWhenAnotherNodeCanServe() {
    leader = 1;
    for (int i = 0; i < 3; i++) {
      fetcher.look(nowNs += RETRY_NS);
      drive(() -> fetched == INSTANCE);
      assertEquals(0, sentBy[1]);
      fetched = 0;
      sentBy[2] = 0;
      start();
    }
  }

  private void start() {
    target = new SnapshotDirectory(temp.resolve("target"), CLUSTER, 1);
    fetcher =
        new SnapshotFetcher(
            settings(3), targetDisk, new ToServers(), worker, target.incoming(), new Wanting());
  }

  private SnapshotSettings settings(final int nodeId) {
    return new SnapshotSettings(
        CLUSTER, configuration, nodeId, 0, 0, PART_LENGTH, CHUNK_LENGTH, RETRY_NS, 0, 0, "", false);
  }

  private void drive(final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < deadlineNs, () -> "timed out; failures=" + failures);
      nowNs = Math.max(nowNs, System.nanoTime());
      worker.doWork();
      servers[1].doWork(nowNs);
      servers[2].doWork(nowNs);
      fetcher.doWork(nowNs);
    }
  }

  private void assertSame() throws IOException {
    assertEquals(-1, Files.mismatch(source.file(INSTANCE), target.file(INSTANCE)));
  }

  private final class ToServers extends SilentSnapshotSender {
    @Override
    public boolean fetchSnapshot(final int to, final long instance, final long position) {
      if (to == gone) {
        refused++;
        return false;
      }
      if (to != deaf) {
        servers[to].onFetch(3, instance, position, nowNs);
      }
      return true;
    }

    @Override
    public boolean snapshotChunk(
        final int to,
        final long instance,
        final long position,
        final long total,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      throw new AssertionError("node 3 serves nothing");
    }
  }

  private final class FromServer extends SilentSnapshotSender {
    private final int id;

    private FromServer(final int id) {
      this.id = id;
    }

    @Override
    public boolean fetchSnapshot(final int to, final long instance, final long position) {
      throw new AssertionError("nodes 1 and 2 fetch nothing");
    }

    @Override
    public boolean snapshotChunk(
        final int to,
        final long instance,
        final long position,
        final long total,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (to == deaf) {
        return false;
      }
      isFull = isNarrow && !isFull;
      if (isFull) {
        nowNs += RETRY_NS / 8;
        return false;
      }
      if (id != deaf) {
        sentBy[id] += length;
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[length]);
        copy.putBytes(0, buffer, offset, length);
        link.add(() -> fetcher.onChunk(id, instance, position, total, copy, 0, length, nowNs));
        if (!isQueueing) {
          link.remove().run();
        }
      }
      return true;
    }
  }

  private final class Wanting implements SnapshotFetcher.Owner {
    @Override
    public boolean wants(final long instance) {
      return true;
    }

    @Override
    public int leaderId() {
      return leader;
    }

    @Override
    public SnapshotPart intactPart(final Path file) {
      return SnapshotReader.intactPart(SnapshotDisk.SYSTEM, file, CLUSTER);
    }

    @Override
    public void admit(final Path file, final long instance) {
      target.admit(file, instance);
    }

    @Override
    public void onFetched(final long instance) {
      fetched = instance;
    }

    @Override
    public void onFetchFailed(final String reason) {
      failures.add(reason);
    }
  }
}
