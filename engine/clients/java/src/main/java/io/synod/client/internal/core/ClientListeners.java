package io.synod.client.internal.core;

import io.synod.client.ConnectionListener;
import io.synod.client.PushListener;
import io.synod.client.QueryListener;
import io.synod.client.ReplyListener;

/**
 * The callbacks of a {@link ClientCore}.
 *
 * @param pushes null if the client does not want pushed messages.
 */
public record ClientListeners(
    ReplyListener replies,
    QueryListener queries,
    PushListener pushes,
    ConnectionListener connection) {

  /** Returns a copy with other listeners for replies and query results. */
  public ClientListeners with(final ReplyListener newReplies, final QueryListener newQueries) {
    return new ClientListeners(newReplies, newQueries, pushes, connection);
  }
}
