package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.Await;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code detach()} shuts a client down and leaves its session to the next client. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class DetachTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
  private final List<String> replies = new ArrayList<>();
  private TestCluster cluster;

  @BeforeEach
  void startCluster(@TempDir final Path directory) {
    cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
    cluster.awaitLeader();
  }

  @AfterEach
  void stopCluster() {
    cluster.close();
  }

  @Test
  void shouldLetTheNextClientRecoverSentAndUnsentCommands() {
    final String token;
    try (SynodClient first = SynodClient.connect(context())) {
      offer(first, 10);
      await(first, "the first reply", () -> !first.hasInFlightCommands());
      offer(first, 20);
      first.poll();
      cluster.await("the second command", () -> cluster.machine(1).commands() == 2);
      assertEquals(3, first.offer(command, 0, 8));

      token = first.detach();
      assertEquals(token, first.detach());
      assertFalse(first.isConnected());
      assertThrows(IllegalStateException.class, first::poll);
    }

    try (SynodClient next = SynodClient.connect(context().resume(token).resumeFrom(2))) {
      offer(next, 20);
      offer(next, 30);
      await(next, "the replies", () -> !next.hasInFlightCommands());
    }
    assertEquals(List.of("1=10", "2=20", "3=30"), replies);
    assertEquals(3, cluster.machine(1).commands());
  }

  @Test
  void shouldDetachFromAListenerAndBeforeTheResumedSessionIsConnected() {
    final AtomicReference<SynodClient> self = new AtomicReference<>();
    final AtomicReference<String> token = new AtomicReference<>();
    final ClientContext detaching =
        context()
            .replyListener(
                (sequence, instance, buffer, offset, length) -> token.set(self.get().detach()));
    try (SynodClient first = SynodClient.connect(detaching)) {
      self.set(first);
      offer(first, 10);
      await(first, "the reply", () -> token.get() != null);
    }

    final String passedOn = SynodClient.connect(context().resume(token.get())).detach();
    try (SynodClient last = SynodClient.connect(context().resume(passedOn))) {
      await(last, "the session", last::isConnected);
      assertEquals(2, last.nextSequence());
    }
  }

  @Test
  void shouldHaveNoSessionToKeepBeforeConnectingOrAfterClosing() {
    final String none = SynodClient.connect(context()).detach();
    assertEquals("", none);

    final SynodClient closed = SynodClient.connect(context().resume(none));
    await(closed, "a new session", closed::isConnected);
    closed.close();
    assertThrows(IllegalStateException.class, closed::detach);
    cluster.await("the end of the session", () -> cluster.metric(1, Metric.SESSIONS) == 0);

    try (SynodClient next = SynodClient.connect(context().resume(closed.sessionToken()))) {
      assertThrows(SessionEndedException.class, () -> await(next, "a rejection", () -> false));
    }
  }

  @Test
  void shouldFailPendingFuturesAndLetTheNextAsyncClientRecoverThem() {
    final String token;
    try (AsyncClient first = AsyncClient.launch(context())) {
      assertEquals(10, join(send(first, 10)).getLong(0));
      // The node runs only inside cluster.await, so this command gets no reply.
      final CompletableFuture<DirectBuffer> pending = send(first, 20);
      Await.await(() -> first.nextSequence() >= 3 || pending.isDone());

      token = first.detach();
      assertTrue(pending.isDone());
      assertInstanceOf(OutcomeUnknownException.class, failure(pending));
      assertInstanceOf(NotSentException.class, failure(send(first, 30)));
      assertEquals(token, first.detach());
    }

    final AsyncClient next = AsyncClient.launch(context().resume(token).resumeFrom(2));
    try (next) {
      assertEquals(20, join(send(next, 20)).getLong(0));
    }
    assertEquals(2, cluster.machine(1).commands());
    assertThrows(IllegalStateException.class, next::detach);
  }

  @Test
  void shouldDetachOnTheAsyncClientsOwnThread() {
    final String token;
    try (AsyncClient first = AsyncClient.launch(context())) {
      token = join(send(first, 10).thenApply(reply -> first.detach()));
    }

    try (AsyncClient next = AsyncClient.launch(context().resume(token))) {
      cluster.await("the session", next::isConnected);
      assertEquals(2, next.nextSequence());
    }
  }

  private ClientContext context() {
    return cluster
        .clientContext(1)
        // The node is silent between two waits, and a client that has disconnected sends nothing.
        .leaderTimeoutMs(TIMEOUT.toMillis())
        .replyListener(
            (sequence, instance, buffer, offset, length) ->
                replies.add(sequence + "=" + buffer.getLong(offset)));
  }

  private void offer(final SynodClient client, final long value) {
    command.putLong(0, value);
    await(client, "the offer", () -> client.offer(command, 0, 8) > 0);
  }

  private CompletableFuture<DirectBuffer> send(final AsyncClient client, final long value) {
    command.putLong(0, value);
    return client.send(command, 0, 8, TIMEOUT);
  }

  private <T> T join(final CompletableFuture<T> future) {
    cluster.await("the future", future::isDone);
    return future.join();
  }

  private static Throwable failure(final CompletableFuture<?> future) {
    return assertThrows(CompletionException.class, future::join).getCause();
  }

  private void await(final SynodClient client, final String what, final BooleanSupplier condition) {
    cluster.await(what, () -> client.poll() >= 0 && condition.getAsBoolean());
  }
}
