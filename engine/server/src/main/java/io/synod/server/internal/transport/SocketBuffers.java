package io.synod.server.internal.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/** Finds out how large the operating system allows a UDP socket's buffers to be. */
final class SocketBuffers {
  private SocketBuffers() {}

  /**
   * Returns the length in bytes, at most the wanted one, that is granted for both the receive
   * buffer and the send buffer.
   *
   * @throws UncheckedIOException if no UDP socket can be opened.
   */
  public static int granted(final int wanted) {
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.setOption(StandardSocketOptions.SO_RCVBUF, wanted);
      channel.setOption(StandardSocketOptions.SO_SNDBUF, wanted);
      return Math.min(
          wanted,
          Math.min(
              channel.getOption(StandardSocketOptions.SO_RCVBUF),
              channel.getOption(StandardSocketOptions.SO_SNDBUF)));
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }
}
