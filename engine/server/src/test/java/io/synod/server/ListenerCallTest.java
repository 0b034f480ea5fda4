package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which methods of a client its own listener may call. */
@Timeout(120)
class ListenerCallTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<Long> replies = new ArrayList<>();
  private SynodClient client;

  @AfterEach
  void close() {
    CloseHelper.close(client);
  }

  /**
   * A nested poll would read the current messages again, and could return another command's reply.
   */
  @Test
  void shouldRefuseToWaitForAReplyWhenAListenerCalls() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      client =
          SynodClient.connect(
              cluster
                  .clientContext(1)
                  .replyListener(
                      (sequence, instance, buffer, offset, length) -> {
                        replies.add(sequence);
                        if (sequence == 1) {
                          client.call(command, 0, 8, Duration.ofMillis(100));
                        }
                      }));
      cluster.await("a leader", () -> client.poll() >= 0 && client.isConnected());
      assertEquals(1, client.offer(command, 0, 8));
      assertEquals(2, client.offer(command, 0, 8));

      final IllegalStateException refusal =
          assertThrows(
              IllegalStateException.class,
              () -> cluster.await("a refusal", () -> client.poll() < 0));

      assertTrue(refusal.getMessage().contains("listener"), refusal::getMessage);
      cluster.await("the replies", () -> client.poll() >= 0 && !client.hasInFlightCommands());
      assertEquals(List.of(1L, 2L), replies);
      assertEquals(3, client.nextSequence());
    }
  }
}
