package io.synod.server.internal.frontend;

import io.synod.client.internal.protocol.MessageChannel;
import io.synod.codec.internal.client.ChallengeEncoder;
import io.synod.codec.internal.client.ConnectedEncoder;
import io.synod.codec.internal.client.Durability;
import io.synod.codec.internal.client.EndpointsEncoder;
import io.synod.codec.internal.client.KeepAliveAckEncoder;
import io.synod.codec.internal.client.MessageHeaderEncoder;
import io.synod.codec.internal.client.RedirectEncoder;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.client.RejectedEncoder;
import io.synod.codec.internal.frame.FrameWriter;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes and sends the messages that manage a connection. No method waits for space. */
final class ControlPublisher {
  private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
  private static final int MAX_REASON_LENGTH = 256;

  private final FrameWriter frameWriter = new FrameWriter();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final ConnectedEncoder connected = new ConnectedEncoder();
  private final RedirectEncoder redirect = new RedirectEncoder();
  private final RejectedEncoder rejected = new RejectedEncoder();
  private final KeepAliveAckEncoder keepAliveAck = new KeepAliveAckEncoder();
  private final ChallengeEncoder challenge = new ChallengeEncoder();
  private final EndpointsEncoder endpoints = new EndpointsEncoder();
  private final AdvertisedEndpoints advertised;
  private final FrontendCounts counts;
  private final int nodeId;
  private int maxCommandLength;
  private Durability durability;

  ControlPublisher(
      final FrontendSettings settings,
      final AdvertisedEndpoints advertised,
      final FrontendCounts counts) {
    this.advertised = advertised;
    this.counts = counts;
    nodeId = settings.nodeId();
    maxCommandLength = settings.maxCommandLength();
    durability = Durability.valueOf(settings.durability().name());
  }

  /** Sets the agreed terms that a client learns when it connects. */
  void onTerms(final int commandLength, final Durability level) {
    maxCommandLength = commandLength;
    durability = level;
  }

  /** Converts an application's text to US-ASCII and truncates it, so that it can be sent. */
  static String sanitise(final String text) {
    final byte[] ascii = String.valueOf(text).getBytes(StandardCharsets.US_ASCII);
    return new String(
        ascii, 0, Math.min(ascii.length, MAX_REASON_LENGTH), StandardCharsets.US_ASCII);
  }

  /**
   * Sends the response that is due to a client, if there is one. The reply channel must be open.
   *
   * @param ballot the ballot in which this node leads.
   * @param leaderId the current leader, or negative if none is known.
   * @return true if a response was sent.
   */
  boolean sendResponse(final ClientConnection connection, final long ballot, final int leaderId) {
    final boolean isSent =
        switch (connection.response()) {
          case NONE -> false;
          case CHALLENGE -> sendChallenge(connection);
          case CONNECTED -> sendConnected(connection, ballot);
          case REDIRECT -> sendRedirect(connection, leaderId);
          case REJECTED ->
              sendRejected(connection, 0, connection.rejectCode(), connection.rejectReason());
        };
    if (isSent) {
      connection.onResponseSent();
    }
    return isSent;
  }

  /**
   * Tells a client that a command will never be accepted.
   *
   * @param sequence the command's sequence number, or 0 to reject the connection.
   * @return false if the message cannot be sent now.
   */
  boolean sendRejected(
      final ClientConnection connection,
      final long sequence,
      final RejectCode code,
      final String reason) {
    final MessageChannel channel = connection.replies().channel();
    final int length =
        HEADER_LENGTH
            + RejectedEncoder.BLOCK_LENGTH
            + RejectedEncoder.textHeaderLength()
            + reason.length();
    if (channel == null || channel.tryClaim(length) <= 0) {
      return false;
    }
    rejected
        .wrapAndApplyHeader(channel.buffer(), channel.offset(), header)
        .clientId(connection.sender().clientId())
        .sequence(sequence)
        .epoch(connection.epoch())
        .reason(code)
        .text(reason);
    commit(channel, connection, length);
    counts.rejections++;
    return true;
  }

