package io.synod.server.internal.config;

import io.synod.net.protocol.Endpoint;
import java.io.IOException;

/** The seam at which a test gets between a node and its network. Production uses {@link #NONE}. */
public interface NetworkTap {
  NetworkTap NONE = new NetworkTap() {};

  /**
   * Returns the address on which the node accepts TCP connections. A tap that takes the configured
   * address for a proxy returns another.
   */
  default Endpoint listenAddress(final Endpoint configured) throws IOException {
    return configured;
  }

  /**
   * Returns true if the next datagram to or from the node is lost. A proxy could not decide that,
   * because an encrypted datagram does not name its sender. Any thread may call this.
   */
  default boolean dropsDatagrams() {
    return false;
  }
}
