package io.synod.server.internal.transport;

import io.aeron.driver.NetworkPublication;
import io.synod.client.internal.protocol.ClientStreams;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Hashing;

/**
 * Does the work of Aeron's sender and conductor for one publication. Aeron sends a heartbeat at any
 * visit after 100 ms of silence, so the timer determines the heartbeats of an idle publication.
 */
final class ScheduledPublication extends ScheduledStream {
  /** Slightly longer than Aeron's interval between heartbeats, and between SETUP frames. */
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(110);

  private static final long RECEIVER_SILENCE_NS = 3 * IDLE_INTERVAL_NS;

  private static final Class<?> OWNER = NetworkPublication.class;
  private static final MethodHandle SEND = Handles.method(OWNER, "send", int.class, long.class);
  private static final MethodHandle UPDATE_LIMIT =
      Handles.method(OWNER, "updatePublisherPositionAndLimit", int.class);
  private static final MethodHandle OFFERED = Handles.method(OWNER, "producerPosition", long.class);
  private static final MethodHandle SENT = Handles.method(OWNER, "consumerPosition", long.class);
  private static final VarHandle HAS_ENDED = Handles.field(OWNER, "isEndOfStream", boolean.class);

  private final NetworkPublication publication;
  private long sentPosition;

  ScheduledPublication(final NetworkPublication publication) {
    super(
        key(publication.sessionId(), publication.streamId()),
        !ClientStreams.isSession(publication.streamId()));
    this.publication = publication;
  }

  static long key(final int sessionId, final int streamId) {
    return Hashing.compoundKey(sessionId, streamId);
  }

  /** Returns true if the publication is closed, which only its heartbeats tell the receiver. */
  boolean hasEnded() {
    return (boolean) HAS_ENDED.getVolatile(publication);
  }

  /** Sends at most one datagram, and returns its length. */
  int send(final long nowNs) {
    try {
      return (int) SEND.invokeExact(publication, nowNs);
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
  }

  @Override
  boolean hasBacklog() {
    try {
      return (long) OFFERED.invokeExact(publication) > (long) SENT.invokeExact(publication);
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
  }

  @Override
  int serve(final long nowNs) {
    try {
      final int work = send(nowNs) + (int) UPDATE_LIMIT.invokeExact(publication);
      final long position = (long) SENT.invokeExact(publication);
      if (position != sentPosition) {
        // The first heartbeat is on time, because it reveals the loss of the last datagram.
        sentPosition = position;
        dueNs = nowNs + RETRY_NS;
      }
      return work;
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
  }

  @Override
  void onTimer(final long nowNs) {
    final boolean hasReceiver =
        nowNs - publication.timeOfLastStatusMessageNs() < RECEIVER_SILENCE_NS;
    dueNs = nowNs + (hasReceiver ? IDLE_INTERVAL_NS : RETRY_NS);
  }
}
