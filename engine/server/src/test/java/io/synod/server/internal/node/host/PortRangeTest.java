package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.DatagramSocket;
import org.junit.jupiter.api.Test;

class PortRangeTest {
  @Test
  void shouldSkipRangesThatAreReservedOrInUse() throws IOException {
    final int first;
    try (PortRange reserved = PortRange.reserve(20_000, 99, 0);
        PortRange other = PortRange.reserve(20_000, 99, 0)) {
      first = reserved.first();
      assertNotEquals(first, other.first());
    }
    try (DatagramSocket used = new DatagramSocket(first + 7, PortRange.address());
        PortRange range = PortRange.reserve(20_000, 99, 0)) {
      assertNotEquals(used.getLocalPort() - 7, range.first());
    }
    try (PortRange released = PortRange.reserve(20_000, 99, 0)) {
      assertEquals(first, released.first());
    }
  }
}
