package io.synod.admin.internal;

import io.synod.server.internal.runtime.FairShare;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;

/**
 * Bounds the descriptors and the memory that unauthenticated HTTP connections can hold.
 *
 * <p>Each connection is charged a fixed amount plus the length of its unsent response. If the total
 * exceeds the budget, the least recently used connection of the most expensive address is closed.
 * New connections are never refused, so slow callers cannot lock others out. This class is
 * thread-safe.
 */
final class ConnectionBudget implements Connection.Listener {
  static final int MAX_CONNECTIONS = 128;

  private static final long BYTES_PER_CONNECTION = 64 * 1024;
  private static final long MAX_BYTES = MAX_CONNECTIONS * BYTES_PER_CONNECTION;

  private final FairShare<EndPoint> charges = new FairShare<>();

  @Override
  public void onOpened(final Connection connection) {
    charge(connection, 0);
  }

  @Override
  public void onClosed(final Connection connection) {
    release(connection);
  }

  /** Sets the length of a connection's unsent response, and evicts connections if necessary. */
  void charge(final Connection connection, final long unsentBytes) {
    // Closing a connection calls back into Jetty and into this class, so the lock must not be held.
    update(CallerSocket.of(connection), unsentBytes).forEach(EndPoint::close);
  }

  /** Stops charging for a connection, which can then no longer be evicted. */
  void release(final Connection connection) {
    release(CallerSocket.of(connection));
  }

  private synchronized void release(final EndPoint socket) {
    charges.remove(socket);
  }

  private synchronized List<EndPoint> update(final EndPoint socket, final long unsentBytes) {
    release(socket);
    if (socket.isOpen() && socket.getRemoteSocketAddress() instanceof InetSocketAddress remote) {
      charges.put(
          socket, FairShare.partyOf(remote.getAddress()), BYTES_PER_CONNECTION + unsentBytes);
    }
    final List<EndPoint> evicted = new ArrayList<>();
    while (charges.total() > MAX_BYTES && charges.items().size() > 1) {
      final EndPoint victim = charges.victim();
      release(victim);
      evicted.add(victim);
    }
    return evicted;
  }
}
