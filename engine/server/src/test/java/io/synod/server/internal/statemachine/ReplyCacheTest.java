package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.codec.snapshot.Outcome;
import io.synod.test.StatelessMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReplyCacheTest extends StatelessMachine implements ReplySink {
  private static final int LIMIT = 1 << 20;
  private static final int REPLY_LENGTH = 1000;
  private static final int REPLY_COST = 1024;

  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[3 * ReplyPage.LENGTH]);
  private final BatchBuilder builder = new BatchBuilder(4096, 1024);
  private final List<String> received = new ArrayList<>();
  private final CommandApplier applier = new CommandApplier(this, this);
  private long instance;
  private long executions;

  @Test
  void shouldEvictOnlyFromTheSessionsThatHoard() {
    final long modest = open(1, LIMIT);
    final long[] hoarders = {open(2, LIMIT), open(3, LIMIT), open(4, LIMIT)};
    final int fairShare = LIMIT / 16 * 15 / 4 / REPLY_COST;
    send(modest, 1, fairShare);
    for (final long hoarder : hoarders) {
      send(hoarder, 1, 5_000);
    }

    assertEquals(0, applier.sessions().find(modest).evictedThrough());
    for (final long hoarder : hoarders) {
      assertTrue(applier.sessions().find(hoarder).evictedThrough() > 4_000);
    }
    assertTrue(
        applier.sessions().replyCache().allocatedBytes()
            <= LIMIT + REPLY_COST + 4 * 2 * ReplyPage.LENGTH);
  }

  @Test
  void shouldReportAnEvictedReplyAndNotExecuteItsCommandAgain() {
    final long session = open(1, LIMIT);
    send(session, 1, 2_000);
    received.clear();

    send(session, 1, 1);
    send(session, 2_000, 2_001);

    assertEquals(List.of("evicted 1", "reply 2000", "reply 2001"), received);
    assertEquals(2_001, executions);
  }

  @Test
  void shouldReportAnEvictedRejectionAsRejectedAlsoAfterASnapshot() {
    final long session = open(1, 4 * REPLY_COST);
    final CommandRun rejected = new CommandRun();
    for (int sequence = 1; sequence <= 600; sequence++) {
      if (sequence % 3 == 0) {
        rejected.identify(session, 0, sequence, Math.max(0, sequence - 100), 0);
        builder.appendRejection(rejected, "not allowed");
        apply();
      } else {
        send(session, sequence, sequence);
      }
    }
    final List<String> expected =
        List.of("rejected 501", "evicted 502", "evicted 503", "rejected 504");
    received.clear();
    send(session, 501, 504);
    assertEquals(expected, received);

    final long hash = applier.systemState().hash(true);
    final SystemState loaded = new SystemState();
    SnapshotBytes.load(loaded::load, SnapshotBytes.save(applier.systemState()::save));
    applier.systemState().replaceBy(loaded);
    assertEquals(hash, applier.systemState().hash(true));
    received.clear();
    send(session, 501, 504);
    assertEquals(expected, received);
    assertEquals(400, executions);
  }

  @Test
  void shouldApplyALowerLimitAtOnceAndRestoreItFromASnapshot() {
    final long session = open(1, LIMIT);
    send(session, 1, 500);
    open(2, 16 * REPLY_COST);
    assertEquals(485, applier.sessions().find(session).evictedThrough());

    final SystemState loaded = new SystemState();
    SnapshotBytes.load(loaded::load, SnapshotBytes.save(applier.systemState()::save));

    assertEquals(applier.systemState().hash(true), loaded.hash(true));
    assertEquals(16 * REPLY_COST, loaded.sessions().replyCache().limit());
    assertEquals(15 * REPLY_COST, loaded.sessions().replyCache().bytes());
    assertEquals(0, loaded.sessions().find(session).confirmedThrough());
  }

  @Test
  void shouldReturnEveryReplyWhenSessionsSharePagesAndLengthsAreRandom() {
    final Random random = new Random(5);
    random.nextBytes(payload.byteArray());
    final ReplyCache cache = new ReplyCache();
    cache.limit(400_000);
    final SessionReplies[] sessions = {cache.open(0, 0), cache.open(0, 0), cache.open(0, 0)};
    long evicted = 0;
    for (int i = 0; i < 60_000; i++) {
      final SessionReplies replies = sessions[random.nextInt(sessions.length)];
      final long sequence = replies.appliedThrough() + 1;
      replies.add(
          sequence * 3,
          sequence % 5 == 0 ? Outcome.REJECTED : Outcome.APPLIED,
          payload,
          offsetOf(sequence),
          lengthOf(sequence));
      evicted += cache.enforceLimit();
      if (random.nextInt(300) == 0) {
        replies.confirm(sequence - random.nextLong(3) * random.nextInt(100));
      }
      final long first = replies.evictedThrough() + 1;
      if (first <= sequence) {
        assertReply(replies, random.nextLong(first, sequence + 1));
      }
    }
    assertTrue(evicted > 0);
    Arrays.stream(sessions).forEach(cache::close);
    assertEquals(0, cache.bytes());
  }

  @Test
  void shouldAllocateTheFirstPagesOnTheHeapAndPackLaterOnesIntoSlabs() {
    final int heapPages = 64;
    final int pagesPerSlab = (1 << 20) / ReplyPage.LENGTH;
    final ReplyCache cache = new ReplyCache();
    final List<UnsafeBuffer> pages = new ArrayList<>();
    for (int i = 0; i < heapPages + 2 * pagesPerSlab; i++) {
      pages.add(cache.acquire().bytes);
      pages.get(i).putInt(0, i);
    }

    assertEquals((long) pages.size() * ReplyPage.LENGTH, cache.allocatedBytes());
    final Set<ByteBuffer> slabs = Collections.newSetFromMap(new IdentityHashMap<>());
    for (int i = 0; i < pages.size(); i++) {
      assertEquals(i, pages.get(i).getInt(0), "pages must not overlap");
      assertEquals(i < heapPages, pages.get(i).byteArray() != null);
      if (i >= heapPages) {
        slabs.add(pages.get(i).byteBuffer());
      }
    }
    assertEquals(2, slabs.size());
  }

  private void assertReply(final SessionReplies replies, final long sequence) {
    final SessionReplies.Reader reply = replies.read(sequence);
    assertEquals(sequence * 3, reply.instance());
    assertEquals(sequence % 5 == 0, reply.outcome() == Outcome.REJECTED);
    final int offset = offsetOf(sequence);
    assertArrayEquals(
        Arrays.copyOfRange(payload.byteArray(), offset, offset + lengthOf(sequence)),
        Arrays.copyOf(reply.payload().byteArray(), reply.length()));
  }

  private static int offsetOf(final long sequence) {
    return (int) (sequence % 101);
  }

  private static int lengthOf(final long sequence) {
    return (int) (sequence * 7919 % (sequence % 7 == 0 ? 12_000 : 100));
  }

  private long open(final int client, final long limit) {
    builder.replyCacheBytes(limit);
    builder.appendOpen(client, 0, Long.MAX_VALUE, 1 << 16, 10, "");
    apply();
    return applier.sessions().findByClient(client, 0).id();
  }

  /** Sends commands without confirming any reply. */
  private void send(final long session, final long first, final long last) {
    for (long sequence = first; sequence <= last; sequence++) {
      builder.append(session, 0, sequence, 0, payload, 0, 0);
      apply();
      assertTrue(applier.sessions().replyCache().bytes() <= LIMIT);
    }
  }

  private void apply() {
    builder.finish(1);
    applier.apply(++instance, builder.buffer(), 0, builder.length());
    builder.clear();
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    executions++;
    context.reply(payload, 0, REPLY_LENGTH);
  }

  @Override
  public long stateHash() {
    return executions;
  }

  @Override
  public void onReply(
      final long sessionId,
      final long sequence,
      final long decided,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    received.add("reply " + sequence);
  }

  @Override
  public void onCommandRejected(
      final long sessionId,
      final long sequence,
      final long decided,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    received.add("rejected " + sequence);
  }

  @Override
  public void onReplyEvicted(final long sessionId, final long sequence) {
    received.add("evicted " + sequence);
  }

  @Override
  public void onBatchApplied() {}
}
