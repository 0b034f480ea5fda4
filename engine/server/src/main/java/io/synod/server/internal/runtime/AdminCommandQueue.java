package io.synod.server.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** Passes one request at a time to the node's thread. */
public final class AdminCommandQueue<T> {
  private final AtomicReference<CompletableFuture<T>> request = new AtomicReference<>();

  /** Submits a request, or joins the pending one. Any thread may call this. */
  public CompletableFuture<T> submit() {
    return request.updateAndGet(pending -> pending == null ? new CompletableFuture<>() : pending);
  }

  /** Removes the pending request, or returns null. Called by the node's thread. */
  public CompletableFuture<T> poll() {
    return request.get() == null ? null : request.getAndSet(null);
  }
}
