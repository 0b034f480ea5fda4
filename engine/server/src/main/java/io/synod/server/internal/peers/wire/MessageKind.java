package io.synod.server.internal.peers.wire;

import io.synod.codec.peer.AcceptDecoder;
import io.synod.codec.peer.AcceptedDecoder;
import io.synod.codec.peer.ClockProbeDecoder;
import io.synod.codec.peer.DissentDecoder;
import io.synod.codec.peer.FetchChosenDecoder;
import io.synod.codec.peer.FetchSnapshotDecoder;
import io.synod.codec.peer.FetchVotesDecoder;
import io.synod.codec.peer.HeartbeatDecoder;
import io.synod.codec.peer.LatestConfigurationDecoder;
import io.synod.codec.peer.LearnDecoder;
import io.synod.codec.peer.MemberProbeDecoder;
import io.synod.codec.peer.MemberReportDecoder;
import io.synod.codec.peer.MessageHeaderDecoder;
import io.synod.codec.peer.PortUnreachableDecoder;
import io.synod.codec.peer.PreVoteDecoder;
import io.synod.codec.peer.PreVoteReplyDecoder;
import io.synod.codec.peer.PrepareDecoder;
import io.synod.codec.peer.PromiseDecoder;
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
import io.synod.paxos.VoteRanges;

