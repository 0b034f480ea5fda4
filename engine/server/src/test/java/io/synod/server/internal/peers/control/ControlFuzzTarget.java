package io.synod.server.internal.peers.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.control.ControlMessage.Bootstrap;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.control.ControlMessage.Ticket;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Requests and answers between members. What is accepted must survive another encoding. */
public final class ControlFuzzTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds() {
    final Configuration members =
        new Configuration(1, List.of(Member.server(1).withAddress("a:9000")), Quorums.majority(1));
    return Stream.of(
            new Link(1, 2, null),
            new Link(1, 2, new KeyOffer(3, new byte[KeyOffer.KEY_LENGTH])),
            new Describe(1, "[::1]:9000", 2),
            new Description(7, "book", members, members, true, false),
            new Unlisted(-1, true),
            new Bootstrap(true),
            new Ticket(1, "1=a:9000", 5),
            new Refusal("no"))
        .map(message -> ControlCodec.encode(message).array())
        .toList();
  }

  @Override
  public boolean run(final byte[] input) {
    final ControlMessage message;
    try {
      message = decode(input);
    } catch (final IllegalArgumentException e) {
      return false;
    }
    if (message != null) {
      final ByteBuffer encoded = ControlCodec.encode(message);
      assertEquals(
          encoded,
          ControlCodec.encode(ControlCodec.decode(encoded.duplicate().position(encoded.limit()))));
    }
    return message != null;
  }

  private static ControlMessage decode(final byte[] bytes) {
    return ControlCodec.decode(ByteBuffer.allocate(bytes.length).put(bytes));
  }
}
