package io.synod.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.client.AsyncClient;
import io.synod.client.CommandFailedException;
import io.synod.client.SynodClient;
import io.synod.test.StatelessMachine;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how the blocking and the asynchronous calls report a real node's failed commands. */
@Timeout(120)
class FaultyServiceClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[1]);

  @Test
  @Tag("thorough")
  void shouldFailOnlyTheCallWhoseCommandThrew() {
    try (LocalCluster cluster = LocalCluster.start(1, FirstByteEcho::new);
        AsyncClient async = AsyncClient.launch(cluster.clientContext());
        SynodClient polled = SynodClient.connect(cluster.clientContext())) {
      assertFails(1, () -> async.call(command, 0, 0, TIMEOUT));
      assertEquals(1, async.call(command, 0, 1, TIMEOUT).capacity());

      assertFails(1, () -> polled.call(command, 0, 0, TIMEOUT));
      assertEquals(2, polled.offer(command, 0, 0));
      assertEquals(1, polled.call(command, 0, 1, TIMEOUT).capacity());
      assertFails(2, polled::poll);
    }
  }

  /** On an ordinary stack, the outcome would depend on what each JVM has compiled so far. */
  @Test
  void shouldGiveARecursionOverTheLongestCommandEnoughStack() {
    final UnsafeBuffer longest = new UnsafeBuffer(new byte[64 << 10]);
    try (LocalCluster cluster = LocalCluster.start(1, FirstByteEcho::new);
        AsyncClient client = AsyncClient.launch(cluster.clientContext())) {
      assertEquals(1, client.call(longest, 0, longest.capacity(), TIMEOUT).capacity());
    }
  }

  private static void assertFails(final long sequence, final Runnable call) {
    assertEquals(sequence, assertThrows(CommandFailedException.class, call::run).sequence());
  }

  private static final class FirstByteEcho extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      assertTrue(buffer.getStringWithoutLengthAscii(offset, length).matches("(\\w|\\W)+"));
      context.reply(buffer, offset, 1);
    }
  }
}
