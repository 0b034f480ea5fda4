package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@EnabledOnOs(OS.LINUX)
class DatagramReaderTest {
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(64);

  @ParameterizedTest
  @CsvSource({"127.0.0.1, 127.0.0.1", "::, 127.0.0.1", "::, ::1"})
  void shouldNameSourcesThatTakeTurnsWithoutAllocating(final String bound, final String host)
      throws IOException {
    final InetAddress address = InetAddress.getAllByName(host)[0];
    assumeTrue(
        !bound.contains(":")
            || NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null);
    try (DatagramChannel channel =
            DatagramChannel.open(
                bound.contains(":") ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
        DatagramChannel one = DatagramChannel.open().bind(new InetSocketAddress(address, 0));
        DatagramChannel other = DatagramChannel.open().bind(new InetSocketAddress(address, 0))) {
      channel.bind(new InetSocketAddress(bound, 0)).configureBlocking(false);
      final InetSocketAddress target =
          new InetSocketAddress(address, channel.socket().getLocalPort());
      final DatagramReader reader = new DatagramReader(channel, true);
      assertFalse(reader.read(bytes));

      int allocatingReads = 0;
      for (int i = 0; i < 1_000; i++) {
        final DatagramChannel sender = i % 2 == 0 ? one : other;
        sender.send(ByteBuffer.allocate(i % 50), target);
        final long before = threads.getCurrentThreadAllocatedBytes();
        while (!reader.read(bytes)) {
          Thread.onSpinWait();
        }
        final InetSocketAddress source = reader.source();
        if (threads.getCurrentThreadAllocatedBytes() > before) {
          allocatingReads++;
        }
        assertEquals(sender.getLocalAddress(), source);
        assertEquals(i % 50, bytes.position());
      }
      assertTrue(allocatingReads < 20, "allocatingReads=" + allocatingReads);
    }
  }
}
