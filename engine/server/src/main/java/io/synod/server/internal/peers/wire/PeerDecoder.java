package io.synod.server.internal.peers.wire;

import io.synod.codec.frame.DropReason;
import io.synod.codec.frame.WireChecksum;
import io.synod.codec.peer.AcceptDecoder;
import io.synod.codec.peer.AcceptedDecoder;
import io.synod.codec.peer.ClockProbeDecoder;
import io.synod.codec.peer.DissentDecoder;
import io.synod.codec.peer.Durability;
import io.synod.codec.peer.FetchChosenDecoder;
import io.synod.codec.peer.FetchSnapshotDecoder;
import io.synod.codec.peer.FetchVotesDecoder;
import io.synod.codec.peer.Fitness;
import io.synod.codec.peer.Flag;
import io.synod.codec.peer.HeartbeatDecoder;
import io.synod.codec.peer.LatestConfigurationDecoder;
import io.synod.codec.peer.LearnDecoder;
import io.synod.codec.peer.MemberProbeDecoder;
import io.synod.codec.peer.MemberReportDecoder;
import io.synod.codec.peer.MessageHeaderDecoder;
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
import io.synod.codec.peer.SenderDecoder;
import io.synod.codec.peer.SnapshotChunkDecoder;
import io.synod.codec.peer.StateHashDecoder;
import io.synod.codec.peer.VotedValueDecoder;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Ballot;
import io.synod.paxos.ClockHandler;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import io.synod.paxos.PeerHandler;
import io.synod.paxos.PeerSender;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.paxos.VoteRanges;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;

/**
 * Validates and decodes reassembled messages from peers, and dispatches them to the handlers. It
 * verifies the checksum before it trusts any field, and the lengths before it reads the body. A
 * message reaches its handler only if all its fields are valid. Any other message is dropped and
 * reported to the listener. Buffers are valid only during the handler's call.
 *
 * <p>A later version may extend a message by SBE's rules. The decoder therefore skips the unknown
 * end of a block or a group entry, and everything after the last field that it knows.
 */
public final class PeerDecoder {
  /**
   * The highest instance that a message may contain. No log reaches it, and arithmetic on it cannot
   * overflow.
   */
  public static final long MAX_INSTANCE = 1L << 56;

  /** The oldest supported schema version. */
  private static final int OLDEST_VERSION = 1;

  private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
  private static final int MIN_LENGTH = HEADER_LENGTH + SenderDecoder.ENCODED_LENGTH;
  private static final int RANGE_LENGTH = PromiseDecoder.RangesDecoder.sbeBlockLength();
  private static final int INCARNATION_LENGTH =
      HeartbeatDecoder.IncarnationsDecoder.sbeBlockLength();

  private final PeerHandler handler;
  private final SnapshotHandler snapshots;
  private final StateHashHandler stateHashes;
  private final ClockHandler clocks;
  private final DecoderListener listener;
  private final long clusterId;
  private int fingerprint;

  /** The id of the peer in each slot, or 0 if the slot is free. */
  private final int[] nodeIds = new int[Configuration.MAX_MEMBERS];

  private final int maxValueBytes;

