package io.synod.verification.chaos;

import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Clients that only keep their sessions alive. The servers watch their connections through a
 * selector. A session that ends fails the round.
 */
final class IdleClients implements AutoCloseable {
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(8);
  private static final int MAX_COMMAND_LENGTH = 64;

  private final List<SynodClient> clients;
  private long polledNs = System.nanoTime();

  IdleClients(final int count, final Supplier<ClientContext> contexts) {
    clients =
        Stream.generate(contexts)
            .limit(count)
            .map(context -> SynodClient.connect(context.maxCommandLength(MAX_COMMAND_LENGTH)))
            .toList();
  }

  /** Polls the clients if that is due. */
  void poll() {
    final long nowNs = System.nanoTime();
    if (nowNs - polledNs >= POLL_INTERVAL_NS) {
      polledNs = nowNs;
      clients.forEach(SynodClient::poll);
    }
  }

  @Override
  public void close() {
    CloseHelper.closeAll(clients);
  }
}
