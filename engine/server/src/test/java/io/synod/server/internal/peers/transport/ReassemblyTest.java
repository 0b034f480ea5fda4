package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.synod.codec.frame.DropReason;
import io.synod.codec.peer.Durability;
import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.CheckingHandler;
import io.synod.server.internal.peers.wire.CountingListener;
import io.synod.server.internal.peers.wire.Messages;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.WireConfig;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReassemblyTest {
  private static final int TERM_BYTES = 1 << 16;
  private static final byte BEGIN = FrameDescriptor.BEGIN_FRAG_FLAG;
  private static final byte MIDDLE = 0;
  private static final byte END = FrameDescriptor.END_FRAG_FLAG;

  private final byte[] message = new Messages().acceptOf(1_000);
  private final CheckingHandler handler = new CheckingHandler();
  private final CountingListener counts = new CountingListener();
  private final UnsafeBuffer[] terms = {
    new UnsafeBuffer(new byte[TERM_BYTES]), new UnsafeBuffer(new byte[TERM_BYTES])
  };
  private final int[] positions = new int[terms.length];
  private final Header header = new Header(0, Integer.numberOfTrailingZeros(TERM_BYTES));
  private Reassembly reassembly;

  @BeforeEach
  void make() {
    final PeerDecoder decoder =
        new PeerDecoder(
            new WireConfig(
                Messages.CLUSTER_ID, Configuration.servers(1, 2), 2, Durability.REPLICATED, 1_000),
            handler,
            handler,
            handler,
            handler,
            counts);
    reassembly = new Reassembly(0, message.length, new UnsafeBuffer(0, 0));
    reassembly.deliverTo(decoder);
  }

  @Test
  void shouldJoinAMessageWhenAllOfItsFragmentsFollow() {
    fragment(1, BEGIN, 0, 400);
    fragment(1, MIDDLE, 400, 300);
    fragment(1, END, 700, message.length - 700);
    assertEquals(1, handler.calls());
  }

  @Test
  void shouldDropTheWholeMessageWhenABitOfOneFragmentHasFlipped() {
    message[500] ^= 1;
    fragment(1, BEGIN, 0, 400);
    fragment(1, MIDDLE, 400, 300);
    fragment(1, END, 700, message.length - 700);
    assertEquals(0, handler.calls());
    assertEquals(1, counts.dropped(DropReason.CORRUPTED));
  }

  @Test
  void shouldIgnoreTheRestWhenTheBeginningWasMissed() {
    fragment(1, MIDDLE, 400, 300);
    fragment(1, END, 700, message.length - 700);
    assertEquals(0, handler.calls());
    assertEquals(0, counts.dropped(DropReason.MALFORMED));
  }

  @Test
  void shouldJoinAMessageIfAnUnauthenticatedSenderStartsAnother() {
    fragment(1, BEGIN, 0, 400);
    fragment(2, BEGIN, 7, 1);
    fragment(1, END, 400, message.length - 400);
    assertEquals(1, handler.calls());
  }

  @Test
  void shouldJoinBothMessagesWhenFragmentsOfTwoSessionsAlternate() {
    fragment(1, BEGIN, 0, 400);
    fragment(2, BEGIN, 0, 300);
    fragment(1, END, 400, message.length - 400);
    fragment(2, END, 300, message.length - 300);
    assertEquals(2, handler.calls());
  }

  @Test
  void shouldNeverMixWhenASessionCameBackWithAGap() {
    fragment(1, BEGIN, 0, 400);
    positions[0] += 64;
    fragment(1, END, 400, message.length - 400);
    assertEquals(0, handler.calls());
  }

  @Test
  void shouldDropAndRecoverWhenAMessageIsLongerThanTheLongest() {
    fragment(1, BEGIN, 0, message.length);
    fragment(1, MIDDLE, 0, 1);
    fragment(1, MIDDLE, 0, message.length);
    fragment(1, END, 0, message.length);
    assertEquals(0, handler.calls());
    assertEquals(1, counts.dropped(DropReason.MALFORMED));
    fragment(1, BEGIN, 0, 400);
    fragment(1, END, 400, message.length - 400);
    assertEquals(1, handler.calls());
  }

  @Test
  void shouldKeepTheFailureWhenTheDecoderFails() {
    reassembly = new Reassembly(0, message.length, new UnsafeBuffer(0, 0));
    reassembly.deliverTo(null);
    fragment(1, (byte) (BEGIN | END), 0, message.length);
    assertThrows(NullPointerException.class, reassembly::throwFailure);
  }

  private void fragment(final int sessionId, final byte flags, final int offset, final int length) {
    final UnsafeBuffer term = terms[sessionId - 1];
    final int position = positions[sessionId - 1];
    final DataHeaderFlyweight frame = new DataHeaderFlyweight();
    final int frameLength = length + DataHeaderFlyweight.HEADER_LENGTH;
    frame.wrap(term, position, DataHeaderFlyweight.HEADER_LENGTH);
    frame.sessionId(sessionId).termOffset(position).termId(0);
    frame.frameLength(frameLength).flags(flags);
    term.putBytes(position + DataHeaderFlyweight.HEADER_LENGTH, message, offset, length);
    header.buffer(term).offset(position);
    reassembly.onFragment(term, position + DataHeaderFlyweight.HEADER_LENGTH, length, header);
    positions[sessionId - 1] += BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
  }
}
