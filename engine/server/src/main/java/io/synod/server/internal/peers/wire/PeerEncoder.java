package io.synod.server.internal.peers.wire;

import static io.synod.server.internal.peers.wire.PeerOutput.ALL;

import io.synod.codec.frame.WireChecksum;
import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.AcceptedEncoder;
import io.synod.codec.peer.ClockProbeEncoder;
import io.synod.codec.peer.DissentEncoder;
import io.synod.codec.peer.FetchChosenEncoder;
import io.synod.codec.peer.FetchSnapshotEncoder;
import io.synod.codec.peer.FetchVotesEncoder;
import io.synod.codec.peer.Flag;
import io.synod.codec.peer.HeartbeatEncoder;
import io.synod.codec.peer.LatestConfigurationEncoder;
import io.synod.codec.peer.LearnEncoder;
import io.synod.codec.peer.MemberProbeEncoder;
import io.synod.codec.peer.MemberReportEncoder;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.codec.peer.PortUnreachableEncoder;
import io.synod.codec.peer.PreVoteEncoder;
import io.synod.codec.peer.PreVoteReplyEncoder;
import io.synod.codec.peer.PrepareEncoder;
import io.synod.codec.peer.PromiseEncoder;
import io.synod.codec.peer.RangeState;
import io.synod.codec.peer.ReadIndexEncoder;
import io.synod.codec.peer.ReadIndexRequestEncoder;
import io.synod.codec.peer.RejectEncoder;
import io.synod.codec.peer.RequestCheckpointEncoder;
import io.synod.codec.peer.ResendEncoder;
import io.synod.codec.peer.ResignEncoder;
import io.synod.codec.peer.RetainLogEncoder;
import io.synod.codec.peer.SenderEncoder;
import io.synod.codec.peer.SnapshotChunkEncoder;
import io.synod.codec.peer.StateHashEncoder;
import io.synod.codec.peer.VotedValueEncoder;
import io.synod.paxos.ClockSender;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.PeerSender;
import io.synod.paxos.SnapshotSender;
import io.synod.paxos.StateHashSender;
import io.synod.paxos.StateOrigin;
import io.synod.paxos.VoteRanges;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and checksums a node's messages directly in the space that a {@link PeerOutput} provides.
 * A broadcast is encoded once for all peers.
 */
public final class PeerEncoder implements PeerSender, SnapshotSender, StateHashSender, ClockSender {
  private final UnsafeBuffer sender = new UnsafeBuffer(new byte[SenderEncoder.ENCODED_LENGTH]);
  private final WireChecksum checksum = new WireChecksum();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final PreVoteEncoder preVote = new PreVoteEncoder();
  private final PreVoteReplyEncoder preVoteReply = new PreVoteReplyEncoder();
  private final PrepareEncoder prepare = new PrepareEncoder();
  private final PromiseEncoder promise = new PromiseEncoder();
  private final RejectEncoder reject = new RejectEncoder();
  private final AcceptEncoder accept = new AcceptEncoder();
  private final AcceptedEncoder accepted = new AcceptedEncoder();
  private final ResendEncoder resend = new ResendEncoder();
  private final HeartbeatEncoder heartbeat = new HeartbeatEncoder();
  private final FetchChosenEncoder fetchChosen = new FetchChosenEncoder();
  private final LearnEncoder learn = new LearnEncoder();
  private final FetchVotesEncoder fetchVotes = new FetchVotesEncoder();
  private final VotedValueEncoder votedValue = new VotedValueEncoder();
  private final ResignEncoder resign = new ResignEncoder();
  private final ReadIndexRequestEncoder requestReadIndex = new ReadIndexRequestEncoder();
  private final ReadIndexEncoder readIndex = new ReadIndexEncoder();
  private final RetainLogEncoder retainLog = new RetainLogEncoder();
  private final FetchSnapshotEncoder fetchSnapshot = new FetchSnapshotEncoder();
  private final SnapshotChunkEncoder snapshotChunk = new SnapshotChunkEncoder();
  private final StateHashEncoder stateHash = new StateHashEncoder();
  private final RequestCheckpointEncoder requestCheckpoint = new RequestCheckpointEncoder();
  private final ClockProbeEncoder clockProbe = new ClockProbeEncoder();
  private final LatestConfigurationEncoder latestConfiguration = new LatestConfigurationEncoder();

