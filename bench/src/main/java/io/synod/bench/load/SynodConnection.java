package io.synod.bench.load;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.SynodClient;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** Adapts a {@link SynodClient} to the load generator. */
public final class SynodConnection implements Connection {
  private static final ReplyHandler IGNORE_REPLIES = (sequence, buffer, offset, length) -> {};

  private final ClientContext context;
  private final SynodClient client;
  private ReplyHandler replyHandler = IGNORE_REPLIES;
  private volatile int leaderId = NO_LEADER;

  /** Opens a client. This replaces the context's reply, query and connection listeners. */
  public SynodConnection(final ClientContext context) {
    this(context, SynodClient::connect);
  }

  /** Opens a client with a factory, such as that of a poller. */
  public SynodConnection(
      final ClientContext context, final Function<ClientContext, SynodClient> factory) {
    this.context = context;
    client =
        factory.apply(
            context
                .replyListener(
                    (sequence, instance, buffer, offset, length) ->
                        replyHandler.onReply(sequence, buffer, offset, length))
                .queryListener(
                    (number, instance, buffer, offset, length) ->
                        replyHandler.onReply(number, buffer, offset, length))
                .connectionListener(new LeaderWatch()));
  }

  /** Returns the client, which only the polling thread may use. */
  public SynodClient client() {
    return client;
  }

  /**
   * Returns a view of this connection that sends queries of the given consistency instead of
   * commands. Closing the view has no effect.
   */
  public Connection queries(final ReadConsistency kind) {
    return new Connection() {
      @Override
      public long offer(final DirectBuffer buffer, final int offset, final int length) {
        return client.offerQuery(buffer, offset, length, kind);
      }

      @Override
      public int poll(final ReplyHandler handler) {
        return SynodConnection.this.poll(handler);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public int leaderId() {
    return leaderId;
  }

  @Override
  public long offer(final DirectBuffer buffer, final int offset, final int length) {
    return client.offer(buffer, offset, length);
  }

  @Override
  public int poll(final ReplyHandler handler) {
    replyHandler = handler;
    return client.poll();
  }

  @Override
  public void deliverTo(final ReplyHandler handler) {
    replyHandler = handler;
  }

  @Override
  public String settings() {
    return context.toString();
  }

  @Override
  public void close() {
    client.close();
  }

  private final class LeaderWatch implements ConnectionListener {
    @Override
    public void onConnected(final int id, final long ballot) {
      leaderId = id;
    }

    @Override
    public void onDisconnected(final String reason) {
      leaderId = NO_LEADER;
    }
  }
}
