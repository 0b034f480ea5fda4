package io.synod.aeron;

import io.aeron.cluster.client.EgressListener;
import io.synod.client.ClientContext;
import java.nio.file.Path;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/** The client of the migration guide. */
final class MigrationSample {
  private MigrationSample() {}

  static void send(EgressListener egressListener, DirectBuffer message, IdleStrategy idleStrategy) {
    ClientContext context = ClientContext.load(Path.of("new/client-app"));
    try (SynodCluster cluster = SynodCluster.connect(context, egressListener)) {
      while (cluster.offer(message, 0, message.capacity()) < 0 && !cluster.isClosed()) {
        idleStrategy.idle(cluster.pollEgress());
      }
      cluster.pollEgress();
    }
  }
}
