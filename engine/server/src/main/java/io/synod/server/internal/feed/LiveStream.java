package io.synod.server.internal.feed;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.synod.client.internal.driver.ExternalDriverClock;
import io.synod.client.internal.feed.LiveSignature;
import io.synod.client.internal.net.ClientDriver;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.codec.internal.frame.EventMessage;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.server.internal.runtime.ErrorLog;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;

/**
 * Sends events to subscribers over Aeron as they are published. If a slow subscriber back-pressures
 * the stream, events are dropped, and subscribers fetch them over HTTP later.
 */
final class LiveStream implements AutoCloseable {
  private static final int MIN_TERM_LENGTH = 4 << 20;
  private static final int MESSAGES_PER_TERM = 8;
  private static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long DRIVER_TIMEOUT_MS = 10_000;

  private final FeedSettings settings;
  private final String channel;
  private final BooleanSupplier isPublisher;
  private final ErrorLog log;

  /** Null if the feed has an embedded driver. */
  private final ExternalDriverClock externalDriver;

  /** Null if the cluster has no keys. */
  private final LiveSignature signature;

  private final int signatureLength;

  private volatile ClientDriver driver;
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
  LiveStream(final FeedSettings settings, final BooleanSupplier isLeader, final ErrorLog log) {
    this.settings = settings;
    this.log = log;
    signature =
        settings.keys() == null
            ? null
            : new LiveSignature(
                MessageSigner.withRandomEpoch(settings.keys(), settings.clusterId()));
    signatureLength = signature == null ? 0 : MessageSigner.LENGTH;
    externalDriver =
        settings.aeronDirectory() == null
            ? null
            : new ExternalDriverClock(settings.aeronDirectory());
    final ChannelUri uri = ChannelUri.parse(settings.channel());
    isPublisher = uri.containsKey(CommonContext.ENDPOINT_PARAM_NAME) ? isLeader : () -> true;
    if (!uri.containsKey(CommonContext.TERM_LENGTH_PARAM_NAME)) {
      final int minTermLength =
          MESSAGES_PER_TERM * (signatureLength + EventMessage.lengthOf(settings.maxEventLength()));
      uri.put(
          CommonContext.TERM_LENGTH_PARAM_NAME,
          Integer.toString(
              Math.max(MIN_TERM_LENGTH, BitUtil.findNextPositivePowerOfTwo(minTermLength))));
    }
    channel = uri.toString();
    triedNs = System.nanoTime();
    problem =
        "the event feed sends no live events until a media driver runs in feed.aeron.dir="
            + settings.aeronDirectory();
    reopen();
    if (!problem.isEmpty()) {
      log.onWarning(problem);
    }
  }

  /** Runs the media driver. After a driver failure, periodically tries to reopen the stream. */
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
    if (signatureLength + event.length() > publication.maxMessageLength()) {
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

  /** Returns how many datagrams the current media driver has dropped. Any thread may call this. */
  long droppedDatagrams() {
    return driver == null ? 0 : driver.guard().dropped();
  }

  /** Returns how many events were back-pressured or too long to send. Any thread may call this. */
  long skipped() {
    return skipped.get();
  }

  @Override
  public void close() {
    CloseHelper.close(driver);
  }

  private void open() {
    try {
      driver = new ClientDriver(settings.aeronDirectory(), false, settings.driverTuning());
      publication = driver.aeron().addExclusivePublication(channel, ClientStreams.FEED);
    } catch (final RuntimeException e) {
      CloseHelper.quietClose(driver);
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
    if (externalDriver == null || externalDriver.isDriverActive(DRIVER_TIMEOUT_MS)) {
      try {
        open();
        problem = "";
      } catch (final IllegalStateException e) {
        problem = e.getMessage() + "; free the port or correct the setting; the node keeps trying";
      }
    }
  }

  private int invoke() {
    try {
      return driver.invoke();
    } catch (final RuntimeException e) {
      // This also closes the publication, so that later offers fail.
      CloseHelper.quietClose(driver);
      problem =
          "the event feed sends no live events until its media driver is available again: "
              + e.getMessage();
      log.onError(problem, e);
      return 0;
    }
  }

  private long offer(final EventMessage event) {
    return signature == null
        ? publication.offer(event.buffer(), event.offset(), event.length())
        : signature.offer(publication, event);
  }

  private static boolean isRetryable(final long result) {
    return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
  }
}
