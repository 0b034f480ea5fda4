package io.synod.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.ImageFragmentAssembler;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A service that uses most of Aeron Cluster's API and nothing of Synod. Its messages are text. An
 * auction ends by a timer, which offers a message to the service, which tells all clients. Its
 * snapshots hold the time of day, so no two are equal.
 */
public class AuctionHouse implements ClusteredService {
  /** The highest bid of each open auction, and how often each ended one was settled. */
  final Map<Long, Long> bids = new TreeMap<>();

  final Map<Long, Long> settled = new TreeMap<>();
  final Map<String, Long> counts = new TreeMap<>();
  protected Cluster cluster;
  private final BufferClaim claim = new BufferClaim();

  @Override
  public void onStart(final Cluster started, final Image snapshot) {
    cluster = started;
    final FragmentHandler handler =
        new ImageFragmentAssembler(
            (buffer, offset, length, header) -> load(words(buffer, offset, length)));
    while (snapshot != null && !snapshot.isEndOfStream()) {
      cluster.idleStrategy().idle(snapshot.poll(handler, 3));
    }
  }

  @Override
  public void onSessionMessage(
      final ClientSession session,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    final String[] words = words(buffer, offset, length);
    final long id = words.length > 1 ? Long.parseLong(words[1]) : 0;
    switch (words[0]) {
      case "open" -> open(session, id, timestamp + Long.parseLong(words[2]));
      case "bid" -> bid(session, id, Long.parseLong(words[2]));
      case "withdraw" -> withdraw(session, id);
      case "settle" -> settle(session, id);
      case "list" -> {
        send(session, "open " + bids);
        send(session, "settled " + settled);
      }
      case "count" -> send(session, "count " + counts.merge("count", 1L, Long::sum));
      case "sessions" -> send(session, cluster.clientSessions().size() + " open, " + counts);
      case "leave" -> {
        send(session, "goodbye");
        session.close();
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  @Override
  public void onTimerEvent(final long id, final long timestamp) {
    final DirectBuffer message = text("settle " + id);
    retry(() -> cluster.offer(message, 0, message.capacity()) > 0);
  }

  @Override
  public void onTakeSnapshot(final ExclusivePublication publication) {
    save(publication, "time " + System.nanoTime() + " " + "x".repeat(3000));
    bids.forEach((id, bid) -> save(publication, "bid " + id + " " + bid));
    settled.forEach((id, count) -> save(publication, "settled " + id + " " + count));
    counts.forEach((name, count) -> save(publication, "count " + name + " " + count));
  }

  @Override
  public void onSessionOpen(final ClientSession session, final long timestamp) {
    counts.merge("opened", 1L, Long::sum);
  }

  @Override
  public void onSessionClose(
      final ClientSession session, final long timestamp, final CloseReason reason) {
    counts.merge(reason.name(), 1L, Long::sum);
  }

  @Override
  public void onRoleChange(final Cluster.Role newRole) {}

  @Override
  public void onTerminate(final Cluster terminated) {}

  protected void send(final ClientSession session, final String message) {
    final DirectBuffer buffer = text(message);
    retry(() -> session.offer(buffer, 0, buffer.capacity()) > 0);
  }

  protected void schedule(final long id, final long deadline) {
    retry(() -> cluster.scheduleTimer(id, deadline));
  }

  private void open(final ClientSession session, final long id, final long deadline) {
    final boolean isNew = !settled.containsKey(id) && bids.putIfAbsent(id, 0L) == null;
    if (isNew) {
      schedule(id, deadline);
    }
    send(session, isNew ? "opened " + id : "exists " + id);
  }

  private void bid(final ClientSession session, final long id, final long price) {
    final DirectBuffer answer =
        text("best " + bids.computeIfPresent(id, (k, v) -> Math.max(v, price)));
    retry(() -> session.tryClaim(answer.capacity(), claim) > 0);
    claim.buffer().putBytes(claim.offset() + SESSION_HEADER_LENGTH, answer, 0, answer.capacity());
    claim.commit();
  }

  private void withdraw(final ClientSession session, final long id) {
    retry(() -> cluster.cancelTimer(id));
    send(session, "withdrawn " + bids.remove(id));
  }

  private void settle(final ClientSession sender, final long id) {
    if (sender != null) {
      throw new IllegalStateException("only the service settles");
    }
    settled.merge(id, 1L, Long::sum);
    final DirectBuffer prefix = text("sold " + id);
    final DirectBuffer suffix = text(" for " + bids.remove(id));
    final DirectBufferVector[] vectors = {
      null,
      new DirectBufferVector(prefix, 0, prefix.capacity()),
      new DirectBufferVector(suffix, 0, suffix.capacity())
    };
    cluster.forEachClientSession(session -> session.offer(vectors));
  }

  private void load(final String[] words) {
    switch (words[0]) {
      case "bid" -> bids.put(Long.valueOf(words[1]), Long.valueOf(words[2]));
      case "settled" -> settled.put(Long.valueOf(words[1]), Long.valueOf(words[2]));
      case "count" -> counts.put(words[1], Long.valueOf(words[2]));
      default -> {
        if (words[2].length() != 3000 || cluster.timeUnit() != TimeUnit.MILLISECONDS) {
          throw new IllegalStateException("the long message or the time unit is wrong");
        }
      }
    }
  }

  private void save(final ExclusivePublication publication, final String message) {
    retry(() -> publication.offer(text(message)) > 0);
  }

  private void retry(final BooleanSupplier attempt) {
    cluster.idleStrategy().reset();
    while (!attempt.getAsBoolean()) {
      cluster.idleStrategy().idle();
    }
  }

  private static String[] words(final DirectBuffer buffer, final int offset, final int length) {
    return buffer.getStringWithoutLengthAscii(offset, length).split(" ", -1);
  }

  /** Returns a buffer that a text fills. */
  public static DirectBuffer text(final String text) {
    return new UnsafeBuffer(text.getBytes(US_ASCII));
  }
}
