package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.MemoryStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NodeLinkTest {
  private static final long MS = 1_000_000;

  @Test
  void shouldSpreadTheAttemptsOfClientsThatHaveFailedTogether() {
    final LongSummaryStatistics delaysMs =
        LongStream.range(0, 100).map(NodeLinkTest::longestDelayMs).summaryStatistics();

    assertTrue(delaysMs.getMin() >= 400 && delaysMs.getMin() < 500, delaysMs::toString);
    assertTrue(delaysMs.getMax() > 700 && delaysMs.getMax() <= 800, delaysMs::toString);
  }

  private static long longestDelayMs(final long nowNs) {
    final ClientConfig config =
        new ClientConfig(
            1,
            List.of("a:1"),
            64,
            16,
            1024,
            100 * MS,
            1000 * MS,
            400 * MS,
            10_000 * MS,
            "",
            null,
            0,
            false,
            false);
    final NodeLink link = new NodeLink(config, "a:1", false);
    final FrameChannel.Scratch scratch = new FrameChannel.Scratch(ByteBuffer.allocate(64));
    final BufferBudget budget = BufferBudget.unlimited();
    for (int failures = 0; failures < 10; failures++) {
      link.onOpened(new FrameChannel(new MemoryStream(), scratch, 64, budget, budget), nowNs);
      link.close(nowNs);
    }
    return LongStream.range(0, 1000)
        .filter(ms -> link.mayOpen(nowNs + ms * MS))
        .min()
        .orElseThrow();
  }
}
