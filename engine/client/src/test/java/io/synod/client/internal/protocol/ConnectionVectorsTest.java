package io.synod.client.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.feed.FeedNodes;
import io.synod.client.internal.protocol.Greeting.Status;
import io.synod.codec.internal.feed.RefusalCode;
import io.synod.codec.internal.frame.EventMessage;
import io.synod.codec.internal.frame.FeedFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks the specification's examples of the greeting and the feed against the codecs. */
class ConnectionVectorsTest {
  private static final Path PAGE = Path.of("../doc/reference/client-protocol.md");
  private static final Pattern VECTOR =
      Pattern.compile("(?m)^([a-z-]+) +((?:[0-9a-f]+ ?)+)(?: .*)?$");

  @Test
  void shouldEncodeTheGreetings() throws IOException {
    assertEquals(
        vectors("greeting"),
        Map.of(
            "hello-session", Greeting.hello(Service.SESSION, 0, 7).encode(),
            "hello-forwarded", Greeting.hello(Service.FEED, 3, 7).encode(),
            "welcome-tls", Greeting.welcome(Status.TLS, 3, 7).encode(),
            "welcome-other", Greeting.welcome(Status.OTHER_CLUSTER, 1, 9).encode()));
    for (final Status status : Status.values()) {
      final String row = "| " + Greeting.welcome(status, 0, 0).code() + " | `" + status + "` |";
      assertTrue(Files.readString(PAGE).contains(row), row);
    }
  }

  @Test
  void shouldEncodeTheFramesOfTheFeed() throws IOException {
    final ByteBuffer event = ByteBuffer.allocate(EventMessage.lengthOf(2));
    new EventMessage()
        .encode(new UnsafeBuffer(event), 0, 5, 1000, new UnsafeBuffer("hi".getBytes(UTF_8)), 0, 2);
    assertEquals(
        vectors("feed"),
        Map.of(
            "request", FeedFrame.request(5, true, false, new byte[0]),
            "keep-alive", FeedFrame.keepAlive(),
            "challenge", FeedFrame.challenge(HexFormat.of().parseHex("cafe")),
            "refusal", FeedFrame.refusal(RefusalCode.DENIED, "no"),
            "members", FeedFrame.members(2, FeedNodes.format(Map.of("a:9", 1))),
            "event", event,
            "position", FeedFrame.position(6)));
  }

  @Test
  void shouldReadAnEventThatALaterVersionHasExtended() {
    final String extended =
        "24000000 1400 0600 5d1b 0100 0500000000000000 e803000000000000 ffffffff 02000000 6869 ffff";
    final UnsafeBuffer frame = new UnsafeBuffer(bytes(extended));
    final EventMessage event = new EventMessage();
    assertEquals(frame.capacity(), event.wrap(frame, 0, frame.capacity()));
    assertEquals(5, event.number());
    assertEquals(
        "hi", frame.getStringWithoutLengthUtf8(event.payloadOffset(), event.payloadLength()));
  }

  private static Map<String, ByteBuffer> vectors(final String name) throws IOException {
    final String page = Files.readString(PAGE);
    final int start = page.indexOf("<!-- vectors: " + name + " -->");
    final Matcher line = VECTOR.matcher(page.substring(start, page.indexOf("```\n", start)));
    final Map<String, ByteBuffer> vectors = new HashMap<>();
    while (line.find()) {
      vectors.put(line.group(1), bytes(line.group(2)));
    }
    return vectors;
  }

  private static ByteBuffer bytes(final String hex) {
    return ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
  }
}
