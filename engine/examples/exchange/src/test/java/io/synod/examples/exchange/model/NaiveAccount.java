package io.synod.examples.exchange.model;

import java.util.HashMap;
import java.util.Map;

/** An account of the {@link NaiveExchange}. It keeps no totals of its open orders. */
final class NaiveAccount {
  final String name;
  final Map<Long, Long> positions = new HashMap<>();

  /** The ids of the current day, except the current ids of open orders. */
  final Map<String, NaiveOrder> pastIds = new HashMap<>();

  long maxOrderQuantity;
  long maxPosition;
  long maxNotional;
  int maxOpenOrders;
  long maxOrderValue;
  int maxMessageRate;
  boolean isSuspended;
  long lastSequence;
  long lastRequestId;
  long throttledUntilNs;
  long dayEndNs;
  Long subscriber;

  NaiveAccount(final String name) {
    this.name = name;
  }

  void endDaysAt(final int secondOfDay, final long nowNs) {
    dayEndNs = nowNs - nowNs % NaiveMarket.DAY_NS + secondOfDay * 1_000_000_000L;
    if (dayEndNs <= nowNs) {
      dayEndNs += NaiveMarket.DAY_NS;
    }
  }

  void passTime(final long nowNs) {
    for (; dayEndNs <= nowNs; dayEndNs += NaiveMarket.DAY_NS) {
      pastIds.clear();
    }
  }
}
