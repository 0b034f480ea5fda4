package io.synod.acceptance.chaos;

import io.synod.client.FeedListener;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** The trades and the books that one account can derive from the event feed. */
final class MarketView implements FeedListener {
  /** An order in a book. Its price is in units of 0.0001. */
  record Resting(String symbol, Side side, long price, long shares) {
    Resting with(final long newPrice, final long newShares) {
      return new Resting(symbol, side, newPrice, newShares);
    }
  }

  /** The offset of the fields that follow those of all ITCH messages. */
  private static final int BODY = 11;

  final List<Fill> trades = new ArrayList<>();
  final Map<Long, Resting> ordersByReference = new HashMap<>();

  /** The number of events that are neither market data, nor empty, nor the account's reports. */
  long foreignEvents;

  private final String account;

  MarketView(final String account) {
    this.account = account;
  }

  @Override
  public void onEvent(
      final long number,
      final long clusterTimeNs,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (Messages.marketDataSequence(buffer, offset, length) > 0) {
      final byte[] message = new byte[length - Messages.ITCH_OFFSET];
      buffer.getBytes(offset + Messages.ITCH_OFFSET, message);
      onMessage(ByteBuffer.wrap(message).position(BODY));
    } else if (length > 0 && !Messages.isReportOf(account, buffer, offset, length)) {
      foreignEvents++;
    }
  }

  private void onMessage(final ByteBuffer itch) {
    switch (itch.get(0)) {
      case 'A' -> {
        final long reference = itch.getLong();
        final Side side = itch.get() == 'B' ? Side.BUY : Side.SELL;
        final int shares = itch.getInt();
        final String symbol = Symbols.unpack(Long.reverseBytes(itch.getLong()));
        ordersByReference.put(reference, new Resting(symbol, side, itch.getInt(), shares));
      }
      case 'E', 'X' -> {
        final long reference = itch.getLong();
        final Resting old = ordersByReference.remove(reference);
        final int shares = itch.getInt();
        if (old.shares > shares) {
          ordersByReference.put(reference, old.with(old.price, old.shares - shares));
        }
        if (itch.get(0) == 'E') {
          trades.add(new Fill(itch.getLong(), old.price, shares));
        }
      }
      case 'D' -> ordersByReference.remove(itch.getLong());
      case 'U' -> {
        final Resting old = ordersByReference.remove(itch.getLong());
        final long reference = itch.getLong();
        final int shares = itch.getInt();
        ordersByReference.put(reference, old.with(itch.getInt(), shares));
      }
      default -> {}
    }
  }
}
