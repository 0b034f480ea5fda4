package io.synod.server.internal.transport;

import io.aeron.Aeron;
import io.aeron.Subscription;
import io.aeron.exceptions.RegistrationException;
import io.synod.client.internal.driver.DriverGuard;
import io.synod.server.internal.wire.MessageKind;
import io.synod.server.internal.wire.PeerDecoder;
import io.synod.server.internal.wire.PeerStream;
import java.util.Locale;
import org.agrona.CloseHelper;

/** Receives from one peer. The peer's three streams share one endpoint. */
final class PeerReceiver implements AutoCloseable {
  private final Aeron aeron;
  private final DriverGuard guard;
  private final int senderId;
  private final String endpoint;
  private final String channel;
  private final PeerSubscription broadcast;
  private final PeerSubscription control;
  private final PeerSubscription bulk;

  PeerReceiver(
      final AeronRuntime runtime,
      final PeerChannels channels,
      final TransportSettings settings,
      final int senderIndex) {
    aeron = runtime.aeron();
    guard = runtime.guard();
    senderId = settings.configuration().members().get(senderIndex).id();
    endpoint = channels.endpointOf(senderId);
    final int longest = settings.longestMessageBytes() + MessageKind.MAX_EXTENSION;
    // Control messages are fragmented only on a path with a very small MTU.
    final int longestControl =
        MessageKind.MAX_WITHOUT_VALUE + MessageKind.MAX_EXTENSION + settings.signatureLength();
    channel = channels.subscription(senderId);
    broadcast = open(senderIndex, PeerStream.BROADCAST, longest);
    control = open(senderIndex, PeerStream.CONTROL, longestControl);
    bulk = open(senderIndex, PeerStream.BULK, longest);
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

  /** Describes a stall that the last check has found, or is empty. Any thread may call this. */
  String problem() {
    return broadcast.hasStalled() || control.hasStalled() || bulk.hasStalled()
        ? String.format(
            Locale.ROOT,
            "a stream from node %d to UDP %s has stalled because lost datagrams were not"
                + " retransmitted, and is joined again: check the path MTU and packet loss",
            senderId,
            endpoint)
        : "";
  }

  @Override
  public void close() {
    CloseHelper.quietCloseAll(broadcast, control, bulk);
  }

  private PeerSubscription open(
      final int senderIndex, final PeerStream stream, final int maxLength) {
    final Reassembly reassembly = new Reassembly(senderIndex, stream, maxLength, guard);
    return new PeerSubscription(aeron, guard, subscribe(stream.id()), reassembly);
  }

  private Subscription subscribe(final int streamId) {
    try {
      return aeron.addSubscription(channel, streamId);
    } catch (final RegistrationException ex) {
      throw new TransportException(
          "cannot open the endpoint for messages from node "
              + senderId
              + ": endpoint="
              + endpoint
              + "; check that the port is free and the address belongs to this host: reason="
              + ErrorReporter.reason(ex),
          ex);
    }
  }
}
