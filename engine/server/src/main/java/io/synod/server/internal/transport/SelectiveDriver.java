package io.synod.server.internal.transport;

import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.protocol.DataHeaderFlyweight;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;
import org.agrona.concurrent.NanoClock;

/**
 * Runs a media driver so that a cycle costs time only for the active streams.
 *
 * <p>Aeron's sender, receiver, conductor and subscriptions each visit every stream in every cycle.
 * If the driver has many client streams, this class does their work only for the {@link
 * ActiveStreams}, and runs the conductor only for commands and timers. The streams of peers and of
 * the event feed are always active.
 *
 * <p>Aeron's own lists of streams stay complete. A stock cycle is therefore correct at any time,
 * and an Aeron client runs some while it waits for the driver.
 */
final class SelectiveDriver implements Agent, StreamActivity {
  /** Up to this many client streams, visiting all of them is as cheap as tracking them. */
  static final int MAX_STOCK_STREAMS = 16;

  static final int MAX_QUEUED_OFFERS = 4096;

  private static final long CONDUCTOR_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final AgentInvoker stock;
  private final Agent stockSender;
  private final ErrorHandler errors;
  private final NanoClock clock;

  /** Null if this version of Aeron lacks a member. All cycles are then stock cycles. */
  private final DriverParts parts;

  private final ActiveStreams<NetworkPublication, ScheduledPublication> publications;
  private final ActiveStreams<PublicationImage, ScheduledImage> images;
  private final ManyToOneConcurrentArrayQueue<Publication> offers =
      new ManyToOneConcurrentArrayQueue<>(MAX_QUEUED_OFFERS);

  /** The images that the receiver has released, and that the polled subscription still has. */
  private final List<Image> released = new ArrayList<>();

  private volatile boolean hasDroppedOffers;
  private volatile boolean isSelective;
  private long nowNs;
  private long conductorNs;
  private long releasedNs;
  private int pollIndex;

  /** Takes over a driver in invoker mode, whose sockets report to the guard. */
  SelectiveDriver(final MediaDriver driver, final DriverGuard guard) {
    stock = driver.sharedAgentInvoker();
    stockSender = DriverAccess.senderOf(stock.agent());
    errors = driver.context().countedErrorHandler();
    clock = driver.context().nanoClock();
    conductorNs = clock.nanoTime();
    releasedNs = conductorNs;
    parts = partsOf(driver);
    publications = new ActiveStreams<>(ScheduledPublication::new);
    images = new ActiveStreams<>(image -> new ScheduledImage(image, parts::removeImage));
    guard.activity(this);
  }

  @Override
  public String roleName() {
    return stock.agent().roleName();
  }

  /** Runs one full cycle of the driver, and reports exceptions to its error handler. */
  @Override
  public int doWork() {
    try {
      return update() ? selectiveCycle() : stock.invoke();
    } catch (final RuntimeException e) {
      errors.onError(e);
      return 0;
    }
  }

  /** Sends at most one datagram of each publication, and returns the number of bytes. */
  int send() throws Exception {
    if (!isSelective || !update()) {
      return stockSender.doWork();
    }
    wakeOffered();
    final List<ScheduledPublication> active = publications.active();
    int bytes = 0;
    for (int i = 0; i < active.size(); i++) {
      bytes += active.get(i).send(nowNs);
    }
    return bytes;
  }

  /**
   * Polls the active images of a subscription in turn, and returns the number of fragments. An
   * image is active until all of its data has been read.
   */
  int poll(
      final Subscription subscription, final ControlledFragmentHandler handler, final int limit) {
    if (!isSelective) {
      return subscription.controlledPoll(handler, limit);
    }
    final List<ScheduledImage> active = images.active();
    int fragments = pollReleased(subscription, handler, limit);
    int left = active.size();
    for (; left > 0 && fragments < limit; left--) {
      pollIndex = pollIndex + 1 < active.size() ? pollIndex + 1 : 0;
      final Image image = active.get(pollIndex).readerIn(subscription);
      fragments += image == null ? 0 : image.controlledPoll(handler, limit - fragments);
    }
    if (left == 0) {
      // The next poll starts with another image, because the handler may serve only the first few.
      pollIndex = pollIndex + 1 < active.size() ? pollIndex + 1 : 0;
    }
    return fragments;
  }

