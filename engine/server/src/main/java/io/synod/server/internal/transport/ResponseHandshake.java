package io.synod.server.internal.transport;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ReceiveChannelEndpointSupplier;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Improves the handshake of Aeron's response channels in an embedded driver. With an external
 * driver these methods do nothing, and the standard handshake applies. Thread-safe.
 *
 * <p>Aeron sends a response stream to whichever address last asked for it, so a client could point
 * its replies at a third party with one spoofed datagram. Here only the host of the request stream
 * may ask. Aeron also announces a response stream only when its 200 ms status timer expires. Here
 * the first announcement is sent at once.
 */
public final class ResponseHandshake {
  private final Map<Integer, ReceiveChannelEndpoint> receiversByPort = new ConcurrentHashMap<>();
  private final Map<Integer, InetAddress> hostsBySession = new ConcurrentHashMap<>();

  /**
   * Installs the hooks in a driver that {@link GuardedSockets} has configured and that has not been
   * launched. Returns the same context.
   */
  public MediaDriver.Context configure(final MediaDriver.Context context) {
    final ReceiveChannelEndpointSupplier receivers = context.receiveChannelEndpointSupplier();
    context.receiveChannelEndpointSupplier(
        (channel, dispatcher, status, of) -> {
          final ReceiveChannelEndpoint receiver =
              receivers.newInstance(channel, dispatcher, status, of);
          receiversByPort.put(channel.remoteData().getPort(), receiver);
          return receiver;
        });
    return SendEndpoint.restrict(context, UdpChannel::isResponseControlMode, this::admits);
  }

  /**
   * Allows a host to receive a response stream, and tells it the stream's session id.
   *
   * @param port the local port on which the request stream arrives.
   * @param source the source address of the request stream.
   * @param streamId the stream id of the request stream.
   * @param sessionId the session id of the request stream.
   * @param responseSessionId the session id of the response publication, which must already exist.
   */
  public void announce(
      final int port,
      final InetSocketAddress source,
      final int streamId,
      final int sessionId,
      final int responseSessionId) {
    final ReceiveChannelEndpoint receiver = receiversByPort.get(port);
    if (receiver == null) {
      return;
    }
    hostsBySession.put(responseSessionId, source.getAddress());
    final ByteBuffer frame = ByteBuffer.allocate(ResponseSetupFlyweight.HEADER_LENGTH);
    new ResponseSetupFlyweight(frame)
        .sessionId(sessionId)
        .streamId(streamId)
        .responseSessionId(responseSessionId)
        .version(HeaderFlyweight.CURRENT_VERSION)
        .headerType(HeaderFlyweight.HDR_TYPE_RSP_SETUP)
        .frameLength(ResponseSetupFlyweight.HEADER_LENGTH);
    receiver.sendTo(frame, source);
  }

  /** Forgets a response publication that is being closed. */
  public void forget(final int responseSessionId) {
    hostsBySession.remove(responseSessionId);
  }

  /** Only a request for a setup frame changes the address to which a response stream is sent. */
  private boolean admits(final StatusMessageFlyweight message, final InetSocketAddress source) {
    return (message.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) == 0
        || source.getAddress().equals(hostsBySession.get(message.sessionId()));
  }
}
