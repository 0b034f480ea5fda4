package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.codec.feed.EventDecoder;
import io.synod.codec.feed.MembersDecoder;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.feed.RefusalDecoder;
import io.synod.codec.feed.RequestDecoder;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.codec.peer.Durability;
import io.synod.paxos.ClockHandler;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.PeerHandler;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.server.internal.node.export.ExportCodec;
import io.synod.server.internal.node.export.ExportMessage.FilePart;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.peers.control.ControlCodec;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.wire.CountingListener;
import io.synod.server.internal.peers.wire.MemberHandler;
import io.synod.server.internal.peers.wire.Messages;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.WireConfig;
import io.synod.server.internal.statemachine.BatchReader;
import io.synod.server.internal.statemachine.EntryHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes a message to the production reader of its schema, and records everything that the reader
 * passes on. Two encodings mean the same to this build if their records are equal.
 */
final class Readers {
  private final List<String> calls = new ArrayList<>();
  private final UnsafeBuffer message;

  private Readers(final byte[] bytes) {
    message = new UnsafeBuffer(bytes);
  }

  /** Returns the calls that a message causes, which are none if the reader drops it. */
  static List<String> read(final String schema, final byte[] bytes) {
    final Readers readers = new Readers(bytes);
    switch (schema) {
      case "peer" -> readers.readFromPeer();
      case "client" -> readers.readFromNode();
      case "feed" -> readers.readFromFeed();
      case "control" -> readers.readControlMessage();
      case "export" -> readers.recordMessage(ExportCodec.decode(readers.message));
      default -> readers.readValue();
    }
    return readers.calls;
  }

  /** Returns what {@link #read} returns for the encoding of a control or export message. */
  static List<String> expected(final Object decoded) {
    final Readers readers = new Readers(new byte[0]);
    readers.recordMessage(decoded);
    return readers.calls;
  }

  private void readControlMessage() {
    final ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + message.capacity());
    frame.order(ByteOrder.LITTLE_ENDIAN).putInt(message.capacity()).put(message.byteArray());
    recordMessage(ControlCodec.decode(frame));
  }

  private void recordMessage(final Object decoded) {
    if (decoded instanceof ControlMessage.Link link && link.offer() != null) {
      record("link", link.from(), link.to(), link.offer().associationId(), link.offer().key());
    } else if (decoded instanceof ValueRun run) {
      record("values", run.after(), run.values(), 0, run.values().capacity());
    } else if (decoded instanceof FilePart part) {
      record("part", part.fileLength(), part.bytes(), 0, part.bytes().capacity());
    } else {
      record("message", decoded);
    }
  }

  private void readFromPeer() {
    final PeerDecoder decoder =
        new PeerDecoder(
            new WireConfig(
                Messages.CLUSTER_ID,
                Configuration.servers(1, 2, 3),
                2,
                Durability.REPLICATED,
                1024),
            recorder(PeerHandler.class),
            recorder(SnapshotHandler.class),
            recorder(StateHashHandler.class),
            recorder(ClockHandler.class),
            new CountingListener());
    decoder.memberHandler(recorder(MemberHandler.class));
    if (decoder.onMessage(0, message, 0, message.capacity())) {
      calls.add("accepted");
    }
  }

  private void readFromNode() {
    if (!new EgressAdapter()
        .onFrame(message, 0, message.capacity(), recorder(EgressHandler.class))) {
      calls.add("malformed");
    }
  }

  private void readFromFeed() {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Integer.BYTES + message.capacity()]);
    bytes.putInt(0, message.capacity(), ByteOrder.LITTLE_ENDIAN);
    bytes.putBytes(Integer.BYTES, message.byteArray());
    final FeedFrame frame = new FeedFrame();
    assertTrue(frame.wrap(bytes, Integer.BYTES, message.capacity()));
    final EventMessage event = new EventMessage();
    switch (frame.templateId()) {
      case RequestDecoder.TEMPLATE_ID ->
          record(
              "request",
              frame.asRequest().from(),
              frame.asRequest().flags().getRaw(),
              frame.data());
      case RefusalDecoder.TEMPLATE_ID ->
          record("refusal", frame.hasCode(RefusalCode.DENIED), frame.data());
      case MembersDecoder.TEMPLATE_ID -> record("members", frame.configuration(), frame.data());
      case EventDecoder.TEMPLATE_ID -> {
        event.wrap(bytes, 0, bytes.capacity());
        record(
            "event",
            event.number(),
            event.clusterTimeNs(),
            bytes,
            event.payloadOffset(),
            event.payloadLength());
      }
      default -> record("other", frame.templateId(), frame.next());
    }
  }

  private void readValue() {
    if (ConfigurationCodec.isChange(message, 0, message.capacity())) {
      record("change", ConfigurationCodec.decode(message.byteArray()));
    } else {
      new BatchReader().read(5, message, 0, message.capacity(), recorder(EntryHandler.class));
    }
  }

  private <T> T recorder(final Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              record(method.getName(), arguments);
              return null;
            }));
  }

  /** Records a buffer, an offset and a length as the bytes that they denote. */
  private void record(final String name, final Object... arguments) {
    final List<Object> values = new ArrayList<>();
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i] instanceof DirectBuffer buffer) {
        final byte[] bytes = new byte[(int) arguments[i + 2]];
        buffer.getBytes((int) arguments[i + 1], bytes);
        values.add(HexFormat.of().formatHex(bytes));
        i += 2;
      } else {
        values.add(arguments[i]);
      }
    }
    calls.add(name + Arrays.deepToString(values.toArray()));
  }
}
