package io.synod.bench.compare;

import io.synod.bench.process.LoopbackCluster;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import java.nio.file.Path;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** The least that a program can do to read the event feed. */
public final class BareSubscriber {
  private BareSubscriber() {}

  /** Takes a directory with a certificate, the nodes' addresses, and the last event to read. */
  public static void main(final String[] arguments) {
    final ClientContext cluster =
        new ClientContext()
            .clusterId(LoopbackCluster.CLUSTER_ID)
            .tls(Path.of(arguments[0]))
            .ingressEndpoints(arguments[1].split(",", -1));
    final long last = Long.parseLong(arguments[2]);
    final IdleStrategy idle = new BackoffIdleStrategy();
    try (FeedSubscriber feed =
        FeedSubscriber.connect(cluster, 1, (number, timeNs, buffer, offset, length) -> {})) {
      while (feed.nextEventNumber() <= last) {
        idle.idle(feed.poll());
      }
    }
  }
}
