package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.examples.quickstart.AuctionMachine;
import io.synod.examples.quickstart.HouseBidder;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide's example of background work against a real node. */
@Timeout(120)
@Tag("slow")
class BackgroundWorkTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);

  @Test
  void shouldRunTheDocumentedBackgroundWork() throws InterruptedException {
    final BlockingQueue<Long> bids = new LinkedBlockingQueue<>();
    final AtomicLong worth = new AtomicLong();
    final TestCluster settings = new TestCluster(directory, BASE_PORT, "server");
    try (SynodNode node =
            SynodNode.launch(settings.context(1).bootstrap(true), new AuctionMachine());
        AsyncClient client =
            AsyncClient.launch(
                settings
                    .clientContext(1)
                    .pushListener(
                        (instance, buffer, offset, length) -> bids.add(buffer.getLong(offset))))) {
      client.call(command, 0, Long.BYTES, java.time.Duration.ofSeconds(30));
      final Thread bidder =
          new Thread(new HouseBidder(settings.clientContext(1), worth::incrementAndGet));
      bidder.start();
      try {
        final long first = bids.take();
        assertTrue(bids.take() > first);
      } finally {
        bidder.interrupt();
        bidder.join();
      }
      assertEquals("", node.failure());
    }
  }
}
