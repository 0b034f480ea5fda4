package io.synod.client.internal;

import io.synod.api.ReadConsistency;
import io.synod.client.QueryResult;
import io.synod.codec.frame.Bytes;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A command or query that an application thread has handed to the client's thread.
 *
 * @param <T> the type of the future's result.
 */
public final class Request<T> {
  private interface ResultFactory<T> {
    T create(DirectBuffer bytes, long instance);
  }

  final UnsafeBuffer bytes;

  /** Null for a command. */
  final ReadConsistency consistency;

  /** The lowest instance that a stale query accepts, or 0. */
  final long minInstance;

  final Duration timeout;
  final long deadlineNs;
  final CompletableFuture<T> future = new CompletableFuture<>();
  private final ResultFactory<T> factory;

  /** The command's sequence or the query's number, or 0 until the core has accepted it. */
  long number;

  private Request(
      final UnsafeBuffer bytes,
      final ReadConsistency consistency,
      final long minInstance,
      final Duration timeout,
      final ResultFactory<T> factory) {
    this.bytes = bytes;
    this.consistency = consistency;
    this.minInstance = minInstance;
    this.timeout = timeout;
    this.factory = factory;
    deadlineNs = Failures.deadlineNs(timeout);
  }

  public static Request<DirectBuffer> command(
      final DirectBuffer buffer, final int offset, final int length, final Duration timeout) {
    return new Request<>(
        copy(buffer, offset, length), null, 0, timeout, (bytes, instance) -> bytes);
  }

  public static Request<QueryResult> query(
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final ReadConsistency consistency,
      final long minInstance,
      final Duration timeout) {
    Objects.requireNonNull(consistency, "consistency");
    return new Request<>(
        copy(buffer, offset, length), consistency, minInstance, timeout, QueryResult::new);
  }

  boolean isCommand() {
    return consistency == null;
  }

  boolean isOverdue(final long nowNs) {
    return nowNs - deadlineNs >= 0;
  }

  void complete(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    future.complete(factory.create(copy(buffer, offset, length), instance));
  }

  void fail(final RuntimeException reason) {
    future.completeExceptionally(reason);
  }

  private static UnsafeBuffer copy(final DirectBuffer buffer, final int offset, final int length) {
    return new UnsafeBuffer(Bytes.copy(buffer, offset, length));
  }
}
