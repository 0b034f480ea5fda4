package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.DirectBufferVector;
import io.aeron.ErrorCode;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.BufferClaim;
import io.synod.server.internal.peers.transport.PeerChannels.Channel;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.status.CountersReader;

/**
 * One stream to one peer. It is opened without blocking, and opened again if that fails or if the
 * stream reaches its last position.
 */
final class PeerPublication implements AutoCloseable {
  private final Aeron aeron;
  private final TermBufferWorker buffers;
  private final int streamId;
  private final long retryNs;
  private final TransportCounts counts;
  private final ErrorLogger listener;

  private Channel channel;
  private CompletableFuture<Void> buffer;
  private ExclusivePublication publication;
  private long registrationId = Aeron.NULL_VALUE;
  private boolean isRegistrationStale;
  private long openNs;
  private volatile String problem = "";
  private boolean isEnabled = true;
  private int maxPayloadLength;
  private int halfWindowLength;
  private int nakCounterId;

  /**
   * Creates a publication that refuses messages until it is opened.
   *
   * @param retryNs the pause after a failed attempt to open it.
   */
  PeerPublication(
      final AeronRuntime runtime,
      final int streamId,
      final long retryNs,
      final TransportCounts counts,
      final ErrorLogger listener) {
    aeron = runtime.aeron();
    buffers = runtime.worker();
    this.streamId = streamId;
    this.retryNs = retryNs;
    this.counts = counts;
    this.listener = listener;
  }

  /**
   * Discards the current stream with its unsent messages. {@link #doWork} opens a new one.
   *
   * @param channel has a numeric endpoint, so that the media driver looks up no name.
   * @param notBeforeNs the earliest time to open it.
   */
  void open(final Channel channel, final long notBeforeNs) {
    if (publication != null) {
      publication.revokeOnClose();
      discard();
    }
    this.channel = channel;
    isRegistrationStale = true;
    openNs = notBeforeNs;
  }

  /** A disabled publication stays open but refuses every message. */
  void enable(final boolean isEnabled) {
    this.isEnabled = isEnabled;
  }

  /** Takes the next step to open the stream, and returns the amount of work done. */
  int doWork(final long nowNs) {
    if (publication != null) {
      return 0;
    }
    if (registrationId == Aeron.NULL_VALUE) {
      return channel == null || nowNs - openNs < 0 ? 0 : register(nowNs);
    }
    try {
      final ExclusivePublication opened = aeron.getExclusivePublication(registrationId);
      if (opened == null) {
        return 0;
      }
      onOpened(opened);
    } catch (final RegistrationException ex) {
      // The driver may still be closing the socket of the previous link to this address.
      if (ex.errorCode() != ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE) {
        onFailed(ex, nowNs);
      }
    }
    registrationId = Aeron.NULL_VALUE;
    return 1;
  }

  /** The longest message in bytes that {@link #claim} takes; 0 before the publication is open. */
  int maxPayloadLength() {
    return maxPayloadLength;
  }

  /**
   * Claims space for one message, which must then be committed. Returns false if the publication is
   * back-pressured or not open.
   */
  boolean claim(final int length, final BufferClaim claim) {
    if (!isOpen()) {
      return refuse(SendFailure.NOT_OPEN);
    }
    long position = publication.tryClaim(length, claim);
    if (position == Publication.ADMIN_ACTION) {
      counts.onRefused(SendFailure.ADMIN_ACTION);
      position = publication.tryClaim(length, claim);
    }
    return position > 0 || refuse(SendFailure.of(position));
  }

  /** Copies one message of any length, and returns false if it was not taken. */
  boolean offer(final DirectBufferVector[] vectors) {
    if (!isOpen()) {
      return refuse(SendFailure.NOT_OPEN);
    }
    long position = publication.offer(vectors);
    if (position == Publication.ADMIN_ACTION) {
      counts.onRefused(SendFailure.ADMIN_ACTION);
      position = publication.offer(vectors);
    }
    return position > 0 || refuse(SendFailure.of(position));
  }

  boolean isConnected() {
    return isOpen() && publication.isConnected();
  }

  /** Whether at least half of the window for unsent messages is free. */
  boolean isHalfEmpty() {
    return isOpen() && publication.availableWindow() >= halfWindowLength;
  }

  /** The number of retransmission requests for the current stream. */
  long naks() {
    return publication == null || nakCounterId == CountersReader.NULL_COUNTER_ID
        ? 0
        : aeron.countersReader().getCounterValue(nakCounterId);
  }

  /** The number of bytes offered to the current stream. */
  long position() {
    return publication == null ? 0 : publication.position();
  }

  /** Aeron's id of the current stream, or 0 if there is none. */
  int sessionId() {
    return publication == null ? 0 : publication.sessionId();
  }

  /** Why the stream cannot be opened, or an empty string. Any thread may call this. */
  String problem() {
    return problem;
  }

  /**
   * Closes the stream and discards its unsent messages, because another node may take over the
   * peer's address. The caller continues to call {@link #doWork} while {@link #isRegistering}.
   */
  void revoke() {
    if (publication != null) {
      publication.revokeOnClose();
    }
    close();
  }

  /** Whether the driver has yet to answer a request to open the stream. */
  boolean isRegistering() {
    return registrationId != Aeron.NULL_VALUE;
  }

  @Override
  public void close() {
    CloseHelper.quietClose(publication);
    publication = null;
    channel = null;
    isRegistrationStale = true;
  }

  /** Has the worker create the log buffer, and then asks the driver for the stream. */
  private int register(final long nowNs) {
    if (buffer == null) {
      buffer = buffers.prepare(channel.termBytes(), channel.isSparse());
    }
    if (!buffer.isDone()) {
      return 0;
    }
    try {
      buffer.join();
      registrationId = aeron.asyncAddExclusivePublication(channel.uri(), streamId);
      isRegistrationStale = false;
    } catch (final CompletionException ex) {
      onFailed(ex.getCause(), nowNs);
    }
    buffer = null;
    return 1;
  }

  private boolean isOpen() {
    return publication != null && isEnabled;
  }

  private boolean refuse(final SendFailure refusal) {
    counts.onRefused(refusal);
    if (refusal == SendFailure.CLOSED || refusal == SendFailure.MAX_POSITION_EXCEEDED) {
      discard();
    }
    return false;
  }

  private void discard() {
    CloseHelper.quietClose(publication);
    publication = null;
    counts.onReopened();
  }

  private void onOpened(final ExclusivePublication opened) {
    if (isRegistrationStale) {
      opened.revoke();
      return;
    }
    publication = opened;
    problem = "";
    maxPayloadLength = opened.maxPayloadLength();
    halfWindowLength = PeerChannels.windowLength(opened.termBufferLength()) / 2;
    nakCounterId =
        aeron
            .countersReader()
            .findByTypeIdAndRegistrationId(
                AeronCounters.DRIVER_SENDER_NAKS_RECEIVED_TYPE_ID, opened.registrationId());
  }

  private void onFailed(final Throwable cause, final long nowNs) {
    openNs = nowNs + retryNs;
    if (problem.isEmpty() && channel != null) {
      problem =
          String.format(
              Locale.ROOT,
              "cannot open a stream to a peer, and keeps trying: channel=%s reason=%s",
              channel.uri(),
              ErrorReporter.reason(cause));
      listener.onWarning(problem);
    }
  }
}
