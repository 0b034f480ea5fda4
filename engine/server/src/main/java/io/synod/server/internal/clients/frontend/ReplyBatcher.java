package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.ReplyKind;
import io.synod.codec.frame.ClientFrame;
import io.synod.codec.frame.ReplyBuilder;
import io.synod.server.internal.observe.latency.CommitTracer;
import io.synod.server.internal.replica.rsm.CommandApplier;
import io.synod.server.internal.replica.rsm.QueryApplier;
import io.synod.server.internal.replica.rsm.ReplySink;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends the replies to commands and the answers to queries. Consecutive replies of one kind to one
 * client from one instance share a message.
 *
 * <p>Messages are queued in the client's {@link ReplyChannel}. If the queue is full, replies to
 * commands are resent from the reply cache later. Answers to queries are not cached, so their
 * client is evicted.
 */
final class ReplyBatcher implements ReplySink, QueryApplier.Sink {

  private static final DirectBuffer NO_PAYLOAD = new UnsafeBuffer(new byte[0]);

  private final ConnectionTable connections;
  private final ConnectionLimiter limiter;
  private final int maxQueuedBytes;
  private final CachedNanoClock clock;
  private final CommitTracer tracer;
  private final FrontendCounts counts;

  private final ReplyBuilder batch;
  private final UnsafeBuffer limit = new UnsafeBuffer(new byte[Integer.BYTES]);

  /** The recipient of the current batch, or null if there is no batch. */
  private ClientConnection recipient;

  private long batchInstance;
  private ReplyKind batchKind = ReplyKind.COMMAND;
  private long firstNumber;

  ReplyBatcher(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final ConnectionLimiter limiter,
      final CachedNanoClock clock,
      final CommitTracer tracer,
      final FrontendCounts counts) {
    this.connections = connections;
    this.clock = clock;
    this.tracer = tracer;
    this.counts = counts;
    this.limiter = limiter;
    maxQueuedBytes = settings.replyBufferLength();
    batch =
        new ReplyBuilder(
            Math.min(ClientFrame.BATCH_LENGTH, maxQueuedBytes / 4), settings.maxReplyLength());
  }

  @Override
  public void onReply(
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    reply(ReplyKind.COMMAND, sessionId, sequence, instance, buffer, offset, length);
  }

  @Override
  public void onCommandRejected(
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    reply(ReplyKind.REJECTED_COMMAND, sessionId, sequence, instance, buffer, offset, length);
  }

  @Override
  public void onCommandFailed(
      final long sessionId, final long sequence, final long instance, final String exception) {
    final ClientConnection connection = connections.findAdmitted(sessionId);
    if (connection != null) {
      // A resent outcome has cost no exception.
      if (!exception.isEmpty()) {
        connection.penalise(clock.nanoTime());
      }
      final DirectBuffer name =
          new UnsafeBuffer(
              ControlPublisher.sanitise(exception).getBytes(StandardCharsets.US_ASCII));
      reply(ReplyKind.FAILED_COMMAND, sessionId, sequence, instance, name, 0, name.capacity());
    }
  }

  @Override
  public void onReplyEvicted(final long sessionId, final long sequence) {
    reply(ReplyKind.EVICTED_COMMAND, sessionId, sequence, 0, NO_PAYLOAD, 0, 0);
  }

  @Override
  public void onReplyTooLong(final long sessionId, final long sequence, final int maxLength) {
    limit.putInt(0, maxLength, ByteOrder.LITTLE_ENDIAN);
    reply(ReplyKind.TOO_LONG_REPLY, sessionId, sequence, 0, limit, 0, Integer.BYTES);
  }

  @Override
  public void onBatchApplied() {
    send();
  }

  @Override
  public boolean hasCapacity(final long connectionId) {
    final ClientConnection connection = connections.findConnected(connectionId);
    return connection == null || connection.replies.isCaughtUp();
  }

