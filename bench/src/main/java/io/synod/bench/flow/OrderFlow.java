package io.synod.bench.flow;

import io.synod.bench.load.CommandSupplier;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.MutableDirectBuffer;

/**
 * A source of commands for the exchange. It has two roles: a maker, whose orders rest, and a taker,
 * whose orders trade with them. One account may play both. A fast flow uses the ids of a whole day
 * in seconds. It ends the trading day of both roles when it has used nine tenths of the ids that
 * the exchange can hold, because that number is an estimate.
 */
public abstract class OrderFlow implements CommandSupplier {
  /** About as many ids as one account can use in a new exchange of the default size. */
  public static final long DEFAULT_CAPACITY = 3_200_000;

  /** One cent in the exchange's units. */
  static final long CENT = 100;

  private static final int USED_PERCENT = 90;
  private static final int ROLES = 2;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final ClientOrderId id = new ClientOrderId();

  private long capacity = DEFAULT_CAPACITY;
  private long usedIds;
  private final AtomicInteger endedDays = new AtomicInteger();

  /** The roles whose day has yet to be ended. */
  private int endingRoles;

  private boolean isTaker;
  private boolean isDayEnd;

  OrderFlow() {}

  /** Returns the instruments that the operator must list before the flow starts. */
  public abstract List<InstrumentSpec> instruments();

  /** Returns limits within which the flow's account stays. */
  public abstract AccountLimits limits();

  /** Returns true if the most recent command is the taker's. */
  public final boolean isTaker() {
    return isTaker;
  }

  /** Tells the flow how many ids its accounts have used today, and how many more they can use. */
  public final void continueDay(final long used, final long remaining) {
    usedIds = used;
    capacity = used + remaining;
  }

  /** Ends the day early because other clients have used the room, unless that would free little. */
  public final void onNoCapacity() {
    if (usedIds > capacity / 16) {
      usedIds = capacity;
    }
  }

  /** Returns how often the flow has had to end the trading day. Any thread may call this. */
  public final int endedDays() {
    return endedDays.get();
  }

  @Override
  public final int next(final MutableDirectBuffer buffer, final int offset) {
    if (usedIds * 100 > capacity * USED_PERCENT) {
      usedIds = 0;
      endedDays.incrementAndGet();
      endingRoles = ROLES;
    }
    isDayEnd = endingRoles > 0;
    isTaker = endingRoles == 1;
    if (isDayEnd) {
      endingRoles--;
      commands.setDayEnd(Messages.END_DAY_NOW);
    } else if (!encodeNext()) {
      return 0;
    }
    return copy(buffer, offset);
  }

  @Override
  public final double gap() {
    return isDayEnd ? 1 : orderGap();
  }

  /**
   * Returns a source that first defines the instruments and the account of the empty principal, and
   * then continues with this flow. It suits a single session of a new cluster without
   * authentication.
   */
  public final CommandSupplier withDefinitions() {
    final List<InstrumentSpec> instruments = instruments();
    final AccountLimits limits = limits();
    return new CommandSupplier() {
      private int defined;

      @Override
      public int next(final MutableDirectBuffer buffer, final int offset) {
        if (defined > instruments.size()) {
          return OrderFlow.this.next(buffer, offset);
        }
        if (defined == instruments.size()) {
          commands.defineAccount("", limits);
        } else {
          commands.defineInstrument(instruments.get(defined));
        }
        defined++;
        return copy(buffer, offset);
      }

      @Override
      public double gap() {
        return OrderFlow.this.gap();
      }
    };
  }

  /** Calls one of the encoding methods below, or returns false if the flow has ended. */
  abstract boolean encodeNext();

  /** Returns the gap before the most recent order command, as a multiple of the mean gap. */
  double orderGap() {
    return 1;
  }

  /** Encodes a limit order, which is the maker's if it can rest and the taker's otherwise. */
  final void newOrder(
      final long orderId,
      final long symbol,
      final Side side,
      final long price,
      final long quantity,
      final TimeInForce timeInForce) {
    commands.newOrder(id.set(orderId), symbol, side, price, quantity).timeInForce(timeInForce);
    usedIds++;
    isTaker = timeInForce != TimeInForce.GTC;
  }

  final void cancel(final long orderId) {
    commands.cancel(id.set(orderId), id);
  }

  /** Encodes a cancel/replace. The quantity includes the shares that have been filled. */
  final void replace(final long orderId, final long price, final long quantity) {
    commands.replace(id.set(orderId), id, price, quantity);
  }

  final void cancelAll(final long symbol) {
    commands.massCancel().symbol(symbol);
  }

  private int copy(final MutableDirectBuffer buffer, final int offset) {
    final int length = commands.length();
    buffer.putBytes(offset, commands.buffer(), 0, length);
    return length;
  }
}
