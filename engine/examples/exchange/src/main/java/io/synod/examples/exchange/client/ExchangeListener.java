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
   * Called with the result of a command. The sequence is the one that {@code offer} returned. A
   * command has no report if it is rejected as {@code MALFORMED}, {@code OUT_OF_ORDER}, {@code
   * UNKNOWN_ACCOUNT}, {@code DUPLICATE_REQUEST}, {@code RATE_LIMIT} or {@code REPORT_BACKLOG}.
   */
  default void onResult(final long sequence, final ResultDecoder result) {}

  /** Called with the result of a query. The number is the one that {@code offerQuery} returned. */
  default void onQueryResult(
      final long number, final DirectBuffer buffer, final int offset, final int length) {}
}
