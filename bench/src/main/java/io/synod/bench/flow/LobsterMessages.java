package io.synod.bench.flow;

import io.synod.cli.UserException;
import java.nio.file.Path;

/**
 * Reads a LOBSTER message file, whose rows are the events of an exchange's book. The columns are
 * the time in seconds after midnight, the type, the order id, the size, the price in dollars times
 * 10,000, and the side of the resting order (1 for buy, -1 for sell).
 */
public final class LobsterMessages implements AutoCloseable {
  /** A new limit order was added to the book. */
  public static final int ADD = 1;

  /** An order was reduced by the size. */
  public static final int REDUCE = 2;

  /** An order was deleted. The size is its remaining quantity. */
  public static final int DELETE = 3;

  /** An aggressive order traded the size with this resting order. */
  public static final int EXECUTE = 4;

  /** A hidden order traded, which does not affect the visible book. */
  public static final int EXECUTE_HIDDEN = 5;

  /** A cross trade, such as an auction, which does not affect the visible book. */
  public static final int CROSS = 6;

  /** Trading was halted or resumed, which does not affect the book. */
  public static final int HALT = 7;

  private static final int COLUMNS = 6;

  private final CsvRows rows;
  private long timeNs;
  private int type;
  private long orderId;
  private long size;
  private long price;
  private boolean isBuy;

  /**
   * Opens a file.
   *
   * @throws UserException if it cannot be read.
   */
  public LobsterMessages(final Path file) {
    rows = new CsvRows(file);
  }

  /**
   * Reads the next message, and returns false at the end of the file.
   *
   * @throws UserException if the row is not a valid message.
   */
  public boolean next() {
    if (!rows.next()) {
      return false;
    }
    if (rows.columns() != COLUMNS) {
      throw rows.error(
          "has "
              + rows.columns()
              + " columns, not the 6 of a LOBSTER message file: time, type, order id, size, price,"
              + " direction");
    }
    timeNs = rows.secondsAsNanos(1, "time");
    final long rowType = rows.integer(2, "type");
    if (rowType < ADD || rowType > HALT) {
      throw rows.error(2, "type", "is not between 1 and 7");
    }
    type = (int) rowType;
    orderId = rows.integer(3, "order id");
    size = rows.integer(4, "size");
    price = rows.integer(5, "price");
    final long direction = rows.integer(6, "direction");
    isBuy = direction > 0;
    if (isOfVisibleOrder()) {
      checkOrder(direction);
    }
    return true;
  }

  /** Returns true if the message affects an order in the visible book (types 1 to 4). */
  public boolean isOfVisibleOrder() {
    return type <= EXECUTE;
  }

  /** Returns the number of the current row, starting at 1. */
  public int row() {
    return rows.row();
  }

  /** Returns the time of the event in nanoseconds after midnight. */
  public long timeNs() {
    return timeNs;
  }

  /** Returns the type, which is one of the constants from {@link #ADD} to {@link #HALT}. */
  public int type() {
    return type;
  }

  /** Returns the order id, which is at least 1 if {@link #isOfVisibleOrder} is true. */
  public long orderId() {
    return orderId;
  }

  /**
   * Returns the shares added, removed or traded, which is at least 1 if {@link #isOfVisibleOrder}
   * is true.
   */
  public long size() {
    return size;
  }

  /**
   * Returns the price in dollars times 10,000, which is at least 1 if {@link #isOfVisibleOrder} is
   * true.
   */
  public long price() {
    return price;
  }

  /** Returns true if the resting order is a bid. */
  public boolean isBuy() {
    return isBuy;
  }

  /** Returns an exception that describes a problem with the current row. */
  public UserException error(final String problem) {
    return rows.error(problem);
  }

  @Override
  public void close() {
    rows.close();
  }

  private void checkOrder(final long direction) {
    if (orderId < 1) {
      throw rows.error(3, "order id", "is less than 1");
    }
    if (size < 1) {
      throw rows.error(4, "size", "is less than 1");
    }
    if (price < 1) {
      throw rows.error(5, "price", "is less than 1");
    }
    if (direction != 1 && direction != -1) {
      throw rows.error(6, "direction", "is neither 1 nor -1");
    }
  }
}
