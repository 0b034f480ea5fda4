package io.synod.server.internal.transport;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.driver.PublicationImage;
import io.synod.client.internal.protocol.ClientStreams;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.function.Consumer;
import org.agrona.concurrent.status.Position;

/** Does the work of Aeron's receiver and conductor for one image. */
final class ScheduledImage extends ScheduledStream {
  private static final Class<?> OWNER = PublicationImage.class;
  private static final MethodHandle IS_CONNECTED =
      Handles.method(OWNER, "isConnected", boolean.class, long.class);
  private static final MethodHandle TRACK_REBUILD =
      Handles.method(OWNER, "trackRebuild", int.class, long.class);
  private static final MethodHandle CHECK_END =
      Handles.method(OWNER, "checkEosForDrainTransition", void.class, long.class);
  private static final MethodHandle SEND_STATUS =
      Handles.method(OWNER, "sendPendingStatusMessage", int.class, long.class);
  private static final MethodHandle SEND_NAK =
      Handles.method(OWNER, "processPendingLoss", int.class);
  private static final MethodHandle MEASURE_RTT =
      Handles.method(OWNER, "initiateAnyRttMeasurements", int.class, long.class);
  private static final MethodHandle REMOVE =
      Handles.method(OWNER, "removeFromDispatcher", void.class);
  private static final MethodHandle RELEASE = Handles.method(OWNER, "receiverRelease", void.class);
  private static final MethodHandle CONSUMED = Handles.method(OWNER, "joinPosition", long.class);
  private static final VarHandle RECEIVED = Handles.field(OWNER, "hwmPosition", Position.class);

  private final PublicationImage image;
  private final Consumer<PublicationImage> onReleased;
  private final Position received;
  private final int streamId;
  private Image reader;

  /**
   * The time by which Aeron decides whether a periodic status message is due. It advances only with
   * the timer, so that a keep-alive causes none. Flow control does not depend on it.
   */
  private long statusNs;

  /** The consumer must remove a released image from the receiver before the next cycle. */
  ScheduledImage(final PublicationImage image, final Consumer<PublicationImage> onReleased) {
    super(image.correlationId(), !ClientStreams.isSession(image.streamId()));
    this.image = image;
    this.onReleased = onReleased;
    received = (Position) RECEIVED.get(image);
    streamId = image.streamId();
  }

  /** Returns the subscription's view of this image, or null if it has none. */
  Image readerIn(final Subscription subscription) {
    if (streamId != subscription.streamId()) {
      return null;
    }
    for (int i = subscription.imageCount() - 1; reader == null && i >= 0; i--) {
      final Image candidate = subscription.imageAtIndex(i);
      reader = candidate.correlationId() == key ? candidate : null;
    }
    return reader;
  }

  @Override
  boolean hasBacklog() {
    try {
      return (long) CONSUMED.invokeExact(image) < received.get();
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
  }

  @Override
  int serve(final long nowNs) {
    try {
      if (!(boolean) IS_CONNECTED.invokeExact(image, nowNs)) {
        onReleased.accept(image);
        REMOVE.invokeExact(image);
        RELEASE.invokeExact(image);
        return 1;
      }
      statusNs = isHeld(nowNs) ? nowNs : statusNs;
      final int work = (int) TRACK_REBUILD.invokeExact(image, nowNs);
      CHECK_END.invokeExact(image, nowNs);
      return work
          + (int) SEND_STATUS.invokeExact(image, statusNs)
          + (int) SEND_NAK.invokeExact(image)
          + (int) MEASURE_RTT.invokeExact(image, nowNs);
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
  }

  @Override
  void onTimer(final long nowNs) {
    statusNs = nowNs;
    dueNs = nowNs + IDLE_INTERVAL_NS;
  }
}
