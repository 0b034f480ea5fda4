package io.synod.examples.exchange.protocol;

/**
 * The pre-trade risk limits of an account. If the operator lowers a limit below the account's use,
 * open orders remain, and can be reduced at their price or cancelled.
 *
 * @param maxOrderQuantity the largest quantity of one order in shares, at least 0.
 * @param maxPosition the largest long or short position in each instrument in shares, at least 0.
 *     The check assumes that all open orders on the side of the new order are filled.
 * @param maxNotional the largest sum of price times open quantity of all open orders, in units of
 *     0.0001, at least 0. An incoming order is valued at the highest price at which it can trade.
 * @param maxOpenOrders the largest number of resting orders, from 0 to {@value #MAX_COUNT}.
 * @param maxOrderValue the largest value of one order with its fills, in units of 0.0001, at least
 *     0.
 * @param maxMessageRate the messages per second of each kind that the {@link MessageThrottle}
 *     distinguishes, at least 1.
 */
public record AccountLimits(
    long maxOrderQuantity,
    long maxPosition,
    long maxNotional,
    int maxOpenOrders,
    long maxOrderValue,
    int maxMessageRate) {
  /** The upper bound of {@link #maxOpenOrders}. */
  public static final int MAX_COUNT = 1 << 20;

  /** The default of {@link #maxOpenOrders}. */
  public static final int DEFAULT_OPEN_ORDERS = 10_000;

  /** Returns limits that restrict only the number of open orders. */
  public static AccountLimits ofOpenOrders(final int maxOpenOrders) {
    final long any = Long.MAX_VALUE;
    return new AccountLimits(any, any, any, maxOpenOrders, any, Integer.MAX_VALUE);
  }

  /** Returns true if all limits are within their bounds. */
  public boolean isValid() {
    return maxOrderQuantity >= 0
        && maxPosition >= 0
        && maxNotional >= 0
        && maxOrderValue >= 0
        && maxMessageRate >= 1
        && maxOpenOrders >= 0
        && maxOpenOrders <= MAX_COUNT;
  }
}
