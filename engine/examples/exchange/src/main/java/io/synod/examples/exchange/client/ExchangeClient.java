package io.synod.examples.exchange.client;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.QueryListener;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.ReportsDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.protocol.Messages;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;

/**
 * A trading session that delivers each execution report of its account exactly once and in order.
 * It is single-threaded, and allocates nothing in the steady state.
 *
 * <p>The leader pushes reports, but a push is lost in a failover or if the client is slow. Reports
 * are numbered, so this class detects a gap and fetches the missing ones from the replicated state.
 * They stay there until the application {@linkplain #acknowledge acknowledges} them. To survive its
 * own crash, an application stores the sequence of the last report together with that report's
 * effects, acknowledges it afterwards, and connects with the following sequence after a restart.
 *
 * <p>An account must have only one such client at a time. Other sessions may enter its orders.
 */
public final class ExchangeClient implements AutoCloseable {
  /**
   * Pass this to {@link #connect} to start with the oldest unacknowledged report, which a previous
   * client may already have delivered.
   */
  public static final long OLDEST = 0;

  /** Nothing reveals the loss of the latest push, so the client checks after this much silence. */
  private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final long NONE = 0;

  private final ExchangeCommands commands = new ExchangeCommands();
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final ResultDecoder result = new ResultDecoder();
  private final ReportsDecoder reports = new ReportsDecoder();
  private final ExecutionReportDecoder report = new ExecutionReportDecoder();
  private final ExchangeListener listener;
  private final SynodClient client;

  /** The sequence of the next report to deliver. */
  private long next;

  /** The highest sequence that is known to exist. */
  private long latest;

  /** The sequence of the latest report that the listener has received, even if it then threw. */
  private long delivered;

  private long acknowledged;
  private long acknowledgementSent;
  private long heardNs = System.nanoTime() - SILENCE_NS;
  private boolean isSubscribed;
  private boolean isClosed;

  /** The sequence of this class's own command in flight, or {@link #NONE}. */
  private long ownCommand = NONE;

  /** The number of this class's own query in flight, or {@link #NONE}. */
  private long ownQuery = NONE;

  private ExchangeClient(
      final ClientContext context, final long from, final ExchangeListener listener) {
    this.listener = listener;
    next = from;
    delivered = Math.max(0, from - 1);
    // The previous process may have stopped before it could acknowledge its last reports.
    acknowledged = delivered;
    client =
        SynodClient.connect(
            context
                .replyListener(new Replies())
                .queryListener(new Results())
                .pushListener(this::onPush));
  }

  /**
   * Creates a client, which connects while it is polled.
   *
   * @param context has the certificate of the account. Its reply, query and push listeners are
   *     replaced. It must not use {@link ClientContext#resumeFrom}, because this class sends
   *     commands of its own.
   * @param from the sequence of the first report to deliver, from 1, or {@link #OLDEST}. The client
   *     acknowledges all earlier reports.
   */
  public static ExchangeClient connect(
      final ClientContext context, final long from, final ExchangeListener listener) {
    if (from < OLDEST) {
      throw new IllegalArgumentException("from=" + from + ": reports are numbered from 1");
    }
    return new ExchangeClient(context, from, listener);
  }

  /** Returns the underlying client, for its status and its blocking calls. Do not poll it. */
  public SynodClient synod() {
    return client;
  }

  /** Offers the latest message of an encoder as a command. See {@link SynodClient#offer}. */
  public long offer(final ExchangeCommands command) {
    return client.offer(command.buffer(), 0, command.length());
  }

  /** Offers the latest message as a linearizable query. See {@link SynodClient#offerQuery}. */
  public long offerQuery(final ExchangeCommands query) {
    return client.offerQuery(query.buffer(), 0, query.length(), ReadConsistency.LINEARIZABLE);
  }

  /**
   * Allows the exchange to discard the reports through a sequence that has been delivered. A later
   * poll sends the acknowledgement. An account that does not acknowledge its reports stops trading
   * at its limit {@code maxReports}.
   *
   * @throws IllegalArgumentException if the report has not been delivered, and would be lost.
   */
  public void acknowledge(final long sequence) {
    if (sequence > delivered) {
      throw new IllegalArgumentException(
          "report " + sequence + " has not been delivered: acknowledge at most " + delivered);
    }
    acknowledged = Math.max(acknowledged, sequence);
  }

