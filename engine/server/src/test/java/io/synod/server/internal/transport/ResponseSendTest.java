package io.synod.server.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.SendChannelEndpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseSendTest {
  private static final int LENGTH = 64;

  /** Aeron would retry in every duty cycle and report an error each time, delaying all clients. */
  @Test
  void shouldTreatASendErrorAsALostDatagram(@TempDir final Path directory)
      throws UnknownHostException {
    final List<Throwable> errors = new ArrayList<>();
    final List<SendChannelEndpoint> sockets = new ArrayList<>();
    final MediaDriver.Context context =
        GuardedSockets.configure(
            new DriverGuard(StreamLimits.NONE),
            new MediaDriver.Context()
                .aeronDirectoryName(directory.resolve("driver").toString())
                .threadingMode(ThreadingMode.INVOKER)
                .errorHandler(errors::add));
    final SendChannelEndpointSupplier senders = context.sendChannelEndpointSupplier();
    context.sendChannelEndpointSupplier(
        (channel, status, of) -> {
          sockets.add(senders.newInstance(channel, status, of));
          return sockets.get(sockets.size() - 1);
        });
    try (MediaDriver driver = DriverGuard.launch(context);
        Aeron aeron =
            Aeron.connect(
                new Aeron.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .useConductorAgentInvoker(true)
                    .driverAgentInvoker(driver.sharedAgentInvoker()))) {
      aeron.addExclusivePublication(
          "aeron:udp?control-mode=response|control=127.0.0.1:29490|term-length=64k"
              + "|response-correlation-id=prototype",
          1);
      // The kernel refuses a broadcast from a socket without SO_BROADCAST, so nothing is sent.
      final InetAddress broadcast = InetAddress.getByAddress(new byte[] {-1, -1, -1, -1});

      final int sent =
          sockets.get(0).send(ByteBuffer.allocate(LENGTH), new InetSocketAddress(broadcast, 9));

      assertEquals(LENGTH, sent);
      assertEquals(List.of(), errors);
    }
  }
}
