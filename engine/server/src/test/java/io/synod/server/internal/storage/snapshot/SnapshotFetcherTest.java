package io.synod.server.internal.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 of three fetches snapshots, and the test plays the other two. */
@Timeout(60)
class SnapshotFetcherTest {
  private static final long RETRY_NS = 100;
  private static final long TOTAL = 4_000;
  private static final int PART_LENGTH = 4_096;
  private static final int SHORT_PART_LENGTH = 1_000;
  private static final int ROUNDS = 20;
  private static final long TIMEOUT_S = 20;

  @TempDir private Path directory;

  private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1_000]);
  private final List<String> asked = new ArrayList<>();
  private final ThreadWorker worker = new ThreadWorker("test-snapshots");
  private SnapshotFetcher fetcher;
  private boolean isWanting = true;
  private boolean isBroken;
  private long reserveBytes;
  private String failure;
  private long nowNs;

  @AfterEach
  void tearDown() {
    worker.close();
    fetcher.close();
  }

  @Test
  void shouldTakeAnOlderSnapshotWhenTheOnlyNodeWithTheNewerOneIsGone() {
    fetcher = fetcher();
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");

    // Node 2 never responds again, and node 3 has only an older snapshot.
    for (int i = 0; i < ROUNDS && !asked.contains("3 asked for 100 from 0"); i++) {
      nowNs += RETRY_NS;
      fetcher.doWork(nowNs);
    }
    answerAs(3, 90);

    awaitAsked("3 asked for 90 from 0");
  }

  @Test
  void shouldGoOnWithTheOneBegunWhenAnotherNodeOffersAnOlderOneUnasked() {
    fetcher = fetcher();
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");
    for (int i = 0; i < ROUNDS; i++) {
      offer(3, 90);
      worker.doWork();
      fetcher.doWork(nowNs);
    }

    assertEquals(List.of("2 asked for 100 from 0"), asked);
  }

  @Test
  void shouldContinueWithANewMemberIfTheSourceIsRemoved() {
    fetcher = fetcher();
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");
    fetcher.onChunk(2, 100, 0, TOTAL, bytes, 0, bytes.capacity(), nowNs);

    // Node 1 is not in this configuration, like a node that has not learned of its own addition.
    fetcher.reconfigure(new Configuration(3, List.of(Member.server(4)), Quorums.majority(1)));
    asked.clear();
    nowNs += RETRY_NS;
    fetcher.doWork(nowNs);
    assertEquals(List.of("4 asked for 100 from 1000"), asked);

    fetcher.reconfigure(Configuration.servers(1));
    nowNs += 10 * RETRY_NS;
    fetcher.doWork(nowNs);
    fetcher.look(nowNs);
    assertEquals(1, asked.size(), asked::toString);
    assertEquals(0, fetcher.advancingInstance());
  }

  /** Otherwise each refusal would trigger more requests, and those more refusals, without end. */
  @Test
  void shouldAskEachNodeOnceAndGiveUpWhenNobodyHasTheSnapshotAnyMore() {
    fetcher = fetcher(SHORT_PART_LENGTH);
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");
    isWanting = false;
    for (int i = 0; i < ROUNDS; i++) {
      final List<String> open = List.copyOf(asked);
      asked.clear();
      for (final String request : open) {
        offer(request.charAt(0) - '0', 110);
        fetcher.doWork(nowNs);
      }
      assertTrue(asked.size() <= 1, asked::toString);
    }

    assertEquals(List.of(), asked);
    assertEquals(0, fetcher.received());
  }

  @Test
  void shouldWarnAndWaitLongerEachTimeThatItAbandonsATransfer() {
    fetcher = fetcher();
    final long first = timeUntilAbandoned(100);

    assertTrue(failure.contains("does not answer"), failure);
    assertEquals(2 * first, timeUntilAbandoned(110));
    assertEquals(4 * first, timeUntilAbandoned(120));
  }

  @Test
  void shouldNotRepeatARequestWhileDuplicatesArrive() {
    fetcher = fetcher();
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");

    for (int i = 0; i < ROUNDS; i++) {
      fetcher.onChunk(2, 100, 0, TOTAL, bytes, 0, bytes.capacity(), nowNs);
      fetcher.doWork(nowNs += RETRY_NS / 2);
    }

    assertEquals(List.of("2 asked for 100 from 0"), asked);
  }

  /** On a full disk, a snapshot that cannot be completed must not use up the remaining space. */
  @Test
  void shouldDeleteASnapshotThatCannotBeWritten() throws IOException {
    final Path file = directory.resolve("incoming");
    Files.createSymbolicLink(file, Path.of("/dev/full"));
    fetcher = fetcher();
    offer(2, 100);
    awaitAsked("2 asked for 100 from 0");

    for (int position = 0; position < TOTAL; position += bytes.capacity()) {
      fetcher.onChunk(2, 100, position, TOTAL, bytes, 0, bytes.capacity(), nowNs);
    }
    awaitFailure();

    assertFalse(Files.exists(file, LinkOption.NOFOLLOW_LINKS));
    assertEquals(0, fetcher.received());
  }

  @Test
  void shouldNotStartATransferThatWouldUseTheDiskReserve() {
    reserveBytes = Long.MAX_VALUE;
    fetcher = fetcher();
    offer(2, 100);
    awaitFailure();

    assertTrue(failure.contains("reserveBytes="), failure);
    assertFalse(Files.exists(directory.resolve("incoming")));
    assertEquals(List.of(), asked);
  }

  /** Otherwise the fetcher would wait forever for the worker's result. */
  @Test
  void shouldRetryAfterAnUnexpectedError() {
    fetcher = fetcher();
    isBroken = true;
    offer(2, 100);
    awaitFailure();
    isBroken = false;
    offer(2, 100);

    awaitAsked("2 asked for 100 from 0");
  }

  private void awaitFailure() {
    await(() -> failure != null, "a failure");
  }

  /** One node answers every request by offering its own snapshot. The other stays silent. */
  private void answerAs(final int node, final long instance) {
    for (int i = 0; i < ROUNDS; i++) {
      asked.clear();
      nowNs += RETRY_NS;
      fetcher.doWork(nowNs);
      if (asked.stream().anyMatch(request -> request.startsWith(node + " asked"))) {
        offer(node, instance);
      }
    }
  }

  /** Node 2 is too slow to answer, and node 3 lacks the snapshot. Returns the wait for node 2. */
  private long timeUntilAbandoned(final long instance) {
    asked.clear();
    isWanting = true;
    offer(2, instance);
    awaitAsked("2 asked for " + instance + " from 0");
    isWanting = false;
    final long startNs = nowNs;
    while (!asked.contains("3 asked for " + instance + " from 0")) {
      fetcher.doWork(++nowNs);
    }
    final long waitedNs = nowNs - startNs;
    while (!fetcher.isIdle()) {
      answerAs(3, 90);
    }
    return waitedNs;
  }

  private void awaitAsked(final String wanted) {
    await(() -> asked.contains(wanted), wanted);
  }

  private void await(final BooleanSupplier condition, final String wanted) {
    final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - deadlineNs < 0, () -> wanted + " timed out: " + asked);
      worker.doWork();
      fetcher.doWork(nowNs);
      Thread.onSpinWait();
    }
  }

  private void offer(final int from, final long instance) {
    fetcher.onChunk(from, instance, 0, TOTAL, bytes, 0, 0, nowNs);
  }

  private SnapshotFetcher fetcher() {
    return fetcher(PART_LENGTH);
  }

  private SnapshotFetcher fetcher(final int partLength) {
    return new SnapshotFetcher(
        new SnapshotSettings(
            7,
            Configuration.servers(1, 2, 3),
            1,
            0,
            0,
            partLength,
            partLength,
            RETRY_NS,
            reserveBytes,
            0,
            "",
            false),
        SnapshotDisk.SYSTEM,
        new Asked(),
        worker,
        directory.resolve("incoming"),
        new Wanting());
  }

  private final class Asked extends SilentSnapshotSender {
    @Override
    public boolean fetchSnapshot(final int to, final long instance, final long position) {
      asked.add(to + " asked for " + instance + " from " + position);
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
      throw new AssertionError("this node serves no snapshot");
    }
  }

  private final class Wanting implements SnapshotFetcher.Owner {
    @Override
    public boolean wants(final long instance) {
      return isWanting;
    }

    @Override
    public int leaderId() {
      return -1;
    }

    @Override
    public SnapshotPart intactPart(final Path file) {
      if (isBroken) {
        throw new OutOfMemoryError("Cannot reserve direct buffer memory");
      }
      return SnapshotPart.NONE;
    }

    @Override
    public void admit(final Path file, final long instance) {
      throw new AssertionError("no snapshot was transferred");
    }

    @Override
    public void onFetched(final long instance) {
      throw new AssertionError("no snapshot was transferred");
    }

    @Override
    public void onFetchFailed(final String reason) {
      failure = reason;
    }
  }
}
