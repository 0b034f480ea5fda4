package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(OS.LINUX)
class DatagramTrainTest {
  private static final int SOL_SOCKET = 1;
  private static final int SO_NO_CHECK = 11;

  private final Random random = new Random(1);
  private final ByteBuffer received = ByteBuffer.allocateDirect(1 << 16);
  private DatagramChannel sender;
  private DatagramChannel receiver;
  private DatagramTrain train;

  @BeforeEach
  void connect() throws IOException {
    receiver =
        DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    sender = DatagramChannel.open().connect(receiver.getLocalAddress());
    sender.configureBlocking(false);
    train = new DatagramTrain(sender);
  }

  @AfterEach
  void close() throws IOException {
    sender.close();
    receiver.close();
  }

  @Test
  void shouldReachAPlainSocketAsSingleDatagrams() throws IOException {
    for (final ByteBuffer expected : send(1400, 1400, 1400, 77)) {
      receiver.receive(received.clear());
      assertEquals(expected, received.flip());
    }
  }

  @Test
  void shouldBeSplitAgainByAReaderWhateverFollowsIt() throws IOException {
    final DatagramReader reader = newReader();
    final List<ByteBuffer> expected = send(1200, 1200, 77);
    expected.addAll(send(1400));
    expected.addAll(send(1100, 1100));

    assertReads(reader, expected);
  }

  @Test
  void shouldSendSinglyIfTheKernelRefusesTheTrain() throws IOException {
    // The kernel refuses segments without checksums, as it does for a device that has none.
    SystemCalls.LIBC.setsockopt(
        SystemCalls.descriptorOf(sender), SOL_SOCKET, SO_NO_CHECK, new int[] {1}, Integer.BYTES);
    final DatagramReader reader = newReader();

    assertReads(reader, send(1400, 1400, 1400, 77));
  }

  @Test
  void shouldEndAtAShorterDatagramAndBeforeALongerOne() {
    add(1200);
    assertFalse(train.hasRoom(1201));
    assertTrue(train.hasRoom(1200));

    add(1199);
    assertFalse(train.hasRoom(1));
  }

  @Test
  void shouldStayWithinTheLimitOfOneCall() throws IOException {
    final DatagramReader reader = newReader();
    final List<ByteBuffer> expected = new ArrayList<>();
    while (train.hasRoom(1408)) {
      expected.add(add(1408));
    }

    assertEquals(46, expected.size());
    assertTrue(train.send());
    assertReads(reader, expected);
  }

  @Test
  void shouldDropTheRestIfThePeerDoesNotListen() throws IOException {
    receiver.close();

    assertThrows(
        PortUnreachableException.class,
        () -> {
          while (true) {
            send(1400, 1400, 1400);
          }
        });
    assertTrue(train.isEmpty());
  }

  private DatagramReader newReader() throws IOException {
    receiver.configureBlocking(false);
    return new DatagramReader(receiver, true);
  }

  private void assertReads(final DatagramReader reader, final List<ByteBuffer> datagrams)
      throws IOException {
    for (final ByteBuffer expected : datagrams) {
      while (!reader.read(received)) {
        Thread.onSpinWait();
      }
      assertEquals(expected, received.flip());
      assertEquals(sender.getLocalAddress(), reader.source());
    }
    assertFalse(reader.read(received));
  }

  private List<ByteBuffer> send(final int... lengths) throws IOException {
    final List<ByteBuffer> sent = new ArrayList<>();
    for (final int length : lengths) {
      sent.add(add(length));
    }
    assertTrue(train.send());
    assertTrue(train.isEmpty());
    return sent;
  }

  private ByteBuffer add(final int length) {
    final byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    assertTrue(train.hasRoom(length));
    train.add(ByteBuffer.wrap(bytes));
    return ByteBuffer.wrap(bytes);
  }
}
