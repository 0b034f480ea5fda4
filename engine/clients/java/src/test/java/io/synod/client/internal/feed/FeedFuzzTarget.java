package io.synod.client.internal.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.feed.MembersDecoder;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.feed.RefusalDecoder;
import io.synod.codec.feed.RequestDecoder;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.FrameChannel;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Fuzzes the frames of the feed in both directions, as a stream that arrives in short reads. */
public final class FeedFuzzTarget implements FuzzTarget {
  private final EventMessage event = new EventMessage();

  private record ShortReads(ByteBuffer bytes) implements ByteStream {
    @Override
    public int read(final ByteBuffer target) {
      if (!bytes.hasRemaining()) {
        return END;
      }
      final int length = Math.min(Math.min(7, target.remaining()), bytes.remaining());
      target.put(bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      return length;
    }

    @Override
    public int write(final ByteBuffer source) {
      return END;
    }

    @Override
    public String failure() {
      return null;
    }

    @Override
    public void close() {}
  }

  @Override
  public List<byte[]> seeds() {
    final byte[] events = new byte[2 * EventMessage.lengthOf(10)];
    event.encode(new UnsafeBuffer(events), 0, 1, 2, new UnsafeBuffer(new byte[10]), 0, 10);
    System.arraycopy(events, 0, events, events.length / 2, events.length / 2);
    return List.of(
        events,
        FeedFrame.request(1, true, false, "ann").array(),
        FeedFrame.keepAlive().array(),
        FeedFrame.refusal(RefusalCode.DENIED, "no").array(),
        FeedFrame.members(2, 5, 7, "1=a:1,2=[::1]:2").array(),
        FeedFrame.position(5).array());
  }

  @Override
  public boolean run(final byte[] bytes) {
    final BufferBudget budget = new BufferBudget(2L * FeedFrame.MAX_REQUEST_LENGTH, null);
    final FrameChannel channel =
        new FrameChannel(
            new ShortReads(ByteBuffer.wrap(bytes)),
            new FrameChannel.Scratch(ByteBuffer.allocate(FeedFrame.MAX_REQUEST_LENGTH)),
            FeedFrame.MAX_REQUEST_LENGTH - FrameChannel.PREFIX_LENGTH,
            budget,
            budget);
    final ByteBuffer rest = ByteBuffer.wrap(bytes);
    final FrameChannel.Handler handler =
        (buffer, offset, length) -> {
          // The copy ends with the frame, so a read beyond it fails.
          final byte[] copy = new byte[FrameChannel.PREFIX_LENGTH + length];
          buffer.getBytes(offset - FrameChannel.PREFIX_LENGTH, copy);
          assertEquals(rest.slice(rest.position(), copy.length), ByteBuffer.wrap(copy));
          final boolean isValid = decode(new UnsafeBuffer(copy), length);
          rest.position(rest.position() + (isValid ? copy.length : 0));
          return isValid;
        };
    while (channel.receive(handler) > 0) {
      assertTrue(budget.used() < FeedFrame.MAX_REQUEST_LENGTH);
    }
    return !rest.hasRemaining();
  }

  private boolean decode(final UnsafeBuffer bytes, final int length) {
    final FeedFrame frame = new FeedFrame();
    if (!frame.wrap(bytes, FrameChannel.PREFIX_LENGTH, length)) {
      return false;
    }
    switch (frame.templateId()) {
      case RequestDecoder.TEMPLATE_ID -> {
        frame.asRequest().flags().follow();
        assertEquals(frame.data().length, frame.asRequest().nameLength());
      }
      case RefusalDecoder.TEMPLATE_ID -> {
        frame.hasCode(RefusalCode.DENIED);
        frame.data();
      }
      case MembersDecoder.TEMPLATE_ID -> {
        final FeedNodes nodes = new FeedNodes(List.of("seed:1"), null);
        nodes.onAnnounced(frame.configuration(), new String(frame.data(), UTF_8));
        frame.historyId();
        if (frame.hasHistory()) {
          frame.lastSafeEvent();
        }
        nodes.all().forEach(node -> assertTrue(Endpoint.parse(node.endpoint).port() > 0));
      }
      default -> frame.next();
    }
    if (event.wrap(bytes, 0, bytes.capacity()) > 0) {
      assertTrue(event.payloadLength() >= 0);
      assertTrue(event.payloadOffset() + event.payloadLength() <= bytes.capacity());
    }
    return true;
  }
}