  /** Adds an answer to the batch. The caller must call {@link #send} eventually. */
  @Override
  public void onAnswer(
      final long connectionId,
      final long number,
      final boolean isAnswered,
      final long instance,
      final DirectBuffer buffer,
      final int length) {
    final ReplyKind kind = isAnswered ? ReplyKind.QUERY : ReplyKind.REJECTED_QUERY;
    if (!continuesBatch(instance, kind) || recipient.id != connectionId) {
      send();
      final ClientConnection connection = connections.findConnected(connectionId);
      if (connection == null) {
        // The client repeats the query after its next admission.
        return;
      }
      begin(connection, instance, kind);
    }
    append(number, buffer, 0, length);
  }

  /** Queues the current batch, if there is one. */
  void send() {
    final ClientConnection connection = recipient;
    recipient = null;
    if (connection == null || !connection.isConnected()) {
      return;
    }
    tracer.onReplying();
    connections.schedule(connection);
    final boolean isQueued =
        connection.replies.offer(batch.buffer(), batch.length(), maxQueuedBytes, clock.nanoTime());
    counts.repliesDelayed += isQueued && !connection.replies.isBlocked() ? 0 : batch.count();
    if (!isQueued && isCached()) {
      connection.replies.resendFrom(firstNumber);
    } else if (!isQueued) {
      limiter.evict(connection, "does not read its replies");
    }
  }

  /** Sends the current batch if it is for a client, so that no other message overtakes it. */
  void sendIfFor(final ClientConnection connection) {
    if (recipient == connection) {
      send();
    }
  }

  /** Resends the replies that did not fit into a client's queue. Returns the work count. */
  int resend(final ClientConnection connection, final CommandApplier applier) {
    final ReplyChannel replies = connection.replies;
    if (replies.resendFrom() == 0) {
      return 0;
    }
    // The client may have confirmed some of them, if it received them on another connection.
    long next = applier.firstCached(connection.sessionId, replies.resendFrom());
    replies.resendFrom(0);
    while (next != 0 && replies.isCaughtUp()) {
      applier.resendReply(connection.sessionId, next);
      next = applier.firstCached(connection.sessionId, next + 1);
    }
    send();
    if (replies.resendFrom() == 0) {
      replies.resendFrom(next);
    }
    return 1;
  }

  private void reply(
      final ReplyKind kind,
      final long sessionId,
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (!continuesBatch(instance, kind) || recipient.sessionId != sessionId) {
      send();
      final ClientConnection connection = connections.findAdmitted(sessionId);
      if (connection == null) {
        return;
      }
      if (connection.replies.resendFrom() != 0) {
        // The retry of an older command can follow the commands of an earlier connection.
        connection.replies.resendFrom(Math.min(sequence, connection.replies.resendFrom()));
        return;
      }
      begin(connection, instance, kind);
    }
    append(sequence, buffer, offset, length);
  }

  private boolean continuesBatch(final long instance, final ReplyKind kind) {
    return recipient != null
        && batchInstance == instance
        && batchKind == kind
        && recipient.isConnected();
  }

  private void begin(final ClientConnection connection, final long instance, final ReplyKind kind) {
    recipient = connection;
    batchInstance = instance;
    batchKind = kind;
    firstNumber = 0;
    batch.begin(instance, kind);
  }

  private void append(
      final long number, final DirectBuffer buffer, final int offset, final int length) {
    if (!batch.append(number, buffer, offset, length)) {
      final ClientConnection connection = recipient;
      send();
      if (!connection.isConnected() || (connection.replies.resendFrom() != 0 && isCached())) {
        // The client was evicted, or gets this reply from the cache later.
        return;
      }
      begin(connection, batchInstance, batchKind);
      batch.append(number, buffer, offset, length);
    }
    firstNumber = firstNumber == 0 ? number : firstNumber;
    counts.replies++;
    counts.replyBytes += length;
  }

  private boolean isCached() {
    return batchKind != ReplyKind.QUERY && batchKind != ReplyKind.REJECTED_QUERY;
  }
}
