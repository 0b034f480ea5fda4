package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import org.junit.jupiter.api.Test;

class PortRangeTest {
  @Test
  void shouldSkipRangesThatAreReservedOrInUse() throws IOException {
    // The locks of these ranges are the first ports of the following nodes.
    final int lowest = TestPorts.cluster() + 1;
    final int first;
    try (PortRange reserved = PortRange.reserve(lowest, 8, 0);
        PortRange other = PortRange.reserve(lowest, 8, 0)) {
      first = reserved.first();
      assertNotEquals(first, other.first());
    }
    try (DatagramSocket used = new DatagramSocket(first + 7, PortRange.address());
        PortRange range = PortRange.reserve(lowest, 8, 0)) {
      assertNotEquals(used.getLocalPort() - 7, range.first());
    }
    try (PortRange released = PortRange.reserve(lowest, 8, 0)) {
      assertEquals(first, released.first());
    }
  }
}
