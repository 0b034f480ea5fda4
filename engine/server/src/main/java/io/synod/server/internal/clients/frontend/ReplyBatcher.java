package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.ReplyKind;
import io.synod.codec.frame.ClientFrame;
import io.synod.codec.frame.ReplyBuilder;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.ReplySink;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends the replies to commands and the answers to queries. Consecutive replies of one kind to one
 * client from one instance share a message.
 */
final class ReplyBatcher implements ReplySink, QueryApplier.Sink {

  private static final DirectBuffer NO_PAYLOAD = new UnsafeBuffer(new byte[0]);

  private final ConnectionTable connections;
  private final CachedNanoClock clock;
  private final CommitTracer tracer;
  private final FrontendCounts counts;

  private final ReplyBuilder batch;
  private final UnsafeBuffer limit = new UnsafeBuffer(new byte[Integer.BYTES]);

  /** The recipient of the current batch, or null if there is no batch. */
  private ClientConnection recipient;

  private long batchInstance;
  private ReplyKind batchKind = ReplyKind.COMMAND;

  ReplyBatcher(
      final FrontendSettings settings,
      final ConnectionTable connections,
      final CachedNanoClock clock,
      final CommitTracer tracer,
      final FrontendCounts counts) {
    this.connections = connections;
    this.clock = clock;
    this.tracer = tracer;
    this.counts = counts;
    batch = new ReplyBuilder(Math.min(ClientFrame.BATCH_LENGTH, settings.replyBufferLength() / 4));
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
        connection.pause.penalise(clock.nanoTime());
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
    final boolean isRecipient = recipient != null && recipient.id == connectionId;
    return !(isRecipient ? recipient : connections.findConnected(connectionId)).replies.isBlocked();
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
    connection.replies.send(batch.buffer(), batch.length(), clock.nanoTime());
    if (connection.replies.isBlocked()) {
      counts.repliesDelayed += batch.count();
    }
  }

  /** Sends the current batch if it is for a client, so that no other message overtakes it. */
  void sendIfFor(final ClientConnection connection) {
    if (recipient == connection) {
      send();
    }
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
    batch.begin(instance, kind);
  }

  private void append(
      final long number, final DirectBuffer buffer, final int offset, final int length) {
    if (!batch.append(number, buffer, offset, length)) {
      final ClientConnection connection = recipient;
      send();
      begin(connection, batchInstance, batchKind);
      batch.append(number, buffer, offset, length);
    }
    counts.replies++;
    counts.replyBytes += length;
  }
}
