package io.synod.client.internal.core;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.CommandsEncoder;
import io.synod.codec.internal.client.ConnectEncoder;
import io.synod.codec.internal.client.DisconnectEncoder;
import io.synod.codec.internal.client.KeepAliveEncoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.QueriesEncoder;
import io.synod.codec.internal.client.QueryConsistency;
import io.synod.codec.internal.frame.CommandEntry;
import io.synod.codec.internal.frame.FrameWriter;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes a client's messages. Each method returns the channel's result, which is positive if the
 * message was sent.
 */
public final class IngressPublisher {
  /** The number of bytes before the first command of a message. */
  public static final int COMMANDS_OVERHEAD =
      MessageHeaderEncoder.ENCODED_LENGTH + CommandsEncoder.BLOCK_LENGTH;

  /** The number of bytes before the first query of a message. */
  static final int QUERIES_OVERHEAD =
      MessageHeaderEncoder.ENCODED_LENGTH + QueriesEncoder.BLOCK_LENGTH;

  private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

  private static final QueryConsistency[] ENCODED = {
    QueryConsistency.LINEARIZABLE, QueryConsistency.LEASE, QueryConsistency.STALE
  };

  private final FrameWriter frameWriter = new FrameWriter();
  private final UnsafeBuffer head =
      new UnsafeBuffer(new byte[Math.max(COMMANDS_OVERHEAD, QUERIES_OVERHEAD)]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ConnectEncoder connect = new ConnectEncoder();
  private final CommandsEncoder commands = new CommandsEncoder();
  private final QueriesEncoder queries = new QueriesEncoder();
  private final KeepAliveEncoder keepAlive = new KeepAliveEncoder();
  private final DisconnectEncoder disconnect = new DisconnectEncoder();
  private final long clusterId;
  private final long clientId;
  private final long nonce;
  private final int window;
  private final boolean acceptsPushes;
  private final int generation;
  private long sessionId;

  /**
   * Creates the publisher.
   *
   * @param window the requested number of in-flight commands, or 0 for a read-only client.
   */
  public IngressPublisher(
      final SessionToken session, final int window, final boolean acceptsPushes) {
    this.acceptsPushes = acceptsPushes;
    clusterId = session.clusterId();
    clientId = session.clientId();
    nonce = session.nonce();
    sessionId = session.sessionId();
    generation = session.generation();
    this.window = window;
  }

  /** Sets the id that the log has assigned to the session. */
  public void sessionId(final long id) {
    sessionId = id;
  }

  /** The purposes of a Connect message. */
  public enum Purpose {
    /** The client wants to be admitted. */
    CONNECT,
    /** Another node serves the client, which only prepares for a failover. */
    STANDBY,
    /** The client wants the node to relay it to the leader. */
    RELAY
  }

  /**
   * Asks a node to admit the client.
   *
   * @param responseEndpoint as described for the Connect message in client.xml.
   * @param challengeId the challenge that the credentials answer, or 0 before the first one.
   */
  public long connect(
      final MessageChannel channel,
      final long epoch,
      final String responseEndpoint,
      final int challengeId,
      final byte[] credentials,
      final Purpose purpose) {
    final int length =
        HEADER
            + ConnectEncoder.BLOCK_LENGTH
            + ConnectEncoder.responseEndpointHeaderLength()
            + responseEndpoint.length()
            + ConnectEncoder.credentialsHeaderLength()
            + credentials.length;
    // Credentials may be longer than a datagram.
    final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
    connect
        .wrapAndApplyHeader(message, 0, header)
        .clientId(clientId)
        .nonce(nonce)
        .sessionId(sessionId)
        .epoch(epoch)
        .window(window)
        .acceptsPushes((short) (acceptsPushes ? 1 : 0))
        .challengeId(challengeId)
        .generation(generation)
        .standby((short) (purpose == Purpose.STANDBY ? 1 : 0))
        .relay((short) (purpose == Purpose.RELAY ? 1 : 0))
        .responseEndpoint(responseEndpoint)
        .putCredentials(credentials, 0, credentials.length);
    frameWriter.put(clusterId, message, 0, length);
    return channel.offer(message, 0, length);
  }

  /**
   * Sends consecutive commands, each formatted as a {@link CommandEntry}.
   *
   * @param sequence the sequence of the first command.
   * @param confirmedThrough the last sequence whose reply the client has received.
   */
  public long commands(
      final MessageChannel channel,
      final long sequence,
      final long confirmedThrough,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (COMMANDS_OVERHEAD + length > channel.maxPayloadLength()) {
      encode(head, 0, sequence, confirmedThrough);
      frameWriter.put(clusterId, head, 0, COMMANDS_OVERHEAD, buffer, offset, length);
      return channel.offer(head, COMMANDS_OVERHEAD, buffer, offset, length);
    }
    final long result = channel.tryClaim(COMMANDS_OVERHEAD + length);
    if (result > 0) {
      encode(channel.buffer(), channel.offset(), sequence, confirmedThrough);
      channel.buffer().putBytes(channel.offset() + COMMANDS_OVERHEAD, buffer, offset, length);
      send(channel, COMMANDS_OVERHEAD + length);
    }
    return result;
  }

  /**
   * Sends consecutive queries, each formatted as a {@link CommandEntry}.
   *
   * @param number the number of the first query.
   */
  public long queries(
      final MessageChannel channel,
      final long number,
      final ReadConsistency kind,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (QUERIES_OVERHEAD + length > channel.maxPayloadLength()) {
      encode(head, 0, number, kind);
      frameWriter.put(clusterId, head, 0, QUERIES_OVERHEAD, buffer, offset, length);
      return channel.offer(head, QUERIES_OVERHEAD, buffer, offset, length);
    }
    final long result = channel.tryClaim(QUERIES_OVERHEAD + length);
    if (result > 0) {
      encode(channel.buffer(), channel.offset(), number, kind);
      channel.buffer().putBytes(channel.offset() + QUERIES_OVERHEAD, buffer, offset, length);
      send(channel, QUERIES_OVERHEAD + length);
    }
    return result;
  }

  /** Keeps the session alive and asks the node for a response. */
  public long keepAlive(final MessageChannel channel) {
    final long result = channel.tryClaim(HEADER + KeepAliveEncoder.BLOCK_LENGTH);
    if (result > 0) {
      keepAlive.wrapAndApplyHeader(channel.buffer(), channel.offset(), header).sessionId(sessionId);
      send(channel, HEADER + KeepAliveEncoder.BLOCK_LENGTH);
    }
    return result;
  }

  /** Ends the session. */
  public long disconnect(final MessageChannel channel) {
    final long result = channel.tryClaim(HEADER + DisconnectEncoder.BLOCK_LENGTH);
    if (result > 0) {
      disconnect
          .wrapAndApplyHeader(channel.buffer(), channel.offset(), header)
          .sessionId(sessionId);
      send(channel, HEADER + DisconnectEncoder.BLOCK_LENGTH);
    }
    return result;
  }

  private void send(final MessageChannel channel, final int length) {
    frameWriter.put(clusterId, channel.buffer(), channel.offset(), length);
    channel.commit();
  }

  private void encode(
      final MutableDirectBuffer buffer,
      final int offset,
      final long sequence,
      final long confirmedThrough) {
    commands
        .wrapAndApplyHeader(buffer, offset, header)
        .sessionId(sessionId)
        .sequence(sequence)
        .confirmedThrough(confirmedThrough);
  }

  private void encode(
      final MutableDirectBuffer buffer,
      final int offset,
      final long number,
      final ReadConsistency kind) {
    queries
        .wrapAndApplyHeader(buffer, offset, header)
        .sessionId(sessionId)
        .number(number)
        .kind(ENCODED[kind.ordinal()]);
  }
}