  /** Sends the cluster's endpoints if they are due. Returns true if a message was sent. */
  boolean sendEndpoints(final ClientConnection connection) {
    if (!connection.areEndpointsDue()) {
      return false;
    }
    final AdvertisedEndpoints.Listing listing = advertised.listing(connection.wantsReadOnly());
    final int length =
        HEADER_LENGTH
            + EndpointsEncoder.BLOCK_LENGTH
            + EndpointsEncoder.senderHeaderLength()
            + advertised.own().length()
            + EndpointsEncoder.endpointsHeaderLength()
            + listing.text().length();
    final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
    endpoints
        .wrapAndApplyHeader(message, 0, header)
        .clientId(connection.sender().clientId())
        .epoch(connection.epoch())
        .configuration(advertised.number())
        .candidates(listing.candidates())
        .sender(advertised.own())
        .endpoints(listing.text());
    frameWriter.put(connection.sender().clusterId(), message, 0, length);
    if (!connection.replies().send(message, length)) {
      return false;
    }
    connection.onEndpointsSent();
    return true;
  }

  /** Acknowledges a keep-alive if that is due. Returns true if a message was sent. */
  boolean sendKeepAliveAck(final ClientConnection connection) {
    final MessageChannel channel = connection.replies().channel();
    final int length = HEADER_LENGTH + KeepAliveAckEncoder.BLOCK_LENGTH;
    if (!connection.isKeepAliveAckDue() || channel.tryClaim(length) <= 0) {
      return false;
    }
    keepAliveAck
        .wrapAndApplyHeader(channel.buffer(), channel.offset(), header)
        .clientId(connection.sender().clientId())
        .epoch(connection.epoch())
        .pushedThrough(connection.pushedThrough());
    commit(channel, connection, length);
    connection.onKeepAliveAckSent();
    return true;
  }

  private boolean sendConnected(final ClientConnection connection, final long ballot) {
    final MessageChannel channel = connection.replies().channel();
    final int length = HEADER_LENGTH + ConnectedEncoder.BLOCK_LENGTH;
    if (channel.tryClaim(length) <= 0) {
      return false;
    }
    final ClientConnection.Admission admission = connection.admission();
    connected
        .wrapAndApplyHeader(channel.buffer(), channel.offset(), header)
        .clientId(connection.sender().clientId())
        .sessionId(connection.sessionId())
        .epoch(connection.epoch())
        .ballot(ballot)
        .appliedThrough(admission.appliedThrough())
        .confirmedThrough(admission.confirmedThrough())
        .pushedThrough(admission.pushedThrough())
        .maxCommandLength(maxCommandLength)
        .window(admission.window())
        .leaderId(nodeId)
        .durability(durability)
        .previousEpoch(admission.previousEpoch());
    commit(channel, connection, length);
    return true;
  }

  private boolean sendRedirect(final ClientConnection connection, final int leaderId) {
    // A read-only client has chosen this node, and is not sent to the leader.
    final String leader =
        leaderId < 0 || connection.wantsReadOnly() ? null : advertised.of(leaderId);
    final String endpoint = leader == null ? "" : leader;
    final MessageChannel channel = connection.replies().channel();
    final int length =
        HEADER_LENGTH
            + RedirectEncoder.BLOCK_LENGTH
            + RedirectEncoder.endpointHeaderLength()
            + endpoint.length();
    if (channel.tryClaim(length) <= 0) {
      return false;
    }
    redirect
        .wrapAndApplyHeader(channel.buffer(), channel.offset(), header)
        .clientId(connection.sender().clientId())
        .epoch(connection.epoch())
        .leaderId(leader == null && !connection.wantsReadOnly() ? -1 : leaderId)
        .latestEpoch(connection.latestEpoch())
        .endpoint(endpoint);
    commit(channel, connection, length);
    counts.redirects++;
    return true;
  }

  /** The authenticator chooses the length, so the message may be too long for a claim. */
  private boolean sendChallenge(final ClientConnection connection) {
    final byte[] payload = connection.challenge();
    final int length =
        HEADER_LENGTH
            + ChallengeEncoder.BLOCK_LENGTH
            + ChallengeEncoder.payloadHeaderLength()
            + payload.length;
    final UnsafeBuffer message = new UnsafeBuffer(new byte[length]);
    challenge
        .wrapAndApplyHeader(message, 0, header)
        .clientId(connection.sender().clientId())
        .epoch(connection.epoch())
        .challengeId(connection.challengeId())
        .putPayload(payload, 0, payload.length);
    frameWriter.put(connection.sender().clusterId(), message, 0, length);
    return connection.replies().send(message, length);
  }

  /** Uses the client's cluster id, so that a client of another cluster accepts its rejection. */
  private void commit(
      final MessageChannel channel, final ClientConnection connection, final int length) {
    frameWriter.put(connection.sender().clusterId(), channel.buffer(), channel.offset(), length);
    channel.commit();
  }
}
