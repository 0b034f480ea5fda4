package io.synod.client.internal.core;

import io.synod.client.Credentials;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.client.ChallengeDecoder;
import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.EndpointsDecoder;
import io.synod.codec.internal.client.KeepAliveAckDecoder;
import io.synod.codec.internal.client.PushDecoder;
import io.synod.codec.internal.client.RedirectDecoder;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.client.RejectedDecoder;
import io.synod.codec.internal.client.RepliesDecoder;
import io.synod.codec.internal.frame.ClientFrame;
import io.synod.codec.internal.frame.DropReason;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.codec.internal.frame.SignatureCheck;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * Validates and decodes the messages that nodes send to a client. It counts and drops those that
 * are corrupt, malformed or meant for another client.
 */
public final class EgressAdapter {
  private static final int MAX_TEXT_LENGTH = 4096;

  private final ClientFrame frame = new ClientFrame();
  private final ConnectedDecoder connected = new ConnectedDecoder();
  private final RedirectDecoder redirect = new RedirectDecoder();
  private final EndpointsDecoder endpoints = new EndpointsDecoder();
  private final ReplyReader replies = new ReplyReader();
  private final RejectedDecoder rejected = new RejectedDecoder();
  private final KeepAliveAckDecoder alive = new KeepAliveAckDecoder();
  private final PushDecoder push = new PushDecoder();
  private final ChallengeDecoder challenge = new ChallengeDecoder();
  private final EgressHandler handler;
  private final SignatureCheck signatures;
  private final long clusterId;
  private final long clientId;
  private long sessionId;
  private long dropped;

  /** Creates the adapter. The keys are null if messages are not signed. */
  public EgressAdapter(
      final EgressHandler handler, final SessionToken session, final MessageKeys keys) {
    signatures = keys == null ? null : new SignatureCheck(keys, session.clusterId());
    this.handler = handler;
    clusterId = session.clusterId();
    clientId = session.clientId();
    sessionId = session.sessionId();
  }

  /** Sets the id that the log has assigned to the session. */
  public void sessionId(final long id) {
    sessionId = id;
  }

  public long dropped() {
    return dropped;
  }

  /** Reports that a stream has ended, so that some of its messages may be lost. */
  public void onStreamEnded(final int streamId) {
    handler.onStreamEnded(streamId);
  }

  /**
   * Handles a message from the given stream.
   *
   * @return false if the message is corrupt, forged, replayed or from another cluster.
   */
  public boolean onMessage(
      final DirectBuffer buffer, final int offset, final int length, final int streamId) {
    if (signatures == null) {
      return onFrame(buffer, offset, length, streamId);
    }
    final long stream = SigningChannel.stream(ClientStreams.EGRESS, streamId);
    if (signatures.check(stream, buffer, offset, length) != null) {
      dropped++;
      // The message may have replaced a reply.
      handler.onStreamEnded(streamId);
      return false;
    }
    return onFrame(buffer, offset + MessageSigner.LENGTH, length - MessageSigner.LENGTH, streamId);
  }

  private boolean onFrame(
      final DirectBuffer buffer, final int offset, final int length, final int streamId) {
    final DropReason dropReason = frame.wrap(buffer, offset, length);
    if (dropReason == DropReason.CORRUPTED) {
      // The message may have held replies, and the node resends them only on a new connection.
      handler.onStreamEnded(streamId);
    }
    if (dropReason != null || frame.clusterId() != clusterId) {
      dropped++;
      return false;
    }
    if (!dispatch(buffer, offset, length, streamId)) {
      dropped++;
    } else if (signatures != null) {
      signatures.onTaken();
    }
    return true;
  }

  private boolean dispatch(
      final DirectBuffer buffer, final int offset, final int length, final int streamId) {
    return switch (frame.templateId()) {
      case RepliesDecoder.TEMPLATE_ID ->
          replies.read(frame, buffer, offset, length, sessionId, handler);
      case ConnectedDecoder.TEMPLATE_ID -> onConnected(buffer, offset, streamId);
      case RedirectDecoder.TEMPLATE_ID -> onRedirect(buffer, offset, streamId);
      case EndpointsDecoder.TEMPLATE_ID -> onEndpoints(buffer, offset);
      case RejectedDecoder.TEMPLATE_ID -> onRejected(buffer, offset, streamId);
      case KeepAliveAckDecoder.TEMPLATE_ID -> onAlive(buffer, offset);
      case PushDecoder.TEMPLATE_ID -> onPush(buffer, offset, streamId);
      case ChallengeDecoder.TEMPLATE_ID -> onChallenge(buffer, offset);
      default -> false;
    };
  }