  /**
   * Runs one duty cycle without blocking.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws IllegalStateException if the principal has no account, or if the exchange does not have
   *     the next report. See also {@link SynodClient#poll}.
   */
  public int poll() {
    final int work = client.poll();
    if (isClosed) {
      return work;
    }
    if (ownCommand == NONE) {
      subscribeOrAcknowledge();
    }
    final boolean isGap = next != OLDEST && latest >= next;
    if (ownQuery == NONE && (isGap || System.nanoTime() - heardNs >= SILENCE_NS)) {
      commands.reportsQuery(next);
      ownQuery = Math.max(NONE, offerQuery(commands));
    }
    return work;
  }

  /**
   * Ends the session, which cancels its cancel-on-disconnect orders. The latest acknowledgement may
   * be lost. If the listener calls this method, it is not called again.
   */
  @Override
  public void close() {
    isClosed = true;
    client.close();
  }

  /** Only one acknowledgement is in flight at a time, so each covers many reports under load. */
  private void subscribeOrAcknowledge() {
    // If the listener has thrown, its report must be retained even if it was acknowledged.
    final long through = Math.min(acknowledged, next - 1);
    if (!isSubscribed) {
      commands.subscribe();
      ownCommand = Math.max(NONE, offer(commands));
      isSubscribed = ownCommand != NONE;
    } else if (through > acknowledgementSent) {
      commands.acknowledge(through);
      ownCommand = Math.max(NONE, offer(commands));
      acknowledgementSent = ownCommand == NONE ? acknowledgementSent : through;
    }
  }

  private void onPush(
      final long instance, final DirectBuffer buffer, final int offset, final int length) {
    deliver(buffer, offset);
  }

  private void onReports(final DirectBuffer buffer, final int offset) {
    ownQuery = NONE;
    heardNs = System.nanoTime();
    if (header.wrap(buffer, offset).templateId() != ReportsDecoder.TEMPLATE_ID) {
      isSubscribed = false;
      throw new IllegalStateException(
          "this client's principal has no account: the operator must define it");
    }
    reports.wrapAndApplyHeader(buffer, offset, header);
    next = next == OLDEST ? reports.firstSequence() : next;
    checkRetained();
    latest = Math.max(latest, reports.lastSequence());
    for (int i = 0; i < reports.count() && !isClosed; i++) {
      deliver(buffer, reports.limit() + i * Messages.REPORT_LENGTH);
    }
  }

  private void checkRetained() {
    if (next < reports.firstSequence()) {
      throw new IllegalStateException(
          "report "
              + next
              + " has been acknowledged and discarded, and the oldest is "
              + reports.firstSequence()
              + ": use only one consumer for an account");
    }
    // Pushes may have overtaken the result of the query, which is why they count too.
    if (next > Math.max(latest, reports.lastSequence()) + 1) {
      throw new IllegalStateException(
          "cannot continue with report "
              + next
              + ", because the account's latest is "
              + reports.lastSequence()
              + ": check that this is the right cluster");
    }
  }

  /** Drops a report that is a duplicate or follows a gap. The latter is fetched again. */
  private void deliver(final DirectBuffer buffer, final int offset) {
    final long sequence = report.wrapAndApplyHeader(buffer, offset, header).sequence();
    latest = Math.max(latest, sequence);
    if (sequence == next) {
      delivered = sequence;
      listener.onReport(report);
      next++;
      heardNs = System.nanoTime();
    }
  }

  private final class Replies implements ReplyListener {
    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      result.wrapAndApplyHeader(buffer, offset, header);
      latest = Math.max(latest, result.lastSequence());
      if (sequence == ownCommand) {
        ownCommand = NONE;
      } else {
        listener.onResult(sequence, result);
      }
    }

    @Override
    public void onRejected(final long sequence, final String reason) {
      repeatIfOwn(sequence);
      ReplyListener.super.onRejected(sequence, reason);
    }

    @Override
    public void onFailed(final long sequence, final long instance, final String exception) {
      repeatIfOwn(sequence);
      ReplyListener.super.onFailed(sequence, instance, exception);
    }

    @Override
    public void onReplyEvicted(final long sequence) {
      if (sequence == ownCommand) {
        ownCommand = NONE;
      } else {
        ReplyListener.super.onReplyEvicted(sequence);
      }
    }

    private void repeatIfOwn(final long sequence) {
      if (sequence == ownCommand) {
        ownCommand = NONE;
        isSubscribed = false;
        acknowledgementSent = 0;
      }
    }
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
        onReports(buffer, offset);
      } else {
        listener.onQueryResult(number, buffer, offset, length);
      }
    }

    @Override
    public void onRejected(final long number, final String reason) {
      ownQuery = number == ownQuery ? NONE : ownQuery;
      QueryListener.super.onRejected(number, reason);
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
