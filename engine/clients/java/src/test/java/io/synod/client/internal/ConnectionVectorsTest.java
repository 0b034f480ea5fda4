package io.synod.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.SessionToken;
import io.synod.client.internal.feed.FeedNodes;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.frame.CommandEntry;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Greeting.Status;
import io.synod.net.protocol.MemoryStream;
import io.synod.net.protocol.Service;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Checks the specification's examples against the codecs. */
class ConnectionVectorsTest {
  private static final Path PAGE = Path.of("../../docs/reference/client-protocol.md");
  private static final Pattern VECTOR =
      Pattern.compile("(?m)^([a-z-]+) +((?:[0-9a-f]+ ?)+)(?: .*)?$");

  @Test
  void shouldEncodeTheGreetings() throws IOException {
    assertEquals(
        vectors("greeting"),
        Map.of(
            "hello-session", Greeting.hello(Service.SESSION, 0, 7).encode(),
            "hello-forwarded", Greeting.hello(Service.FEED, 3, 7).inHistory(5).encode(),
            "welcome-tls", Greeting.welcome(Status.TLS, 3, 7).inHistory(5).encode(),
            "welcome-other", Greeting.welcome(Status.OTHER_CLUSTER, 1, 9).inHistory(6).encode()));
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
            "request", FeedFrame.request(9, 5, true, false, ""),
            "keep-alive", FeedFrame.keepAlive(),
            "refusal", FeedFrame.refusal(RefusalCode.DENIED, "no"),
            "members", FeedFrame.members(2, 11, 4, FeedNodes.format(Map.of("a:9", 1))),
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

  @Test
  void shouldEncodeTheRequestsOfASession() throws IOException {
    final IngressPublisher publisher = new IngressPublisher();
    final UnsafeBuffer entry = new UnsafeBuffer(new byte[CommandEntry.lengthOf(2)]);
    CommandEntry.write(entry, 0, new UnsafeBuffer("hi".getBytes(UTF_8)), 0, 2);
    assertEquals(
        vectors("requests"),
        Map.of(
            "authenticate", sent(to -> publisher.authenticate(to, "ann")),
            "connect",
                sent(to -> publisher.connect(to, new SessionToken(7, 1, 2, 0, 0), 3, 16, true)),
            "commands", sent(to -> publisher.commands(to, 5, 4, entry, 0, entry.capacity())),
            "queries",
                sent(
                    to ->
                        publisher.queries(
                            to, 1, ReadConsistency.LINEARIZABLE, 0, entry, 0, entry.capacity())),
            "keep-alive", sent(publisher::keepAlive),
            "disconnect", sent(publisher::disconnect)));
  }

  @Test
  void shouldDecodeTheResponsesOfASession() throws IOException {
    final Map<String, String> decoded = new HashMap<>();
    vectors("responses").forEach((name, frame) -> decoded.put(name, received(frame)));
    assertEquals(
        Map.of(
            "cluster", "onCluster[1, 10000, 1, [NodeAddress[id=1, endpoint=a:9, role=server]]]",
            "leader", "onLeader[1, 7]",
            "connected", "onConnected[" + new ConnectResponse(9, 7, 4, 3, 0, 64, 16) + "]",
            "replies", "onReply[COMMAND, 5, 8, ok]",
            "push", "onPush[1, 8, hi]",
            "keep-alive-ack", "onAlive[1]",
            "rejected", "onRejected[FENCED, 6, no]"),
        decoded);
  }

  private static ByteBuffer sent(final Consumer<FrameChannel> sender) {
    final BufferBudget budget = new BufferBudget(0, null);
    final FrameChannel channel = new FrameChannel(new MemoryStream(), null, 0, budget, budget);
    sender.accept(channel);
    return channel.output().view(Integer.MAX_VALUE);
  }

  /** Describes the call that a frame causes, with its payload as text. */
  private static String received(final ByteBuffer frame) {
    final StringBuilder call = new StringBuilder();
    final InvocationHandler recorder =
        (proxy, method, values) -> {
          final int at = values.length - 3;
          if (at > 0 && values[at] instanceof DirectBuffer buffer) {
            values[at] =
                buffer.getStringWithoutLengthUtf8((int) values[at + 1], (int) values[at + 2]);
            return call.append(method.getName())
                .append(Arrays.toString(Arrays.copyOf(values, at + 1)));
          }
          return call.append(method.getName()).append(Arrays.deepToString(values));
        };
    final EgressHandler handler =
        (EgressHandler)
            Proxy.newProxyInstance(
                EgressHandler.class.getClassLoader(),
                new Class<?>[] {EgressHandler.class},
                recorder);
    final int length = frame.order(ByteOrder.LITTLE_ENDIAN).getInt(0);
    assertEquals(frame.capacity(), FrameChannel.PREFIX_LENGTH + length);
    assertTrue(
        new EgressAdapter()
            .onFrame(new UnsafeBuffer(frame), FrameChannel.PREFIX_LENGTH, length, handler));
    return call.toString();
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
