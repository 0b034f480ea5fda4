package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.codec.client.AuthenticateEncoder;
import io.synod.codec.client.CommandsEncoder;
import io.synod.codec.client.ConnectEncoder;
import io.synod.codec.client.DisconnectEncoder;
import io.synod.codec.client.KeepAliveEncoder;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.QueriesEncoder;
import io.synod.codec.client.QueryConsistency;
import io.synod.codec.frame.CommandEntry;
import io.synod.net.protocol.FrameChannel;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes a client's messages, which client.xml describes, and queues them in a channel. */
public final class IngressPublisher {
  private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
  private static final QueryConsistency[] ENCODED = {
    QueryConsistency.LINEARIZABLE, QueryConsistency.LEASE, QueryConsistency.STALE
  };

  private final UnsafeBuffer head =
      new UnsafeBuffer(new byte[HEADER + ConnectEncoder.BLOCK_LENGTH]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final CommandsEncoder commands = new CommandsEncoder();
  private final QueriesEncoder queries = new QueriesEncoder();
  private final KeepAliveEncoder keepAlive = new KeepAliveEncoder();

  /** Sends the first message of a connection. The name may be empty. */
  public void authenticate(final FrameChannel channel, final String name) {
    final int length = HEADER + AuthenticateEncoder.nameHeaderLength() + name.length();
    final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
    new AuthenticateEncoder().wrapAndApplyHeader(message, 0, header).name(name);
    channel.send(message, length);
  }

  /** Asks for admission. The window is 0 for a read-only client. */
  public void connect(
      final FrameChannel channel,
      final SessionToken session,
      final long epoch,
      final int window,
      final boolean acceptsPushes) {
    new ConnectEncoder()
        .wrapAndApplyHeader(head, 0, header)
        .clientId(session.clientId())
        .nonce(session.nonce())
        .sessionId(session.sessionId())
        .epoch(epoch)
        .window(window)
        .acceptsPushes((short) (acceptsPushes ? 1 : 0));
    channel.send(head, HEADER + ConnectEncoder.BLOCK_LENGTH);
  }

  /** Sends consecutive commands, each formatted as a {@link CommandEntry}. */
  public void commands(
      final FrameChannel channel,
      final long sequence,
      final long confirmedThrough,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    commands
        .wrapAndApplyHeader(head, 0, header)
        .sequence(sequence)
        .confirmedThrough(confirmedThrough);
    channel.send(head, HEADER + CommandsEncoder.BLOCK_LENGTH, buffer, offset, length);
  }

  /**
   * Sends consecutive queries, each formatted as a {@link CommandEntry}.
   *
   * @param minInstance the lowest instance that stale queries accept, or 0 for any.
   */
  public void queries(
      final FrameChannel channel,
      final long number,
      final ReadConsistency kind,
      final long minInstance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    head.setMemory(HEADER, QueriesEncoder.BLOCK_LENGTH, (byte) 0);
    // A node of release 0.1 ignores the instance, but its linearizable result is recent enough.
    queries
        .wrapAndApplyHeader(head, 0, header)
        .number(number)
        .kind(minInstance > 0 ? QueryConsistency.LINEARIZABLE : ENCODED[kind.ordinal()])
        .minInstance(minInstance);
    channel.send(head, HEADER + QueriesEncoder.BLOCK_LENGTH, buffer, offset, length);
  }

  public void keepAlive(final FrameChannel channel) {
    keepAlive.wrapAndApplyHeader(head, 0, header);
    channel.send(head, HEADER);
  }

  public void disconnect(final FrameChannel channel) {
    new DisconnectEncoder().wrapAndApplyHeader(head, 0, header);
    channel.send(head, HEADER);
  }
}