/** The types of messages between nodes, each with its SBE template and layout. */
public enum MessageKind {
  /** Asks whether the receiver would support a campaign. */
  PRE_VOTE(PreVoteDecoder.TEMPLATE_ID, PreVoteDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Answers a pre-vote. */
  PRE_VOTE_REPLY(PreVoteReplyDecoder.TEMPLATE_ID, PreVoteReplyDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Phase 1a. */
  PREPARE(PrepareDecoder.TEMPLATE_ID, PrepareDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Phase 1b. */
  PROMISE(PromiseDecoder.TEMPLATE_ID, PromiseDecoder.BLOCK_LENGTH, Tail.RANGES),
  /** Rejects a message whose ballot is too low. */
  REJECT(RejectDecoder.TEMPLATE_ID, RejectDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Phase 2a. */
  ACCEPT(AcceptDecoder.TEMPLATE_ID, AcceptDecoder.BLOCK_LENGTH, Tail.VALUE),
  /** Phase 2b. */
  ACCEPTED(AcceptedDecoder.TEMPLATE_ID, AcceptedDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Asks for Accepts that did not arrive. */
  RESEND(ResendDecoder.TEMPLATE_ID, ResendDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Shows that the leader is alive, and announces the chosen prefix. */
  HEARTBEAT(HeartbeatDecoder.TEMPLATE_ID, HeartbeatDecoder.BLOCK_LENGTH, Tail.INCARNATIONS),
  /** Asks for chosen values. */
  FETCH_CHOSEN(FetchChosenDecoder.TEMPLATE_ID, FetchChosenDecoder.BLOCK_LENGTH, Tail.NONE),
  /** A chosen value. */
  LEARN(LearnDecoder.TEMPLATE_ID, LearnDecoder.BLOCK_LENGTH, Tail.VALUE),
  /** Asks for votes with their values. */
  FETCH_VOTES(FetchVotesDecoder.TEMPLATE_ID, FetchVotesDecoder.BLOCK_LENGTH, Tail.NONE),
  /** A vote with its value. */
  VOTED_VALUE(VotedValueDecoder.TEMPLATE_ID, VotedValueDecoder.BLOCK_LENGTH, Tail.VALUE),
  /** Asks the leader for a read index. */
  READ_INDEX_REQUEST(
      ReadIndexRequestDecoder.TEMPLATE_ID, ReadIndexRequestDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Answers a read index request. */
  READ_INDEX(ReadIndexDecoder.TEMPLATE_ID, ReadIndexDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Gives up leadership in favour of a successor. */
  RESIGN(ResignDecoder.TEMPLATE_ID, ResignDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Asks for a part of a snapshot. */
  FETCH_SNAPSHOT(FetchSnapshotDecoder.TEMPLATE_ID, FetchSnapshotDecoder.BLOCK_LENGTH, Tail.NONE),
  /** A part of a snapshot. */
  SNAPSHOT_CHUNK(SnapshotChunkDecoder.TEMPLATE_ID, SnapshotChunkDecoder.BLOCK_LENGTH, Tail.VALUE),
  /** Asks a node to delay the compaction of its log. */
  RETAIN_LOG(RetainLogDecoder.TEMPLATE_ID, RetainLogDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Asks for a node's wall clock, or answers that request. */
  CLOCK_PROBE(ClockProbeDecoder.TEMPLATE_ID, ClockProbeDecoder.BLOCK_LENGTH, Tail.NONE),
  /** The hash of a node's state. */
  STATE_HASH(StateHashDecoder.TEMPLATE_ID, StateHashDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Reports that a snapshot has proved loadable. */
  REQUEST_CHECKPOINT(
      RequestCheckpointDecoder.TEMPLATE_ID, RequestCheckpointDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Asks for a node's progress and capabilities. */
  MEMBER_PROBE(MemberProbeDecoder.TEMPLATE_ID, MemberProbeDecoder.BLOCK_LENGTH, Tail.NONE),
  /** Answers a member probe. */
  MEMBER_REPORT(MemberReportDecoder.TEMPLATE_ID, MemberReportDecoder.BLOCK_LENGTH, Tail.NONE),
  /** The sender cannot forward clients to the receiver. */
  PORT_UNREACHABLE(
      PortUnreachableDecoder.TEMPLATE_ID, PortUnreachableDecoder.BLOCK_LENGTH, Tail.NONE),
  /** The sender's answers differ from the leader's. */
  DISSENT(DissentDecoder.TEMPLATE_ID, DissentDecoder.BLOCK_LENGTH, Tail.NONE),
  /** The latest configuration that the sender knows. */
  LATEST_CONFIGURATION(
      LatestConfigurationDecoder.TEMPLATE_ID, LatestConfigurationDecoder.BLOCK_LENGTH, Tail.VALUE);

  /** The variable-length part that follows a message's fixed block. */
  enum Tail {
    /** Nothing. */
    NONE,
    /** A group of ranges of votes. */
    RANGES,
    /** A group of incarnations: one for each member, or none. */
    INCARNATIONS,
    /** The bytes of a value. */
    VALUE
  }

  /** The number of message kinds. */
  public static final int COUNT = values().length;

  /** The maximum length in bytes of a message that carries no value. */
  public static final int MAX_WITHOUT_VALUE =
      MessageHeaderDecoder.ENCODED_LENGTH
          + PromiseDecoder.BLOCK_LENGTH
          + PromiseDecoder.RangesDecoder.sbeHeaderSize()
          + VoteRanges.MAX_PER_PAGE * PromiseDecoder.RangesDecoder.sbeBlockLength();

  /**
   * The number of bytes by which the next version may lengthen a message. Receivers leave space for
   * them.
   */
  public static final int MAX_EXTENSION = 256;

  private static final MessageKind[] BY_TEMPLATE = byTemplate();

  private final int templateId;
  private final int blockLength;
  private final Tail tail;
  private final int headLength;

  MessageKind(final int templateId, final int blockLength, final Tail tail) {
    this.templateId = templateId;
    this.blockLength = blockLength;
    this.tail = tail;
    final int tailHeader =
        switch (tail) {
          case NONE -> 0;
          case RANGES -> PromiseDecoder.RangesDecoder.sbeHeaderSize();
          case INCARNATIONS -> HeartbeatDecoder.IncarnationsDecoder.sbeHeaderSize();
          case VALUE -> AcceptDecoder.valueHeaderLength();
        };
    headLength = MessageHeaderDecoder.ENCODED_LENGTH + blockLength + tailHeader;
  }

  int blockLength() {
    return blockLength;
  }

  /** Returns the length of the block in the first release. */
  int minBlockLength() {
    return this == PROMISE ? PromiseDecoder.mayOmitVotesEncodingOffset() : blockLength;
  }

  Tail tail() {
    return tail;
  }

  /** Returns the number of bytes that precede the message's ranges or value. */
  public int headLength() {
    return headLength;
  }

  /** Returns the kind with the given template id, or null if there is none. */
  static MessageKind ofTemplate(final int templateId) {
    return templateId < BY_TEMPLATE.length ? BY_TEMPLATE[templateId] : null;
  }

  private static MessageKind[] byTemplate() {
    int highest = 0;
    for (final MessageKind kind : values()) {
      highest = Math.max(highest, kind.templateId);
    }
    final MessageKind[] kinds = new MessageKind[highest + 1];
    for (final MessageKind kind : values()) {
      kinds[kind.templateId] = kind;
    }
    return kinds;
  }
}
