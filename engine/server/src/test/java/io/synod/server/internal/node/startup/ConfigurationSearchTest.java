package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.config.NodeConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ConfigurationSearchTest {
  private final CountDownLatch running = new CountDownLatch(1);

  @Test
  void shouldCloseAlthoughTheInterruptIsLost() throws InterruptedException {
    final NodeConfig config =
        NodeConfig.builder()
            .set("cluster.id", "7")
            .set("node.id", "1")
            .set("members", "1=127.0.0.1:9000")
            .set("data.dir", "unused")
            .build();
    final Configuration origin =
        new Configuration(1, List.of(Member.server(1)), Quorums.majority(1));
    final ConfigurationSearch search =
        new ConfigurationSearch(
            config, new Founding(1, origin, 5), null, this::loseInterrupt, null);
    running.await();

    assertTimeoutPreemptively(Duration.ofSeconds(30), search::close);
  }

  /** This happens if the heap has no room for the {@link InterruptedException}. */
  private boolean loseInterrupt() {
    running.countDown();
    while (!Thread.interrupted()) {
      LockSupport.park();
    }
    throw new OutOfMemoryError("expected");
  }
}
