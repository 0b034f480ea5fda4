package io.synod.examples.quickstart;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import io.synod.server.common.BackgroundAgent;
import io.synod.server.common.NodeRole;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;

/** Bids the price that an external system reports. Only the leader's agent bids. */
public final class HouseBidder implements BackgroundAgent {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final LongSupplier externalPrice; // calls the external system, and may block
  private final UnsafeBuffer bid = new UnsafeBuffer(new byte[Long.BYTES]);
  private AsyncClient client;
  private boolean isLeader;

  public HouseBidder(LongSupplier externalPrice) {
    this.externalPrice = externalPrice;
  }

  @Override
  public void onStart(ClientContext cluster) {
    client = AsyncClient.launch(cluster);
  }

  @Override
  public void onRoleChange(NodeRole role) {
    isLeader = role.isLeader();
  }

  @Override
  public int doWork() {
    long price = isLeader ? externalPrice.getAsLong() : 0;
    if (price <= bid.getLong(0)) {
      return 0;
    }
    bid.putLong(0, price);
    try {
      client.call(bid, 0, Long.BYTES, TIMEOUT);
    } catch (NotSentException | OutcomeUnknownException noQuorum) {
      if (client.isPermanentlyRejected()) {
        throw noQuorum; // the session has ended: stop, and report it in the node's status
      }
      bid.putLong(0, 0); // bid again; a duplicate bid does no harm
    }
    return 1;
  }

  @Override
  public void onClose() {
    client.close();
  }
}
