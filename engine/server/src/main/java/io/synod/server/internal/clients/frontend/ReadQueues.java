package io.synod.server.internal.clients.frontend;

import io.synod.server.internal.clients.frontend.ClientConnection.ReadState;
import java.util.ArrayDeque;

/**
 * The order in which connections are read. A connection is in at most one of the two queues, and
 * its {@link ReadState} says in which. It may end while it is queued.
 */
final class ReadQueues {
  private final ArrayDeque<ClientConnection> readable = new ArrayDeque<>();
  private final ArrayDeque<ClientConnection> waiting = new ArrayDeque<>();

  boolean isEmpty() {
    return readable.isEmpty() && waiting.isEmpty();
  }

  int readableCount() {
    return readable.size();
  }

  int waitingCount() {
    return waiting.size();
  }

  /** Has a connection read after the others, unless it is queued or has ended. */
  void addReadable(final ClientConnection connection) {
    if (mayBecomeReadable(connection)) {
      connection.readState = ReadState.READABLE;
      readable.add(connection);
    }
  }

  /** Has a connection read before the others, unless it is queued or has ended. */
  void addReadableFirst(final ClientConnection connection) {
    if (mayBecomeReadable(connection)) {
      connection.readState = ReadState.READABLE;
      readable.addFirst(connection);
    }
  }

  /** Has the connection that was taken last wait for a turn after the others. */
  void addWaiting(final ClientConnection connection) {
    connection.readState = ReadState.WAITING;
    waiting.add(connection);
  }

  /** Gives the next turn to the connection that has just begun to wait. */
  void returnTurn() {
    waiting.addFirst(waiting.removeLast());
  }

  ClientConnection takeReadable() {
    return take(readable);
  }

  ClientConnection takeWaiting() {
    return take(waiting);
  }

  private static ClientConnection take(final ArrayDeque<ClientConnection> queue) {
    final ClientConnection connection = queue.remove();
    connection.readState = ReadState.UNQUEUED;
    return connection;
  }

  private static boolean mayBecomeReadable(final ClientConnection connection) {
    return connection.readState == ReadState.UNQUEUED && connection.isLive();
  }
}
