package io.synod.net.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;

/** Fuzzes the hello and the welcome. */
public final class GreetingFuzzTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    return List.of(
        Greeting.hello(Service.FEED, 2, 7).encode().array(),
        Greeting.welcome(Greeting.Status.BUSY, 0, Greeting.ANY_CLUSTER).encode().array());
  }

  @Override
  public boolean run(final byte[] input) {
    final ByteBuffer received = ByteBuffer.allocate(Greeting.LENGTH);
    received.put(input, 0, Math.min(input.length, Greeting.LENGTH));
    if (Greeting.isForeign(received) || received.hasRemaining()) {
      return false;
    }
    final Greeting greeting = Greeting.decode(received);
    assertEquals(received.flip(), greeting.encode());
    assertTrue(greeting.service() == null || greeting.service().ordinal() + 1 == greeting.code());
    return greeting.status() != null;
  }
}
