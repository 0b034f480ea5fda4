package io.synod.testkit;

import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.agrona.CloseHelper;

/**
 * Partitions one run of a node without privileges. It takes the node's TCP address and copies each
 * connection to a hidden port. During a partition, datagrams are lost and connections are silent.
 * Their bytes and their ends arrive afterwards, as they would through TCP's retransmissions.
 */
final class PartitionProxy implements NetworkTap, AutoCloseable {
  private static final String THREAD = "synod-test-proxy";
  private static final int BACKLOG = 4096;
  private static final int BUFFER_LENGTH = 16 * 1024;

  private final ThreadWorker acceptor = new ThreadWorker(THREAD);
  private final Endpoint hidden;
  private ServerSocket server;
  private volatile boolean isIsolated;
  private boolean isClosed;

  PartitionProxy(final Endpoint hidden) {
    this.hidden = hidden;
  }

  @Override
  public Endpoint listenAddress(final Endpoint configured) throws IOException {
    server = new ServerSocket();
    server.setReuseAddress(true);
    server.bind(new InetSocketAddress(configured.host(), configured.port()), BACKLOG);
    acceptor.start(this::accept);
    return hidden;
  }

  @Override
  public boolean dropsDatagrams() {
    return isIsolated;
  }

  synchronized void isolate(final boolean value) {
    isIsolated = value;
    notifyAll();
  }

  /**
   * Frees the address after the node has stopped. Its connections then end, and callers receive its
   * last bytes unless it was isolated.
   */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      notifyAll();
    }
    CloseHelper.quietClose(server);
    acceptor.join();
  }

  private void accept() {
    try {
      while (true) {
        final Socket caller = server.accept();
        new ThreadWorker(THREAD).start(() -> serve(caller));
      }
    } catch (final IOException e) {
      CloseHelper.quietClose(server);
    }
  }

  private void serve(final Socket caller) {
    try (caller;
        Socket node = new Socket()) {
      if (awaitPassage()) {
        node.connect(new InetSocketAddress(hidden.host(), hidden.port()));
        new ThreadWorker(THREAD).start(() -> copy(caller, node));
        copy(node, caller);
      }
    } catch (final IOException ignored) {
      // The node does not listen, which the caller learns from the end of its connection.
    }
  }

  private void copy(final Socket from, final Socket to) {
    final byte[] bytes = new byte[BUFFER_LENGTH];
    try {
      to.setTcpNoDelay(true);
      int length;
      while ((length = from.getInputStream().read(bytes)) >= 0 && awaitPassage()) {
        to.getOutputStream().write(bytes, 0, length);
      }
    } catch (final IOException ignored) {
      // A reset is passed on like any other end.
    }
    awaitPassage();
    CloseHelper.quietClose(to::shutdownOutput);
  }

  /** Waits for the end of a partition. Returns false if the node has stopped during it. */
  private synchronized boolean awaitPassage() {
    try {
      while (isIsolated && !isClosed) {
        wait();
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !isIsolated;
  }
}
