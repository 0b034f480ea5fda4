package io.synod.examples.exchange.engine;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.examples.exchange.codec.OrderStatus;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes everything that a report says about a closed order, typically in 20 bytes and the label.
 * The numbers have a variable length (LEB128). A number that usually resembles another is stored as
 * their exclusive or, which is then small.
 */
final class OutcomeCodec {
  /** The length with the largest numbers that the exchange accepts, and the longest label. */
  private static final int MAX_LENGTH = 72;

  private static final int LABEL_LENGTH = 2 * Long.BYTES;
  private static final long SECOND_NS = 1_000_000_000;

  private final byte[] bytes = new byte[MAX_LENGTH];
  private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
  private final UnsafeBuffer encoded = new UnsafeBuffer(bytes);
  private final List<Instrument> instruments;
  private int offset;

  OutcomeCodec(final List<Instrument> instruments) {
    this.instruments = instruments;
  }

  /** Returns at least 9 bytes, which are valid until the next call. */
  DirectBuffer encode(final Order order) {
    offset = 0;
    put(order.status.value() << 3 | order.timeInForce.value());
    put(order.type.value() << 1 | order.side.value());
    put(order.position.instrument.index);
    put(order.orderId);
    put(order.reference ^ order.orderId);
    put(order.price);
    put(order.quantity);
    put(order.filledQuantity);
    put(order.filledNotional ^ (order.filledQuantity * order.price));
    if (order.expires()) {
      put(order.expireTimeNs / SECOND_NS);
      put(order.expireTimeNs % SECOND_NS);
    }
    buffer.putLong(offset, order.label0, LITTLE_ENDIAN);
    buffer.putLong(offset + Long.BYTES, order.label1, LITTLE_ENDIAN);
    final long lastWord = order.label1 == 0 ? order.label0 : order.label1;
    final int labelEnd = offset + (order.label1 == 0 ? Long.BYTES : LABEL_LENGTH);
    encoded.wrap(bytes, 0, labelEnd - Long.numberOfLeadingZeros(lastWord) / Byte.SIZE);
    return encoded;
  }

  /** Sets the fields of an order that {@link #encode} has read. */
  void decode(final DirectBuffer outcome, final Order order) {
    buffer.setMemory(0, MAX_LENGTH, (byte) 0);
    buffer.putBytes(0, outcome, 0, outcome.capacity());
    offset = 0;
    final long statusAndTime = get();
    order.status = OrderStatus.get((short) (statusAndTime >> 3));
    order.timeInForce = TimeInForce.get((short) (statusAndTime & 7));
    final long typeAndSide = get();
    order.type = OrderType.get((short) (typeAndSide >> 1));
    order.side = Side.get((short) (typeAndSide & 1));
    order.symbol = instruments.get((int) get()).spec.symbol();
    order.orderId = get();
    order.reference = get() ^ order.orderId;
    order.price = get();
    order.quantity = get();
    order.filledQuantity = get();
    order.filledNotional = get() ^ (order.filledQuantity * order.price);
    order.expireTimeNs = order.expires() ? get() * SECOND_NS + get() : 0;
    order.label0 = buffer.getLong(offset, LITTLE_ENDIAN);
    order.label1 = buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN);
  }

  private void put(final long number) {
    long rest = number;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      bytes[offset++] = (byte) (rest | 0x80);
    }
    bytes[offset++] = (byte) rest;
  }

  private long get() {
    long number = 0;
    int shift = 0;
    do {
      number |= (bytes[offset] & 0x7FL) << shift;
      shift += 7;
    } while (bytes[offset++] < 0);
    return number;
  }
}
