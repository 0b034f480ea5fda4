package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a process which resumes a dead process's session is never misled into sending a
 * command twice.
 */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class FormerRepliesTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int SHORT = 8;
  private static final int LONG = 1000;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[LONG]);
  private final List<Long> replies = new ArrayList<>();

  private TestCluster cluster;
  private SynodClient former;

  @BeforeEach
  void start(@TempDir final Path directory) {
    cluster = new TestCluster(directory, BASE_PORT, context -> {}, "server");
    cluster.startAll(1);
    former = SynodClient.connect(context());
    awaitConnected(former);
  }

  @AfterEach
  void stop() {
    former.close();
    cluster.close();
  }

  @Test
  void shouldCallNoCommandUnsentWhenTheSessionHasEndedBeforeItIsResumed() {
    commit(former, SHORT, SHORT, SHORT);
    final ClientContext context = resumedFrom(2);
    former.close();
    cluster.await("the session's end", () -> cluster.metric(1, Metric.SESSIONS) == 0);

    try (SynodClient next = SynodClient.connect(context)) {
      final SessionEndedException end =
          assertThrows(SessionEndedException.class, () -> awaitConnected(next));

      assertEquals(2, end.firstUnknown());
      assertEquals(Long.MAX_VALUE, end.firstUnsent());
      assertTrue(end.getMessage().contains("the previous client"), end::getMessage);
    }
  }

  @Test
  void shouldTellHowFarTheSessionIsWhenItIsResumedFromBeyond() {
    commit(former, SHORT, SHORT, SHORT);

    try (SynodClient next = SynodClient.connect(resumedFrom(9))) {
      final SessionEndedException end =
          assertThrows(SessionEndedException.class, () -> awaitConnected(next));

      assertEquals(1, end.firstUnknown());
      assertEquals(4, end.firstUnsent());
    }
  }

  @Test
  void shouldKeepTheSessionForAnotherTryWhenAReplayStops() {
    commit(former, SHORT, LONG, SHORT);
    try (AsyncClient bounded = AsyncClient.launch(resumedFrom(1).maxCommandLength(LONG / 2))) {
      cluster.await("a reply", bounded.send(command, 0, SHORT, TIMEOUT)::isDone);
      final CompletableFuture<?> tooLong = bounded.send(command, 0, LONG, TIMEOUT);
      cluster.await("the refusal", tooLong::isCompletedExceptionally);
    }
    replies.clear();

    try (SynodClient next = SynodClient.connect(resumedFrom(2))) {
      awaitConnected(next);
      commit(next, LONG, SHORT);
    }

    assertEquals(List.of(2L, 3L), replies);
    assertEquals(3, cluster.machine(1).commands());
  }

  @Test
  void shouldContinueAfterATooLongCommandIfThereIsNothingToReplay() {
    try (SynodClient next = SynodClient.connect(resumedFrom(1).maxCommandLength(LONG / 2))) {
      assertThrows(IllegalStateException.class, () -> next.offer(command, 0, LONG));
      awaitConnected(next);

      assertEquals(1, next.offer(command, 0, SHORT));
    }
  }

  /**
   * A client that persists its last received sequence number would never ask for a reply that was
   * skipped.
   */
  @Test
  void shouldDeliverRepliesInOrderIfTheConnectionBreaksWithinOne() throws IOException {
    try (TcpProxy proxy = new TcpProxy(cluster.endpoint(2), cluster.endpoint(1));
        SynodClient client = SynodClient.connect(context().ingressEndpoints(cluster.endpoint(2)))) {
      awaitConnected(client);
      proxy.cutAfter(LONG + LONG / 2);

      commit(client, LONG, LONG, LONG);

      assertTrue(client.connectionCount() > 1);
    }
    assertEquals(List.of(1L, 2L, 3L), replies);
    assertEquals(3, cluster.machine(1).commands());
  }

  private ClientContext context() {
    return cluster
        .clientContext(1)
        .replyListener((sequence, instance, buffer, offset, length) -> replies.add(sequence));
  }

  private ClientContext resumedFrom(final long sequence) {
    return context().resume(former.sessionToken()).resumeFrom(sequence);
  }

  private void awaitConnected(final SynodClient client) {
    cluster.await("a leader", () -> client.poll() >= 0 && client.isConnected());
  }

  private void commit(final SynodClient client, final int... lengths) {
    for (final int length : lengths) {
      assertTrue(client.offer(command, 0, length) > 0);
    }
    cluster.await("replies", () -> client.poll() >= 0 && !client.hasInFlightCommands());
  }
}
