package io.synod.examples.exchange.guide;

import io.synod.client.ClientContext;
import io.synod.client.SessionEndedException;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.client.ExchangeListener;
import io.synod.examples.exchange.client.ReportPosition;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Trades on independent clusters from one thread. No call waits for a cluster. */
public final class ShardedClient implements AutoCloseable {
  private final Map<String, Shard> shardsBySymbol;
  private final List<Shard> shards;

  /** Every client of the venue must have the same map. */
  public ShardedClient(Map<String, Shard> shardsBySymbol) {
    this.shardsBySymbol = Map.copyOf(shardsBySymbol);
    shards = shardsBySymbol.values().stream().distinct().toList();
  }

  /** Returns a negative code if the symbol's cluster cannot take the command now. */
  public long offer(String symbol, ExchangeCommands command) {
    Shard shard = shardsBySymbol.get(symbol);
    if (shard == null) {
      throw new IllegalArgumentException(symbol + " has no cluster: add it to the map");
    }
    try {
      return shard.client.offer(command);
    } catch (SessionEndedException e) {
      return SynodClient.NOT_CONNECTED;
    }
  }

  /** Polls every cluster's client, and replaces a session that has ended. */
  public int poll() {
    int work = 0;
    for (Shard shard : shards) {
      try {
        work += shard.client.poll();
      } catch (SessionEndedException e) {
        shard.client.close();
        shard.connect(shard.client.position());
      }
    }
    return work;
  }

  @Override
  public void close() {
    shards.forEach(shard -> shard.client.close());
  }

  /** The session with one cluster, which has its own sequence of reports. */
  public static final class Shard {
    private final Supplier<ClientContext> cluster;
    private final ExchangeListener listener;
    private ExchangeClient client;

    /** The supplier returns a new context with the account's certificate for this cluster. */
    public Shard(Supplier<ClientContext> cluster, ExchangeListener listener) {
      this.cluster = cluster;
      this.listener = listener;
      connect(ReportPosition.OLDEST);
    }

    private void connect(ReportPosition after) {
      client = ExchangeClient.connect(cluster.get(), after, listener);
    }
  }
}
