package io.synod.examples.exchange.itch;

import io.synod.examples.exchange.codec.BookPageDecoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Builds the books as they were after one event, from pages that were read during trading.
 *
 * <p>Each page names the last event that it reflects. This class replays the events between the
 * first page and the last, and inserts each page at its place among them. An event for an unknown
 * order is ignored, because a later page has its effect. An Order Replace does not state the side,
 * so every order's side is derived from the best bid on the last page.
 */
final class BookSnapshot {
  private static final long DAY_NS = TimeUnit.DAYS.toNanos(1);

  /** No message of a snapshot is longer, including its SoupBinTCP header. */
  private static final int MAX_PACKET_LENGTH = 42;

  private record Resting(long reference, int locate, int price, int shares) {}

  private record Listing(long stock, int lotSize, int bestBid, boolean isHalted) {}

  private final Queue<BookPageDecoder> pages = new ArrayDeque<>();
  private final Long2ObjectHashMap<Resting> orders = new Long2ObjectHashMap<>();
  private final List<Listing> listings = new ArrayList<>();
  private long lastEvent;
  private long lastSequence;
  private long timeNs;

  /** Keeps a copy of the result of a BookPageQuery, and returns the next cursor or 0. */
  long addPage(final DirectBuffer result) {
    final UnsafeBuffer copy = new UnsafeBuffer(new byte[result.capacity()]);
    copy.putBytes(0, result, 0, result.capacity());
    final BookPageDecoder page =
        new BookPageDecoder().wrapAndApplyHeader(copy, 0, new MessageHeaderDecoder());
    if (pages.isEmpty()) {
      lastEvent = page.lastEvent();
    }
    pages.add(page);
    if (page.nextCursor() == 0) {
      insertDuePages();
    }
    return page.nextCursor();
  }

  /** Returns true if no more events are needed. All pages must have been added. */
  boolean isComplete() {
    return pages.isEmpty();
  }

  long nextEvent() {
    return lastEvent + 1;
  }

  /** Applies the event with the number {@link #nextEvent}, unless the snapshot is complete. */
  void onEvent(final DirectBuffer event, final int offset, final int length) {
    if (isComplete()) {
      return;
    }
    if (Messages.marketDataSequence(event, offset, length) > 0) {
      apply(event, offset + Messages.ITCH_OFFSET);
    }
    lastEvent++;
    insertDuePages();
  }

  private void apply(final DirectBuffer event, final int offset) {
    final int locate = event.getShort(offset + 1, ByteOrder.BIG_ENDIAN);
    final int body = offset + 11;
    switch (event.getByte(offset)) {
      case 'A' ->
          put(getLong(event, body), locate, getInt(event, body + 21), getInt(event, body + 9));
      case 'E', 'X' -> reduce(orders.remove(getLong(event, body)), getInt(event, body + 8));
      case 'D' -> orders.remove(getLong(event, body));
      case 'U' -> {
        orders.remove(getLong(event, body));
        put(getLong(event, body + 8), locate, getInt(event, body + 20), getInt(event, body + 16));
      }
      default -> {
        // The last page has the directory and the trading states.
      }
    }
  }

  /** Returns the messages of GLIMPSE 5.0 as SoupBinTCP packets, followed by End of Session. */
  ByteBuffer encode() {
    final ByteBuffer out =
        ByteBuffer.allocate((3 + 2 * listings.size() + orders.size()) * MAX_PACKET_LENGTH);
    if (!listings.isEmpty()) {
      begin(out, 12, 'S', 0).put((byte) 'O');
    }
    for (int i = 0; i < listings.size(); i++) {
      begin(out, 39, 'R', i + 1).putLong(listings.get(i).stock).put(ascii("  "));
      out.putInt(listings.get(i).lotSize).put(ascii("YCZ P    ")).putInt(0).put((byte) 'N');
    }
    for (int i = 0; i < listings.size(); i++) {
      begin(out, 25, 'H', i + 1).putLong(listings.get(i).stock);
      out.put(ascii(listings.get(i).isHalted ? "H     " : "T     "));
    }
    final List<Resting> sorted = new ArrayList<>(orders.values());
    sorted.sort(
        Comparator.comparingInt(Resting::locate)
            .thenComparingInt(order -> isBid(order) ? -order.price : order.price)
            .thenComparingLong(Resting::reference));
    for (final Resting order : sorted) {
      begin(out, 36, 'A', order.locate)
          .putLong(order.reference)
          .put((byte) (isBid(order) ? 'B' : 'S'));
      out.putInt(order.shares).putLong(listings.get(order.locate - 1).stock).putInt(order.price);
    }
    out.put(SoupConnection.packet('S', String.format(Locale.ROOT, "G%20d", lastSequence + 1)));
    return out.put(SoupConnection.packet('Z', "")).flip();
  }

  private void insertDuePages() {
    while (!pages.isEmpty() && pages.peek().lastEvent() == lastEvent) {
      final BookPageDecoder page = pages.remove();
      timeNs = page.timeNs();
      lastSequence = page.lastSequence();
      for (final BookPageDecoder.OrdersDecoder order : page.orders()) {
        put(order.reference(), order.stockLocate(), order.price(), order.shares());
      }
      for (final BookPageDecoder.InstrumentsDecoder entry : page.instruments()) {
        final long stock = Long.reverseBytes(entry.symbol());
        listings.add(
            new Listing(stock, entry.lotSize(), entry.bestBid(), entry.halted() == Flag.YES));
      }
    }
  }

  private void put(final long reference, final int locate, final int price, final int shares) {
    orders.put(reference, new Resting(reference, locate, price, shares));
  }

  private void reduce(final Resting order, final int shares) {
    if (order != null && order.shares > shares) {
      put(order.reference, order.locate, order.price, order.shares - shares);
    }
  }

  private boolean isBid(final Resting order) {
    return order.price <= listings.get(order.locate - 1).bestBid;
  }

  /** Starts a Sequenced Data packet and the ITCH message in it. */
  private ByteBuffer begin(
      final ByteBuffer out, final int length, final char type, final int locate) {
    out.putShort((short) (1 + length)).put((byte) 'S').put((byte) type).putShort((short) locate);
    return out.putLong(Math.floorMod(timeNs, DAY_NS));
  }

  private static byte[] ascii(final String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static int getInt(final DirectBuffer event, final int offset) {
    return event.getInt(offset, ByteOrder.BIG_ENDIAN);
  }

  private static long getLong(final DirectBuffer event, final int offset) {
    return event.getLong(offset, ByteOrder.BIG_ENDIAN);
  }
}
