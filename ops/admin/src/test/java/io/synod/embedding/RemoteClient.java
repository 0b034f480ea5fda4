package io.synod.embedding;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedSubscriber;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends a command and reads its event. {@link EmbeddingTest} runs it without Aeron. The arguments
 * are the cluster's id and a node's address.
 */
public final class RemoteClient {
  private RemoteClient() {}

  public static void main(final String[] arguments) throws InterruptedException {
    final ClientContext context =
        new ClientContext().clusterId(Long.parseLong(arguments[0])).ingressEndpoints(arguments[1]);
    final FeedListener printer =
        (number, timeNs, buffer, offset, length) ->
            System.out.println("event " + buffer.getByte(offset));
    try (AsyncClient client = AsyncClient.launch(context);
        FeedSubscriber feed = FeedSubscriber.connect(context, 1, printer)) {
      final UnsafeBuffer command = new UnsafeBuffer(new byte[] {42});
      System.out.println("reply " + client.call(command, 0, 1, Duration.ofMinutes(1)).getByte(0));
      while (feed.nextEventNumber() == 1) {
        feed.poll();
        Thread.sleep(1);
      }
    }
  }
}
