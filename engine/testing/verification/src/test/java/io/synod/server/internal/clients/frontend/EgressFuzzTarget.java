package io.synod.server.internal.clients.frontend;

import io.synod.api.ReadConsistency;
import io.synod.client.CommandFailedException;
import io.synod.client.ConnectionListener;
import io.synod.client.QueryTimeoutException;
import io.synod.client.RejectedException;
import io.synod.client.ReplyEvictedException;
import io.synod.client.ReplyTooLongException;
import io.synod.client.SessionEndedException;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientCore;
import io.synod.client.internal.core.ClientListeners;
import io.synod.net.protocol.MemoryStream;
import io.synod.test.FuzzTarget;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The bytes that a node sends on one connection, given to a client that has requests in flight. */
public final class EgressFuzzTarget implements FuzzTarget {
  private static final long SECOND_NS = 1_000_000_000;

  private ClientCore client;
  private boolean hasReply;

  @Override
  public List<byte[]> seeds() {
    return List.of(new IngressFuzzTarget().responses());
  }

  @Override
  public boolean run(final byte[] input) {
    final MemoryStream stream = new MemoryStream();
    stream.maxRead = 20;
    stream.other().write(ByteBuffer.wrap(input));
    final Iterator<MemoryStream> streams =
        Stream.concat(Stream.of(stream), Stream.generate(MemoryStream::new)).iterator();
    client =
        new ClientCore(
            new ClientConfig(
                1,
                List.of("a:1"),
                64,
                8,
                1024,
                SECOND_NS,
                SECOND_NS,
                2 * SECOND_NS,
                SECOND_NS,
                "",
                null,
                0,
                false,
                true),
            new ClientListeners(this::onReply, this::onReply, null, new Offerer()),
            (endpoint, nodeId) -> streams.next(),
            () -> 1,
            () -> 1,
            new Random(1));

    hasReply = false;
    for (int i = 0; i < input.length && client.connectionCount() < 8; i++) {
      try {
        client.poll();
      } catch (final SessionEndedException
          | RejectedException
          | CommandFailedException
          | QueryTimeoutException
          | ReplyEvictedException
          | ReplyTooLongException e) {
        break;
      }
    }
    return hasReply;
  }

  private void onReply(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    buffer.boundsCheck(offset, length);
    hasReply = true;
  }

  private final class Offerer implements ConnectionListener {
    @Override
    public void onConnected(final int leaderId, final long ballot) {
      final UnsafeBuffer empty = new UnsafeBuffer(new byte[0]);
      client.offer(empty, 0, 0);
      client.offerQuery(empty, 0, 0, ReadConsistency.STALE);
    }

    @Override
    public void onDisconnected(final String reason) {}
  }
}
