package io.synod.bench.load;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;

/** Adapts an {@link AsyncClient} to the load generator, whose thread is the application's. */
public final class AsyncConnection implements Connection {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final AsyncClient client;

  /** The futures of the commands in flight, which complete in this order. */
  private final Queue<CompletableFuture<DirectBuffer>> futures = new ArrayDeque<>();

  private long sent;

  /** Opens a client. */
  public AsyncConnection(final ClientContext context) {
    client = AsyncClient.launch(context);
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    futures.add(client.send(buffer, offset, length, TIMEOUT));
    return ++sent;
  }

  @Override
  public int poll(final ReplyHandler handler) {
    int work = 0;
    for (; !futures.isEmpty() && futures.peek().isDone(); work++) {
      final DirectBuffer reply = futures.remove().join();
      handler.onReply(sent - futures.size(), reply, 0, reply.capacity());
    }
    return work;
  }

  @Override
  public void close() {
    client.close();
  }
}
