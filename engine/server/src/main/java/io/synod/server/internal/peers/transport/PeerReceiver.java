package io.synod.server.internal.peers.transport;

import io.synod.paxos.Member;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.Locale;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/** Receives the three streams from one peer. */
final class PeerReceiver implements AutoCloseable {
  private final int senderId;
  private final int slot;
  private final String endpoint;
  private final PeerSubscription broadcast;
  private final PeerSubscription control;
  private final PeerSubscription bulk;
  private final PeerSubscription[] subscriptions;
  private boolean wasWarned;

  /**
   * Starts to subscribe to the streams.
   *
   * @param assembled the buffer that all peers share for fragmented messages.
   */
  PeerReceiver(
      final AeronRuntime runtime,
      final PeerChannels channels,
      final Member sender,
      final UnsafeBuffer assembled) {
    final TransportSettings settings = runtime.settings();
    senderId = sender.id();
    slot = sender.slot();
    endpoint = settings.bindAddress().toString();
    final int longest = settings.longestMessageBytes() + MessageKind.MAX_EXTENSION;
    // Control messages are fragmented only on a path with a very small MTU.
    final int longestControl = MessageKind.MAX_WITHOUT_VALUE + MessageKind.MAX_EXTENSION;
    final String channel = channels.subscription();
    broadcast = open(runtime, channel, PeerStream.BROADCAST, longest, assembled);
    control = open(runtime, channel, PeerStream.CONTROL, longestControl, assembled);
    bulk = open(runtime, channel, PeerStream.BULK, longest, assembled);
    subscriptions = new PeerSubscription[] {broadcast, control, bulk};
  }

  int senderId() {
    return senderId;
  }

  int slot() {
    return slot;
  }

  int pollControl(final PeerDecoder decoder, final int fragmentLimit) {
    return control.poll(decoder, fragmentLimit);
  }

  int pollBroadcast(final PeerDecoder decoder, final int fragmentLimit) {
    return broadcast.poll(decoder, fragmentLimit);
  }

  int pollBulk(final PeerDecoder decoder, final int fragmentLimit) {
    return bulk.poll(decoder, fragmentLimit);
  }

  boolean isConnected() {
    return control.isConnected();
  }

  /** Rejoins stalled streams, and returns true if there was one. */
  boolean rejoinIfStalled() {
    final boolean hasBroadcastStalled = broadcast.rejoinIfStalled();
    final boolean hasControlStalled = control.rejoinIfStalled();
    return bulk.rejoinIfStalled() || hasBroadcastStalled || hasControlStalled;
  }

  /** Tries again to open an endpoint that could not be opened, and warns once. */
  void retry(final ErrorLogger listener) {
    final String failure = failure();
    if (!failure.isEmpty() && !wasWarned) {
      listener.onWarning(failure);
    }
    wasWarned = !failure.isEmpty();
    for (final PeerSubscription subscription : subscriptions) {
      subscription.retry();
    }
  }

  /** The current faults with their remedies, or empty strings. Any thread may call this. */
  Stream<String> problems() {
    return Stream.of(failure(), stall());
  }

  /** Describes a stall that the last check has found, or is empty. */
  String stall() {
    return broadcast.hasStalled() || control.hasStalled() || bulk.hasStalled()
        ? String.format(
            Locale.ROOT,
            "a stream from node %d to UDP %s has stalled because lost datagrams were not"
                + " retransmitted, and is joined again: check the path MTU and packet loss",
            senderId,
            endpoint)
        : "";
  }

  /** Closes the streams, and returns false if the caller must call again. */
  boolean tryClose() {
    boolean isClosed = true;
    for (final PeerSubscription subscription : subscriptions) {
      if (!subscription.tryClose()) {
        isClosed = false;
      }
    }
    return isClosed;
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(subscriptions);
  }

  private String failure() {
    for (final PeerSubscription subscription : subscriptions) {
      final String reason = subscription.failure();
      if (!reason.isEmpty()) {
        return "cannot open the endpoint for messages from node "
            + senderId
            + ", and keeps trying: endpoint="
            + endpoint
            + "; check that the port is free and the address belongs to this host: reason="
            + reason;
      }
    }
    return "";
  }

  private PeerSubscription open(
      final AeronRuntime runtime,
      final String channel,
      final PeerStream stream,
      final int maxLength,
      final UnsafeBuffer assembled) {
    final Reassembly reassembly = new Reassembly(slot, maxLength, assembled);
    return new PeerSubscription(
        runtime, channel, StreamIds.of(senderId, runtime.settings().slot(), stream), reassembly);
  }
}
