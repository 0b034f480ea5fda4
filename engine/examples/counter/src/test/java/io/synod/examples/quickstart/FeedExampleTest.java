package io.synod.examples.quickstart;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.PublishingMachine;
import io.synod.test.TestPorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class FeedExampleTest {
  private static final String NODE = TestPorts.endpoint();

  @Test
  @Timeout(120)
  void shouldPrintEventsFromASubscriberAndFromATailer(@TempDir final Path directory)
      throws Exception {
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + NODE)
            .dataDirectory(directory)
            .bootstrap(true)
            .feedMaxBytes(64 << 20);
    try (SynodNode node = SynodNode.launch(context, new PublishingMachine());
        AsyncClient client =
            AsyncClient.launch(new ClientContext().clusterId(1).ingressEndpoints(NODE))) {
      assertEquals("", node.failure());
      for (int length = 1; length <= 3; length++) {
        client.call(new UnsafeBuffer(new byte[length]), 0, length, Duration.ofSeconds(30));
      }
      assertEquals(
          List.of("event 1 has 1 bytes", "event 2 has 2 bytes", "event 3 has 3 bytes"),
          printed("event 3 ", () -> FeedExample.main(new String[] {NODE})));
      final List<String> tailed =
          printed("3 at ", () -> TailExample.main(new String[] {directory + "/feed"}));
      assertEquals(3, tailed.size(), tailed::toString);
      assertTrue(tailed.get(2).matches("3 at [0-9]{19}: 3"), tailed::toString);
    }
  }

  /** Runs an example until it has printed the last line. */
  private static List<String> printed(final String last, final Runnable example)
      throws InterruptedException {
    final PrintStream before = System.out;
    final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    final Thread thread = new Thread(example);
    try {
      thread.start();
      await(
          () ->
              !thread.isAlive() || lines(printed).stream().anyMatch(line -> line.startsWith(last)));
    } finally {
      thread.interrupt();
      thread.join();
      System.setOut(before);
    }
    return lines(printed);
  }

  private static List<String> lines(final ByteArrayOutputStream printed) {
    return printed
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.matches("(event )?[0-9].*"))
        .toList();
  }
}