  private final MemberProbeEncoder memberProbe = new MemberProbeEncoder();
  private final PortUnreachableEncoder portUnreachable = new PortUnreachableEncoder();
  private final DissentEncoder dissent = new DissentEncoder();
  private final MemberReportEncoder memberReport = new MemberReportEncoder();

  private final PeerOutput output;
  private final int nodeId;
  private final int maxValueBytes;
  private boolean isAlone;

  // The message that is being encoded.
  private MutableDirectBuffer buffer;
  private int offset;
  private boolean hasUnsafePromises;
  private int headLength;
  private MessageKind kind;

  /** Creates the encoder of one incarnation of a node. */
  public PeerEncoder(final WireConfig config, final long incarnation, final PeerOutput output) {
    this.output = output;
    nodeId = config.nodeId();
    maxValueBytes = config.maxValueBytes();

    new SenderEncoder()
        .wrap(sender, 0)
        .checksum(0)
        .clusterId(config.clusterId())
        .incarnation(incarnation)
        .nodeId(nodeId)
        .durability(config.durability())
        .groupId((short) 0)
        .fingerprint(config.fingerprint());
    reconfigure(config.configuration());
  }

  /** Sets whether further promises say that they may omit votes. */
  public void hasUnsafePromises(final boolean value) {
    hasUnsafePromises = value;
  }

  /** Replaces the fingerprint of all further messages. */
  public void fingerprint(final int value) {
    new SenderEncoder().wrap(sender, 0).fingerprint(value);
  }

  /** Adopts the latest configuration, whose number all further messages carry. */
  public void reconfigure(final Configuration latest) {
    isAlone = latest.peers().stream().allMatch(peer -> peer.id() == nodeId);
    new SenderEncoder().wrap(sender, 0).configuration(latest.number());
  }

  @Override
  public boolean preVote(final int to, final long ballot, final long appliedThrough) {
    // A node that could not lead this peer must not ask for its pre-vote. Otherwise a leader that
    // was replaced because of a stalled stream could win the next election, too.
    if (!output.canBroadcastTo(to) || !claim(to, MessageKind.PRE_VOTE)) {
      return false;
    }
    preVote
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .appliedThrough(appliedThrough);
    return commit();
  }

  @Override
  public boolean preVoteReply(final int to, final long ballot, final boolean granted) {
    if (!claim(to, MessageKind.PRE_VOTE_REPLY)) {
      return false;
    }
    preVoteReply
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .granted(granted ? Flag.YES : Flag.NO);
    return commit();
  }

  @Override
  public boolean prepare(final int to, final long ballot, final long from, final int attempt) {
    if (!claim(to, MessageKind.PREPARE)) {
      return false;
    }
    prepare
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .fromInstance(from)
        .attempt(attempt);
    return commit();
  }

  @Override
  public int rangesPerPage() {
    return output.rangesPerPage();
  }

  @Override
  public boolean promise(
      final int to,
      final long ballot,
      final int attempt,
      final long chosenThrough,
      final int page,
      final int pages,
      final VoteRanges ranges,
      final int firstRange,
      final int rangeCount) {
    if (!claim(to, MessageKind.PROMISE, promiseLength(ranges, firstRange, rangeCount), 0)) {
      return false;
    }
    final PromiseEncoder.RangesEncoder group =
        promise
            .wrapAndApplyHeader(buffer, offset, header)
            .ballot(ballot)
            .chosenThrough(chosenThrough)
            .attempt(attempt)
            .page(page)
            .pages(pages)
            .mayOmitVotes(hasUnsafePromises ? Flag.YES : Flag.NO)
            .rangesCount(rangeCount);
    for (int i = firstRange; i < firstRange + rangeCount; i++) {
      group
          .next()
          .first(ranges.first(i))
          .last(ranges.last(i))
          .ballot(ranges.ballot(i))
          .state(ranges.state(i) == VoteRanges.VOTE ? RangeState.VOTE : RangeState.FAULTY);
    }
    return commit();
  }

  @Override
  public boolean reject(final int to, final long ballot, final long promised) {
    if (!claim(to, MessageKind.REJECT)) {
      return false;
    }
    reject.wrapAndApplyHeader(buffer, offset, header).ballot(ballot).promised(promised);
    return commit();
  }