  private boolean onConnected(final DirectBuffer buffer, final int offset, final int streamId) {
    if (!frame.hasBlock(ConnectedDecoder.BLOCK_LENGTH)
        || connected.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    handler.onConnected(
        new ConnectResponse(
            connected.sessionId(),
            connected.epoch(),
            connected.ballot(),
            connected.leaderId(),
            connected.appliedThrough(),
            connected.confirmedThrough(),
            connected.pushedThrough(),
            connected.maxCommandLength(),
            connected.window(),
            connected.previousEpoch()),
        streamId);
    return true;
  }

  private boolean onRedirect(final DirectBuffer buffer, final int offset, final int streamId) {
    if (!frame.hasBlockAndData(RedirectDecoder.BLOCK_LENGTH, MAX_TEXT_LENGTH)
        || redirect.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    handler.onRedirect(
        new Redirect(
            redirect.epoch(), redirect.latestEpoch(), redirect.leaderId(), redirect.endpoint()),
        streamId);
    return true;
  }

  private boolean onEndpoints(final DirectBuffer buffer, final int offset) {
    if (!frame.hasBlockAndData(
            EndpointsDecoder.BLOCK_LENGTH, MAX_TEXT_LENGTH, Endpoint.MAX_LIST_LENGTH)
        || endpoints.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    final String sender = endpoints.sender();
    final List<String> members = Endpoint.split(endpoints.endpoints());
    if (members.isEmpty() || endpoints.candidates() < 0) {
      return false;
    }
    final int candidates = Math.min(endpoints.candidates(), members.size());
    handler.onEndpoints(
        new Endpoints(endpoints.epoch(), endpoints.configuration(), sender, members, candidates));
    return true;
  }

  private boolean onRejected(final DirectBuffer buffer, final int offset, final int streamId) {
    if (!frame.hasBlockAndData(RejectedDecoder.BLOCK_LENGTH, MAX_TEXT_LENGTH)
        || rejected.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    final RejectCode reason = rejectCode(rejected.reasonRaw());
    if (rejected.sequence() == 0) {
      handler.onRejected(streamId, rejected.epoch(), reason, rejected.text());
    } else {
      handler.onCommandRejected(rejected.sequence(), reason, rejected.text());
    }
    return true;
  }

  /** A later version may add codes. The client then reports the text and tries again. */
  private static RejectCode rejectCode(final short raw) {
    for (final RejectCode code : RejectCode.values()) {
      if (code.value() == raw) {
        return code;
      }
    }
    return RejectCode.NULL_VAL;
  }

  private boolean onChallenge(final DirectBuffer buffer, final int offset) {
    if (!frame.hasBlockAndData(ChallengeDecoder.BLOCK_LENGTH, Credentials.MAX_LENGTH)
        || challenge.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    final byte[] bytes = new byte[challenge.payloadLength()];
    challenge.getPayload(bytes, 0, bytes.length);
    handler.onChallenged(challenge.epoch(), challenge.challengeId(), bytes);
    return true;
  }

  private boolean onAlive(final DirectBuffer buffer, final int offset) {
    if (!frame.hasBlock(KeepAliveAckDecoder.BLOCK_LENGTH)
        || alive.wrapAndApplyHeader(buffer, offset, frame.header()).clientId() != clientId) {
      return false;
    }
    handler.onAlive(alive.epoch(), alive.pushedThrough());
    return true;
  }

  private boolean onPush(final DirectBuffer buffer, final int offset, final int streamId) {
    if (!frame.hasBlockAndData(PushDecoder.BLOCK_LENGTH, Integer.MAX_VALUE)
        || push.wrapAndApplyHeader(buffer, offset, frame.header()).sessionId() != sessionId) {
      return false;
    }
    handler.onPush(
        streamId,
        push.number(),
        push.instance(),
        buffer,
        push.limit() + PushDecoder.payloadHeaderLength(),
        push.payloadLength());
    return true;
  }
}
