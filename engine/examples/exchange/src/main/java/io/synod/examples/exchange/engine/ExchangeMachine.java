package io.synod.examples.exchange.engine;

import static io.synod.examples.exchange.protocol.Messages.decode;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.EventFilter;
import io.synod.api.Lifecycle;
import io.synod.api.MetricRegistry;
import io.synod.api.QueryContext;
import io.synod.api.SessionCloseReason;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.MassCancelDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultEncoder;
import io.synod.examples.exchange.codec.SetDayEndDecoder;
import io.synod.examples.exchange.codec.SubscribeDecoder;
import io.synod.examples.exchange.codec.SupersedeDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The exchange as a replicated state machine. It decodes the messages of {@code exchange.xml},
 * checks the sender's role, and replies to every command with a {@code Result}. Invalid input is
 * rejected in the reply, and never throws.
 *
 * <p>A session trades for the account that has the name of its principal. The principal {@value
 * #OPERATOR} defines accounts and instruments. Without TLS, a client that states no name has the
 * empty principal, which is the operator and may have an account as well.
 */
public final class ExchangeMachine implements StateMachine {
  public static final String OPERATOR = "operator";

  /** The initial heap of the exchange under {@code synod node}, which is 300 MiB. */
  public static final long DEFAULT_HEAP_BYTES = 300L << 20;

  /**
   * The application version, which the node stores with each snapshot. It is the version of the
   * exchange's rules and of the layout that {@link StateWriter} writes.
   */
  private static final int VERSION = 1;

  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final NewOrderDecoder newOrder = new NewOrderDecoder();
  private final CancelOrderDecoder cancel = new CancelOrderDecoder();
  private final ReplaceOrderDecoder replace = new ReplaceOrderDecoder();
  private final MassCancelDecoder massCancel = new MassCancelDecoder();
  private final SetDayEndDecoder setDayEnd = new SetDayEndDecoder();
  private final ResultEncoder result = new ResultEncoder();
  private final ExchangeMetrics metrics = new ExchangeMetrics();
  private final AccountThrottles throttles = new AccountThrottles(this::exchange);
  private final long initialHeapBytes;
  private final CapacityWarning warning;
  private Exchange exchange;
  private Matcher matcher;
  private Canceller canceller;
  private OrderEntry orderEntry;
  private Administration administration;
  private Queries queries;

  /**
   * Creates an exchange without accounts and instruments.
   *
   * @param initialHeapBytes the heap for accounts, instruments and orders, until the operator sends
   *     a {@code SetCapacity}. It determines which commands are rejected, so it must be the same on
   *     every replica. A snapshot has the value with which its exchange was created, and that one
   *     applies after the snapshot is loaded.
   * @throws IllegalArgumentException if the value is not positive.
   */
  public ExchangeMachine(final long initialHeapBytes) {
    if (initialHeapBytes <= 0) {
      throw new IllegalArgumentException("initialHeapBytes must be positive: " + initialHeapBytes);
    }
    this.initialHeapBytes = initialHeapBytes;
    warning = new CapacityWarning(this::exchange, initialHeapBytes);
    final int resultLength = Messages.HEADER_LENGTH + ResultEncoder.BLOCK_LENGTH;
    result.wrapAndApplyHeader(
        new UnsafeBuffer(new byte[resultLength]), 0, new MessageHeaderEncoder());
    reset(initialHeapBytes);
  }

  /** Returns the state. Loading a snapshot replaces the object. */
  public Exchange exchange() {
    return exchange;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    exchange.endDays(context.clusterTimeNs());
    final Account account = exchange.account(context.principal());
    final int templateId = Messages.templateId(header, buffer, offset, length);
    result.orderId(0).filledQuantity(0).leavesQuantity(0);
    final Reason reason;
    if (templateId == Messages.MALFORMED) {
      reason = Reason.MALFORMED;
    } else if (Messages.isOperatorCommand(templateId)) {
      reason =
          isOperator(context.principal())
              ? administration.apply(context, header)
              : Reason.NOT_AUTHORISED;
    } else {
      reason = account == null ? Reason.UNKNOWN_ACCOUNT : onAccountCommand(context, account);
    }
    (reason == Reason.NONE ? metrics.accepted : metrics.rejected).increment();
    metrics.update(exchange.orders);
    result.lastSequence(account == null ? 0 : account.lastSequence).reason(reason);
    context.reply(result.buffer(), 0, result.limit());
  }

  @Override
  public void onTimer(final EventContext context, final long timerId) {
    canceller.onTimer(context, timerId);
    metrics.update(exchange.orders);
  }

  @Override
  public void onSessionClosed(
      final EventContext context, final long sessionId, final SessionCloseReason reason) {
    exchange.endDays(context.clusterTimeNs());
    orderEntry.onSessionClosed(context, sessionId);
    metrics.update(exchange.orders);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    queries.answer(context, buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    new StateWriter(output).write(exchange);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    final SnapshotHead head = SnapshotHead.read(input);
    // The old state goes first, so that the heap need not hold both.
    reset(head.initialHeapBytes());
    new StateReader(input, head, exchange).read();
    metrics.update(exchange.orders);
  }

  @Override
  public Declaration declaration() {
    final long bytes = initialHeapBytes + (long) Exchange.MAX_CLOSED_ACCOUNTS * Account.HEAP_BYTES;
    return Declaration.DEFAULT
        .withVersions(VERSION, VERSION)
        .withMaxHeapBytes(bytes)
        // Every open order can be good-till-date, so the accounts do not compete for timers.
        .withMaxTimers(Exchange.maxTimers(initialHeapBytes))
        // Only a bug throws, and an outage is better than trading on after half a match.
        .stoppingOn(Throwable.class);
  }

  @Override
  public void registerMetrics(final MetricRegistry registry) {
    metrics.register(registry);
  }

  @Override
  public Optional<Lifecycle> lifecycle() {
    return Optional.of(warning);
  }

  /** Returns the throttle that applies each account's rate, which its node must be given. */
  public Throttle throttle() {
    return throttles;
  }

  /**
   * Returns the filter that every node must be given. Everybody may read the market data. An
   * account reads its own reports, and the operator all.
   */
  public static EventFilter eventFilter() {
    return (principal, event, offset, length) ->
        Messages.marketDataSequence(event, offset, length) > 0
            || Messages.isReportOf(principal, event, offset, length)
            || isOperator(principal);
  }

  static boolean isOperator(final String principal) {
    return principal.equals(OPERATOR) || principal.isEmpty();
  }

  private Reason onAccountCommand(final CommandContext context, final Account account) {
    return switch (header.templateId()) {
      case NewOrderDecoder.TEMPLATE_ID ->
          orderEntry.newOrder(context, account, decode(newOrder, header));
      case CancelOrderDecoder.TEMPLATE_ID ->
          orderEntry.cancel(context, account, decode(cancel, header));
      case ReplaceOrderDecoder.TEMPLATE_ID ->
          orderEntry.replace(context, account, decode(replace, header));
      case MassCancelDecoder.TEMPLATE_ID ->
          orderEntry.massCancel(context, account, decode(massCancel, header));
      case SetDayEndDecoder.TEMPLATE_ID ->
          setDayEnd(context, account, decode(setDayEnd, header).secondOfDay());
      case SubscribeDecoder.TEMPLATE_ID -> {
        account.subscriber = context.sessionId();
        yield Reason.NONE;
      }
      case SupersedeDecoder.TEMPLATE_ID -> {
        if (account.gateway != context.sessionId()) {
          context.closeSession(account.gateway);
        }
        account.gateway = context.sessionId();
        yield Reason.NONE;
      }
      default -> Reason.MALFORMED;
    };
  }

  private Reason setDayEnd(final EventContext context, final Account account, final int second) {
    final long timeNs = TimeUnit.SECONDS.toNanos(second);
    if (second == Messages.END_DAY_NOW) {
      exchange.orders.endDay(account);
    } else if (timeNs >= 0 && timeNs < Account.DAY_NS) {
      exchange.scheduleDayEnd(account, timeNs, context.clusterTimeNs());
    } else {
      return Reason.INVALID_ARGUMENT;
    }
    return Reason.NONE;
  }

  private void reset(final long heapBytes) {
    exchange = new Exchange(heapBytes);
    final Reporter reporter = new Reporter(exchange);
    final MarketData marketData = new MarketData(exchange);
    matcher = new Matcher(exchange, reporter, marketData, metrics);
    canceller = new Canceller(exchange, matcher);
    orderEntry = new OrderEntry(exchange, matcher, canceller, reporter, result);
    administration = new Administration(exchange, canceller, marketData);
    queries = new Queries(exchange, reporter);
  }
}
