package io.synod.server.internal.clients.frontend;

import io.synod.api.ReadConsistency;
import io.synod.net.protocol.MemoryStream;
import io.synod.simulator.internal.client.HostileClient;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The bytes of one connection, given to a fresh leader that commits and applies what it accepts.
 */
public final class IngressFuzzTarget implements FuzzTarget {
  private static final int SEGMENT_LENGTH = 50;

  @Override
  public List<byte[]> seeds() {
    final MemoryStream stream = new MemoryStream();
    final HostileClient client = new HostileClient(stream, null);
    client.authenticate("ann");
    client.connect(77, 0, 1, 8);
    IntStream.range(0, 5).forEach(i -> client.keepAlive());
    client.commands(1, 0, List.of(new byte[20], new byte[0]));
    client.queries(1, ReadConsistency.LINEARIZABLE, List.of(new byte[10]));
    client.commands(3, 2, List.of(new byte[5]));
    client.disconnect();
    return List.of(drain(stream.other()));
  }

  @Override
  public boolean run(final byte[] input) {
    final ScriptedNode node = new ScriptedNode(settings -> settings);
    send(node, node.accept(null), input);
    return node.applier.commands() > 0;
  }

  /** Returns the bytes with which a leader answers the seed. */
  byte[] responses() {
    final ScriptedNode node = new ScriptedNode(settings -> settings);
    final ScriptedNode.Client client = node.accept(null);
    client.wire.deaf(true);
    send(node, client, seeds().get(0));
    return drain(client.stream);
  }

  private static void send(
      final ScriptedNode node, final ScriptedNode.Client client, final byte[] input) {
    for (int at = 0; at < input.length; at += SEGMENT_LENGTH) {
      client.stream.write(ByteBuffer.wrap(input, at, Math.min(SEGMENT_LENGTH, input.length - at)));
      node.run();
      node.confirm();
    }
  }

  private static byte[] drain(final MemoryStream stream) {
    final ByteBuffer bytes = ByteBuffer.allocate(stream.unread());
    stream.read(bytes);
    return bytes.array();
  }
}
