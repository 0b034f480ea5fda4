package io.synod.aeron;

import io.aeron.cluster.client.EgressListener;
import io.synod.client.ClientContext;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/** The client of the migration guide. */
final class MigrationSample {
  private MigrationSample() {}

  static void send(EgressListener egressListener, DirectBuffer message, IdleStrategy idleStrategy) {
    ClientContext context = new ClientContext().clusterId(1).ingressEndpoints("127.0.0.1:20000");
    try (SynodCluster cluster = SynodCluster.connect(context, egressListener)) {
      while (cluster.offer(message, 0, message.capacity()) < 0 && !cluster.isClosed()) {
        idleStrategy.idle(cluster.pollEgress());
      }
      cluster.pollEgress();
    }
  }
}
