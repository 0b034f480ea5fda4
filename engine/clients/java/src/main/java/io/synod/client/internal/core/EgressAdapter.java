package io.synod.client.internal.core;

import io.synod.codec.client.ClusterDecoder;
import io.synod.codec.client.ConnectedDecoder;
import io.synod.codec.client.KeepAliveAckDecoder;
import io.synod.codec.client.LeaderDecoder;
import io.synod.codec.client.PushDecoder;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.RejectedDecoder;
import io.synod.codec.client.RepliesDecoder;
import io.synod.codec.client.ReplyDecoder;
import io.synod.codec.client.ReplyKind;
import io.synod.codec.frame.ClientFrame;
import io.synod.codec.frame.ReplyBuilder;
import io.synod.net.protocol.NodeAddress;
import java.util.List;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/** Validates and decodes the messages that nodes send to a client. */
public final class EgressAdapter {
  private static final int MAX_TEXT_LENGTH = 4096;

  private final ClientFrame frame = new ClientFrame();
  private final ClusterDecoder cluster = new ClusterDecoder();
  private final LeaderDecoder leader = new LeaderDecoder();
  private final ConnectedDecoder connected = new ConnectedDecoder();
  private final RepliesDecoder replies = new RepliesDecoder();
  private final ReplyDecoder reply = new ReplyDecoder();
  private final RejectedDecoder rejected = new RejectedDecoder();
  private final KeepAliveAckDecoder alive = new KeepAliveAckDecoder();
  private final PushDecoder push = new PushDecoder();

  /**
   * Passes a frame to a handler. It skips a message of an unknown type, which a later version sent.
   *
   * @return false if the frame is malformed.
   * @throws RuntimeException the first that the handler threw. It is thrown after all replies of
   *     the frame have been delivered, because the node does not send them again.
   */
  public boolean onFrame(
      final DirectBuffer buffer, final int offset, final int length, final EgressHandler handler) {
    return frame.wrap(buffer, offset, length)
        && switch (frame.templateId()) {
          case RepliesDecoder.TEMPLATE_ID -> onReplies(buffer, offset, offset + length, handler);
          case PushDecoder.TEMPLATE_ID -> onPush(buffer, offset, handler);
          case KeepAliveAckDecoder.TEMPLATE_ID -> onAlive(buffer, offset, handler);
          case ClusterDecoder.TEMPLATE_ID -> onCluster(buffer, offset, handler);
          case LeaderDecoder.TEMPLATE_ID -> onLeader(buffer, offset, handler);
          case ConnectedDecoder.TEMPLATE_ID -> onConnected(buffer, offset, handler);
          case RejectedDecoder.TEMPLATE_ID -> onRejected(buffer, offset, handler);
          default -> true;
        };
  }

  private boolean onReplies(
      final DirectBuffer buffer, final int offset, final int end, final EgressHandler handler) {
    if (!frame.hasBlock(RepliesDecoder.BLOCK_LENGTH)
        || replies.wrapAndApplyHeader(buffer, offset, frame.header()).kindRaw()
            > ReplyKind.FAILED_COMMAND.value()) {
      return false;
    }
    final ReplyKind kind = replies.kind();
    final int minLength = kind == ReplyKind.TOO_LONG_REPLY ? Integer.BYTES : 0;
    int count = replies.replyCount();
    int at = replies.limit();
    RuntimeException failure = null;
    for (; count > 0 && end - at >= ReplyBuilder.ENTRY_OVERHEAD; count--) {
      reply.wrap(buffer, at, ReplyDecoder.BLOCK_LENGTH, ReplyDecoder.SCHEMA_VERSION);
      final int payload = at + ReplyBuilder.ENTRY_OVERHEAD;
      final int length = reply.payloadLength();
      if (length < minLength || length > end - payload) {
        break;
      }
      try {
        handler.onReply(kind, reply.sequence(), replies.instance(), buffer, payload, length);
      } catch (final RuntimeException e) {
        if (failure == null) {
          failure = e;
        }
      }
      at = payload + BitUtil.align(length, ReplyBuilder.ENTRY_ALIGNMENT);
    }
    if (failure != null) {
      throw failure;
    }
    // A later release may add fields after the replies.
    return count == 0 && at <= end;
  }

  private boolean onPush(final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlockAndData(PushDecoder.BLOCK_LENGTH, Integer.MAX_VALUE)) {
      return false;
    }
    push.wrapAndApplyHeader(buffer, offset, frame.header());
    final int payload = push.limit() + PushDecoder.payloadHeaderLength();
    handler.onPush(push.number(), push.instance(), buffer, payload, push.payloadLength());
    return true;
  }

  private boolean onAlive(
      final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlock(KeepAliveAckDecoder.BLOCK_LENGTH)) {
      return false;
    }
    handler.onAlive(alive.wrapAndApplyHeader(buffer, offset, frame.header()).pushedThrough());
    return true;
  }

  private boolean onCluster(
      final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlockAndData(ClusterDecoder.BLOCK_LENGTH, NodeAddress.MAX_LIST_LENGTH)) {
      return false;
    }
    cluster.wrapAndApplyHeader(buffer, offset, frame.header());
    final List<NodeAddress> members = NodeAddress.split(cluster.members());
    if (members.isEmpty() || cluster.nodeId() == 0 || cluster.sessionTimeoutMs() < 1) {
      return false;
    }
    handler.onCluster(
        cluster.nodeId(), cluster.sessionTimeoutMs(), cluster.configuration(), members);
    return true;
  }

  private boolean onLeader(
      final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlock(LeaderDecoder.BLOCK_LENGTH)) {
      return false;
    }
    leader.wrapAndApplyHeader(buffer, offset, frame.header());
    handler.onLeader(leader.leaderId(), leader.ballot());
    return true;
  }

  private boolean onConnected(
      final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlock(ConnectedDecoder.BLOCK_LENGTH)) {
      return false;
    }
    connected.wrapAndApplyHeader(buffer, offset, frame.header());
    if (connected.maxCommandLength() < 0) {
      return false;
    }
    handler.onConnected(
        new ConnectResponse(
            connected.sessionId(),
            connected.ballot(),
            connected.appliedThrough(),
            connected.confirmedThrough(),
            connected.pushedThrough(),
            connected.maxCommandLength(),
            connected.window()));
    return true;
  }

  private boolean onRejected(
      final DirectBuffer buffer, final int offset, final EgressHandler handler) {
    if (!frame.hasBlockAndData(RejectedDecoder.BLOCK_LENGTH, MAX_TEXT_LENGTH)) {
      return false;
    }
    final short code = rejected.wrapAndApplyHeader(buffer, offset, frame.header()).reasonRaw();
    final boolean isKnown = code > 0 && code <= RejectCode.NOT_AUTHORISED.value();
    handler.onRejected(
        isKnown ? rejected.reason() : RejectCode.NULL_VAL, rejected.latestEpoch(), rejected.text());
    return true;
  }
}
