package io.synod.verification.workload;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A command or query of {@link OrderBookMachine}. The fields that its type lacks are 0 or false.
 *
 * @param quantity the quantity of an order or a reduction, or the number of levels of a query.
 * @param isImmediate true if the quantity that does not trade on entry expires.
 */
public record BookCommand(
    Type type,
    int symbol,
    long orderId,
    long price,
    long quantity,
    boolean isBuy,
    boolean isImmediate) {
  /** The result of decoding bytes that are not a command. */
  static final BookCommand MALFORMED = new BookCommand(Type.MALFORMED, -1, 0, 0, 0, false, false);

  static final int HEADER_LENGTH = 8;

  /** The types of command, with the template id and the block length of their headers. */
  public enum Type {
    NEW_ORDER(1, 30),
    CANCEL(2, 12),
    REDUCE(3, 20),
    REPLACE(4, 28),
    TOP_OF_BOOK(11, 4),
    DEPTH(12, 8),
    MALFORMED(0, 0);

    private final int templateId;
    private final int blockLength;

    Type(final int templateId, final int blockLength) {
      this.templateId = templateId;
      this.blockLength = blockLength;
    }

    boolean isQuery() {
      return this == TOP_OF_BOOK || this == DEPTH;
    }

    private boolean hasPrice() {
      return this == NEW_ORDER || this == REPLACE;
    }

    private boolean hasQuantity() {
      return hasPrice() || this == REDUCE;
    }
  }

  public static byte[] newOrder(
      final int symbol,
      final long orderId,
      final boolean isBuy,
      final long price,
      final long quantity,
      final boolean isImmediate) {
    return new BookCommand(Type.NEW_ORDER, symbol, orderId, price, quantity, isBuy, isImmediate)
        .encode();
  }

  public static byte[] cancel(final int symbol, final long orderId) {
    return encode(Type.CANCEL, symbol, orderId, 0, 0);
  }

  public static byte[] reduce(final int symbol, final long orderId, final long by) {
    return encode(Type.REDUCE, symbol, orderId, 0, by);
  }

  public static byte[] replace(
      final int symbol, final long orderId, final long price, final long quantity) {
    return encode(Type.REPLACE, symbol, orderId, price, quantity);
  }

  public static byte[] topOfBook(final int symbol) {
    return encode(Type.TOP_OF_BOOK, symbol, 0, 0, 0);
  }

  public static byte[] depth(final int symbol, final int levels) {
    return encode(Type.DEPTH, symbol, 0, 0, levels);
  }

  /** Decodes any bytes. */
  public static BookCommand decode(final byte[] bytes) {
    final ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    for (final Type type : Type.values()) {
      if (type != Type.MALFORMED
          && bytes.length == HEADER_LENGTH + type.blockLength
          && in.getLong(0) == header(type.templateId, type.blockLength)) {
        return decode(type, in.position(HEADER_LENGTH));
      }
    }
    return MALFORMED;
  }

  /** Allocates a message, and writes its header. */
  static ByteBuffer allocate(final int templateId, final int blockLength, final int groupLength) {
    return ByteBuffer.allocate(HEADER_LENGTH + blockLength + groupLength)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(header(templateId, blockLength));
  }

  /** Returns an SBE message header, whose last two fields are a schema id and a version. */
  static long header(final int templateId, final int blockLength) {
    return blockLength | (long) templateId << 16 | 7005L << 32 | 1L << 48;
  }

  private static BookCommand decode(final Type type, final ByteBuffer in) {
    final long orderId = type.isQuery() ? 0 : in.getLong();
    final long price = type.hasPrice() ? in.getLong() : 0;
    final long quantity = type.hasQuantity() ? in.getLong() : 0;
    final int symbol = in.getInt();
    return new BookCommand(
        type,
        symbol,
        orderId,
        price,
        type == Type.DEPTH ? in.getInt() : quantity,
        type == Type.NEW_ORDER && in.get() == 1,
        type == Type.NEW_ORDER && in.get() == 2);
  }

  private static byte[] encode(
      final Type type, final int symbol, final long id, final long price, final long quantity) {
    return new BookCommand(type, symbol, id, price, quantity, false, false).encode();
  }

  @SuppressWarnings("ByteBufferBackingArray") // The buffer has a whole array.
  private byte[] encode() {
    final ByteBuffer out = allocate(type.templateId, type.blockLength, 0);
    if (!type.isQuery()) {
      out.putLong(orderId);
    }
    if (type.hasPrice()) {
      out.putLong(price);
    }
    if (type.hasQuantity()) {
      out.putLong(quantity);
    }
    out.putInt(symbol);
    if (type == Type.DEPTH) {
      out.putInt((int) quantity);
    } else if (type == Type.NEW_ORDER) {
      out.put((byte) (isBuy ? 1 : 2)).put((byte) (isImmediate ? 2 : 1));
    }
    return out.array();
  }
}
