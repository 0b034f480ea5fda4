package io.synod.server.internal.peers.wire;

import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.AcceptedEncoder;
import io.synod.codec.peer.ClockProbeEncoder;
import io.synod.codec.peer.DissentEncoder;
import io.synod.codec.peer.Durability;
import io.synod.codec.peer.FetchChosenEncoder;
import io.synod.codec.peer.FetchSnapshotEncoder;
import io.synod.codec.peer.FetchVotesEncoder;
import io.synod.codec.peer.Fitness;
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
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds valid messages of every kind from node 1, as bytes that tests can corrupt. It does not use
 * the production encoder, so that the encoder can be compared with it.
 */
public final class Messages {
  /** The cluster id in all messages. */
  public static final long CLUSTER_ID = 77;

  static final int INCARNATION = 3;
  static final long BALLOT = Ballot.of(9, 1);
  static final long[] NAMED = {0, 7, Long.MAX_VALUE};

  static final MemberReport REPORT =
      new MemberReport(
          -9,
          2,
          7,
          6,
          false,
          Fitness.READY,
          false,
          true,
          3,
          4,
          5,
          Durability.DURABLE,
          100,
          200,
          300,
          6,
          40,
          12);
  private static final int CHECKSUM_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
  private static final int CHECKSUM_END = CHECKSUM_OFFSET + Integer.BYTES;

  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4_096]);

  public byte[] message(final MessageKind kind) {
    final int length =
        switch (kind) {
          case LATEST_CONFIGURATION -> {
            final var message =
                new LatestConfigurationEncoder().wrapAndApplyHeader(buffer, 0, header);
            final byte[] value = ConfigurationCodec.encode(Configuration.servers(1, 2, 3));
            message.putValue(value, 0, value.length);
            yield message.encodedLength();
          }
          case PRE_VOTE -> {
            final var message = new PreVoteEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).appliedThrough(4);
            yield message.encodedLength();
          }
          case PRE_VOTE_REPLY -> {
            final var message = new PreVoteReplyEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).granted(Flag.YES);
            yield message.encodedLength();
          }
          case PREPARE -> {
            final var message = new PrepareEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).fromInstance(5).attempt(6);
            yield message.encodedLength();
          }
          case PROMISE -> promise(7);
          case REJECT -> {
            final var message = new RejectEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).promised(BALLOT + 1);
            yield message.encodedLength();
          }
          case ACCEPT -> accept(64);
          case ACCEPTED -> {
            final var message = new AcceptedEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).acceptedThrough(7).appliedThrough(6).sequence(5);
            yield message.encodedLength();
          }
          case RESEND -> {
            final var message = new ResendEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).first(3).last(4);
            yield message.encodedLength();
          }
          case HEARTBEAT -> {
            final var message = new HeartbeatEncoder().wrapAndApplyHeader(buffer, 0, header);
            final var group =
                message
                    .ballot(BALLOT)
                    .baseInstance(3)
                    .chosenThrough(2)
                    .tail(4)
                    .sequence(8)
                    .incarnationsCount(NAMED.length);
            for (final long each : NAMED) {
              group.next().incarnation(each);
            }
            yield message.encodedLength();
          }
          case FETCH_CHOSEN -> {
            final var message = new FetchChosenEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.first(3).last(3);
            yield message.encodedLength();
          }
          case LEARN -> {
            final var message = new LearnEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.instance(3).ballot(BALLOT).putValue(new byte[33], 0, 33);
            yield message.encodedLength();
          }
          case FETCH_VOTES -> {
            final var message = new FetchVotesEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).first(3).last(9);
            yield message.encodedLength();
          }
          case VOTED_VALUE -> {
            final var message = new VotedValueEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).instance(3).voted(BALLOT - 5).putValue(new byte[9], 0, 9);
            yield message.encodedLength();
          }
          case RESIGN -> {
            final var message = new ResignEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.ballot(BALLOT).baseInstance(3).chosenThrough(4).successor(2);
            yield message.encodedLength();
          }
          case READ_INDEX_REQUEST -> {
            final var message = new ReadIndexRequestEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.request(6);
            yield message.encodedLength();
          }
          case READ_INDEX -> {
            final var message = new ReadIndexEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.incarnation(2).request(6).index(9);
            yield message.encodedLength();
          }
          case RETAIN_LOG ->
              new RetainLogEncoder()
                  .wrapAndApplyHeader(buffer, 0, header)
                  .after(3)
                  .catchingUp(Flag.YES)
                  .encodedLength();
          case FETCH_SNAPSHOT -> {
            final var message = new FetchSnapshotEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.instance(3).position(12);
            yield message.encodedLength();
          }
          case SNAPSHOT_CHUNK -> {
            final var message = new SnapshotChunkEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.instance(3).position(12).total(40).putBytes(new byte[28], 0, 28);
            yield message.encodedLength();
          }
          case CLOCK_PROBE -> {
            final var message = new ClockProbeEncoder().wrapAndApplyHeader(buffer, 0, header);
            message.originNs(-5).wallNs(3).reply(Flag.YES);
            yield message.encodedLength();
          }
          case MEMBER_PROBE ->
              new MemberProbeEncoder()
                  .wrapAndApplyHeader(buffer, 0, header)
                  .nonce(-8)
                  .draining(Flag.NO)
                  .encodedLength();
          case MEMBER_REPORT -> memberReport();
          case PORT_UNREACHABLE ->
              new PortUnreachableEncoder().wrapAndApplyHeader(buffer, 0, header).encodedLength();
          case DISSENT ->
              new DissentEncoder()
                  .wrapAndApplyHeader(buffer, 0, header)
                  .dissent(-3)
                  .appliedThrough(4)
                  .encodedLength();
          case REQUEST_CHECKPOINT ->
              new RequestCheckpointEncoder()
                  .wrapAndApplyHeader(buffer, 0, header)
                  .instance(3)
                  .encodedLength();
          case STATE_HASH -> {
            final var message = new StateHashEncoder().wrapAndApplyHeader(buffer, 0, header);
            message
                .instance(3)
                .systemHash(-5)
                .machineHash(7)
                .hashVersion(1)
                .snapshot(2)
                .build(-9)
                .fromReplay(Flag.YES);
            yield message.encodedLength();
          }
        };
    return finish(length);
  }

  byte[] promiseOf(final int ranges) {
    return finish(promise(ranges));
  }

  /** An Accept with a value of zeros. */
  public byte[] acceptOf(final int valueLength) {
    return finish(accept(valueLength));
  }

  /** Writes the correct checksum, if the message is long enough to hold one. */
  public static byte[] withChecksum(final byte[] message) {
    if (message.length >= CHECKSUM_END) {
      final CRC32C crc = new CRC32C();
      crc.update(message, 0, CHECKSUM_OFFSET);
      crc.update(message, CHECKSUM_END, message.length - CHECKSUM_END);
      new UnsafeBuffer(message)
          .putInt(CHECKSUM_OFFSET, (int) crc.getValue(), ByteOrder.LITTLE_ENDIAN);
    }
    return message;
  }

  private int promise(final int ranges) {
    final var message = new PromiseEncoder().wrapAndApplyHeader(buffer, 0, header);
    final var group =
        message.ballot(BALLOT).chosenThrough(4).attempt(2).page(0).pages(1).rangesCount(ranges);
    for (int i = 0; i < ranges; i++) {
      group
          .next()
          .first(1 + i * 10L)
          .last(2 + i * 10L)
          .ballot(Ballot.of(1 + i, i))
          .state(i % 2 == 0 ? RangeState.VOTE : RangeState.FAULTY);
    }
    return message.encodedLength();
  }

  private int memberReport() {
    return new MemberReportEncoder()
        .wrapAndApplyHeader(buffer, 0, header)
        .nonce(-8)
        .diskId(-9)
        .configuration(2)
        .storedThrough(7)
        .appliedThrough(6)
        .recovering(Flag.NO)
        .fitness(Fitness.READY)
        .foreignDisk(Flag.NO)
        .canLead(Flag.YES)
        .minApplicationVersion(3)
        .maxApplicationVersion(4)
        .maxFormatVersion(5)
        .durability(Durability.DURABLE)
        .maxCommandLength(100)
        .maxValueLength(200)
        .electionTimeoutNs(300)
        .disconnectedSlots(6)
        .slownessPercent(40)
        .backoffSeconds(12)
        .encodedLength();
  }

  private int accept(final int valueLength) {
    final var message = new AcceptEncoder().wrapAndApplyHeader(buffer, 0, header);
    message.ballot(BALLOT).baseInstance(2).instance(6).chosenThrough(5);
    message.putValue(new byte[valueLength], 0, valueLength);
    return message.encodedLength();
  }

  private byte[] finish(final int bodyLength) {
    new SenderEncoder()
        .wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH)
        .clusterId(CLUSTER_ID)
        .incarnation(INCARNATION)
        .configuration(1)
        .nodeId(1)
        .durability(Durability.REPLICATED)
        .groupId((short) 0)
        .fingerprint(0);
    return withChecksum(
        Arrays.copyOf(buffer.byteArray(), MessageHeaderEncoder.ENCODED_LENGTH + bodyLength));
  }
}
