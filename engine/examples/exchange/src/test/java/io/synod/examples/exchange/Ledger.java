package io.synod.examples.exchange;

import io.synod.examples.exchange.codec.CloseAccountDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.simulator.OutputInvariant;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that the execution reports, the market data and the replicated positions agree to the last
 * unit. It reads the events of an {@link AuditedExchange} with one instrument.
 */
final class Ledger implements OutputInvariant {
  private record Resting(Side side, long price, long shares) {}

  private record Fill(long tradeId, Side side, long price, long shares) {}

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final Map<Long, Resting> publicBook = new HashMap<>();
  private final Map<Long, ExecutionReportDecoder> orders = new HashMap<>();
  private final Map<String, Long> sequences = new HashMap<>();
  private final Map<String, Long> positions = new TreeMap<>();

  /** The sides of the trades in the market data that have no report yet. */
  private final Set<Fill> unreported = new HashSet<>();

  static String describe(final Map<String, Long> positions) {
    return positions.entrySet().stream().filter(each -> each.getValue() != 0).toList().toString();
  }

  @Override
  public boolean onReply(final String principal, final byte[] command, final byte[] reply) {
    final UnsafeBuffer request = new UnsafeBuffer(command);
    if (header.wrap(request, 0).templateId() == CloseAccountDecoder.TEMPLATE_ID
        && new ResultDecoder().wrapAndApplyHeader(new UnsafeBuffer(reply), 0, header).reason()
            == Reason.NONE) {
      positions.remove(new CloseAccountDecoder().wrapAndApplyHeader(request, 0, header).name());
    }
    return true;
  }

  @Override
  public boolean onEvent(final byte[] event) {
    final UnsafeBuffer buffer = new UnsafeBuffer(event);
    if (event[0] == '[') {
      return unreported.isEmpty()
          && publicBook.equals(reportedBook())
          && describe(positions).equals(new String(event, StandardCharsets.US_ASCII));
    } else if (Messages.marketDataSequence(buffer, 0, event.length) == 0) {
      return onReport(Trader.report(buffer, 0));
    }
    onMarketData(ByteBuffer.wrap(event).position(Messages.ITCH_OFFSET).slice());
    return true;
  }

  private boolean onReport(final ExecutionReportDecoder report) {
    final long shares = report.lastQuantity();
    final ExecutionReportDecoder old = orders.put(report.orderId(), report);
    positions.merge(report.account(), report.side() == Side.BUY ? shares : -shares, Long::sum);
    return report.sequence() == sequences.merge(report.account(), 1L, Long::sum)
        && report.filledQuantity() == (old == null ? 0 : old.filledQuantity()) + shares
        && report.filledNotional()
            == (old == null ? 0 : old.filledNotional()) + shares * report.lastPrice()
        && (shares == 0
            || unreported.remove(
                new Fill(report.tradeId(), report.side(), report.lastPrice(), shares)));
  }

  private void onMarketData(final ByteBuffer itch) {
    final byte type = itch.get(0);
    final long reference = type == 'S' ? 0 : itch.getLong(11);
    final Resting old = publicBook.remove(reference);
    switch (type) {
      case 'A' ->
          publicBook.put(
              reference,
              new Resting(
                  itch.get(19) == 'B' ? Side.BUY : Side.SELL, itch.getInt(32), itch.getInt(20)));
      case 'U' ->
          publicBook.put(itch.getLong(19), new Resting(old.side, itch.getInt(31), itch.getInt(27)));
      case 'E', 'X' -> {
        if (old.shares != itch.getInt(19)) {
          publicBook.put(reference, new Resting(old.side, old.price, old.shares - itch.getInt(19)));
        }
        if (type == 'E') {
          unreported.add(new Fill(itch.getLong(23), Side.BUY, old.price, itch.getInt(19)));
          unreported.add(new Fill(itch.getLong(23), Side.SELL, old.price, itch.getInt(19)));
        }
      }
      default -> {}
    }
  }

  private Map<Long, Resting> reportedBook() {
    return orders.values().stream()
        .filter(order -> order.leavesQuantity() > 0)
        .collect(
            Collectors.toMap(
                order -> order.reference(),
                order -> new Resting(order.side(), order.price(), order.leavesQuantity())));
  }
}