  @Override
  public boolean accept(
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    return isAlone
        || sendAccept(ALL, ballot, base, instance, chosenThrough, value, valueOffset, length);
  }

  @Override
  public boolean retransmitAccept(
      final int to,
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    return sendAccept(to, ballot, base, instance, chosenThrough, value, valueOffset, length);
  }

  @Override
  public boolean accepted(
      final int to,
      final long ballot,
      final long acceptedThrough,
      final long appliedThrough,
      final long sequence) {
    if (!claim(to, MessageKind.ACCEPTED)) {
      return false;
    }
    accepted
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .acceptedThrough(acceptedThrough)
        .appliedThrough(appliedThrough)
        .sequence(sequence);
    return commit();
  }

  @Override
  public boolean resend(final int to, final long ballot, final long first, final long last) {
    if (!claim(to, MessageKind.RESEND)) {
      return false;
    }
    resend.wrapAndApplyHeader(buffer, offset, header).ballot(ballot).first(first).last(last);
    return commit();
  }

  @Override
  public boolean heartbeat(
      final long ballot,
      final long base,
      final long chosenThrough,
      final long tail,
      final long sequence,
      final long[] incarnations) {
    return isAlone || sendHeartbeat(ALL, ballot, base, chosenThrough, tail, sequence, incarnations);
  }

  @Override
  public boolean announce(
      final int to, final long ballot, final long base, final long chosenThrough, final long tail) {
    return sendHeartbeat(to, ballot, base, chosenThrough, tail, 0, NO_INCARNATIONS);
  }

  @Override
  public boolean fetchChosen(final int to, final long first, final long last) {
    if (!claim(to, MessageKind.FETCH_CHOSEN)) {
      return false;
    }
    fetchChosen.wrapAndApplyHeader(buffer, offset, header).first(first).last(last);
    return commit();
  }

  @Override
  public boolean learn(
      final int to,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    if (!claimWithValue(to, MessageKind.LEARN, value, valueOffset, length)) {
      return false;
    }
    learn.wrapAndApplyHeader(buffer, offset, header).instance(instance).ballot(ballot);
    return commit(value, valueOffset, length);
  }

  @Override
  public boolean fetchVotes(final int to, final long ballot, final long first, final long last) {
    if (!claim(to, MessageKind.FETCH_VOTES)) {
      return false;
    }
    fetchVotes.wrapAndApplyHeader(buffer, offset, header).ballot(ballot).first(first).last(last);
    return commit();
  }

  @Override
  public boolean votedValue(
      final int to,
      final long ballot,
      final long instance,
      final long voted,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    if (!claimWithValue(to, MessageKind.VOTED_VALUE, value, valueOffset, length)) {
      return false;
    }
    votedValue
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .instance(instance)
        .voted(voted);
    return commit(value, valueOffset, length);
  }

  @Override
  public boolean resign(
      final long ballot, final long base, final long chosenThrough, final int successor) {
    if (isAlone || !claim(ALL, MessageKind.RESIGN)) {
      return false;
    }
    resign
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .baseInstance(base)
        .chosenThrough(chosenThrough)
        .successor(successor);
    return commit();
  }

  @Override
  public boolean requestReadIndex(final int to, final long request) {
    if (!claim(to, MessageKind.READ_INDEX_REQUEST)) {
      return false;
    }
    requestReadIndex.wrapAndApplyHeader(buffer, offset, header).request(request);
    return commit();
  }

  @Override
  public boolean readIndex(
      final int to, final long incarnation, final long request, final long index) {
    if (!claim(to, MessageKind.READ_INDEX)) {
      return false;
    }
    readIndex
        .wrapAndApplyHeader(buffer, offset, header)
        .incarnation(incarnation)
        .request(request)
        .index(index);
    return commit();
  }

  @Override
  public boolean retainLog(final int to, final long after, final boolean isCatchingUp) {
    if (!claim(to, MessageKind.RETAIN_LOG)) {
      return false;
    }
    retainLog
        .wrapAndApplyHeader(buffer, offset, header)
        .after(after)
        .catchingUp(isCatchingUp ? Flag.YES : Flag.NO);
    return commit();
  }

  @Override
  public boolean fetchSnapshot(final int to, final long instance, final long position) {
    if (!claim(to, MessageKind.FETCH_SNAPSHOT)) {
      return false;
    }
    fetchSnapshot.wrapAndApplyHeader(buffer, offset, header).instance(instance).position(position);
    return commit();
  }

