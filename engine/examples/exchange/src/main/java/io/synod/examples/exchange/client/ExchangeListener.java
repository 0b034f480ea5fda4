package io.synod.examples.exchange.client;

import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import org.agrona.DirectBuffer;

/**
 * Receives the output of an {@link ExchangeClient} on the thread that polls it. Decoders and
 * buffers are valid only during the call. A listener may offer requests, but must not poll.
 */
@FunctionalInterface
public interface ExchangeListener {
  /**
   * Called once for each execution report of the account, in the order of their sequences. If this
   * method throws, the report is delivered again.
   */
  void onReport(ExecutionReportDecoder report);

  /**
   * Called in place of reports that no node retains, with their inclusive range of sequences. If
   * this method returns, the client continues after them.
   *
   * @throws IllegalStateException by default, so that no report is skipped silently.
   */
  default void onLost(final long from, final long through) {
    throw new IllegalStateException(
        "no node retains the reports %s to %s: query your orders, and raise feed.max.bytes"
            .formatted(from, through));
  }

  /**
   * Called with the result of a command. The sequence is the one that {@code offer} returned. A
   * command has no report if it is rejected as {@code MALFORMED}, {@code UNKNOWN_ACCOUNT} or {@code
   * DUPLICATE_REQUEST}.
   */
  default void onResult(final long sequence, final ResultDecoder result) {}

  /** Called if the node rejects a query, usually for the account's rate. It throws by default. */
  default void onQueryRejected(final long number, final String reason) {
    throw new IllegalStateException("query " + number + " was rejected: " + reason);
  }

  /** Called with the result of a query. The number is the one that {@code offerQuery} returned. */
  default void onQueryResult(
      final long number, final DirectBuffer buffer, final int offset, final int length) {}
}
