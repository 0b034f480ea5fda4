package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.EventContext;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.ReplyEvictedException;
import io.synod.client.ReplyTooLongException;
import io.synod.client.SynodClient;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose reply caches are too small, and real clients that ask for evicted replies. */
@Timeout(120)
class ReplyEvictionTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int COMMANDS = 20;
  private static final int LENGTH = 1000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LENGTH]);

  @Test
  void shouldReportEvictedRepliesAndKeepReplicasWithDifferentLimitsEqual() {
    try (TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .set("reply.cache.bytes", 4096L * context.nodeId())
                    .sessionTimeoutMs(120_000),
            "server",
            "server",
            "server")) {
      cluster.startAll(3);
      try (SynodClient former = SynodClient.connect(cluster.clientContext(1, 2, 3))) {
        cluster.await("a connection", () -> former.poll() >= 0 && former.isConnected());
        // All commands are sent before the first reply is read, so none is confirmed.
        for (int i = 0; i < COMMANDS; i++) {
          assertTrue(former.offer(command, 0, LENGTH) > 0);
        }
        former.poll();
        cluster.await("the replies", () -> former.poll() >= 0 && !former.hasInFlightCommands());

        resume(cluster, cluster.clientContext(1, 2, 3).resume(former.sessionToken()));
      }
      assertEquals(1, cluster.awaitHashes(1, 2, 3).stream().distinct().count());
      assertEquals(COMMANDS + 1, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldTellTheClientThatACommandWithATooLongReplyWasApplied() {
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server")) {
      cluster.start(1, true, new EchoMachine().replyLength(EventContext.MAX_MESSAGE_LENGTH + 1));
      final ClientContext context = cluster.clientContext(1);
      final CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> call(context));
      cluster.await("the blocking calls", calls::isDone);
      calls.join();
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
        final CompletableFuture<?> reply = client.send(command, 0, LENGTH, TIMEOUT);
        cluster.await("the outcome", reply::isDone);
        assertInstanceOf(
            ReplyTooLongException.class,
            assertThrows(CompletionException.class, reply::join).getCause());
      }
      assertEquals(3, cluster.machine(1).commands());
    }
  }

  private void call(final ClientContext context) {
    try (SynodClient client = SynodClient.connect(context)) {
      final String message =
          assertThrows(ReplyTooLongException.class, () -> client.call(command, 0, LENGTH, TIMEOUT))
              .getMessage();
      assertTrue(message.contains("sequence=1 limit=1048576"), message);
      assertThrows(ReplyTooLongException.class, () -> client.call(command, 0, 1, TIMEOUT));
    }
  }

  private void resume(final TestCluster cluster, final ClientContext context) {
    try (AsyncClient client = AsyncClient.launch(context.resumeFrom(1))) {
      final List<CompletableFuture<?>> replies = new ArrayList<>();
      for (int i = 0; i <= COMMANDS; i++) {
        replies.add(client.send(command, 0, LENGTH, TIMEOUT));
      }
      cluster.await("every outcome", () -> replies.stream().allMatch(CompletableFuture::isDone));

      final Throwable first = assertThrows(CompletionException.class, replies.get(0)::join);
      assertEquals(1, assertInstanceOf(ReplyEvictedException.class, first.getCause()).sequence());
      replies.get(COMMANDS - 1).join();
      replies.get(COMMANDS).join();
    }
  }
}