  private final WireChecksum checksum = new WireChecksum();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final SenderDecoder sender = new SenderDecoder();
  private final PreVoteDecoder preVote = new PreVoteDecoder();
  private final PreVoteReplyDecoder preVoteReply = new PreVoteReplyDecoder();
  private final PrepareDecoder prepare = new PrepareDecoder();
  private final PromiseDecoder promise = new PromiseDecoder();
  private DissentHandler dissents = (from, value, appliedThrough) -> {};
  private Runnable unsafePromises = () -> {};
  private final RejectDecoder reject = new RejectDecoder();
  private final AcceptDecoder accept = new AcceptDecoder();
  private final AcceptedDecoder accepted = new AcceptedDecoder();
  private final ResendDecoder resend = new ResendDecoder();
  private final HeartbeatDecoder heartbeat = new HeartbeatDecoder();
  private final FetchChosenDecoder fetchChosen = new FetchChosenDecoder();
  private final LearnDecoder learn = new LearnDecoder();
  private final FetchVotesDecoder fetchVotes = new FetchVotesDecoder();
  private final VotedValueDecoder votedValue = new VotedValueDecoder();
  private final ResignDecoder resign = new ResignDecoder();
  private final ReadIndexRequestDecoder readIndexRequest = new ReadIndexRequestDecoder();
  private final ReadIndexDecoder readIndex = new ReadIndexDecoder();
  private final RetainLogDecoder retainLog = new RetainLogDecoder();
  private final FetchSnapshotDecoder fetchSnapshot = new FetchSnapshotDecoder();
  private final SnapshotChunkDecoder snapshotChunk = new SnapshotChunkDecoder();
  private final StateHashDecoder stateHash = new StateHashDecoder();
  private final RequestCheckpointDecoder requestCheckpoint = new RequestCheckpointDecoder();
  private final ClockProbeDecoder clockProbe = new ClockProbeDecoder();
  private final LatestConfigurationDecoder latestConfiguration = new LatestConfigurationDecoder();
  private final MemberProbeDecoder memberProbe = new MemberProbeDecoder();
  private final MemberReportDecoder memberReport = new MemberReportDecoder();
  private final DissentDecoder dissent = new DissentDecoder();
  private final VoteRanges ranges = new VoteRanges();
  private MemberHandler members = MemberHandler.NONE;

  private IntConsumer portHandler = from -> {};
  private Durability agreedDurability;
  private int latestNumber;

  // The acting block length and schema version of the message that is being decoded.
  private int blockLength;
  private int version;

  /** Holds a heartbeat's incarnations. It is replaced if the number of members changes. */
  private long[] incarnations = PeerSender.NO_INCARNATIONS;

  /** Creates a decoder that passes each valid message to one of the four handlers. */
  public PeerDecoder(
      final WireConfig config,
      final PeerHandler handler,
      final SnapshotHandler snapshots,
      final StateHashHandler stateHashes,
      final ClockHandler clocks,
      final DecoderListener listener) {
    clusterId = config.clusterId();
    fingerprint = config.fingerprint();

    agreedDurability = config.durability();
    maxValueBytes = config.maxValueBytes();
    this.handler = handler;
    this.snapshots = snapshots;
    this.stateHashes = stateHashes;
    this.clocks = clocks;
    this.listener = listener;
    reconfigure(config.configuration());
  }

  /**
   * Accepts messages from the peers of the latest configuration from now on. A handler may call
   * this.
   */
  public void reconfigure(final Configuration latest) {
    latestNumber = latest.number();
    Arrays.fill(nodeIds, 0);
    for (final Member peer : latest.peers()) {
      nodeIds[peer.slot()] = peer.id();
    }
  }

  /** Sets the level of the effective configuration. Until then it is this node's own level. */
  public void agreedDurability(final Durability level) {
    agreedDurability = level;
  }

  /** Sets the handler for the id of a peer that cannot forward clients to this node. */
  public void portUnreachableHandler(final IntConsumer value) {
    portHandler = value;
  }

  /** Sets the handler for the reports of dissenting peers. By default they are ignored. */
  public void dissentHandler(final DissentHandler value) {
    dissents = value;
  }

  /** Sets what precedes the handling of an unsafe promise. By default it is nothing. */
  public void unsafePromiseHandler(final Runnable value) {
    unsafePromises = value;
  }

  /** Replaces the fingerprint that messages must have. */
  public void fingerprint(final int value) {
    fingerprint = value;
  }

  /** Sets the handler for member probes and reports, which are ignored by default. */
  public void memberHandler(final MemberHandler value) {
    members = value;
  }

