package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.ReadConsistency;
import io.synod.api.StateMachine;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.QueryResult;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.SessionEndedException;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.Await;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link AsyncClient} against real nodes, above all the outcomes that it reports to its
 * callers.
 */
@Timeout(120)
class AsyncClientTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final int THREADS = 4;
  private static final int COMMANDS = 500;
  private static final int WINDOW = 100;
  private static final int LONG_COMMAND = 16 * 1024;
  private static final int MANY = 1000;

  @TempDir private Path directory;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);

  @Test
  void shouldGiveEachThreadItsRepliesInTheOrderOfItsCommands() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      final List<CompletableFuture<List<Long>>> threads = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        final long first = (long) i * COMMANDS;
        threads.add(CompletableFuture.supplyAsync(() -> send(client, first), this::inNewThread));
      }

      final CompletableFuture<Void> all =
          CompletableFuture.allOf(threads.toArray(new CompletableFuture<?>[0]));
      cluster.await("all replies", all::isDone);

      for (int i = 0; i < THREADS; i++) {
        final long first = (long) i * COMMANDS;
        assertEquals(
            LongStream.range(first, first + COMMANDS).boxed().toList(), threads.get(i).join());
      }
      assertEquals(THREADS * COMMANDS, cluster.machine(1).commands());
    }
  }

  /** The first stage closes the port, which the client can only notice in a poll. */
  @Test
  @Tag("thorough")
  void shouldKeepPollingBetweenTheSlowStagesOfManyTimeouts() throws IOException {
    try (ServerSocket silent = new ServerSocket(0);
        AsyncClient client =
            AsyncClient.launch(
                new ClientContext()
                    .clusterId(1)
                    .leaderTimeoutMs(600_000)
                    .ingressEndpoints("127.0.0.1:" + silent.getLocalPort()))) {
      final String problem = client.connectionProblem();
      final List<CompletableFuture<String>> stages = new ArrayList<>();
      final Runnable sendAll =
          () -> {
            for (int i = 0; i < 10; i++) {
              stages.add(
                  client
                      .send(command, 0, 8, Duration.ofNanos(1))
                      .handle(
                          (reply, failure) -> {
                            CloseHelper.quietClose(silent);
                            LockSupport.parkNanos(2 * SHORT.toNanos());
                            return client.connectionProblem();
                          }));
            }
          };
      // Requests from the client's own thread time out in the same duty cycle.
      client
          .send(command, 0, 8, Duration.ofSeconds(1))
          .exceptionally(e -> null)
          .thenRun(sendAll)
          .join();
      assertNotEquals(problem, stages.get(9).join());
    }
  }

  @Test
  void shouldWaitForAReplyAndAnAnswerWhenItIsCalled() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      command.putLong(0, 42);
      final CompletableFuture<Long> caller =
          CompletableFuture.supplyAsync(
              () ->
                  client.call(command, 0, 8, TIMEOUT).getLong(0)
                      + client
                          .query(command, 0, 0, ReadConsistency.LINEARIZABLE, TIMEOUT)
                          .buffer()
                          .getLong(0),
              this::inNewThread);
      cluster.await("both", caller::isDone);
      assertEquals(42 + 1, caller.join());

      final CompletableFuture<DirectBuffer> ofItsOwnThread =
          client
              .send(command, 0, 8, TIMEOUT)
              .thenApply(reply -> client.call(command, 0, 8, TIMEOUT));
      cluster.await("a refusal", ofItsOwnThread::isDone);
      assertInstanceOf(IllegalStateException.class, failure(ofItsOwnThread));

      final UnsafeBuffer wrong = new UnsafeBuffer("fail".getBytes(StandardCharsets.US_ASCII));
      final CompletableFuture<QueryResult> refused =
          client.queryAsync(wrong, 0, wrong.capacity(), ReadConsistency.LINEARIZABLE, TIMEOUT);
      cluster.await("the machine's refusal", refused::isDone);
      assertInstanceOf(RejectedException.class, failure(refused));
    }
  }

  @Test
  void shouldTellTheNextProcessWhichCommandsWereApplied() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final String token;
      try (AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
        assertThrows(IllegalStateException.class, client::nextSequence);
        final CompletableFuture<DirectBuffer> sent = client.send(command, 0, 8, TIMEOUT);
        cluster.await("a reply", sent::isDone);
        cluster.await("its number", () -> client.nextSequence() == 2);
        assertEquals("", client.connectionProblem());
        token = client.sessionToken();
        try (AsyncClient next = AsyncClient.launch(cluster.clientContext(1).resume(token))) {
          cluster.await("the session", next::isConnected);
          assertEquals(2, next.nextSequence());
        }
      }
      // Closing a client ends its session.
      try (AsyncClient late = AsyncClient.launch(cluster.clientContext(1).resume(token))) {
        cluster.await("a refusal", late::isPermanentlyRejected);
        assertTrue(
            late.connectionProblem().contains("session was closed"), late::connectionProblem);
      }
    }
  }

  @Test
  void shouldKnowItsSessionAsSoonAsItIsConnected() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final AtomicReference<AsyncClient> self = new AtomicReference<>();
      final CompletableFuture<String> told = new CompletableFuture<>();
      final ConnectionListener listener =
          new HeldBack(new CountDownLatch(0)) {
            @Override
            public void onConnected(final int leaderId, final long ballot) {
              told.complete(self.get().sessionToken() + self.get().nextSequence());
            }
          };
      try (AsyncClient client =
          AsyncClient.launch(cluster.clientContext(1).connectionListener(listener))) {
        self.set(client);
        assertFalse(client.awaitConnected(SHORT));
        final CompletableFuture<Boolean> waiting =
            CompletableFuture.supplyAsync(() -> client.awaitConnected(TIMEOUT), this::inNewThread);
        cluster.await("the session", waiting::isDone);
        assertTrue(waiting.join());
        assertEquals(client.sessionToken() + 1, told.join());
      }
    }
  }

  @Test
  void shouldReportAnUnknownOutcomeIfThePreviousProcessMayHaveSentTheCommand() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      cluster.await("the session", client::isConnected);
      final ClientContext wrong =
          cluster.clientContext(1).resume(client.sessionToken() + "\n").resumeFrom(9);
      try (AsyncClient again = AsyncClient.launch(wrong)) {
        final CompletableFuture<DirectBuffer> sent = again.send(command, 0, 8, TIMEOUT);
        cluster.await("the end", sent::isDone);
        final Throwable failure = failure(sent);
        assertInstanceOf(OutcomeUnknownException.class, failure);
        assertInstanceOf(SessionEndedException.class, failure.getCause());
      }
    }
  }

  /**
   * Otherwise the second command would take the first one's sequence number, get its reply, and
   * never be applied.
   */
  @Test
  void shouldEndWhenACommandThatIsOfferedAgainCannotBeSentInTime() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      final CompletableFuture<DirectBuffer> applied = client.send(command, 0, 8, TIMEOUT);
      cluster.await("a reply", applied::isDone);
      final ClientContext context =
          cluster.clientContext(1).resume(client.sessionToken()).resumeFrom(1);
      try (AsyncClient again = AsyncClient.launch(context)) {
        // The node's duty cycle is not running.
        final CompletableFuture<DirectBuffer> first = again.send(command, 0, 8, SHORT);
        assertInstanceOf(OutcomeUnknownException.class, failure(first));
        final CompletableFuture<DirectBuffer> second = again.send(command, 0, 8, TIMEOUT);
        cluster.await("an answer", second::isDone);
        assertInstanceOf(OutcomeUnknownException.class, failure(second));
      }
    }
  }

  @Test
  void shouldNotWaitForTheDeadlineWhenTheSettingsAreWrong() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1).clusterId(99))) {
      final CompletableFuture<DirectBuffer> sent =
          client.send(command, 0, 8, Duration.ofDays(1_000_000));
      cluster.await("a refusal", sent::isDone);
      assertInstanceOf(NotSentException.class, failure(sent));
      for (final Duration none : List.of(Duration.ZERO, Duration.ofMillis(-5))) {
        assertThrows(
            IllegalArgumentException.class, () -> client.send(command, 0, 8, none), "timeout");
      }
    }
  }

  @Test
  void shouldReportTheKnownOutcomeAfterATimeout() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final List<Long> late = new CopyOnWriteArrayList<>();
      try (AsyncClient client =
          AsyncClient.launch(
              cluster
                  .clientContext(1)
                  .maxInFlightCommands(1)
                  .replyListener(
                      (sequence, instance, buffer, offset, length) -> late.add(sequence)))) {
        // The node's duty cycle is not running, so there is no leader.
        assertInstanceOf(NotSentException.class, failure(client.send(command, 0, 8, SHORT)));
        final CompletableFuture<DirectBuffer> first = client.send(command, 0, 8, TIMEOUT);
        cluster.await("a reply", first::isDone);

        // The first command is sent, but the next one is not, because the window is full.
        final CompletableFuture<DirectBuffer> sent = client.send(command, 0, 8, SHORT);
        assertInstanceOf(OutcomeUnknownException.class, failure(sent));
        assertInstanceOf(NotSentException.class, failure(client.send(command, 0, 8, SHORT)));
        assertInstanceOf(
            QueryTimeoutException.class,
            failure(client.queryAsync(command, 0, 0, ReadConsistency.LINEARIZABLE, SHORT)));

        cluster.await("the late reply", () -> !late.isEmpty());
        assertEquals(List.of(2L), late);
        assertEquals(2, cluster.machine(1).commands());
      }
    }
  }

  @Test
  void shouldKeepADeadlineWhenOthersWaitForLonger() {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1).maxInFlightCommands(2))) {
      // The node's duty cycle is not running, so there is no leader.
      final CompletableFuture<DirectBuffer> patient = client.send(command, 0, 8, TIMEOUT);
      assertInstanceOf(NotSentException.class, failure(client.send(command, 0, 8, SHORT)));
      final CompletableFuture<DirectBuffer> second = client.send(command, 0, 8, TIMEOUT);

      assertInstanceOf(NotSentException.class, failure(client.send(command, 0, 8, SHORT)));

      cluster.await("the replies", () -> patient.isDone() && second.isDone());
      assertEquals(2, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldAnswerEveryRequestWhenTheClientOrItsSessionEnds() {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, context -> context.sessionTimeoutMs(300), "server")) {
      cluster.startAll(1);
      final CountDownLatch stop = new CountDownLatch(1);
      final AsyncClient client = AsyncClient.launch(cluster.clientContext(1));
      final CompletableFuture<DirectBuffer> first = client.send(command, 0, 8, TIMEOUT);
      cluster.await("a reply", first::isDone);
      final CompletableFuture<Void> blocked =
          client.send(command, 0, 8, TIMEOUT).thenAccept(reply -> awaitQuietly(stop));
      cluster.await(
          "the session of the client whose thread is held up to expire",
          () -> cluster.metric(1, Metric.SESSIONS_EXPIRED) == 1);
      final CompletableFuture<DirectBuffer> tooLate = client.send(command, 0, 8, TIMEOUT);
      stop.countDown();

      cluster.await("the end", () -> tooLate.isDone() && blocked.isDone());
      final Throwable failure = failure(tooLate);
      assertTrue(
          failure instanceof OutcomeUnknownException || failure instanceof NotSentException,
          failure::toString);
      assertInstanceOf(SessionEndedException.class, failure.getCause());
      final Throwable next = failure(client.send(command, 0, 8, TIMEOUT));
      assertInstanceOf(NotSentException.class, next);
      assertInstanceOf(SessionEndedException.class, next.getCause());
      client.close();
      assertInstanceOf(NotSentException.class, failure(client.send(command, 0, 8, TIMEOUT)));
      assertEquals(2, cluster.machine(1).commands());
    }
  }

  @Test
  @Tag("slow")
  void shouldSendAnUnsentCommandInANewSessionAfterAPause() {
    final List<SessionEndedException> ends = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = shortSessions();
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1).renewSession(ends::add))) {
      final CountDownLatch stop = new CountDownLatch(1);
      final CompletableFuture<Void> blocked =
          client.send(command, 0, 8, TIMEOUT).thenAccept(reply -> awaitQuietly(stop));
      cluster.await("the expiry", () -> cluster.metric(1, Metric.SESSIONS_EXPIRED) == 1);
      final CompletableFuture<DirectBuffer> later = client.send(command, 0, 8, TIMEOUT);
      stop.countDown();

      cluster.awaitResult("a reply in a new session", later);
      blocked.join();
      assertEquals(1, ends.size());
      assertEquals(2, cluster.machine(1).commands());
    }
  }

  @Test
  @Tag("slow")
  void shouldNeitherResendNorOvertakeAnUnknownCommandInANewSession() {
    final List<Long> applied = new CopyOnWriteArrayList<>();
    final StateMachine closing =
        new StatelessMachine() {
          @Override
          public void onCommand(
              final CommandContext context,
              final DirectBuffer buffer,
              final int at,
              final int length) {
            applied.add(buffer.getLong(at));
            if (buffer.getLong(at) == 1) {
              context.closeSession(context.sessionId());
            }
          }
        };
    final CompletableFuture<SessionEndedException> end = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(directory, BASE_PORT, "server")) {
      cluster.start(1, true, closing);
      final ClientContext context = cluster.clientContext(1).leaderTimeoutMs(60_000);
      try (AsyncClient client =
          AsyncClient.launch(context.maxInFlightCommands(2).renewSession(end::complete))) {
        cluster.await("the session", client::isConnected);
        final List<CompletableFuture<DirectBuffer>> sent = new ArrayList<>();
        for (int i = 1; i <= 4; i++) {
          command.putLong(0, i);
          sent.add(client.send(command, 0, 8, TIMEOUT));
          final long next = Math.min(i + 1, 3);
          Await.await("the window", () -> client.nextSequence() == next);
        }
        cluster.awaitResult("the renewal", end);
        assertInstanceOf(OutcomeUnknownException.class, failure(sent.get(1)));
        assertInstanceOf(NotSentException.class, failure(sent.get(3)));
        assertEquals(end.join(), failure(sent.get(3)).getCause());

        command.putLong(0, 5);
        cluster.awaitResult("a reply in a new session", client.send(command, 0, 8, TIMEOUT));
        assertEquals(List.of(1L, 5L), applied);
      }
    }
  }

  @Test
  @Tag("slow")
  void shouldNotRenewASessionThatAnotherClientHasResumedOrThatItCannotResume() {
    final List<SessionEndedException> ends = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1);
        AsyncClient first = AsyncClient.launch(cluster.clientContext(1).renewSession(ends::add))) {
      cluster.await("the session", first::isConnected);
      final ClientContext resuming =
          cluster.clientContext(1).resume(first.sessionToken()).renewSession(ends::add);
      try (AsyncClient second = AsyncClient.launch(resuming)) {
        cluster.await("the takeover", () -> second.isConnected() && first.isPermanentlyRejected());
      }
      cluster.await("the end", () -> cluster.metric(1, Metric.SESSIONS) == 0);
      try (AsyncClient replaying = AsyncClient.launch(resuming.resumeFrom(1))) {
        cluster.await("the refusal", replaying::isPermanentlyRejected);
      }
      assertEquals(List.of(), ends);
    }
  }

  private TestCluster shortSessions() {
    final TestCluster cluster =
        new TestCluster(directory, BASE_PORT, context -> context.sessionTimeoutMs(2_000), "server");
    cluster.startAll(1);
    return cluster;
  }

  @Test
  void shouldSayWhichCommandsWereNotSentWhenItIsClosed() throws InterruptedException {
    try (TestCluster cluster = TestCluster.ofServers(directory, BASE_PORT, 1)) {
      final List<CompletableFuture<DirectBuffer>> sent = new ArrayList<>();
      final CountDownLatch heldBack = new CountDownLatch(1);
      final ConnectionListener listener = new HeldBack(heldBack);
      final AsyncClient client =
          AsyncClient.launch(
              cluster
                  .clientContext(1)
                  .maxInFlightBytes(32 << 20)
                  .leaderTimeoutMs(TIMEOUT.toMillis())
                  .connectionListener(listener));
      try (client) {
        final CompletableFuture<DirectBuffer> first = client.send(command, 0, 8, TIMEOUT);
        cluster.await("a reply", first::isDone);
        // The node's duty cycle is not running, so the client can send only until the buffers are
        // full.
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LONG_COMMAND]);
        for (int i = 0; i < MANY; i++) {
          sent.add(client.send(bytes, 0, LONG_COMMAND, TIMEOUT));
        }
        // Only a refused offer is reported, and the client may have taken all commands at once.
        while (!heldBack.await(10, TimeUnit.MILLISECONDS)) {
          sent.add(client.send(bytes, 0, LONG_COMMAND, TIMEOUT));
        }
        // At first the client may still send everything. Each timeout takes at least one duty cycle
        // of its thread.
        for (int i = 0; i < 10; i++) {
          assertThrows(
              QueryTimeoutException.class,
              () -> client.query(command, 0, 8, ReadConsistency.STALE, Duration.ofMillis(10)));
        }
      }
      final long unknown =
          sent.stream().filter(each -> failure(each) instanceof OutcomeUnknownException).count();
      final long taken = client.nextSequence() - 2;
      assertTrue(0 < unknown && unknown < taken, "unknown=" + unknown + " taken=" + taken);
    }
  }

  private List<Long> send(final AsyncClient client, final long first) {
    final List<Long> replies = new ArrayList<>();
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8]);
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (int i = 0; i < COMMANDS; i++) {
      bytes.putLong(0, first + i);
      last = client.send(bytes, 0, 8, TIMEOUT).thenAccept(reply -> replies.add(reply.getLong(0)));
      if (i % WINDOW == 0) {
        last.join();
      }
    }
    last.join();
    return replies;
  }

  private static class HeldBack implements ConnectionListener {
    private final CountDownLatch latch;

    HeldBack(final CountDownLatch latch) {
      this.latch = latch;
    }

    @Override
    public void onConnected(final int leaderId, final long ballot) {}

    @Override
    public void onDisconnected(final String reason) {
      latch.countDown();
    }

    @Override
    public void onBackPressured(final long refusal) {
      latch.countDown();
    }
  }

  private void inNewThread(final Runnable task) {
    new Thread(task).start();
  }

  private static void awaitQuietly(final CountDownLatch latch) {
    try {
      latch.await();
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Throwable failure(final CompletableFuture<?> future) {
    return assertThrows(CompletionException.class, future::join).getCause();
  }
}
