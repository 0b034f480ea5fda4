package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.peers.cipher.CipherLibrary;
import io.synod.server.internal.peers.cipher.DatagramCipher;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.cipher.KeyRing;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Datagrams from node 1 to node 2, with TLS. An input must never decrypt as it is. Encrypted by
 * node 1, it may pass only as a frame of that node's streams.
 */
public final class DatagramFuzzTarget implements FuzzTarget {
  private static final int MAX_LENGTH = 2048;

  private final ByteBuffer received =
      ByteBuffer.allocateDirect(MAX_LENGTH + DatagramCipher.OVERHEAD);
  private final DatagramCipher sender;
  private final DatagramFilter receiver;

  public DatagramFuzzTarget() {
    final KeyRing first = new KeyRing(CipherLibrary.choose(warning -> {}));
    final KeyRing second = new KeyRing(CipherLibrary.choose(warning -> {}));
    final KeyRing.Link link = first.open(2, 1);
    final KeyOffer call = link.offer();
    link.complete(call, second.open(1, 0).answer(call, () -> true), () -> true);
    sender = new DatagramCipher(first);
    receiver =
        new DatagramFilter(
            new DriverGuard(0, second, NetworkTap.NONE), DatagramFilter.Side.RECEIVER);
  }

  @Override
  public List<byte[]> seeds() {
    final RawFrames frames = new RawFrames(5, StreamIds.of(1, 1, PeerStream.CONTROL), 9);
    return Stream.of(
            frames.setup(1 << 16),
            frames.heartbeat(9, 0),
            frames.roundTrip(),
            RawFrames.join(frames.data(0, 64), frames.padding(9, 64, 128)))
        .map(ByteBuffer::array)
        .toList();
  }

  @Override
  public boolean run(final byte[] input) {
    final ByteBuffer datagram = ByteBuffer.wrap(input, 0, Math.min(input.length, MAX_LENGTH));
    assertFalse(receiver.admit(received.clear().put(datagram.duplicate())));
    if (!receiver.admit(
        received.clear().put(sender.encrypt(2, DatagramCipher.DATA_LANE, datagram)))) {
      return false;
    }
    assertEquals(datagram, received.flip());
    assertEquals(1, StreamIds.senderId(Frames.streamId(new UnsafeBuffer(input))));
    return true;
  }
}
