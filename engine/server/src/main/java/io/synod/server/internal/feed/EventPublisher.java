package io.synod.server.internal.feed;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.synod.client.internal.net.ExternalDriverClock;
import io.synod.codec.internal.frame.EventMessage;
import io.synod.server.internal.runtime.ErrorLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/**
 * Publishes events on an Aeron channel of the operator's choice, through an external media driver.
 * If a slow receiver back-pressures the stream, events are left out.
 */
final class EventPublisher implements AutoCloseable {
  static final int STREAM_ID = 103;

  private static final int MIN_TERM_LENGTH = 4 << 20;
  private static final int MESSAGES_PER_TERM = 8;
  private static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long DRIVER_TIMEOUT_MS = 10_000;

  private final FeedSettings settings;
  private final String channel;
  private final BooleanSupplier isPublisher;
  private final ErrorLog log;
  private final ExternalDriverClock externalDriver;

  private Aeron aeron;
  private ExclusivePublication publication;
  private boolean isSlow;
  private long triedNs;
  private volatile String problem = "";
  private final AtomicLong skipped = new AtomicLong();

  /**
   * Opens the stream. If that fails, {@link #doWork} tries again.
   *
   * @param settings the feed's settings, which must have a channel.
   * @param isLeader tells whether this node leads. A channel with an endpoint is shared by all
   *     nodes, so only the leader sends on it.
   * @param log receives an error if the stream fails.
   * @throws IllegalArgumentException if the channel is malformed.
   */
  EventPublisher(final FeedSettings settings, final BooleanSupplier isLeader, final ErrorLog log) {
    this.settings = settings;
    this.log = log;
    externalDriver = new ExternalDriverClock(settings.aeronDirectory());
    final ChannelUri uri = ChannelUri.parse(settings.channel());
    isPublisher = uri.containsKey(CommonContext.ENDPOINT_PARAM_NAME) ? isLeader : () -> true;
    if (!uri.containsKey(CommonContext.TERM_LENGTH_PARAM_NAME)) {
      final int minTermLength =
          MESSAGES_PER_TERM * EventMessage.lengthOf(settings.maxEventLength());
      uri.put(
          CommonContext.TERM_LENGTH_PARAM_NAME,
          Integer.toString(
              Math.max(MIN_TERM_LENGTH, BitUtil.findNextPositivePowerOfTwo(minTermLength))));
    }
    channel = uri.toString();
    triedNs = System.nanoTime();
    problem =
        "the event feed publishes nothing on feed.channel until a media driver runs in feed.aeron.dir="
            + settings.aeronDirectory();
    reopen();
    if (!problem.isEmpty()) {
      log.onWarning(problem);
    }
  }

  /** Serves the Aeron client. After a driver failure, periodically tries to reopen the stream. */
  int doWork(final long nowNs) {
    if (problem.isEmpty()) {
      return invoke();
    }
    if (nowNs - triedNs >= RETRY_NS) {
      triedNs = nowNs;
      reopen();
    }
    return 0;
  }

  /** Returns the reason why the stream is down, or an empty string. Any thread may call this. */
  String problem() {
    return problem;
  }

  void publish(final EventMessage event) {
    if (publication == null || !publication.isConnected() || !isPublisher.getAsBoolean()) {
      return;
    }
    if (event.length() > publication.maxMessageLength()) {
      // The configured channel may specify a term length that is too short for this event.
      skipped.incrementAndGet();
      return;
    }
    long result = offer(event);
    if (result < 0 && !isSlow) {
      final long startNs = System.nanoTime();
      while (isRetryable(result) && System.nanoTime() - startNs < MAX_WAIT_NS) {
        invoke();
        result = offer(event);
      }
    }
    isSlow = result < 0;
    if (isSlow) {
      skipped.incrementAndGet();
    }
  }

  /** Returns how many events were back-pressured or too long to send. Any thread may call this. */
  long skipped() {
    return skipped.get();
  }

  @Override
  public void close() {
    CloseHelper.close(aeron);
  }

  private void open() {
    try {
      // The default error handler exits the JVM. A fatal error closes the client, which is noticed.
      aeron =
          Aeron.connect(
              externalDriver
                  .configure(new Aeron.Context())
                  .useConductorAgentInvoker(true)
                  .errorHandler(error -> {}));
      publication = aeron.addExclusivePublication(channel, STREAM_ID);
    } catch (final RuntimeException e) {
      CloseHelper.quietClose(aeron);
      throw new IllegalStateException(
          "events cannot be published on feed.channel="
              + settings.channel()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private void reopen() {
    // Connecting to a driver that is not running would block the feed's thread for seconds.
    if (externalDriver.isDriverActive(DRIVER_TIMEOUT_MS)) {
      try {
        open();
        problem = "";
      } catch (final IllegalStateException e) {
        problem = e.getMessage() + "; free the port or correct the setting; the node keeps trying";
      }
    }
  }

  private int invoke() {
    final int work = aeron.conductorAgentInvoker().invoke();
    if (problem.isEmpty() && (aeron.isClosed() || aeron.conductorAgentInvoker().isClosed())) {
      // This also closes the publication, so that later offers fail.
      CloseHelper.quietClose(aeron);
      problem = "the event feed publishes nothing on feed.channel until its media driver is back";
      log.onWarning(problem);
    }
    return work;
  }

  /** An Aeron message needs no length field. */
  private long offer(final EventMessage event) {
    return publication.offer(
        event.buffer(), event.offset() + Integer.BYTES, event.length() - Integer.BYTES);
  }

  private static boolean isRetryable(final long result) {
    return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
  }
}
