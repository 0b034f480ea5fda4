package io.synod.simulator.internal.cluster;

import io.synod.codec.peer.AcceptDecoder;
import io.synod.codec.peer.AcceptedDecoder;
import io.synod.codec.peer.ClockProbeDecoder;
import io.synod.codec.peer.FetchChosenDecoder;
import io.synod.codec.peer.FetchSnapshotDecoder;
import io.synod.codec.peer.FetchVotesDecoder;
import io.synod.codec.peer.Flag;
import io.synod.codec.peer.HeartbeatDecoder;
import io.synod.codec.peer.LearnDecoder;
import io.synod.codec.peer.MemberProbeDecoder;
import io.synod.codec.peer.MemberReportDecoder;
import io.synod.codec.peer.MessageHeaderDecoder;
import io.synod.codec.peer.PreVoteDecoder;
import io.synod.codec.peer.PreVoteReplyDecoder;
import io.synod.codec.peer.PrepareDecoder;
import io.synod.codec.peer.PromiseDecoder;
import io.synod.codec.peer.RangeState;
import io.synod.codec.peer.ReadIndexDecoder;
import io.synod.codec.peer.ReadIndexRequestDecoder;
import io.synod.codec.peer.RejectDecoder;
import io.synod.codec.peer.RequestCheckpointDecoder;
import io.synod.codec.peer.ResendDecoder;
import io.synod.codec.peer.ResignDecoder;
import io.synod.codec.peer.RetainLogDecoder;
import io.synod.codec.peer.SnapshotChunkDecoder;
import io.synod.codec.peer.StateHashDecoder;
import io.synod.codec.peer.VotedValueDecoder;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.VoteRanges;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.statemachine.CommandApplier;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects what a production encoder writes, and parses it into a {@link Message} for the checkers.
 * It does not use the production decoder, so a bug in that decoder cannot hide itself.
 */
public abstract class MessageOutput implements PeerOutput {
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
  private int to;
  private PeerStream stream;

  /**
   * Sends a message.
   *
   * @param to the receiver's node id, or {@link #ALL}.
   * @param bytes the encoded message.
   * @return false if the message is refused.
   */
  protected abstract boolean send(int to, PeerStream stream, Message message, byte[] bytes);

  @Override
  public final int tryClaim(
      final int to, final PeerStream stream, final int headLength, final int valueLength) {
    this.to = to;
    this.stream = stream;
    buffer.wrap(new byte[headLength + valueLength]);
    return 0;
  }

  @Override
  public final MutableDirectBuffer claimedBuffer() {
    return buffer;
  }

  @Override
  public final boolean commit(
      final MessageKind kind, final DirectBuffer source, final int sourceOffset, final int length) {
    final byte[] value = new byte[length];
    if (length > 0) {
      source.getBytes(sourceOffset, value);
      buffer.putBytes(buffer.capacity() - length, value);
    }
    return send(to, stream, parse(kind, value), buffer.byteArray());
  }

  private Message parse(final MessageKind kind, final byte[] value) {
    return switch (kind) {
      case PROMISE -> parsePromise();
      case HEARTBEAT -> parseHeartbeat();
      case PRE_VOTE -> {
        final var m = new PreVoteDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.PreVote(m.ballot(), m.appliedThrough());
      }
      case PRE_VOTE_REPLY -> {
        final var m = new PreVoteReplyDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.PreVoteReply(m.ballot(), m.granted() == Flag.YES);
      }
      case PREPARE -> {
        final var m = new PrepareDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Prepare(m.ballot(), m.fromInstance(), m.attempt());
      }
      case REJECT -> {
        final var m = new RejectDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Reject(m.ballot(), m.promised());
      }
      case ACCEPT -> {
        final var m = new AcceptDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Accept(
            m.ballot(), m.baseInstance(), m.instance(), m.chosenThrough(), value);
      }
      case ACCEPTED -> {
        final var m = new AcceptedDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Accepted(
            m.ballot(), m.acceptedThrough(), m.appliedThrough(), m.sequence());
      }
      case RESEND -> {
        final var m = new ResendDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Resend(m.ballot(), m.first(), m.last());
      }
      case FETCH_CHOSEN -> {
        final var m = new FetchChosenDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.FetchChosen(m.first(), m.last());
      }
      case LEARN -> {
        final var m = new LearnDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Learn(m.instance(), m.ballot(), value);
      }
      case FETCH_VOTES -> {
        final var m = new FetchVotesDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.FetchVotes(m.ballot(), m.first(), m.last());
      }
      case VOTED_VALUE -> {
        final var m = new VotedValueDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.VotedValue(m.ballot(), m.instance(), m.voted(), value);
      }
      default -> parseOther(kind, value);
    };
  }

