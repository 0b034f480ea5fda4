package io.synod.embedding;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.server.NodeContext;
import java.nio.file.Path;

/**
 * Calls one of Synod's entry points as the first action of a JVM, and prints how that ended. {@link
 * EmbeddingTest} runs it with some JVM flags missing.
 */
public final class EntryPoint {
  static final String STARTED = "started";

  private EntryPoint() {}

  public static void main(final String[] arguments) {
    try {
      switch (arguments[0]) {
        case "node" -> new NodeContext().clusterId(7);
        case "load" -> NodeContext.load(Path.of(arguments[1], "node.properties"));
        default -> runClients();
      }
      System.out.println(STARTED);
    } catch (final IllegalStateException e) {
      System.out.println(e.getMessage());
    }
  }

  private static void runClients() {
    final ClientContext context = new ClientContext().clusterId(7).ingressEndpoints("127.0.0.1:1");
    try (SynodClient client = SynodClient.connect(context);
        AsyncClient async = AsyncClient.launch(context);
        FeedSubscriber feed = FeedSubscriber.connect(context, 1, (n, time, b, at, length) -> {})) {
      final String initialProblem = feed.connectionProblem();
      while (feed.connectionProblem().equals(initialProblem) && !async.isPermanentlyRejected()) {
        client.poll();
        feed.poll();
      }
    }
  }
}
