package io.synod.examples.exchange;

import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Account;
import io.synod.examples.exchange.engine.Book;
import io.synod.examples.exchange.engine.Exchange;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.engine.Instrument;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Prices;
import io.synod.examples.exchange.protocol.Symbols;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/** Turns the exchange's messages and state into text for {@code synod journal} and {@code feed}. */
public final class ExchangeFormatter implements ApplicationFormatter {
  private static final String SYMBOL = "symbol=";

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();

  /** A message's line is edited in place, because regular expressions would dominate a listing. */
  private final StringBuilder text = new StringBuilder();

  /** Formats a command, a query, a reply or a report. Other bytes are shown in hexadecimal. */
  public String format(final byte[] message) {
    final String line = formatCommand(new UnsafeBuffer(message), 0, message.length);
    return line == null ? BitUtil.toHex(message) : line;
  }

  @Override
  public String formatCommand(final DirectBuffer buffer, final int offset, final int length) {
    try {
      header.wrap(new UnsafeBuffer(buffer, offset, length), 0);
      final MessageDecoderFlyweight decoder = Messages.newDecoder(header.templateId()).orElse(null);
      if (decoder == null || header.schemaId() != MessageHeaderDecoder.SCHEMA_ID) {
        return null;
      }
      text.setLength(0);
      Messages.decode(decoder, header).appendTo(text);
      // A decoder prints itself as "[Name](header):field=value|field=value".
      text.replace(text.indexOf("]"), text.indexOf(":") + 1, " ").deleteCharAt(0);
      makePrintable();
      unpackSymbols();
      return text.toString();
    } catch (final IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
      // The message is truncated, or has an unknown enum value.
      return null;
    }
  }

  @Override
  public String formatReply(final DirectBuffer buffer, final int offset, final int length) {
    return formatCommand(buffer, offset, length);
  }

  /** The fields of an ITCH message start at offset 11, after the common ones. */
  @Override
  public String formatEvent(final DirectBuffer buffer, final int offset, final int length) {
    if (Messages.marketDataSequence(buffer, offset, length) == 0) {
      return length == 0 ? "Private" : formatCommand(buffer, offset, length);
    }
    final byte[] bytes = new byte[length - Messages.ITCH_OFFSET];
    buffer.getBytes(offset + Messages.ITCH_OFFSET, bytes);
    final ByteBuffer itch = ByteBuffer.wrap(bytes).position(11);
    return switch (itch.get(0)) {
      case 'S' -> "SystemEvent code=" + (char) itch.get();
      case 'R' -> "StockDirectory" + stock(itch) + " locate=" + itch.getShort(1);
      case 'H' -> "TradingAction" + stock(itch) + " state=" + (char) itch.get();
      case 'A' ->
          "AddOrder"
              + order(itch)
              + " side="
              + (char) itch.get()
              + shares(itch)
              + stock(itch)
              + price(itch);
      case 'E' -> "OrderExecuted" + order(itch) + shares(itch) + " match=" + itch.getLong();
      case 'X' -> "OrderCancel" + order(itch) + shares(itch);
      case 'D' -> "OrderDelete" + order(itch);
      case 'U' ->
          "OrderReplace"
              + order(itch)
              + " newReference="
              + itch.getLong()
              + shares(itch)
              + price(itch);
      default -> null;
    };
  }

  /**
   * Shows the accounts' positions and the best price levels. The option {@code symbols=A,B} selects
   * instruments, and {@code levels} sets the number of levels per side (default: 1).
   */
  @Override
  public String formatState(final StateMachine machine, final Map<String, String> options) {
    final String levels = options.getOrDefault("levels", "1");
    if (!List.of("symbols", "levels").containsAll(options.keySet())
        || !levels.matches("[1-9]\\d{0,8}")) {
      throw new IllegalArgumentException(
          "the exchange's options are symbols=SYMBOL,... and levels=N, with N at least 1");
    }
    final Exchange exchange = ((ExchangeMachine) machine).exchange();
    final StringJoiner lines = new StringJoiner(System.lineSeparator());
    lines.add(exchange.tradeCount() + " trades");
    for (final Instrument instrument : select(exchange, options.get("symbols"))) {
      lines.add(
          Symbols.unpack(instrument.spec().symbol()) + (instrument.isHalted() ? " (halted)" : ""));
      addLevels(lines, instrument.book(), Side.BUY, Integer.parseInt(levels));
      addLevels(lines, instrument.book(), Side.SELL, Integer.parseInt(levels));
      for (final Account account : exchange.accounts()) {
        if (account.netQuantity(instrument) != 0) {
          lines.add("  position of '" + account.name() + "': " + account.netQuantity(instrument));
        }
      }
    }
    return lines.toString();
  }

  /** Clients choose their ids, which must not be able to forge a line or control a terminal. */
  private void makePrintable() {
    int length = text.length();
    while (text.charAt(length - 1) == '|' || Character.isWhitespace(text.charAt(length - 1))) {
      length--;
    }
    text.setLength(length);
    for (int i = 0; i < length; i++) {
      final char character = text.charAt(i);
      if (character == '|') {
        text.setCharAt(i, ' ');
      } else if (character < ' ' || character > '~') {
        text.setCharAt(i, '?');
      }
    }
  }

  /** Replaces the number in each symbol field with the symbol's text. */
  private void unpackSymbols() {
    int at = text.indexOf(SYMBOL);
    while (at >= 0) {
      int start = at + SYMBOL.length();
      final int digits = start < text.length() && text.charAt(start) == '-' ? start + 1 : start;
      int end = digits;
      while (end < text.length() && Character.isDigit(text.charAt(end))) {
        end++;
      }
      if (end > digits) {
        final String symbol = Symbols.unpack(Long.parseLong(text, start, end, 10));
        text.replace(start, end, symbol);
        start += symbol.length();
      }
      at = text.indexOf(SYMBOL, start);
    }
  }

  private static List<Instrument> select(final Exchange exchange, final String symbols) {
    if (symbols == null) {
      return exchange.instruments();
    }
    final List<Instrument> selected = new ArrayList<>();
    for (final String symbol : symbols.split(",", -1)) {
      final Instrument instrument = exchange.instrument(Symbols.pack(symbol));
      if (instrument == null) {
        throw new IllegalArgumentException(symbol + " is not listed: omit symbols to see all");
      }
      selected.add(instrument);
    }
    return selected;
  }

  private static void addLevels(
      final StringJoiner lines, final Book book, final Side side, final int count) {
    int level = book.bestLevel(side);
    for (int i = 0; i < count && level != Book.NO_LEVEL; i++) {
      lines.add(
          String.format(
              Locale.ROOT,
              "  %s %d at %s, orders=%d",
              side == Side.BUY ? "bid" : "ask",
              book.quantity(level),
              Prices.format(book.price(level)),
              book.orderCount(level)));
      level = book.nextLevel(side, level);
    }
  }

  private static String order(final ByteBuffer itch) {
    return " locate=" + itch.getShort(1) + " reference=" + itch.getLong();
  }

  private static String stock(final ByteBuffer itch) {
    return " stock=" + Symbols.unpack(Long.reverseBytes(itch.getLong()));
  }

  private static String shares(final ByteBuffer itch) {
    return " shares=" + itch.getInt();
  }

  private static String price(final ByteBuffer itch) {
    return " price=" + Prices.format(itch.getInt());
  }
}