  private Message parseOther(final MessageKind kind, final byte[] value) {
    return switch (kind) {
      case RESIGN -> {
        final var m = new ResignDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.Resign(m.ballot(), m.baseInstance(), m.chosenThrough(), m.successor());
      }
      case READ_INDEX_REQUEST -> {
        final var m = new ReadIndexRequestDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.ReadIndexRequest(m.request());
      }
      case READ_INDEX -> {
        final var m = new ReadIndexDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.ReadIndex(m.incarnation(), m.request(), m.index());
      }
      case RETAIN_LOG ->
          new Message.RetainLog(
              new RetainLogDecoder().wrapAndApplyHeader(buffer, 0, header).after());
      case FETCH_SNAPSHOT -> {
        final var m = new FetchSnapshotDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.FetchSnapshot(m.instance(), m.position());
      }
      case SNAPSHOT_CHUNK -> {
        final var m = new SnapshotChunkDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.SnapshotChunk(m.instance(), m.position(), m.total(), value);
      }
      case MEMBER_PROBE ->
          new Message.MemberProbe(
              new MemberProbeDecoder().wrapAndApplyHeader(buffer, 0, header).nonce());
      case MEMBER_REPORT -> {
        final var m = new MemberReportDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.MemberReport(m.nonce(), m.configuration(), m.storedThrough());
      }
      case PORT_UNREACHABLE -> new Message.PortUnreachable();
      case DISSENT -> new Message.Dissent();
      case LATEST_CONFIGURATION ->
          new Message.LatestConfiguration(ConfigurationCodec.decode(value));
      case CLOCK_PROBE -> {
        final var m = new ClockProbeDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.ClockProbe(m.reply() == Flag.YES, m.originNs(), m.wallNs());
      }
      case REQUEST_CHECKPOINT ->
          new Message.RequestCheckpoint(
              new RequestCheckpointDecoder().wrapAndApplyHeader(buffer, 0, header).instance());
      case STATE_HASH -> {
        final var m = new StateHashDecoder().wrapAndApplyHeader(buffer, 0, header);
        yield new Message.StateHash(
            m.instance(), CommandApplier.stateHash(m.machineHash(), m.systemHash()));
      }
      default -> throw new IllegalArgumentException("no parser for " + kind);
    };
  }

  private Message parsePromise() {
    final var m = new PromiseDecoder().wrapAndApplyHeader(buffer, 0, header);
    final VoteRanges ranges = new VoteRanges();
    for (final PromiseDecoder.RangesDecoder range : m.ranges()) {
      final byte state = range.state() == RangeState.VOTE ? VoteRanges.VOTE : VoteRanges.FAULTY;
      ranges.record(range.first(), range.last(), range.ballot(), state);
    }
    return new Message.Promise(
        m.ballot(), m.attempt(), m.chosenThrough(), m.page(), m.pages(), ranges);
  }

  private Message parseHeartbeat() {
    final var m = new HeartbeatDecoder().wrapAndApplyHeader(buffer, 0, header);
    final List<Long> incarnations = new ArrayList<>();
    m.incarnations().forEach(entry -> incarnations.add(entry.incarnation()));
    return new Message.Heartbeat(
        m.ballot(), m.baseInstance(), m.chosenThrough(), m.tail(), m.sequence(), incarnations);
  }
}
