package io.synod.examples.exchange.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** An account of the {@link NaiveExchange}. It keeps no totals of its open orders. */
final class NaiveAccount {
  final String name;
  final Map<Long, Long> positions = new HashMap<>();

  /** Every report so far, including the acknowledged ones. */
  final List<byte[]> reports = new ArrayList<>();

  /** The ids that are no longer in use, oldest first. */
  final Map<String, NaiveOrder> pastIds = new LinkedHashMap<>();

  /** The latest other id of open orders, which is not among the past ids. */
  final Map<NaiveOrder, String> pinnedIds = new HashMap<>();

  /** The resting orders with fills that have no report yet. */
  final Set<NaiveOrder> unreported = new LinkedHashSet<>();

  boolean hasForgotten;

  long maxOrderQuantity;
  long maxPosition;
  long maxNotional;
  int maxOpenOrders;
  int maxReports;
  long maxOrderValue;
  int maxMessageRate;
  long busyUntilNs;
  boolean isSuspended;
  int rememberedIds;
  int reservedOrders;
  long acknowledged;
  long lastRequestId;
  long throttledUntilNs;
  Long subscriber;

  NaiveAccount(final String name) {
    this.name = name;
  }

  boolean isBacklogged() {
    return reports.size() - acknowledged >= maxReports;
  }

  boolean hasRoomForFills() {
    return reports.size() - acknowledged < maxReports / 2.0;
  }

  /** Each message occupies its share of a second, and the account may be one second ahead. */
  boolean takeMessage(final long nowNs) {
    final long shareNs = (long) Math.ceil(1e9 / maxMessageRate);
    final long endNs = Math.max(busyUntilNs, nowNs) + shareNs;
    if (endNs > nowNs + maxMessageRate * shareNs) {
      return false;
    }
    busyUntilNs = endNs;
    return true;
  }

  /** Makes room for a new id. */
  void forgetOldestId(final NaiveMarket market) {
    final int open = market.select(order -> order.owner.equals(name)).size();
    if (pastIds.size() > rememberedIds
        || pastIds.size() + pinnedIds.size() + open > rememberedIds + reservedOrders) {
      pastIds.remove(pastIds.keySet().iterator().next());
      hasForgotten = true;
    }
  }

  void addAlias(final NaiveMarket market, final NaiveOrder order, final String id) {
    forgetOldestId(market);
    unpin(order);
    if (order.isOpen() && pinnedIds.size() < rememberedIds / 2) {
      pinnedIds.put(order, id);
    } else {
      pastIds.put(id, order);
    }
  }

  void unpin(final NaiveOrder order) {
    if (pinnedIds.containsKey(order)) {
      pastIds.put(pinnedIds.remove(order), order);
    }
  }

  void refreshAlias(final String id) {
    if (pastIds.containsKey(id) && !pastIds.get(id).id.equals(id)) {
      pastIds.put(id, pastIds.remove(id));
    }
  }

  /** Copies as much as matching needs. */
  NaiveAccount copy() {
    final NaiveAccount copy = new NaiveAccount(name);
    copy.reports.addAll(reports);
    copy.acknowledged = acknowledged;
    copy.maxReports = maxReports;
    return copy;
  }
}