  /**
   * Decodes a message. An exception from the handler propagates to the caller.
   *
   * @param slot the slot of the peer whose stream carried the message.
   * @return true if the message was valid and was passed to its handler.
   */
  public boolean onMessage(
      final int slot, final DirectBuffer buffer, final int offset, final int length) {
    if (length < MIN_LENGTH) {
      drop(slot, DropReason.MALFORMED);
      return false;
    }
    if (!checksum.matches(buffer, offset, length)) {
      drop(slot, DropReason.CORRUPTED);
      return false;
    }
    header.wrap(buffer, offset);
    final MessageKind kind = MessageKind.ofTemplate(header.templateId());
    blockLength = header.blockLength();
    version = header.version();
    if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
      drop(slot, DropReason.MALFORMED);
    } else if (version < OLDEST_VERSION) {
      listener.onDropped(slot, DropReason.UNSUPPORTED_VERSION, version);
    } else if (kind != null && !isComplete(kind, buffer, offset, length)) {
      drop(slot, DropReason.MALFORMED);
    } else if (isFromPeer(kind, slot, buffer, offset + HEADER_LENGTH)) {
      if (sender.configuration() != latestNumber && kind != MessageKind.LATEST_CONFIGURATION) {
        handler.onOtherConfiguration(nodeIds[slot]);
      }
      if (dispatch(kind, nodeIds[slot], buffer, offset + HEADER_LENGTH)) {
        listener.onReceived(kind, length);
        return true;
      }
      drop(slot, DropReason.MALFORMED);
    }
    return false;
  }

  /** Reports a message that the caller has dropped without decoding it. */
  public void drop(final int slot, final DropReason reason) {
    listener.onDropped(slot, reason, 0);
  }

  /** Returns true if the message holds its block and the group or value that this build knows. */
  private boolean isComplete(
      final MessageKind kind, final DirectBuffer buffer, final int offset, final int length) {
    final int extension = blockLength - kind.blockLength();
    final int tailLength = length - kind.headLength() - extension;
    if (blockLength < kind.minBlockLength() || tailLength < 0) {
      return false;
    }
    final int tailHeader = offset + HEADER_LENGTH + blockLength;
    return switch (kind.tail()) {
      case NONE -> true;
      case RANGES -> isGroup(buffer, tailHeader, RANGE_LENGTH, VoteRanges.MAX_PER_PAGE, tailLength);
      case INCARNATIONS ->
          isGroup(buffer, tailHeader, INCARNATION_LENGTH, Configuration.MAX_MEMBERS, tailLength);
      case VALUE -> isValue(buffer.getInt(tailHeader, ByteOrder.LITTLE_ENDIAN), tailLength);
    };
  }

  private boolean isValue(final int valueLength, final int available) {
    return valueLength >= 0 && valueLength <= available && valueLength <= maxValueBytes;
  }

  private static boolean isGroup(
      final DirectBuffer buffer,
      final int header,
      final int minEntryLength,
      final int maxEntries,
      final int available) {
    final int entryLength = buffer.getShort(header, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
    final int count = buffer.getShort(header + Short.BYTES, ByteOrder.LITTLE_ENDIAN) & 0xFFFF;
    return entryLength >= minEntryLength && count <= maxEntries && count * entryLength <= available;
  }

  /** Checks the sender and the type of a message. The kind is null if the type is unknown. */
  private boolean isFromPeer(
      final MessageKind kind, final int slot, final DirectBuffer buffer, final int body) {
    sender.wrap(buffer, body);
    if (sender.clusterId() != clusterId) {
      listener.onDropped(slot, DropReason.FOREIGN_CLUSTER, sender.clusterId());
    } else if (sender.groupId() != 0) {
      listener.onDropped(slot, DropReason.FOREIGN_GROUP, sender.groupId());
    } else if (sender.nodeId() != nodeIds[slot] || nodeIds[slot] == 0) {
      listener.onDropped(slot, DropReason.UNKNOWN_SENDER, sender.nodeId());
    } else if (sender.fingerprint() != fingerprint) {
      listener.onDropped(slot, DropReason.FOREIGN_CONFIGURATION, sender.fingerprint());
    } else if (sender.incarnation() < 0 || isInvalidDurability(sender.durabilityRaw())) {
      drop(slot, DropReason.MALFORMED);
    } else if (sender.durability() != agreedDurability && isTooWeak(kind)) {
      listener.onDropped(slot, DropReason.OTHER_DURABILITY, sender.durabilityRaw());
    } else if (kind == null) {
      listener.onDropped(slot, DropReason.UNKNOWN_TYPE, header.templateId());
    } else {
      return true;
    }
    return false;
  }

  private static boolean isInvalidDurability(final short level) {
    return level < Durability.REPLICATED.value() || level > Durability.DURABLE.value();
  }

  /**
   * Returns true if a message must be dropped because of its sender's durability level. Replies
   * state the agreed level, so a vote at a weaker one must not count. All other messages pass, so
   * that a lagging node can fetch the change that raised the level.
   */
  private boolean isTooWeak(final MessageKind kind) {
    return kind == MessageKind.ACCEPTED
        && !AgreedSettings.satisfies(sender.durability(), agreedDurability);
  }

  private boolean dispatch(
      final MessageKind kind, final int from, final DirectBuffer buffer, final int body) {
    return switch (kind) {
      case PRE_VOTE -> onPreVote(from, buffer, body);
      case PRE_VOTE_REPLY -> onPreVoteReply(from, buffer, body);
      case PREPARE -> onPrepare(from, buffer, body);
      case PROMISE -> onPromise(from, buffer, body);
      case REJECT -> onReject(from, buffer, body);
      case ACCEPT -> onAccept(from, buffer, body);
      case ACCEPTED -> onAccepted(from, buffer, body);
      case RESEND -> onResend(from, buffer, body);
      case HEARTBEAT -> onHeartbeat(from, buffer, body);
      case FETCH_CHOSEN -> onFetchChosen(from, buffer, body);
      case LEARN -> onLearn(from, buffer, body);
      case FETCH_VOTES -> onFetchVotes(from, buffer, body);
      case VOTED_VALUE -> onVotedValue(from, buffer, body);
      case RESIGN -> onResign(from, buffer, body);
      case READ_INDEX_REQUEST -> onReadIndexRequest(from, buffer, body);
      case READ_INDEX -> onReadIndex(from, buffer, body);
      case RETAIN_LOG -> onRetainLog(from, buffer, body);
      case FETCH_SNAPSHOT -> onFetchSnapshot(from, buffer, body);
      case SNAPSHOT_CHUNK -> onSnapshotChunk(from, buffer, body);
      case CLOCK_PROBE -> onClockProbe(from, buffer, body);
      case MEMBER_PROBE -> onMemberProbe(from, buffer, body);
      case MEMBER_REPORT -> onMemberReport(from, buffer, body);
      case PORT_UNREACHABLE -> onPortUnreachable(from);
      case DISSENT -> onDissent(from, buffer, body);
      case STATE_HASH -> onStateHash(from, buffer, body);
      case REQUEST_CHECKPOINT -> onRequestCheckpoint(from, buffer, body);

      case LATEST_CONFIGURATION -> onLatestConfiguration(from, buffer, body);
    };
  }

  private boolean onPreVote(final int from, final DirectBuffer buffer, final int body) {
    preVote.wrap(buffer, body, blockLength, version);
    final long ballot = preVote.ballot();
    final long appliedThrough = preVote.appliedThrough();
    if (!isOwnedBy(from, ballot) || !isThrough(appliedThrough)) {
      return false;
    }
    handler.onPreVote(from, ballot, appliedThrough);
    return true;
  }

  private boolean onPreVoteReply(final int from, final DirectBuffer buffer, final int body) {
    preVoteReply.wrap(buffer, body, blockLength, version);
    final long ballot = preVoteReply.ballot();
    final short granted = preVoteReply.grantedRaw();
    if (!Ballot.isValid(ballot) || (granted != Flag.YES.value() && granted != Flag.NO.value())) {
      return false;
    }
    handler.onPreVoteReply(from, ballot, granted == Flag.YES.value());
    return true;
  }

  private boolean onPrepare(final int from, final DirectBuffer buffer, final int body) {
    prepare.wrap(buffer, body, blockLength, version);
    final long ballot = prepare.ballot();
    final long fromInstance = prepare.fromInstance();
    if (!isOwnedBy(from, ballot) || !isInstance(fromInstance)) {
      return false;
    }
    handler.onPrepare(from, ballot, fromInstance, prepare.attempt());
    return true;
  }

  private boolean onPromise(final int from, final DirectBuffer buffer, final int body) {
    promise.wrap(buffer, body, blockLength, version);
    final long incarnation = sender.incarnation();
    final long ballot = promise.ballot();
    final int attempt = promise.attempt();
    final long chosenThrough = promise.chosenThrough();
    final int page = promise.page();
    final int pages = promise.pages();
    if (!Ballot.isValid(ballot)
        || !isThrough(chosenThrough)
        || page >= pages
        || !readRanges(promise.ranges())) {
      return false;
    }
    if (blockLength > PromiseDecoder.mayOmitVotesEncodingOffset()
        && promise.mayOmitVotesRaw() == Flag.YES.value()) {
      unsafePromises.run();
    }
    handler.onPromise(from, incarnation, ballot, attempt, chosenThrough, page, pages, ranges);
    return true;
  }

  private boolean readRanges(final PromiseDecoder.RangesDecoder group) {
    ranges.clear();
    long last = 0;
    while (group.hasNext()) {
      group.next();
      final long first = group.first();
      final byte state = (byte) group.stateRaw();
      if (first <= last
          || !isRange(first, group.last())
          || !Ballot.isValid(group.ballot())
          || (state != VoteRanges.VOTE && state != VoteRanges.FAULTY)) {
        return false;
      }
      last = group.last();
      ranges.record(first, last, group.ballot(), state);
    }
    return true;
  }

  private boolean onReject(final int from, final DirectBuffer buffer, final int body) {
    reject.wrap(buffer, body, blockLength, version);
    final long ballot = reject.ballot();
    final long promised = reject.promised();
    if (!Ballot.isValid(ballot) || promised < ballot) {
      return false;
    }
    handler.onReject(from, ballot, promised);
    return true;
  }

  private boolean onAccept(final int from, final DirectBuffer buffer, final int body) {
    accept.wrap(buffer, body, blockLength, version);
    final long ballot = accept.ballot();
    final long base = accept.baseInstance();
    final long instance = accept.instance();
    final long chosenThrough = accept.chosenThrough();
    if (!isOwnedBy(from, ballot) || !isRange(base, instance) || !isChosen(base, chosenThrough)) {
      return false;
    }
    final int valueOffset = body + blockLength + AcceptDecoder.valueHeaderLength();
    if (isFalseChange(instance, buffer, valueOffset, accept.valueLength())) {
      return false;
    }
    handler.onAccept(
        from, ballot, base, instance, chosenThrough, buffer, valueOffset, accept.valueLength());
    return true;
  }

  private boolean onAccepted(final int from, final DirectBuffer buffer, final int body) {
    accepted.wrap(buffer, body, blockLength, version);
    final long ballot = accepted.ballot();
    final long acceptedThrough = accepted.acceptedThrough();
    final long appliedThrough = accepted.appliedThrough();
    final long sequence = accepted.sequence();
    if (!Ballot.isValid(ballot)
        || !isThrough(acceptedThrough)
        || (appliedThrough != PeerSender.CANNOT_LEAD && !isThrough(appliedThrough))
        || sequence < 0) {
      return false;
    }
    handler.onAccepted(
        from, sender.incarnation(), ballot, acceptedThrough, appliedThrough, sequence);
    return true;
  }

  private boolean onResend(final int from, final DirectBuffer buffer, final int body) {
    resend.wrap(buffer, body, blockLength, version);
    final long ballot = resend.ballot();
    final long first = resend.first();
    final long last = resend.last();
    if (!Ballot.isValid(ballot) || !isRange(first, last)) {
      return false;
    }
    handler.onResend(from, ballot, first, last);
    return true;
  }

  private boolean onHeartbeat(final int from, final DirectBuffer buffer, final int body) {
    heartbeat.wrap(buffer, body, blockLength, version);
    final long ballot = heartbeat.ballot();
    final long base = heartbeat.baseInstance();
    final long chosenThrough = heartbeat.chosenThrough();
    final long tail = heartbeat.tail();
    final long sequence = heartbeat.sequence();
    if (!isOwnedBy(from, ballot)
        || !isChosen(base, chosenThrough)
        || !isThrough(tail)
        || tail < chosenThrough
        || sequence < 0) {
      return false;
    }
    final HeartbeatDecoder.IncarnationsDecoder group = heartbeat.incarnations();
    if (group.hasNext() && group.count() != incarnations.length) {
      incarnations = new long[group.count()];
    }
    final long[] named = group.hasNext() ? incarnations : PeerSender.NO_INCARNATIONS;
    for (int i = 0; group.hasNext(); i++) {
      named[i] = group.next().incarnation();
      if (named[i] < 0) {
        return false;
      }
    }
    handler.onHeartbeat(from, ballot, base, chosenThrough, tail, sequence, named);
    return true;
  }

  private boolean onFetchChosen(final int from, final DirectBuffer buffer, final int body) {
    fetchChosen.wrap(buffer, body, blockLength, version);
    final long first = fetchChosen.first();
    final long last = fetchChosen.last();
    if (!isRange(first, last)) {
      return false;
    }
    handler.onFetchChosen(from, first, last);
    return true;
  }

  private boolean onLearn(final int from, final DirectBuffer buffer, final int body) {
    learn.wrap(buffer, body, blockLength, version);
    final long instance = learn.instance();
    final long ballot = learn.ballot();
    if (!isInstance(instance) || !Ballot.isValid(ballot)) {
      return false;
    }
    final int valueOffset = body + blockLength + LearnDecoder.valueHeaderLength();
    if (isFalseChange(instance, buffer, valueOffset, learn.valueLength())) {
      return false;
    }
    handler.onLearn(from, instance, ballot, buffer, valueOffset, learn.valueLength());
    return true;
  }

  private boolean onFetchVotes(final int from, final DirectBuffer buffer, final int body) {
    fetchVotes.wrap(buffer, body, blockLength, version);
    final long ballot = fetchVotes.ballot();
    final long first = fetchVotes.first();
    final long last = fetchVotes.last();
    if (!isOwnedBy(from, ballot) || !isRange(first, last)) {
      return false;
    }
    handler.onFetchVotes(from, ballot, first, last);
    return true;
  }

  private boolean onVotedValue(final int from, final DirectBuffer buffer, final int body) {
    votedValue.wrap(buffer, body, blockLength, version);
    final long ballot = votedValue.ballot();
    final long instance = votedValue.instance();
    final long voted = votedValue.voted();
    if (!Ballot.isValid(ballot) || !isInstance(instance) || !Ballot.isValid(voted)) {
      return false;
    }
    final int valueOffset = body + blockLength + VotedValueDecoder.valueHeaderLength();
    if (isFalseChange(instance, buffer, valueOffset, votedValue.valueLength())) {
      return false;
    }
    handler.onVotedValue(
        from, ballot, instance, voted, buffer, valueOffset, votedValue.valueLength());
    return true;
  }

  private boolean onReadIndexRequest(final int from, final DirectBuffer buffer, final int body) {
    readIndexRequest.wrap(buffer, body, blockLength, version);
    if (readIndexRequest.request() < 1) {
      return false;
    }
    handler.onReadIndexRequest(from, sender.incarnation(), readIndexRequest.request());
    return true;
  }

  private boolean onReadIndex(final int from, final DirectBuffer buffer, final int body) {
    readIndex.wrap(buffer, body, blockLength, version);
    final long request = readIndex.request();
    final long index = readIndex.index();
    if (readIndex.incarnation() < 0 || request < 1 || !isThrough(index)) {
      return false;
    }
    handler.onReadIndex(from, readIndex.incarnation(), request, index);
    return true;
  }

  private boolean onResign(final int from, final DirectBuffer buffer, final int body) {
    resign.wrap(buffer, body, blockLength, version);
    final long ballot = resign.ballot();
    final long base = resign.baseInstance();
    final long chosenThrough = resign.chosenThrough();
    final int successor = resign.successor();
    if (!isOwnedBy(from, ballot) || !isChosen(base, chosenThrough)) {
      return false;
    }
    handler.onResign(from, ballot, base, chosenThrough, successor);
    return true;
  }

  private boolean onRetainLog(final int from, final DirectBuffer buffer, final int body) {
    final long after = retainLog.wrap(buffer, body, blockLength, version).after();
    if (!isThrough(after) || retainLog.catchingUpRaw() > Flag.YES.value()) {
      return false;
    }
    snapshots.onRetainLog(from, after, retainLog.catchingUp() == Flag.YES);
    return true;
  }

  private boolean onFetchSnapshot(final int from, final DirectBuffer buffer, final int body) {
    fetchSnapshot.wrap(buffer, body, blockLength, version);
    final long instance = fetchSnapshot.instance();
    final long position = fetchSnapshot.position();
    if (!isThrough(instance) || position < 0) {
      return false;
    }
    snapshots.onFetchSnapshot(from, instance, position);
    return true;
  }

  private boolean onSnapshotChunk(final int from, final DirectBuffer buffer, final int body) {
    snapshotChunk.wrap(buffer, body, blockLength, version);
    final long instance = snapshotChunk.instance();
    final long position = snapshotChunk.position();
    final long total = snapshotChunk.total();
    final int bytesOffset = body + blockLength + SnapshotChunkDecoder.bytesHeaderLength();
    final int length = snapshotChunk.bytesLength();
    if (!isInstance(instance) || position < 0 || total < 1 || length > total - position) {
      return false;
    }
    snapshots.onSnapshotChunk(from, instance, position, total, buffer, bytesOffset, length);
    return true;
  }

  private boolean onStateHash(final int from, final DirectBuffer buffer, final int body) {
    stateHash.wrap(buffer, body, blockLength, version);
    if (!isThrough(stateHash.instance())
        || stateHash.hashVersion() < 1
        || !isThrough(stateHash.snapshot())
        || stateHash.fromReplayRaw() > Flag.YES.value()) {
      return false;
    }
    stateHashes.onStateHash(
        from,
        stateHash.instance(),
        stateHash.systemHash(),
        stateHash.machineHash(),
        stateHash.hashVersion(),
        stateHash.snapshot(),
        stateHash.build(),
        stateHash.fromReplay() == Flag.YES);
    return true;
  }

  private boolean onRequestCheckpoint(final int from, final DirectBuffer buffer, final int body) {
    requestCheckpoint.wrap(buffer, body, blockLength, version);
    if (!isThrough(requestCheckpoint.instance())) {
      return false;
    }
    stateHashes.onRequestCheckpoint(from, requestCheckpoint.instance());
    return true;
  }

  private boolean onMemberProbe(final int from, final DirectBuffer buffer, final int body) {
    memberProbe.wrap(buffer, body, blockLength, version);
    members.onMemberProbe(from, memberProbe.nonce());
    return true;
  }

  private boolean onPortUnreachable(final int from) {
    portHandler.accept(from);
    return true;
  }

  private boolean onDissent(final int from, final DirectBuffer buffer, final int body) {
    dissent.wrap(buffer, body, blockLength, version);
    dissents.onDissent(from, dissent.dissent(), dissent.appliedThrough());
    return true;
  }

  private boolean onMemberReport(final int from, final DirectBuffer buffer, final int body) {
    final MemberReportDecoder report = memberReport.wrap(buffer, body, blockLength, version);
    final int flags = report.recoveringRaw() | report.foreignDiskRaw() | report.canLeadRaw();

    if (flags > Flag.YES.value()
        || report.fitnessRaw() > Fitness.UNREACHABLE.value()
        || report.diskId() == Member.BOOTSTRAP_DISK
        || report.configuration() < 1
        || !isThrough(report.storedThrough())
        || !isThrough(report.appliedThrough())
        || isInvalidDurability(report.durabilityRaw())) {
      return false;
    }
    members.onMemberReport(
        from,
        report.nonce(),
        new MemberReport(
            report.diskId(),
            report.configuration(),
            report.storedThrough(),
            report.appliedThrough(),
            report.recovering() == Flag.YES,
            report.fitness(),
            report.foreignDisk() == Flag.YES,
            report.canLead() == Flag.YES,
            report.minApplicationVersion(),
            report.maxApplicationVersion(),
            report.maxFormatVersion(),
            report.durability(),
            report.maxCommandLength(),
            report.maxValueLength(),
            report.electionTimeoutNs(),
            report.disconnectedSlots(),
            report.slownessPercent(),
            report.backoffSeconds()));
    return true;
  }

  private boolean onClockProbe(final int from, final DirectBuffer buffer, final int body) {
    clockProbe.wrap(buffer, body, blockLength, version);
    final short reply = clockProbe.replyRaw();
    if (clockProbe.wallNs() < 0 || (reply != Flag.YES.value() && reply != Flag.NO.value())) {
      return false;
    }
    clocks.onClockProbe(
        from, reply == Flag.YES.value(), clockProbe.originNs(), clockProbe.wallNs());
    return true;
  }

  private boolean onLatestConfiguration(final int from, final DirectBuffer buffer, final int body) {
    latestConfiguration.wrap(buffer, body, blockLength, version);
    final int valueOffset = body + blockLength + LatestConfigurationDecoder.valueHeaderLength();
    final Configuration latest;
    try {
      latest = ConfigurationCodec.decode(buffer, valueOffset, latestConfiguration.valueLength());
    } catch (final IllegalArgumentException e) {
      return false;
    }
    if (!isThrough(latest.instance())) {
      return false;
    }
    handler.onConfiguration(from, latest);
    return true;
  }

  /** A node that stored an invalid change would fail when it is chosen, and after every restart. */
  private static boolean isFalseChange(
      final long instance, final DirectBuffer value, final int offset, final int length) {
    try {
      return ConfigurationCodec.isChange(value, offset, length)
          && ConfigurationCodec.decode(value, offset, length).instance() != instance;
    } catch (final IllegalArgumentException e) {
      return true;
    }
  }

  /** Only a ballot's owner may propose in it. */
  private static boolean isOwnedBy(final int nodeId, final long ballot) {
    return Ballot.isValid(ballot) && Ballot.nodeId(ballot) == nodeId;
  }

  /** A follower acknowledges the instances before a ballot's base, so they must be chosen. */
  private static boolean isChosen(final long base, final long chosenThrough) {
    return isInstance(base) && isThrough(chosenThrough) && base <= chosenThrough + 1;
  }

  private static boolean isInstance(final long instance) {
    return instance >= 1 && instance <= MAX_INSTANCE;
  }

  private static boolean isThrough(final long instance) {
    return instance >= 0 && instance <= MAX_INSTANCE;
  }

  private static boolean isRange(final long first, final long last) {
    return first >= 1 && first <= last && last <= MAX_INSTANCE;
  }
}
