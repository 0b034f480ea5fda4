package io.synod.client;

import org.agrona.DirectBuffer;

/**
 * Receives the results of queries. The polling thread calls the listener, which may offer commands
 * and queries but must not poll.
 */
@FunctionalInterface
public interface QueryListener {
  /**
   * Called with the result of a query.
   *
   * @param number the number that {@link SynodClient#offerQuery} returned.
   * @param instance the last log instance that the result reflects.
   * @param buffer contains the result, and is valid only during the call.
   */
  void onResult(long number, long instance, DirectBuffer buffer, int offset, int length);

  /**
   * Called if the state machine or the authoriser has rejected a query. By default, {@link
   * SynodClient#poll} throws {@link RejectedException}.
   */
  default void onRejected(final long number, final String reason) {
    throw new RejectedException("query rejected: number=" + number + " reason=" + reason);
  }

  /**
   * Called if the client gives up a query, because its {@linkplain ClientContext#queryTimeoutMs
   * deadline} has passed or it may have stopped its node. A later result is discarded. By default,
   * {@link SynodClient#poll} throws {@link QueryTimeoutException}.
   */
  default void onTimeout(final long number, final String reason) {
    throw new QueryTimeoutException("no answer: number=" + number + " reason=" + reason, null);
  }
}
