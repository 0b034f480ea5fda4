package io.synod.examples.exchange.engine;

import io.synod.api.EventContext;

/** Limits the work of one log instance, which the node applies without a pause. */
final class Budget {
  /** The number of orders that all accounts together may cancel in bulk. */
  static final int CANCELS = 1_024;

  /** The number of resting orders that the orders of one account may reach or displace. */
  static final int MATCHES = 4_096;

  long instance;
  int used;

  private final int limit;

  Budget(final int limit) {
    this.limit = limit;
  }

  int remaining(final EventContext context) {
    return context.instance() == instance ? limit - used : limit;
  }

  /** Counts one order, or returns false if the budget of this instance is used up. */
  boolean take(final EventContext context) {
    final int remaining = remaining(context);
    if (remaining > 0) {
      instance = context.instance();
      used = limit - remaining + 1;
    }
    return remaining > 0;
  }
}
