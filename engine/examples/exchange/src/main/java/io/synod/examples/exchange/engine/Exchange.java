package io.synod.examples.exchange.engine;

import io.synod.examples.exchange.protocol.InstrumentSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Long2ObjectHashMap;

/** The whole replicated state: the accounts, the instruments and the counters that assign ids. */
public final class Exchange {
  /** The largest number of instruments. The list of all instruments fits into one reply. */
  public static final int MAX_INSTRUMENTS = 256;

  /** The number of closed accounts whose names are remembered. */
  private static final int MAX_CLOSED_ACCOUNTS = 1024;

  /**
   * The last numbers of a closed account. A later account of the same name continues them, so that
   * a client of the old one can neither repeat a request nor acknowledge a report that it has not
   * seen.
   */
  record ClosedAccount(long lastRequestId, long lastSequence) {}

  /** The most recently closed accounts by name, oldest first. */
  final Map<String, ClosedAccount> closedAccounts = new LinkedHashMap<>();

  /** The accounts by {@link Account#index}. An element is null if its account has been closed. */
  final List<Account> accountsByIndex = new ArrayList<>();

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

  final PublicOrders publicOrders = new PublicOrders();

  /** The number of the latest market data message. */
  long lastEvent;

  long lastOrderId;
  long lastReference;
  long lastTradeId;

  // Only the operator chooses the keys of these maps, and nothing iterates over them.
  private final Map<String, Account> accountsByName = new HashMap<>();
  private final Long2ObjectHashMap<Instrument> instrumentsBySymbol = new Long2ObjectHashMap<>();

  Exchange() {}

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

  /** Returns the account of an open order. */
  public Account owner(final Order order) {
    return accountsByIndex.get(order.position.accountIndex);
  }

  /** Returns the instrument with a packed symbol, or null if none is listed. */
  public Instrument instrument(final long symbol) {
    return instrumentsBySymbol.get(symbol);
  }

  /** Returns the number of trades so far, which is also the latest trade id. */
  public long tradeCount() {
    return lastTradeId;
  }

  Account openAccount(final String name) {
    final int free = accountsByIndex.indexOf(null);
    final Account account = addAccount(free < 0 ? accountsByIndex.size() : free, name);
    final ClosedAccount closed = closedAccounts.remove(name);
    if (closed != null) {
      account.lastRequestId = closed.lastRequestId;
      account.reports.restore(closed.lastSequence + 1, closed.lastSequence);
    }
    return account;
  }

  void closeAccount(final Account account) {
    accounts.remove(account);
    accountsByIndex.set(account.index, null);
    accountsByName.remove(account.name());
    accountsBySession.values().removeIf(account::equals);
    instruments.forEach(each -> each.discardedQuantity += account.netQuantity(each));
    closedAccounts.put(
        account.name(), new ClosedAccount(account.lastRequestId, account.reports.lastSequence()));
    if (closedAccounts.size() > MAX_CLOSED_ACCOUNTS) {
      closedAccounts.remove(closedAccounts.keySet().iterator().next());
    }
  }

  Account addAccount(final int index, final String name) {
    final Account account = new Account(index, name);
    while (accountsByIndex.size() <= index) {
      accountsByIndex.add(null);
    }
    accountsByIndex.set(index, account);
    accounts.add(account);
    accountsByName.put(name, account);
    return account;
  }

  Instrument addInstrument(final InstrumentSpec spec) {
    final Instrument instrument = new Instrument(instruments.size(), spec);
    instruments.add(instrument);
    instrumentsBySymbol.put(spec.symbol(), instrument);
    return instrument;
  }
}
