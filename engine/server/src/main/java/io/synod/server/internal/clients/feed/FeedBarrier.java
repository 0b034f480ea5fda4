package io.synod.server.internal.clients.feed;

import io.synod.server.internal.statemachine.Histories;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Reads the end of the feed linearizably. Only such a read can tell a position that the cluster has
 * lost from one that this node has yet to reach.
 */
public final class FeedBarrier {
  /** The cluster's histories and its last event, as of some moment after the request. */
  record End(Histories histories, long published) {}

  private final AtomicReference<CompletableFuture<End>> wanted = new AtomicReference<>();
  private CompletableFuture<End> inFlight;
  private long round;

  /** Requests a read, which does not complete while this node has no leader. */
  CompletableFuture<End> read() {
    return wanted.updateAndGet(shared -> shared == null ? new CompletableFuture<>() : shared);
  }

  /** Returns true if {@link #doWork} has something to do. Only the node's thread may call this. */
  public boolean isWanted() {
    return inFlight != null || wanted.get() != null;
  }

  /**
   * Starts or completes a read. Only the node's thread may call this.
   *
   * @param join starts a linearizable read, and returns its round.
   * @param readable the last round that is complete.
   */
  public void doWork(
      final LongSupplier join,
      final long readable,
      final Histories histories,
      final long published) {
    if (inFlight != null && readable >= round) {
      inFlight.complete(new End(histories, published));
      inFlight = null;
    }
    if (inFlight == null && wanted.get() != null) {
      inFlight = wanted.getAndSet(null);
      round = join.getAsLong();
    }
  }
}
