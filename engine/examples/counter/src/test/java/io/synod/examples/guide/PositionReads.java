package io.synod.examples.guide;

import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.QueryResult;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;

/** Queries a {@link PositionsMachine}. */
public final class PositionReads {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private PositionReads() {}

  /** Returns the current position of an account. */
  static long position(AsyncClient client, int account) {
    UnsafeBuffer query = new UnsafeBuffer(new byte[Integer.BYTES]);
    query.putInt(0, account);
    QueryResult result =
        client.query(query, 0, Integer.BYTES, ReadConsistency.LINEARIZABLE, TIMEOUT);
    return result.buffer().getLong(0);
  }

  /** Returns a position that reflects every command for which the writer has a reply. */
  static long ownPosition(AsyncClient writer, AsyncClient reader, int account) {
    UnsafeBuffer query = new UnsafeBuffer(new byte[Integer.BYTES]);
    query.putInt(0, account);
    long written = writer.lastReplyInstance();
    return reader.staleQuery(query, 0, Integer.BYTES, written, TIMEOUT).buffer().getLong(0);
  }

  /** Starts a client that sends its queries to the given node, whether or not it leads. */
  static AsyncClient readOnlyClient(String node) {
    return AsyncClient.launch(
        new ClientContext().clusterId(1).ingressEndpoints(node).readOnly(true));
  }
}