  /** Returns the number of streams that the next cycle visits. */
  int visitedStreams() {
    return isSelective
        ? publications.active().size() + images.active().size()
        : publications.all().size() + images.all().size();
  }

  @Override
  public void onData(final PublicationImage source, final DataHeaderFlyweight header) {
    final ScheduledImage image = isSelective ? images.find(source.correlationId()) : null;
    if (image == null) {
      return;
    }
    images.wake(image);
    if (DataHeaderFlyweight.isEndOfStream(header)) {
      images.hold(image, nowNs);
    } else if (header.frameLength() == 0) {
      // The sender of a heartbeat may be waiting for a status message that was lost.
      image.onTimer(nowNs);
    }
  }

  @Override
  public void onRequest(final int sessionId, final int streamId) {
    final ScheduledPublication publication =
        publications.find(ScheduledPublication.key(sessionId, streamId));
    if (publication != null) {
      publications.hold(publication, nowNs);
    }
  }

  @Override
  public void onOffer(final Publication publication) {
    if (isSelective && !offers.offer(publication)) {
      hasDroppedOffers = true;
    }
  }

  /**
   * The receiver releases a silent image even if it has unread data, but the conductor frees the
   * image only after that data has been read.
   */
  private int pollReleased(
      final Subscription subscription, final ControlledFragmentHandler handler, final int limit) {
    if (nowNs - releasedNs > CONDUCTOR_INTERVAL_NS) {
      releasedNs = nowNs;
      released.clear();
      for (int i = 0; i < subscription.imageCount(); i++) {
        final Image image = subscription.imageAtIndex(i);
        if (images.find(image.correlationId()) == null) {
          released.add(image);
        }
      }
    }
    int fragments = 0;
    for (int i = 0; i < released.size() && fragments < limit; i++) {
      fragments += released.get(i).controlledPoll(handler, limit - fragments);
    }
    return fragments;
  }

  private int selectiveCycle() {
    int work = parts.poll(nowNs);
    if (parts.hasCommands() || nowNs - conductorNs > CONDUCTOR_INTERVAL_NS) {
      work += parts.runConductor();
      conductorNs = clock.nanoTime();
      update();
      holdEndedPublications();
    } else {
      // A datagram may have created an image.
      update();
    }
    wakeOffered();
    return work + publications.serve(nowNs) + images.serve(nowNs);
  }

  /**
   * Reads the clock and adopts the driver's current streams. This must precede every visit, because
   * the buffers of a removed stream may have been unmapped.
   *
   * @return true if cycles are selective.
   */
  private boolean update() {
    if (parts == null) {
      return false;
    }
    nowNs = clock.nanoTime();
    publications.update(parts.publications(), nowNs);
    images.update(parts.images(), nowNs);
    final boolean hasMany =
        publications.unpinnedCount() + images.unpinnedCount() > MAX_STOCK_STREAMS;
    if (hasMany != isSelective) {
      isSelective = hasMany;
      // Events were ignored during the stock cycles.
      publications.all().forEach(each -> publications.hold(each, nowNs));
      images.all().forEach(each -> images.hold(each, nowNs));
    }
    return hasMany;
  }

  private void holdEndedPublications() {
    final List<ScheduledPublication> all = publications.all();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).hasEnded()) {
        publications.hold(all.get(i), nowNs);
      }
    }
  }

  private void wakeOffered() {
    if (hasDroppedOffers) {
      hasDroppedOffers = false;
      publications.all().forEach(publications::wake);
    }
    for (int i = 0; i < MAX_QUEUED_OFFERS; i++) {
      final Publication offered = offers.poll();
      if (offered == null) {
        return;
      }
      final ScheduledPublication publication =
          publications.find(ScheduledPublication.key(offered.sessionId(), offered.streamId()));
      if (publication != null) {
        publications.wake(publication);
      }
    }
  }

  private static DriverParts partsOf(final MediaDriver driver) {
    try {
      MethodHandles.lookup().ensureInitialized(ScheduledPublication.class);
      MethodHandles.lookup().ensureInitialized(ScheduledImage.class);
      return new DriverParts(driver);
    } catch (final ReflectiveOperationException | LinkageError | RuntimeException e) {
      return null;
    }
  }
}
