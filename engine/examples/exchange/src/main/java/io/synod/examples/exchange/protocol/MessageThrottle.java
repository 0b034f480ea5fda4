package io.synod.examples.exchange.protocol;

import io.synod.examples.exchange.codec.AccountQueryDecoder;
import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.MassCancelDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OrderQueryDecoder;
import io.synod.examples.exchange.codec.SetDayEndDecoder;
import io.synod.examples.exchange.codec.SubscribeDecoder;
import io.synod.examples.exchange.codec.SupersedeDecoder;
import org.agrona.DirectBuffer;

/**
 * The token buckets of one account. A node uses them to hold requests back before the log. A client
 * uses its own copy to refuse the same requests earlier, so that no queue forms in which a cancel
 * would have to wait. This class is not thread-safe.
 *
 * <p>Each kind of message has its own bucket, so no flood of one kind can delay a cancel or a mass
 * cancel. A bucket holds the messages of one second, and is refilled ten times per second.
 */
public final class MessageThrottle {
  private enum Kind {
    ORDER,
    /** This bucket also holds a token for each order that the account has had open at once. */
    CANCEL,
    MASS_CANCEL,
    QUERY,
    /** The messages that a client needs in order to connect. */
    SESSION,
    /** The query with which a client looks for lost reports. */
    STATE
  }

  private static final Kind[] KINDS = Kind.values();
  private static final int TICKS_PER_SECOND = 10;
  private static final long TICK_NS = 1_000_000_000 / TICKS_PER_SECOND;
  private static final int MIN_SESSION_RATE = 20;

  /** The tokens that each bucket lacks. A message takes {@link #TICKS_PER_SECOND} of them. */
  private final long[] taken = new long[KINDS.length];

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private long rate = Integer.MAX_VALUE;
  private int mostOpenOrders;
  private long tick;
  private Kind checked;

  /** Follows the account's {@link AccountLimits#maxMessageRate} and its open orders. */
  public void update(final long maxMessageRate, final int openOrders) {
    rate = maxMessageRate;
    mostOpenOrders = Math.max(mostOpenOrders, openOrders);
  }

  /**
   * Checks a command or a query without counting it. An empty message stands for a connection.
   *
   * @param nowNs a monotonic time in nanoseconds.
   * @return 0 if the message may be sent now, or else the nanoseconds until the next refill.
   */
  public long delayNs(
      final long nowNs, final DirectBuffer buffer, final int offset, final int length) {
    refill(Math.floorDiv(nowNs, TICK_NS));
    checked =
        length == 0 ? Kind.SESSION : kind(Messages.templateId(header, buffer, offset, length));
    final boolean hasTokens = taken[checked.ordinal()] + TICKS_PER_SECOND <= capacity(checked);
    return hasTokens ? 0 : TICK_NS - Math.floorMod(nowNs, TICK_NS);
  }

  /** Counts the message for which {@link #delayNs} has just returned 0. */
  public void take() {
    taken[checked.ordinal()] += TICKS_PER_SECOND;
  }

  private void refill(final long now) {
    if (now != tick) {
      final long ticks = Math.min(Math.abs(now - tick), Integer.MAX_VALUE);
      tick = now;
      for (final Kind kind : KINDS) {
        final long lacking = Math.min(taken[kind.ordinal()], capacity(kind));
        taken[kind.ordinal()] = Math.max(0, lacking - ticks * rate(kind));
      }
    }
  }

  private long rate(final Kind kind) {
    return kind.compareTo(Kind.SESSION) >= 0 ? Math.max(rate, MIN_SESSION_RATE) : rate;
  }

  private long capacity(final Kind kind) {
    return TICKS_PER_SECOND * (rate(kind) + (kind == Kind.CANCEL ? mostOpenOrders : 0));
  }

  private static Kind kind(final int templateId) {
    return switch (templateId) {
      case CancelOrderDecoder.TEMPLATE_ID -> Kind.CANCEL;
      case MassCancelDecoder.TEMPLATE_ID -> Kind.MASS_CANCEL;
      case SubscribeDecoder.TEMPLATE_ID,
          SetDayEndDecoder.TEMPLATE_ID,
          SupersedeDecoder.TEMPLATE_ID ->
          Kind.SESSION;
      case AccountQueryDecoder.TEMPLATE_ID -> Kind.STATE;
      default -> templateId >= OrderQueryDecoder.TEMPLATE_ID ? Kind.QUERY : Kind.ORDER;
    };
  }
}
