package io.synod.examples.quickstart;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Bids the prices that an external system reports, until its thread is interrupted. */
public final class HouseBidder implements Runnable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ClientContext cluster;
  private final LongSupplier externalPrice;

  public HouseBidder(ClientContext cluster, LongSupplier externalPrice) {
    this.cluster = cluster;
    this.externalPrice = externalPrice;
  }

  @Override
  public void run() {
    UnsafeBuffer bid = new UnsafeBuffer(new byte[Long.BYTES]);
    try (AsyncClient client = AsyncClient.launch(cluster)) {
      while (!Thread.currentThread().isInterrupted()) {
        bid.putLong(0, externalPrice.getAsLong()); // blocks until there is a new price
        try {
          client.call(bid, 0, Long.BYTES, TIMEOUT);
        } catch (NotSentException | OutcomeUnknownException e) {
          if (client.isPermanentlyRejected()) {
            throw e; // the session has ended; otherwise the next price replaces this one
          }
        }
      }
    }
  }
}
