package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.OutcomeUnknownException;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.SynodClient;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a rejection which no caller awaits is not attributed to another command or to an
 * earlier attempt.
 */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class LateRefusalTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int LENGTH = 512;
  private static final DirectBuffer ALLOWED = command(1);
  private static final DirectBuffer FORBIDDEN = command(0);

  @TempDir private Path directory;

  private int maxCommandLength = LENGTH;

  @Test
  void shouldGiveACallerItsOwnReplyWhenAnotherCommandIsRefusedMeanwhile() {
    try (TestCluster cluster = cluster();
        SynodClient client = SynodClient.connect(cluster.clientContext(1))) {
      cluster.await("a leader", () -> client.poll() >= 0 && client.isConnected());
      assertEquals(1, client.offer(FORBIDDEN, 0, LENGTH));

      final DirectBuffer reply =
          callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));

      assertEquals(1, reply.getLong(0));
      final String refusal = assertThrows(RejectedException.class, client::poll).getMessage();
      assertTrue(refusal.contains("sequence=1"), refusal);
      assertTrue(client.poll() >= 0);
    }
  }

  @Test
  void shouldServeOthersIfACommandIsRejectedAfterItsTimeout() {
    try (TestCluster cluster = cluster();
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));
      // The node's duty cycle does not run during the call.
      assertThrows(
          OutcomeUnknownException.class,
          () -> client.call(FORBIDDEN, 0, LENGTH, Duration.ofMillis(100)));

      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));
      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));

      assertEquals(3, cluster.machine(1).commands());
    }
  }

  @Test
  void shouldServeOthersIfAQueryIsRejectedAfterItsTimeout() {
    try (TestCluster cluster = cluster();
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));
      assertThrows(
          QueryTimeoutException.class,
          () -> client.query(FORBIDDEN, 0, LENGTH, ReadConsistency.STALE, Duration.ofMillis(100)));

      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));

      assertEquals(
          3,
          callWhileDriving(cluster, () -> client.call(command(3), 0, LENGTH, TIMEOUT)).getLong(0));
    }
  }

  /**
   * Otherwise the second command would take the first one's sequence number, get its reply, and
   * never be applied.
   */
  @Test
  void shouldEndWhenACommandThatIsOfferedAgainHasBecomeTooLong() {
    try (TestCluster cluster = cluster();
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));
      final ClientContext context = replayWithALowerBound(cluster, client);
      try (AsyncClient again = AsyncClient.launch(context)) {
        final CompletableFuture<DirectBuffer> first = again.send(ALLOWED, 0, LENGTH, TIMEOUT);
        final CompletableFuture<DirectBuffer> second = again.send(ALLOWED, 0, 8, TIMEOUT);
        cluster.await("both answers", () -> first.isDone() && second.isDone());

        for (final CompletableFuture<DirectBuffer> each : List.of(first, second)) {
          assertInstanceOf(
              OutcomeUnknownException.class,
              assertThrows(CompletionException.class, each::join).getCause());
        }
      }
    }
  }

  @Test
  void shouldPollForNoOtherCommandWhenOneThatIsOfferedAgainHasBecomeTooLong() {
    try (TestCluster cluster = cluster();
        AsyncClient client = AsyncClient.launch(cluster.clientContext(1))) {
      callWhileDriving(cluster, () -> client.call(ALLOWED, 0, LENGTH, TIMEOUT));
      final ClientContext context = replayWithALowerBound(cluster, client);
      try (SynodClient again = SynodClient.connect(context)) {
        assertThrows(IllegalStateException.class, () -> again.offer(ALLOWED, 0, LENGTH));
        assertThrows(IllegalStateException.class, () -> again.offer(ALLOWED, 0, 8));
      }
    }
  }

  @Test
  void shouldKeepTheAgreedLimitIfANodeRestartsWithALowerSetting() {
    try (TestCluster cluster = cluster()) {
      final List<Long> replied = new ArrayList<>();
      final SynodClient client =
          cluster.connect(
              cluster
                  .clientContext(1)
                  .replyListener(
                      (sequence, instance, buffer, offset, length) -> replied.add(sequence)));
      cluster.await("an accepted offer", () -> client.offer(ALLOWED, 0, LENGTH) > 0);
      client.poll();
      cluster.stop(1);
      maxCommandLength = LENGTH / 2;
      cluster.start(1, false, new EchoMachine());

      cluster.await("the reply", () -> !replied.isEmpty());

      assertEquals(List.of(1L), replied);
    }
  }

  private TestCluster cluster() {
    final TestCluster cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .maxCommandLength(maxCommandLength)
                    .authoriser(
                        (operation, principal, buffer, offset, length) ->
                            buffer.getLong(offset) == 0 ? "a zero" : null),
            "server");
    cluster.startAll(1);
    return cluster;
  }

  /** Makes a blocking call on another thread, while this thread runs the node. */
  private static DirectBuffer callWhileDriving(
      final TestCluster cluster, final Supplier<DirectBuffer> call) {
    final CompletableFuture<DirectBuffer> reply = CompletableFuture.supplyAsync(call);
    cluster.await("the reply", reply::isDone);
    return reply.join();
  }

  private static DirectBuffer command(final long first) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[LENGTH]);
    bytes.putLong(0, first);
    return bytes;
  }

  private static ClientContext replayWithALowerBound(
      final TestCluster cluster, final AsyncClient before) {
    return cluster
        .clientContext(1)
        .resume(before.sessionToken())
        .resumeFrom(1)
        .replyListener((sequence, instance, buffer, offset, length) -> {})
        .maxCommandLength(LENGTH / 2);
  }
}
