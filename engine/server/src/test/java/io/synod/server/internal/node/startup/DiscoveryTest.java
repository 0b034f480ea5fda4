package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DiscoveryTest {
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void shouldRepeatARequestAfterTheHeapWasFull() throws InterruptedException {
    final NodeConfig config =
        NodeConfig.builder()
            .set("cluster.id", "7")
            .set("node.id", "1")
            .set("members", "1=127.0.0.1:9000")
            .set("data.dir", "unused")
            .build();
    final Endpoint closedPort = new Endpoint("127.0.0.1", 1);

    final List<Discovery.Answer> answers =
        new Discovery(config, this::failOnce).ask(Set.of(closedPort), Describe.ANONYMOUS, 30_000);

    assertEquals(2, attempts.get());
    assertTrue(answers.get(0).problem().contains("refused"), answers::toString);
  }

  private long failOnce() {
    if (attempts.incrementAndGet() == 1) {
      throw new OutOfMemoryError("expected");
    }
    return Greeting.ANY_HISTORY;
  }
}
