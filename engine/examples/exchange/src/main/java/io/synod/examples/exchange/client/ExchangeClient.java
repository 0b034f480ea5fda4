package io.synod.examples.exchange.client;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.QueryListener;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.OrderQueryDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.MessageThrottle;
import io.synod.examples.exchange.protocol.Messages;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A trading session that delivers each execution report of its account exactly once and in order,
 * also across failovers and restarts. The nodes must have an event feed. This class is
 * single-threaded, and allocates nothing in the steady state.
 *
 * <p>The client refuses a request beyond the account's message rate. The node would make it wait,
 * with every later cancel behind it, and would soon end the session.
 *
 * <p>Only the latest client of an account gets pushes. Others get the reports up to 200 ms later.
 */
public final class ExchangeClient implements AutoCloseable {
  /** The result of an offer that exceeds the account's message rate. */
  public static final long THROTTLED = Long.MIN_VALUE;

  /** Only the account's state reveals the loss of the latest push, or a change of its limits. */
  private static final long STATE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long NONE = 0;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ResultDecoder result = new ResultDecoder();
  private final AccountStateDecoder state = new AccountStateDecoder();
  private final MessageThrottle throttle = new MessageThrottle();
  private final ExchangeListener listener;
  private final SynodClient client;
  private final ReportStream reports;
  private long askedNs = System.nanoTime() - STATE_INTERVAL_NS;
  private boolean isClosed;

  /** Bounds the unanswered commands, so that those of an outage do not exceed the rate after it. */
  private int window;

  private long offered;
  private long answered;

  /** The sequence of the Subscribe command, or {@link #NONE} until it has been offered. */
  private long subscription = NONE;

  /** The number of this class's own query in flight, or {@link #NONE}. */
  private long ownQuery = NONE;

  private ExchangeClient(
      final ClientContext context, final ReportPosition after, final ExchangeListener listener) {
    this.listener = listener;
    reports =
        new ReportStream(() -> withCurrentNodes(context), this::connectionCount, after, listener);
    client =
        SynodClient.connect(
            context
                .replyListener(this::onReply)
                .queryListener(new Results())
                .pushListener(reports::onPush));
  }

  /**
   * Creates a client, which connects while it is polled.
   *
   * @param context has the certificate of the account. The client keeps it, and replaces its reply,
   *     query and push listeners. It must not use {@link ClientContext#resumeFrom}, because this
   *     class sends a command of its own.
   * @param after the position after which reports are delivered.
   */
  public static ExchangeClient connect(
      final ClientContext context, final ReportPosition after, final ExchangeListener listener) {
    return new ExchangeClient(context, after, listener);
  }

  /** Returns the underlying client, for its status and its blocking calls. Do not poll it. */
  public SynodClient synod() {
    return client;
  }

  /** Returns the position after the reports that have been delivered. */
  public ReportPosition position() {
    return reports.position();
  }

  /**
   * Pauses or resumes the delivery of reports, from the next poll on. They wait in the event feed
   * meanwhile. Keep polling, so that the session stays open and requests are still sent.
   */
  public void pauseReports(final boolean isPaused) {
    reports.pause(isPaused);
  }

  /** Offers the latest message of an encoder. See {@link #offer(DirectBuffer, int)}. */
  public long offer(final ExchangeCommands request) {
    return offer(request.buffer(), request.length());
  }

  /**
   * Offers a command, or a query as a linearizable one, from index 0 of a buffer.
   *
   * @return {@link #THROTTLED}, or a result of {@link SynodClient#offer} or {@link
   *     SynodClient#offerQuery}.
   */
  public long offer(final DirectBuffer request, final int length) {
    if (!reports.hasStarted()) {
      return SynodClient.NOT_CONNECTED;
    } else if (isThrottled(request, length)) {
      return THROTTLED;
    } else if (offered - answered >= window && client.hasInFlightCommands()) {
      return SynodClient.WINDOW_FULL;
    }
    final boolean isQuery =
        Messages.templateId(header, request, 0, length) >= OrderQueryDecoder.TEMPLATE_ID;
    final long number =
        isQuery
            ? client.offerQuery(request, 0, length, ReadConsistency.LINEARIZABLE)
            : client.offer(request, 0, length);
    if (number > 0) {
      if (!isQuery) {
        offered = number;
      }
      throttle.take();
    }
    return number;
  }

  /** Returns true if an offer of this request would exceed the account's message rate now. */
  public boolean isThrottled(final DirectBuffer request, final int length) {
    return throttle.delayNs(System.nanoTime(), request, 0, length) > 0;
  }

  /**
   * Runs one duty cycle without blocking.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws io.synod.client.HistoryChangedException if the cluster has lost events before the
   *     position, so that reports which were delivered may be void.
   * @throws IllegalStateException if the principal has no account, if the nodes have no event feed,
   *     or if the position is not one of this cluster. See also {@link SynodClient#poll}.
   */
  public int poll() {
    final int work = client.poll();
    if (isClosed) {
      return work;
    }
    if (subscription == NONE) {
      commands.subscribe();
      subscription = Math.max(NONE, offer(commands));
    }
    if (ownQuery == NONE && System.nanoTime() - askedNs >= STATE_INTERVAL_NS) {
      commands.accountQuery("");
      ownQuery =
          Math.max(
              NONE,
              client.offerQuery(
                  commands.buffer(), 0, commands.length(), ReadConsistency.LINEARIZABLE));
      if (ownQuery != NONE) {
        askedNs = System.nanoTime();
      }
    }
    return work + reports.poll();
  }

  /**
   * Ends the session, which cancels its cancel-on-disconnect orders. If the listener calls this
   * method, it is not called again.
   */
  @Override
  public void close() {
    isClosed = true;
    CloseHelper.closeAll(client, reports);
  }

  private long connectionCount() {
    return client.connectionCount();
  }

  private ClientContext withCurrentNodes(final ClientContext context) {
    return context.ingressEndpoints(client.endpoints().toArray(String[]::new));
  }

  private void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    answered = sequence;
    reports.onLatest(result.wrapAndApplyHeader(buffer, offset, header).lastSequence());
    if (sequence != subscription) {
      listener.onResult(sequence, result);
    }
  }

  private void onState(final DirectBuffer buffer, final int offset) {
    ownQuery = NONE;
    if (header.wrap(buffer, offset).templateId() != AccountStateDecoder.TEMPLATE_ID) {
      throw new IllegalStateException(
          "this client's principal has no account: the operator must define it");
    }
    state.wrapAndApplyHeader(buffer, offset, header);
    window = state.maxMessageRate();
    throttle.update(window, state.openOrders());
    reports.onState(state);
  }

  private final class Results implements QueryListener {
    @Override
    public void onResult(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (number == ownQuery) {
        onState(buffer, offset);
      } else {
        listener.onQueryResult(number, buffer, offset, length);
      }
    }

    @Override
    public void onRejected(final long number, final String reason) {
      if (number == ownQuery) {
        ownQuery = NONE;
      } else {
        listener.onQueryRejected(number, reason);
      }
    }

    @Override
    public void onTimeout(final long number, final String reason) {
      if (number == ownQuery) {
        ownQuery = NONE;
      } else {
        QueryListener.super.onTimeout(number, reason);
      }
    }
  }
}
