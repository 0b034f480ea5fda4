package io.synod.acceptance.chaos;

import io.synod.client.SynodClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the leader's narrow link full with long commands, and times the other clients meanwhile.
 */
record FullLink(Testbed testbed, Monitor monitor, ClientHistories clients) {
  private static final int FILLER_LENGTH = 16 * 1024;

  /** Fills the link for a time, and returns the longest wait of each other client for an answer. */
  Map<Integer, Duration> run(final Duration duration) throws IOException, InterruptedException {
    final UnsafeBuffer filler = new UnsafeBuffer(new byte[FILLER_LENGTH]);
    filler.putByte(0, (byte) Payload.FILLER);
    final Map<Integer, Duration> waits = new HashMap<>();
    try (SynodClient client = SynodClient.connect(testbed.adapterContext())) {
      monitor.require(
          () -> connect(client) ? "" : "the client that fills the link is not connected");
      final long startNs = System.nanoTime();
      while (System.nanoTime() - startNs < duration.toNanos()) {
        while (client.offer(filler, 0, FILLER_LENGTH) > 0) {}
        client.poll();
        clients.poll();
        for (final int id : Schedule.CLIENTS) {
          waits.merge(id, clients.unservedFor(id), (a, b) -> a.compareTo(b) > 0 ? a : b);
        }
        TimeUnit.MILLISECONDS.sleep(2);
      }
    }
    return waits;
  }

  /** A handshake needs many polls, and the monitor pauses between its own. */
  private static boolean connect(final SynodClient client) throws InterruptedException {
    for (int i = 0; i < 1_000 && !client.isConnected(); i++) {
      client.poll();
      TimeUnit.MILLISECONDS.sleep(1);
    }
    return client.isConnected();
  }
}
