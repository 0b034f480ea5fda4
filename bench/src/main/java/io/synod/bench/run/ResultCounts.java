package io.synod.bench.run;

import io.synod.bench.flow.OrderFlow;
import io.synod.bench.load.Connection;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Counts the results of the exchange's commands by their reason, so that a load cannot measure
 * rejections without saying so.
 */
final class ResultCounts implements Connection, Connection.ReplyHandler {
  private static final int REASON_OFFSET =
      Messages.HEADER_LENGTH + ResultDecoder.reasonEncodingOffset();

  private final long[] counts = new long[1 << Byte.SIZE];
  private final Connection connection;
  private final OrderFlow flow;
  private ReplyHandler handler;

  ResultCounts(final Connection connection, final OrderFlow flow) {
    this.flow = flow;
    this.connection = connection;
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return connection.offer(buffer, offset, length);
  }

  @Override
  public int poll(final ReplyHandler replies) {
    handler = replies;
    return connection.poll(this);
  }

  @Override
  public void onReply(
      final long sequence, final DirectBuffer buffer, final int offset, final int length) {
    final int reason = Byte.toUnsignedInt(buffer.getByte(offset + REASON_OFFSET));
    counts[reason]++;
    if (reason == Reason.NO_CAPACITY.value()) {
      flow.onNoCapacity();
    }
    handler.onReply(sequence, buffer, offset, length);
  }

  @Override
  public void close() {
    connection.close();
  }

  /** Adds the counts to the JSON results, and describes them. No load may be running. */
  String summarize(final Map<String, Object> results) {
    final long total = Arrays.stream(counts).sum();
    final long rejected = total - counts[Reason.NONE.value()];
    results.put("commandsWithWarmUp", total);
    results.put("rejected", rejected);
    final Reason mostFrequent =
        Arrays.stream(Reason.values())
            .filter(reason -> reason != Reason.NONE)
            .max(Comparator.comparingLong(reason -> counts[reason.value()]))
            .orElseThrow();
    return String.format(
        Locale.ROOT,
        "The exchange rejected %,d of %,d commands%s.",
        rejected,
        total,
        rejected == 0 ? "" : ", most often as " + mostFrequent);
  }
}
