package io.synod.server.internal.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * A receive endpoint that reads its socket until it is empty. Aeron's driver reads one datagram per
 * duty cycle, and each cycle visits every stream. With hundreds of streams a queue would build up,
 * and replies would arrive after their clients have timed out and retried.
 */
final class DrainingReceiveEndpoint extends ReceiveEndpoint {
  private static final int MAX_READS = 1024;

  private final UnsafeBuffer datagram = new UnsafeBuffer();

  DrainingReceiveEndpoint(
      final UdpChannel channel,
      final DataPacketDispatcher dispatcher,
      final AtomicCounter status,
      final MediaDriver.Context context,
      final DriverGuard guard) {
    super(channel, dispatcher, status, context, guard);
  }

  @Override
  public InetSocketAddress receive(final ByteBuffer buffer) {
    InetSocketAddress source = super.receive(buffer);
    for (int reads = 0; source != null && reads < MAX_READS; reads++) {
      datagram.wrap(buffer);
      dispatch(datagram, buffer.position(), source);
      source = super.receive(buffer);
    }
    return source;
  }
}
