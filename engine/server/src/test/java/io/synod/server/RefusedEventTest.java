package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A service may ignore the result of {@code publish}, so the node reports a refusal itself. */
class RefusedEventTest {
  private static final DirectBuffer TOO_LONG =
      new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH + 1]);

  private static final class Careless extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      context.publish(TOO_LONG, 0, TOO_LONG.capacity());
    }
  }

  @Test
  void shouldCountAndShowAnEventThatIsTooLong(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(directory, TestPorts.reserve(), context -> {}, "server")) {
      cluster.start(1, true, new Careless());
      final SynodClient client = cluster.connect(cluster.clientContext(1));
      cluster.await("an accepted offer", () -> client.offer(TOO_LONG, 0, 1) > 0);

      cluster.await("the refusal", () -> cluster.metric(1, Metric.EVENTS_REFUSED) == 1);
      assertTrue(cluster.node(1).warnings().toString().contains("refused to publish an event"));
    }
  }
}
