package io.synod.examples.exchange.client;

import io.synod.examples.exchange.codec.AccountQueryEncoder;
import io.synod.examples.exchange.codec.AccountsQueryEncoder;
import io.synod.examples.exchange.codec.BookPageQueryEncoder;
import io.synod.examples.exchange.codec.CancelOrderEncoder;
import io.synod.examples.exchange.codec.CapacityQueryEncoder;
import io.synod.examples.exchange.codec.CloseAccountEncoder;
import io.synod.examples.exchange.codec.DefineAccountEncoder;
import io.synod.examples.exchange.codec.DefineInstrumentEncoder;
import io.synod.examples.exchange.codec.DepthQueryEncoder;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.InstrumentsQueryEncoder;
import io.synod.examples.exchange.codec.KillOrdersEncoder;
import io.synod.examples.exchange.codec.LimitsEncoder;
import io.synod.examples.exchange.codec.MassCancelEncoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.NewOrderEncoder;
import io.synod.examples.exchange.codec.OpenOrdersQueryEncoder;
import io.synod.examples.exchange.codec.OrderQueryEncoder;
import io.synod.examples.exchange.codec.OrderType;
import io.synod.examples.exchange.codec.ReplaceOrderEncoder;
import io.synod.examples.exchange.codec.SetCapacityEncoder;
import io.synod.examples.exchange.codec.SetDayEndEncoder;
import io.synod.examples.exchange.codec.SetHaltedEncoder;
import io.synod.examples.exchange.codec.SetSuspendedEncoder;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.codec.SubscribeEncoder;
import io.synod.examples.exchange.codec.SupersedeEncoder;
import io.synod.examples.exchange.codec.TimeInForce;
import io.synod.examples.exchange.protocol.AccountLimits;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.InstrumentSpec;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.examples.exchange.protocol.Symbols;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Encodes commands and queries into a buffer that it reuses. Trading allocates nothing. Each method
 * replaces the previous message, which is then in {@link #buffer()} from index 0 to {@link
 * #length()}. Prices are in units of 0.0001, quantities are in shares, and symbols are results of
 * {@link Symbols#pack}. This class is not thread-safe.
 */
public final class ExchangeCommands {
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Messages.MAX_REQUEST_LENGTH]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final NewOrderEncoder newOrder = new NewOrderEncoder();
  private final CancelOrderEncoder cancel = new CancelOrderEncoder();
  private final ReplaceOrderEncoder replace = new ReplaceOrderEncoder();
  private final MassCancelEncoder massCancel = new MassCancelEncoder();
  private final SubscribeEncoder subscribe = new SubscribeEncoder();
  private final SetDayEndEncoder setDayEnd = new SetDayEndEncoder();
  private final OpenOrdersQueryEncoder openOrdersQuery = new OpenOrdersQueryEncoder();
  private final OrderQueryEncoder orderQuery = new OrderQueryEncoder();
  private final AccountQueryEncoder accountQuery = new AccountQueryEncoder();
  private final DepthQueryEncoder depthQuery = new DepthQueryEncoder();
  private final InstrumentsQueryEncoder instrumentsQuery = new InstrumentsQueryEncoder();
  private final BookPageQueryEncoder bookPageQuery = new BookPageQueryEncoder();
  private final MessageHeaderDecoder encoded = new MessageHeaderDecoder().wrap(buffer, 0);

  /** Returns the buffer that holds the latest message. */
  public DirectBuffer buffer() {
    return buffer;
  }

  /** Returns the length of the latest message in bytes. */
  public int length() {
    return Messages.HEADER_LENGTH + encoded.blockLength();
  }

  /** Returns a copy of the latest message. */
  public byte[] toBytes() {
    return Arrays.copyOf(buffer.byteArray(), length());
  }

  /**
   * Encodes a good-till-cancelled limit order without options. Use the returned encoder to change
   * the type or the time in force, or to set an option.
   */
  public NewOrderEncoder newOrder(
      final ClientOrderId id,
      final long symbol,
      final Side side,
      final long price,
      final long quantity) {
    begin(newOrder);
    put(id, NewOrderEncoder.clientOrderIdEncodingOffset());
    return newOrder.symbol(symbol).price(price).quantity(quantity).side(side);
  }

  /**
   * Encodes a cancel of the order {@code origId}, whose id becomes {@code id}. Both may be equal.
   */
  public CancelOrderEncoder cancel(final ClientOrderId id, final ClientOrderId origId) {
    begin(cancel);
    put(id, CancelOrderEncoder.clientOrderIdEncodingOffset());
    put(origId, CancelOrderEncoder.origClientOrderIdEncodingOffset());
    return cancel.side(Side.NULL_VAL);
  }

  /**
   * Encodes a cancel/replace of the order {@code origId}, whose id becomes {@code id}. Both may be
   * equal. The quantity includes the shares that have already been filled.
   */
  public ReplaceOrderEncoder replace(
      final ClientOrderId id, final ClientOrderId origId, final long price, final long quantity) {
    begin(replace);
    put(id, ReplaceOrderEncoder.clientOrderIdEncodingOffset());
    put(origId, ReplaceOrderEncoder.origClientOrderIdEncodingOffset());
    return replace
        .price(price)
        .quantity(quantity)
        .side(Side.NULL_VAL)
        .orderType(OrderType.NULL_VAL)
        .timeInForce(TimeInForce.NULL_VAL);
  }

  /**
   * Encodes a cancel of all orders. Use the returned encoder to restrict the symbol or the side.
   */
  public MassCancelEncoder massCancel() {
    return begin(massCancel).side(Side.NULL_VAL);
  }

  /** Encodes a request to push the account's reports to the sender. */
  public void subscribe() {
    begin(subscribe);
  }

  /** Encodes a request to end the session that sent the account's previous such request. */
  public void supersede() {
    begin(new SupersedeEncoder());
  }

  /**
   * Encodes the end of the account's trading days, as a second of the day in UTC or as {@link
   * Messages#END_DAY_NOW}.
   */
  public void setDayEnd(final int secondOfDay) {
    begin(setDayEnd).secondOfDay(secondOfDay);
  }

  /**
   * Encodes the definition of an account. Use the returned encoder to keep some of its limits.
   *
   * @throws IllegalArgumentException if the name has more than 32 characters, or is not printable
   *     ASCII.
   */
  public LimitsEncoder defineAccount(final String name, final AccountLimits limits) {
    return begin(new DefineAccountEncoder())
        .name(checkName(name))
        .maxOrderQuantity(limits.maxOrderQuantity())
        .maxPosition(limits.maxPosition())
        .maxNotional(limits.maxNotional())
        .maxOpenOrders(limits.maxOpenOrders())
        .maxOrderValue(limits.maxOrderValue())
        .maxMessageRate(limits.maxMessageRate())
        .keep();
  }

  /** Encodes a suspension of an account, which cancels its orders, or a resumption. */
  public void setSuspended(final String name, final boolean isSuspended) {
    begin(new SetSuspendedEncoder())
        .name(checkName(name))
        .suspended(isSuspended ? Flag.YES : Flag.NO);
  }

  /**
   * Encodes the operator's cancel of an account's orders. Use the returned encoder to select some.
   */
  public KillOrdersEncoder killOrders(final String name) {
    return begin(new KillOrdersEncoder()).name(checkName(name));
  }

  /** Encodes the closing of an account. If forced, it discards the positions. */
  public void closeAccount(final String name, final boolean isForced) {
    begin(new CloseAccountEncoder()).name(checkName(name)).force(isForced ? Flag.YES : Flag.NO);
  }

  /** Encodes a change of the exchange's heap, which must fit the JVM of every node. */
  public void setCapacity(final long heapBytes) {
    begin(new SetCapacityEncoder()).heapBytes(heapBytes);
  }

  /** Encodes a query for the exchange's heap and its use. */
  public void capacityQuery() {
    begin(new CapacityQueryEncoder());
  }

  /** Encodes a query for a page of the accounts. The cursor of the first page is 0. */
  public void accountsQuery(final int cursor) {
    begin(new AccountsQueryEncoder()).cursor(cursor);
  }

  /** Encodes a query for a page of an account's open orders. An empty name is the sender's. */
  public void openOrdersQuery(final String name, final int cursor) {
    begin(openOrdersQuery).name(checkName(name)).cursor(cursor);
  }

  /** Encodes the listing of an instrument, or a move of its price band. */
  public void defineInstrument(final InstrumentSpec spec) {
    begin(new DefineInstrumentEncoder())
        .symbol(spec.symbol())
        .tickSize(spec.tickSize())
        .lotSize(spec.lotSize())
        .lowPrice(spec.lowPrice())
        .highPrice(spec.highPrice());
  }

  /** Encodes a halt or a resumption of an instrument. */
  public void setHalted(final long symbol, final boolean isHalted) {
    begin(new SetHaltedEncoder()).symbol(symbol).halted(isHalted ? Flag.YES : Flag.NO);
  }

  /** Encodes a query for the state of an open order, or of one that ended today. */
  public void orderQuery(final ClientOrderId id) {
    begin(orderQuery);
    put(id, OrderQueryEncoder.clientOrderIdEncodingOffset());
  }

  /** Encodes a query for the limits and positions of an account. An empty name is the sender's. */
  public void accountQuery(final String name) {
    begin(accountQuery).name(checkName(name));
  }

  /** Encodes a query for 1 to {@value Messages#MAX_DEPTH} price levels per side. */
  public void depthQuery(final long symbol, final int levels) {
    begin(depthQuery).symbol(symbol).levels(levels);
  }

  /** Encodes a query for a page of the public books. The cursor of the first page is 0. */
  public void bookPageQuery(final long cursor) {
    begin(bookPageQuery).cursor(cursor);
  }

  /** Encodes a query for the listed instruments. */
  public void instrumentsQuery() {
    begin(instrumentsQuery);
  }

  /** Starts a message whose fields are all 0. That is the default of each, and an empty text. */
  private <E extends MessageEncoderFlyweight> E begin(final E encoder) {
    buffer.setMemory(Messages.HEADER_LENGTH, encoder.sbeBlockLength(), (byte) 0);
    header
        .wrap(buffer, 0)
        .blockLength(encoder.sbeBlockLength())
        .templateId(encoder.sbeTemplateId());
    header.schemaId(encoder.sbeSchemaId()).version(encoder.sbeSchemaVersion());
    encoder.wrap(buffer, Messages.HEADER_LENGTH);
    return encoder;
  }

  private void put(final ClientOrderId id, final int fieldOffset) {
    id.write(buffer, Messages.HEADER_LENGTH + fieldOffset);
  }

  private static String checkName(final String name) {
    if (!name.isEmpty() && !name.matches("[ -~]{1,32}")) {
      throw new IllegalArgumentException(
          "an account name must have at most 32 printable ASCII characters: " + name);
    }
    return name;
  }
}
