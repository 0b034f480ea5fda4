package io.synod.server;

import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** A port mapping or a load balancer, which gives its targets new connections in turn. */
public final class TcpProxy implements AutoCloseable {
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong creditForCallers = new AtomicLong(Long.MAX_VALUE);
  private final ServerSocket server = new ServerSocket();
  private final List<Endpoint> targets;

  /** A connection stays silent for ever once it has dropped bytes. */
  private volatile boolean isBlocked;

  private int next;

  /** Listens at {@code host:port}. */
  public TcpProxy(final String address, final String... targets) throws IOException {
    final Endpoint own = Endpoint.parse(address);
    this.targets = Stream.of(targets).map(Endpoint::parse).toList();
    server.setReuseAddress(true);
    server.bind(new InetSocketAddress(own.host(), own.port()), 1024);
    start(this::accept);
  }

  public String address() {
    return server.getInetAddress().getHostAddress() + ":" + server.getLocalPort();
  }

  /** Returns true if this host has the address. Some have no IPv6, or only one loopback address. */
  static boolean canBind(final String host) {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
      return socket.isBound();
    } catch (final IOException e) {
      return false;
    }
  }

  /** Drops the bytes of open connections without a reset, and closes new connections. */
  public void block(final boolean value) {
    isBlocked = value;
  }

  /** Closes a connection after callers have received this many more bytes. */
  void cutAfter(final long bytes) {
    creditForCallers.set(bytes);
  }

  @Override
  public void close() {
    CloseHelper.quietClose(server);
    CloseHelper.quietCloseAll(sockets);
  }

  private void accept() {
    try {
      while (true) {
        final Socket caller = server.accept();
        final Socket target = isBlocked ? null : connect();
        if (target == null) {
          caller.close();
        } else {
          sockets.addAll(List.of(caller, target));
          start(() -> copy(caller, target, new AtomicLong(Long.MAX_VALUE)));
          start(() -> copy(target, caller, creditForCallers));
        }
      }
    } catch (final IOException e) {
      close();
    }
  }

  private Socket connect() {
    for (int i = 0; i < targets.size(); i++) {
      final Endpoint target = targets.get(next++ % targets.size());
      try {
        return new Socket(target.host(), target.port());
      } catch (final IOException ignored) {
        // The next target may be running.
      }
    }
    return null;
  }

  private void copy(final Socket from, final Socket to, final AtomicLong credit) {
    final byte[] bytes = new byte[1 << 16];
    boolean hasDropped = false;
    try (from;
        to) {
      to.setTcpNoDelay(true);
      int length;
      while (credit.get() > 0 && (length = from.getInputStream().read(bytes)) >= 0) {
        hasDropped |= isBlocked;
        final long allowed = credit.getAndAdd(-length);
        to.getOutputStream().write(bytes, 0, hasDropped ? 0 : (int) Math.min(length, allowed));
      }
    } catch (final IOException ignored) {
      // Either side may reset the connection.
    }
  }

  private static void start(final Runnable task) {
    final Thread thread = new Thread(task, "tcp-proxy");
    thread.setDaemon(true);
    thread.start();
  }
}
