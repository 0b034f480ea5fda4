package io.synod.server.internal.peers.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Durability;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.StateOrigin;
import io.synod.paxos.VoteRanges;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that the encoder writes the same bytes as an independent one, for every kind of buffer.
 */
class PeerEncoderTest {
  private static final long BALLOT = Messages.BALLOT;
  private static final int CAPACITY = 4_096;
  private static final int GAP = 7;

  private static final WireConfig CONFIG =
      new WireConfig(
          Messages.CLUSTER_ID, Configuration.servers(1, 2, 3), 1, Durability.REPLICATED, CAPACITY);

  private final Output output = new Output();
  private final PeerEncoder encoder = new PeerEncoder(CONFIG, Messages.INCARNATION, output);
  private final Messages messages = new Messages();
  private final VoteRanges ranges = new VoteRanges();

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldWriteWhatTheSchemaSaysInArraysAndInMappedMemory(final MessageKind kind) {
    final byte[] expected = messages.message(kind);
    final UnsafeBuffer array = new UnsafeBuffer(new byte[CAPACITY], GAP, CAPACITY - GAP);
    assertWritten(expected, kind, array, zerosInMemory());
    final UnsafeBuffer mapped =
        new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY), GAP, CAPACITY - GAP);
    assertWritten(expected, kind, mapped, zeros());
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldChooseTheStreamByTheKindOfMessage(final MessageKind kind) {
    final PeerStream expected =
        switch (kind) {
          case ACCEPT, HEARTBEAT, RESIGN -> PeerStream.BROADCAST;
          case LEARN, VOTED_VALUE, SNAPSHOT_CHUNK, LATEST_CONFIGURATION -> PeerStream.BULK;
          default -> PeerStream.CONTROL;
        };
    assertTrue(encode(kind, zeros()));
    assertEquals(expected, output.stream);
  }

  @ParameterizedTest
  @EnumSource(MessageKind.class)
  void shouldCommitNothingIfTheClaimIsRefused(final MessageKind kind) {
    output.offset = PeerOutput.REFUSED;
    assertFalse(encode(kind, zeros()));
    assertEquals(0, output.committedLength);
  }

  @Test
  void shouldRefuseAPageOfAPromiseWhenThereIsNoSuchPage() {
    ranges.record(1, 1, BALLOT, VoteRanges.VOTE);
    assertThrows(IllegalArgumentException.class, () -> promise(0, 2));
    assertThrows(IllegalArgumentException.class, () -> promise(-1, 1));
    assertThrows(IllegalArgumentException.class, () -> promise(0, VoteRanges.MAX_PER_PAGE + 1));
    assertTrue(promise(1, 0));
    assertEquals(MessageKind.PROMISE.headLength(), output.committedLength);
  }

  private boolean promise(final int firstRange, final int rangeCount) {
    return encoder.promise(2, BALLOT, 2, 4, 0, 1, ranges, firstRange, rangeCount);
  }

  private void assertWritten(
      final byte[] expected,
      final MessageKind kind,
      final UnsafeBuffer buffer,
      final DirectBuffer zeros) {
    output.buffer = buffer;
    assertTrue(encode(kind, zeros));
    assertEquals(expected.length, output.committedLength);
    final byte[] written = new byte[expected.length];
    buffer.getBytes(GAP, written);
    assertArrayEquals(expected, written);
    assertTaken(buffer, GAP, expected.length);
  }

  private void assertTaken(final DirectBuffer buffer, final int offset, final int length) {
    final CheckingHandler handler = new CheckingHandler();
    final CountingListener listener = new CountingListener();
    final PeerDecoder decoder =
        new PeerDecoder(
            new WireConfig(
                Messages.CLUSTER_ID,
                Configuration.servers(1, 2, 3),
                2,
                Durability.REPLICATED,
                CAPACITY),
            handler,
            handler,
            handler,
            handler,
            listener);
    decoder.memberHandler(handler);
    decoder.portUnreachableHandler(handler::onPortUnreachable);
    decoder.dissentHandler(handler::onDissent);
    decoder.onMessage(0, buffer, offset, length);
    assertEquals(1, handler.calls());
    assertEquals(1, listener.allReceived());
  }

  private static DirectBuffer zeros() {
    return new UnsafeBuffer(new byte[CAPACITY]);
  }

  private static DirectBuffer zerosInMemory() {
    return new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY), GAP, CAPACITY - GAP);
  }

  private boolean encode(final MessageKind kind, final DirectBuffer zeros) {
    return switch (kind) {
      case LATEST_CONFIGURATION -> encoder.configuration(2, CONFIG.configuration());
      case PRE_VOTE -> encoder.preVote(2, BALLOT, 4);
      case PRE_VOTE_REPLY -> encoder.preVoteReply(2, BALLOT, true);
      case PREPARE -> encoder.prepare(2, BALLOT, 5, 6);
      case PROMISE -> {
        ranges.clear();
        for (int i = 0; i < 7; i++) {
          final byte state = i % 2 == 0 ? VoteRanges.VOTE : VoteRanges.FAULTY;
          ranges.record(1 + i * 10L, 2 + i * 10L, Ballot.of(1 + i, i), state);
        }
        yield promise(0, 7);
      }
      case REJECT -> encoder.reject(2, BALLOT, BALLOT + 1);
      case ACCEPT -> encoder.accept(BALLOT, 2, 6, 5, zeros, 3, 64);
      case ACCEPTED -> encoder.accepted(2, BALLOT, 7, 6, 5);
      case RESEND -> encoder.resend(2, BALLOT, 3, 4);
      case HEARTBEAT -> encoder.heartbeat(BALLOT, 3, 2, 4, 8, Messages.NAMED);
      case FETCH_CHOSEN -> encoder.fetchChosen(2, 3, 3);
      case LEARN -> encoder.learn(2, 3, BALLOT, zeros, 3, 33);
      case RESIGN -> encoder.resign(BALLOT, 3, 4, 2);
      case READ_INDEX_REQUEST -> encoder.requestReadIndex(2, 6);
      case READ_INDEX -> encoder.readIndex(2, 2, 6, 9);
      case FETCH_VOTES -> encoder.fetchVotes(2, BALLOT, 3, 9);
      case VOTED_VALUE -> encoder.votedValue(2, BALLOT, 3, BALLOT - 5, zeros, 3, 9);
      case RETAIN_LOG -> encoder.retainLog(2, 3, true);
      case FETCH_SNAPSHOT -> encoder.fetchSnapshot(2, 3, 12);
      case SNAPSHOT_CHUNK -> encoder.snapshotChunk(2, 3, 12, 40, zeros, 3, 28);
      case CLOCK_PROBE -> encoder.clockProbe(2, true, -5, 3);
      case MEMBER_PROBE -> encoder.memberProbe(2, -8);
      case MEMBER_REPORT -> encoder.memberReport(2, -8, Messages.REPORT);
      case PORT_UNREACHABLE -> encoder.portUnreachable(2);
      case DISSENT -> encoder.dissent(2, -3, 4);
      case REQUEST_CHECKPOINT -> encoder.requestCheckpoint(2, 3);
      case STATE_HASH -> encoder.stateHash(2, 3, -5, 7, 1, new StateOrigin(2, -9, true));
    };
  }

  private static final class Output implements PeerOutput {
    private MutableDirectBuffer buffer = new UnsafeBuffer(new byte[CAPACITY]);
    private int offset = GAP;
    private PeerStream stream;
    private int headLength;
    private int committedLength;

    @Override
    public int tryClaim(
        final int to, final PeerStream stream, final int headLength, final int valueLength) {
      this.stream = stream;
      this.headLength = headLength;
      return offset;
    }

    @Override
    public MutableDirectBuffer claimedBuffer() {
      return buffer;
    }

    @Override
    public boolean commit(
        final MessageKind kind, final DirectBuffer value, final int valueOffset, final int length) {
      if (length > 0) {
        buffer.putBytes(offset + headLength, value, valueOffset, length);
      }
      committedLength = headLength + length;
      return true;
    }
  }
}