  @Override
  public boolean snapshotChunk(
      final int to,
      final long instance,
      final long position,
      final long total,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    if (!claimWithValue(to, MessageKind.SNAPSHOT_CHUNK, value, valueOffset, length)) {
      return false;
    }
    snapshotChunk
        .wrapAndApplyHeader(buffer, offset, header)
        .instance(instance)
        .position(position)
        .total(total);
    return commit(value, valueOffset, length);
  }

  @Override
  public boolean stateHash(
      final int to,
      final long instance,
      final long systemHash,
      final long machineHash,
      final int hashVersion,
      final StateOrigin origin) {
    if (!claim(to, MessageKind.STATE_HASH)) {
      return false;
    }
    stateHash
        .wrapAndApplyHeader(buffer, offset, header)
        .instance(instance)
        .systemHash(systemHash)
        .machineHash(machineHash)
        .hashVersion(hashVersion)
        .snapshot(origin.snapshot())
        .build(origin.build())
        .fromReplay(origin.isFromReplay() ? Flag.YES : Flag.NO);
    return commit();
  }

  @Override
  public boolean requestCheckpoint(final int to, final long instance) {
    if (!claim(to, MessageKind.REQUEST_CHECKPOINT)) {
      return false;
    }
    requestCheckpoint.wrapAndApplyHeader(buffer, offset, header).instance(instance);
    return commit();
  }

  @Override
  public boolean clockProbe(
      final int to, final boolean isReply, final long originNs, final long wallNs) {
    if (!claim(to, MessageKind.CLOCK_PROBE)) {
      return false;
    }
    clockProbe
        .wrapAndApplyHeader(buffer, offset, header)
        .originNs(originNs)
        .wallNs(wallNs)
        .reply(isReply ? Flag.YES : Flag.NO);
    return commit();
  }

  @Override
  public boolean configuration(final int to, final Configuration latest) {
    final DirectBuffer value = new UnsafeBuffer(ConfigurationCodec.encode(latest));
    // No limit applies to the length of the first configuration. Every peer already has that one.
    if (value.capacity() > maxValueBytes
        || !claimWithValue(to, MessageKind.LATEST_CONFIGURATION, value, 0, value.capacity())) {
      return false;
    }
    latestConfiguration.wrapAndApplyHeader(buffer, offset, header);
    return commit(value, 0, value.capacity());
  }

  @Override
  public void flush() {
    output.flush();
  }

  /** Asks a node for its {@link MemberReport}. */
  public boolean memberProbe(final int to, final long nonce) {
    if (!claim(to, MessageKind.MEMBER_PROBE)) {
      return false;
    }
    memberProbe.wrapAndApplyHeader(buffer, offset, header).nonce(nonce).draining(Flag.NO);
    return commit();
  }

  /** Tells a node that this one cannot forward clients to it. */
  public boolean portUnreachable(final int to) {
    if (!claim(to, MessageKind.PORT_UNREACHABLE)) {
      return false;
    }
    portUnreachable.wrapAndApplyHeader(buffer, offset, header);
    return commit();
  }

  /** Tells a node that this one's answers differ from the leader's. */
  public boolean dissent(final int to, final long value, final long appliedThrough) {
    if (!claim(to, MessageKind.DISSENT)) {
      return false;
    }
    dissent
        .wrapAndApplyHeader(buffer, offset, header)
        .dissent(value)
        .appliedThrough(appliedThrough);
    return commit();
  }

  /** Answers the probe with the given nonce. */
  public boolean memberReport(final int to, final long nonce, final MemberReport report) {
    if (!claim(to, MessageKind.MEMBER_REPORT)) {
      return false;
    }
    memberReport
        .wrapAndApplyHeader(buffer, offset, header)
        .nonce(nonce)
        .diskId(report.diskId())
        .storedThrough(report.storedThrough())
        .appliedThrough(report.appliedThrough())
        .electionTimeoutNs(report.electionTimeoutNs())
        .disconnectedSlots(report.disconnectedSlots())
        .slownessPercent(report.slownessPercent())
        .backoffSeconds(report.backoffSeconds())
        .configuration(report.configuration())
        .minApplicationVersion(report.minApplicationVersion())
        .maxApplicationVersion(report.maxApplicationVersion())
        .maxFormatVersion(report.maxFormatVersion())
        .maxCommandLength(report.maxCommandLength())
        .maxValueLength(report.maxValueLength())
        .durability(report.durability())
        .recovering(report.isRecovering() ? Flag.YES : Flag.NO)
        .fitness(report.fitness())
        .foreignDisk(report.hasForeignDisk() ? Flag.YES : Flag.NO)
        .canLead(report.canLead() ? Flag.YES : Flag.NO);
    return commit();
  }

