package io.synod.admin.internal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

  private record Charge(InetAddress address, long bytes) {}

  /** Ordered from the least to the most recently used socket. */
  private final Map<EndPoint, Charge> charges = new LinkedHashMap<>();

  private long totalBytes;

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
    update(socket(connection), unsentBytes).forEach(EndPoint::close);
  }

  /** Stops charging for a connection, which can then no longer be evicted. */
  void release(final Connection connection) {
    release(socket(connection));
  }

  /** With TLS, Jetty stacks two connections on one socket, which must be charged only once. */
  private static EndPoint socket(final Connection connection) {
    final EndPoint own = connection.getEndPoint();
    return own instanceof EndPoint.Wrapper decrypted ? decrypted.unwrap() : own;
  }

  private synchronized void release(final EndPoint socket) {
    final Charge charge = charges.remove(socket);
    totalBytes -= charge == null ? 0 : charge.bytes();
  }

  private synchronized List<EndPoint> update(final EndPoint socket, final long unsentBytes) {
    release(socket);
    if (socket.isOpen() && socket.getRemoteSocketAddress() instanceof InetSocketAddress remote) {
      final Charge charge = new Charge(remote.getAddress(), BYTES_PER_CONNECTION + unsentBytes);
      charges.put(socket, charge);
      totalBytes += charge.bytes();
    }
    final List<EndPoint> evicted = new ArrayList<>();
    while (totalBytes > MAX_BYTES && charges.size() > 1) {
      final EndPoint victim = victim();
      release(victim);
      evicted.add(victim);
    }
    return evicted;
  }

  private EndPoint victim() {
    final Map<InetAddress, Long> bytesByAddress = new HashMap<>();
    charges.values().forEach(c -> bytesByAddress.merge(c.address(), c.bytes(), Long::sum));
    EndPoint victim = null;
    long maxBytes = 0;
    for (final Map.Entry<EndPoint, Charge> entry : charges.entrySet()) {
      final long bytes = bytesByAddress.get(entry.getValue().address());
      if (bytes > maxBytes) {
        maxBytes = bytes;
        victim = entry.getKey();
      }
    }
    return victim;
  }
}
