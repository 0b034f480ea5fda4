package io.synod.server.internal.storage.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.paxos.Configuration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRetentionTest {
  private static final long RETRY_NS = 1_000;
  private static final long START_NS = -1_000_000;

  private final SnapshotSettings settings =
      new SnapshotSettings(
          7, Configuration.servers(1, 2, 3), 1, 0, 0, 64, 16, RETRY_NS, 0, 0, "", false);
  private final List<Integer> asked = new ArrayList<>();
  private final LogRetention retention =
      new LogRetention(
          settings,
          new SilentSnapshotSender() {
            @Override
            public boolean retainLog(final int to, final long after, final boolean isCatchingUp) {
              return asked.add(to);
            }
          });

  @Test
  void shouldAskEveryPeerOncePerIntervalWhateverTheClocksOrigin() {
    retention.request(5, START_NS);
    retention.request(5, START_NS + RETRY_NS - 1);

    assertEquals(List.of(2, 3), asked);
  }

  @Test
  void shouldForgetARequestThatIsNotRepeated() {
    retention.onRequest(2, 5, START_NS);
    assertEquals(LogRetention.NONE, retention.neededAfter(6, START_NS));

    assertEquals(5, retention.neededAfter(5, START_NS));
    assertEquals(LogRetention.NONE, retention.neededAfter(5, START_NS + settings.expiryNs()));
  }
}
