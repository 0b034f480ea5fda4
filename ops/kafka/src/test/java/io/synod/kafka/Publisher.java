package io.synod.kafka;

import io.synod.client.AsyncClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends numbered commands, which a {@code PublishingMachine} turns into events. */
final class Publisher {
  private Publisher() {}

  static String payload(final long number) {
    return "event " + number;
  }

  static void publish(final AsyncClient client, final long from, final long through) {
    for (long number = from; number <= through; number++) {
      final byte[] bytes = payload(number).getBytes(StandardCharsets.UTF_8);
      client.call(new UnsafeBuffer(bytes), 0, bytes.length, Duration.ofMinutes(2));
    }
  }
}
