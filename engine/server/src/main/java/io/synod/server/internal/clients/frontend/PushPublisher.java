package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.PushEncoder;
import io.synod.server.internal.statemachine.ClientSession;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.SessionTable;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;

/** Sends the state machine's pushes to the admitted clients that accept them. */
final class PushPublisher implements PushSink {
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final PushEncoder push = new PushEncoder();

  private final ConnectionTable connections;
  private final ReplyBatcher batcher;
  private final NanoClock clock;
  private final FrontendCounts counts;
  private final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
  private SessionTable sessions;

  PushPublisher(
      final ConnectionTable connections,
      final ReplyBatcher batcher,
      final NanoClock clock,
      final FrontendCounts counts) {
    this.connections = connections;
    this.batcher = batcher;
    this.clock = clock;
    this.counts = counts;
  }

  /** Sets the table that numbers the pushes. */
  void start(final SessionTable sessions) {
    this.sessions = sessions;
  }

  @Override
  public void onPush(
      final ClientSession session,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final ClientConnection connection = connections.findAdmitted(session.id());
    if (connection != null && connection.request.acceptsPushes()) {
      encode(instance, buffer, offset, length);
      send(connection, session);
    }
  }

  @Override
  public void onPushToAll(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    final List<ClientConnection> recipients = connections.pushRecipients();
    if (recipients.isEmpty()) {
      return;
    }
    encode(instance, buffer, offset, length);
    for (int i = 0; i < recipients.size(); i++) {
      final ClientSession session = sessions.find(recipients.get(i).sessionId);
      if (session != null) {
        send(recipients.get(i), session);
      }
    }
  }

  private void encode(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    push.wrapAndApplyHeader(message, 0, header)
        .instance(instance)
        .putPayload(buffer, offset, length);
  }

  private void send(final ClientConnection connection, final ClientSession session) {
    batcher.sendIfFor(connection);
    connection.pushedThrough = sessions.pushedThrough(session);
    push.number(connection.pushedThrough);
    final int length = MessageHeaderEncoder.ENCODED_LENGTH + push.encodedLength();
    connection.replies.send(message, length, clock.nanoTime());
    if (connection.replies.isBlocked()) {
      counts.pushesDelayed++;
    } else {
      counts.pushes++;
    }
    connections.schedule(connection);
  }
}