  private boolean sendAccept(
      final int to,
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    if (!claimWithValue(to, MessageKind.ACCEPT, value, valueOffset, length)) {
      return false;
    }
    accept
        .wrapAndApplyHeader(buffer, offset, header)
        .ballot(ballot)
        .baseInstance(base)
        .instance(instance)
        .chosenThrough(chosenThrough);
    return commit(value, valueOffset, length);
  }

  private boolean sendHeartbeat(
      final int to,
      final long ballot,
      final long base,
      final long chosenThrough,
      final long tail,
      final long sequence,
      final long[] incarnations) {
    final int length =
        MessageKind.HEARTBEAT.headLength()
            + incarnations.length * HeartbeatEncoder.IncarnationsEncoder.sbeBlockLength();
    if (!claim(to, MessageKind.HEARTBEAT, length, 0)) {
      return false;
    }
    final HeartbeatEncoder.IncarnationsEncoder group =
        heartbeat
            .wrapAndApplyHeader(buffer, offset, header)
            .ballot(ballot)
            .baseInstance(base)
            .chosenThrough(chosenThrough)
            .tail(tail)
            .sequence(sequence)
            .incarnationsCount(incarnations.length);
    for (final long incarnation : incarnations) {
      group.next().incarnation(incarnation);
    }
    return commit();
  }

  private static int promiseLength(
      final VoteRanges ranges, final int firstRange, final int rangeCount) {
    if (rangeCount < 0
        || rangeCount > VoteRanges.MAX_PER_PAGE
        || firstRange < 0
        || firstRange + rangeCount > ranges.size()) {
      throw new IllegalArgumentException(
          "invalid page of a promise: firstRange="
              + firstRange
              + " rangeCount="
              + rangeCount
              + " size="
              + ranges.size());
    }
    return MessageKind.PROMISE.headLength()
        + rangeCount * PromiseEncoder.RangesEncoder.sbeBlockLength();
  }

  private boolean claim(final int to, final MessageKind kind) {
    return claim(to, kind, kind.headLength(), 0);
  }

  private boolean claimWithValue(
      final int to,
      final MessageKind kind,
      final DirectBuffer value,
      final int valueOffset,
      final int length) {
    if (length > maxValueBytes) {
      throw new IllegalArgumentException(
          "a value is too long: length=" + length + " maxValueBytes=" + maxValueBytes);
    }
    value.boundsCheck(valueOffset, length);
    if (!claim(to, kind, kind.headLength(), length)) {
      return false;
    }
    buffer.putInt(offset + headLength - Integer.BYTES, length, ByteOrder.LITTLE_ENDIAN);
    return true;
  }

  private boolean claim(
      final int to, final MessageKind kind, final int headLength, final int valueLength) {
    final PeerStream stream = streamOf(to, kind);
    final int claimed = output.tryClaim(to, stream, headLength, valueLength);
    if (claimed == PeerOutput.REFUSED) {
      return false;
    }
    buffer = output.claimedBuffer();
    offset = claimed;
    this.headLength = headLength;
    this.kind = kind;
    buffer.putBytes(
        offset + MessageHeaderEncoder.ENCODED_LENGTH, sender, 0, SenderEncoder.ENCODED_LENGTH);
    return true;
  }

  private static PeerStream streamOf(final int to, final MessageKind kind) {
    if (to == ALL) {
      return PeerStream.BROADCAST;
    }
    return kind.tail() == MessageKind.Tail.VALUE ? PeerStream.BULK : PeerStream.CONTROL;
  }

  private boolean commit() {
    return commit(null, 0, 0);
  }

  private boolean commit(final DirectBuffer value, final int valueOffset, final int length) {
    checksum.write(buffer, offset, headLength, value, valueOffset, length);
    return output.commit(kind, value, valueOffset, length);
  }
}
