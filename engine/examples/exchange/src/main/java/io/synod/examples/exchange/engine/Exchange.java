package io.synod.examples.exchange.engine;

import io.synod.api.EventContext;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;

/** The whole replicated state: the accounts, the instruments and the counters that assign ids. */
public final class Exchange {
  /** The largest number of instruments. The list of all instruments fits into one reply. */
  public static final int MAX_INSTRUMENTS = 256;

  static final int MAX_CLOSED_ACCOUNTS = 1024;

  /** This gives the open orders about a seventh of the initial heap. */
  private static final int HEAP_BYTES_PER_TIMER = 2400;

  /** The time of day at which the trading days of a new account end, which is 23:59:59 UTC. */
  private static final long DEFAULT_DAY_END_NS = Account.DAY_NS - TimeUnit.SECONDS.toNanos(1);

  /**
   * The most recently closed accounts by name, oldest first. An account that is opened again
   * continues its request ids and its reports, and still knows the orders of the day.
   */
  final Map<String, Account> closedAccounts = new LinkedHashMap<>();

  /** The open accounts, in ascending order of {@link Account#number}. */
  final List<Account> accounts = new ArrayList<>();

  final List<Instrument> instruments = new ArrayList<>();

  /**
   * The accounts of the sessions that have entered cancel-on-disconnect orders. Loading a snapshot
   * rebuilds this index from the open orders. Replicas may therefore differ in the entries of
   * sessions without open orders, which have no effect.
   */
  final Long2ObjectHashMap<Account> accountsBySession = new Long2ObjectHashMap<>();

  final Budget cancelBudget = new Budget(Budget.CANCELS);

  /** True while the timer of the {@link Canceller} is set. */
  boolean isCancelling;

  final OrderStore orders;

  /** The heap with which the cluster's exchange was created. It bounds the open orders. */
  final long initialHeapBytes;

  /** The heap that the state may occupy, which the operator can raise. */
  long heapBytes;

  /** The number of the latest event in the feed, which has the reports and the market data. */
  long lastEvent;

  long lastMarketDataSequence;

  long lastOrderId;
  long lastReference;
  long lastTradeId;

  // Only the operator chooses the keys of these maps, and nothing iterates over them.
  private final Map<String, Account> accountsByName = new HashMap<>();
  private final Long2ObjectHashMap<Instrument> instrumentsBySymbol = new Long2ObjectHashMap<>();

  /** No trading day ends before this time. */
  private long nextDayEndNs;

  Exchange(final long initialHeapBytes) {
    this.initialHeapBytes = initialHeapBytes;
    heapBytes = initialHeapBytes;
    // One timer belongs to the canceller.
    orders = new OrderStore(maxTimers(initialHeapBytes) - 1, instruments);
  }

  /** Returns the number of timers: one for the canceller, and one for each open order. */
  static int maxTimers(final long heapBytes) {
    return (int) Math.min(Math.max(1, heapBytes / HEAP_BYTES_PER_TIMER), EventContext.MAX_TIMERS);
  }

  /** Returns the accounts in the order of their definition. */
  public List<Account> accounts() {
    return Collections.unmodifiableList(accounts);
  }

  /** Returns the instruments in the order of their listing. */
  public List<Instrument> instruments() {
    return Collections.unmodifiableList(instruments);
  }

  /** Returns the account of a principal, or null if it has none. */
  public Account account(final String principal) {
    return accountsByName.get(principal);
  }

  /** Returns the instrument with a packed symbol, or null if none is listed. */
  public Instrument instrument(final long symbol) {
    return instrumentsBySymbol.get(symbol);
  }

  /** Returns the number of trades so far, which is also the latest trade id. */
  public long tradeCount() {
    return lastTradeId;
  }

  Account openAccount(final String name, final long nowNs) {
    Account account = closedAccounts.remove(name);
    if (account == null) {
      account = new Account(name, orders.newHistory());
      scheduleDayEnd(account, DEFAULT_DAY_END_NS, nowNs);
    }
    account.number = accounts.isEmpty() ? 1 : accounts.get(accounts.size() - 1).number + 1;
    return addAccount(account);
  }

  void closeAccount(final Account account) {
    accounts.remove(account);
    accountsByName.remove(account.name());
    accountsBySession.values().removeIf(account::equals);
    account.clear();
    closedAccounts.put(account.name(), account);
    if (closedAccounts.size() > MAX_CLOSED_ACCOUNTS) {
      orders.endDay(closedAccounts.remove(closedAccounts.keySet().iterator().next()));
    }
  }

  Account addAccount(final Account account) {
    accounts.add(account);
    accountsByName.put(account.name(), account);
    return account;
  }

  /** Has an account's day end at the first moment after now that has the given time of day. */
  void scheduleDayEnd(final Account account, final long timeNs, final long nowNs) {
    account.dayEndNs = nowNs + 1 + Math.floorMod(timeNs - nowNs - 1, Account.DAY_NS);
    nextDayEndNs = Math.min(nextDayEndNs, account.dayEndNs);
  }

  /** Ends the trading days that are over. Call this before an order is entered or closed. */
  void endDays(final long nowNs) {
    if (nowNs >= nextDayEndNs) {
      nextDayEndNs = Long.MAX_VALUE;
      accounts.forEach(account -> endDay(account, nowNs));
      closedAccounts.values().forEach(account -> endDay(account, nowNs));
    }
  }

  private void endDay(final Account account, final long nowNs) {
    if (nowNs >= account.dayEndNs) {
      orders.endDay(account);
      scheduleDayEnd(account, account.dayEndNs, nowNs);
    }
    nextDayEndNs = Math.min(nextDayEndNs, account.dayEndNs);
  }

  /** Gives the day's history the heap that the definitions and the open orders leave. */
  void divideHeap() {
    // A full history leaves some room for further definitions.
    orders.quota.heapBytes = Math.min(unreservedBytes(), heapBytes - initialHeapBytes / 5);
  }

  long accountBytes() {
    return Account.HEAP_BYTES + (long) instruments.size() * Position.HEAP_BYTES;
  }

  long unreservedBytes() {
    long free = heapBytes - accounts.size() * accountBytes();
    free -= (long) orders.open.capacity() * Order.HEAP_BYTES;
    for (final Instrument instrument : instruments) {
      final InstrumentSpec current = instrument.book.spec;
      free -= Book.heapBytes(current);
      if (!current.equals(instrument.spec)) {
        free -= Book.heapBytes(instrument.spec);
      }
    }
    return free;
  }

  Instrument addInstrument(final InstrumentSpec spec) {
    final Instrument instrument = new Instrument(instruments.size(), spec);
    instruments.add(instrument);
    instrumentsBySymbol.put(spec.symbol(), instrument);
    return instrument;
  }
}
