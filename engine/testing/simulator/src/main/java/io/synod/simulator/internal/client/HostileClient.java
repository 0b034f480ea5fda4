package io.synod.simulator.internal.client;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.core.EgressAdapter;
import io.synod.client.internal.core.EgressHandler;
import io.synod.client.internal.core.IngressPublisher;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.frame.CommandEntry;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.FrameChannel;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.Addresses;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One connection of a client that writes its own messages, and so need not follow the protocol.
 * Tests script it, and simulations use it to lie about names and to exceed limits.
 */
public final class HostileClient implements ClientNetwork.Receiver {
  private static final long NONCE = 0x5E5510;
  private static final int READ_LENGTH = 4096;

  private final IngressPublisher publisher = new IngressPublisher();
  private final EgressAdapter adapter = new EgressAdapter();
  private final ExpandableArrayBuffer entries = new ExpandableArrayBuffer();
  private final FrameChannel channel;
  private final EgressHandler handler;
  private boolean isDeaf;

  /** Starts to connect to a node. The name is null if the client has no certificate. */
  HostileClient(
      final ClientNetwork network,
      final int client,
      final int node,
      final String certifiedName,
      final EgressHandler handler) {
    this.handler = handler;
    final String endpoint = network.cluster.node(node).address();
    channel =
        channelOf(
            new SimulatedConnection(network, client, endpoint, node, node, certifiedName, this)
                .clientEnd());
  }

  /** Uses a stream that the caller serves, and calls {@link #onReadable} for. */
  public HostileClient(final ByteStream stream, final EgressHandler handler) {
    this.handler = handler;
    channel = channelOf(stream);
  }

  public void authenticate(final String name) {
    publisher.authenticate(channel, name);
    channel.flush();
  }

  /** Asks for a session, or with a window of 0 for queries only. */
  public void connect(
      final long clientId, final long sessionId, final long epoch, final int window) {
    publisher.connect(
        channel,
        new SessionToken(Addresses.CLUSTER_ID, clientId, NONCE, sessionId, 0),
        epoch,
        window,
        window > 0);
    channel.flush();
  }

  public void commands(final long first, final long confirmedThrough, final List<byte[]> commands) {
    publisher.commands(channel, first, confirmedThrough, entries, 0, encode(commands));
    channel.flush();
  }

  public void queries(
      final long first, final ReadConsistency consistency, final List<byte[]> queries) {
    queries(first, consistency, 0, queries);
  }

  public void queries(
      final long first,
      final ReadConsistency consistency,
      final long minInstance,
      final List<byte[]> queries) {
    publisher.queries(channel, first, consistency, minInstance, entries, 0, encode(queries));
    channel.flush();
  }

  public void keepAlive() {
    publisher.keepAlive(channel);
    channel.flush();
  }

  public void disconnect() {
    publisher.disconnect(channel);
    channel.flush();
  }

  /** Sends any bytes as one frame. */
  public void send(final byte[] frame) {
    channel.send(new UnsafeBuffer(frame), frame.length);
    channel.flush();
  }

  /** Sets whether the client reads nothing, so that the node's messages are back-pressured. */
  public void deaf(final boolean value) {
    isDeaf = value;
  }

  public boolean hasEnded() {
    return channel.stream().failure() != null;
  }

  public void close() {
    channel.close();
  }

  @Override
  public int window() {
    return isDeaf ? 0 : Integer.MAX_VALUE;
  }

  @Override
  public void onReadable() {
    int work = 1;
    while (work > 0 && !isDeaf && !hasEnded()) {
      work = channel.receive(this::onFrame);
    }
    channel.flush();
  }

  private boolean onFrame(final DirectBuffer buffer, final int offset, final int length) {
    if (!adapter.onFrame(buffer, offset, length, handler)) {
      throw new SimulationFailure("a node has sent a malformed frame");
    }
    return true;
  }

  private int encode(final List<byte[]> requests) {
    int length = 0;
    for (final byte[] request : requests) {
      CommandEntry.write(entries, length, new UnsafeBuffer(request), 0, request.length);
      length += CommandEntry.lengthOf(request.length);
    }
    return length;
  }

  private static FrameChannel channelOf(final ByteStream stream) {
    final BufferBudget budget = BufferBudget.unlimited();
    return new FrameChannel(
        stream,
        new FrameChannel.Scratch(ByteBuffer.allocate(READ_LENGTH)),
        Integer.MAX_VALUE,
        budget,
        budget);
  }
}
