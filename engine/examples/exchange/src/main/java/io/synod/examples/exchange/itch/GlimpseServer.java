package io.synod.examples.exchange.itch;

import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.FeedReader;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.log.Warnings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Serves snapshots of the books as Nasdaq GLIMPSE 5.0 over SoupBinTCP. It needs a thread of its
 * own, and builds the snapshots on another one. All subscribers that are waiting share the next
 * snapshot, so their number does not affect the load on the nodes.
 */
public final class GlimpseServer implements Runnable {
  private static final int MAX_CONNECTIONS = 256;
  private static final int MAX_CONNECTIONS_PER_ADDRESS = 8;
  private static final int MAX_SNAPSHOTS = 4;
  private static final int SEND_BUFFER_BYTES = 256 * 1024;
  private static final long LOGIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final List<SoupConnection> connections = new ArrayList<>();
  private final ExecutorService builder =
      Executors.newSingleThreadExecutor(task -> new Thread(task, "glimpse-builder"));
  private final Supplier<ClientContext> cluster;
  private final String session;
  private final ServerSocketChannel channel;
  private final List<Network> subscribers;
  private final Duration timeout;
  private final Warnings warnings;
  private Future<ByteBuffer> build;
  private ByteBuffer latest;
  private long builtNs = System.nanoTime() - PAUSE_NS;

  /**
   * Creates a server.
   *
   * @param cluster returns a new context for each call.
   * @param session the session of the {@link Publisher}.
   * @param channel a bound channel. Closing it ends {@link #run}.
   * @param subscribers the networks that may connect.
   * @param timeout the longest life of a connection.
   */
  public GlimpseServer(
      final Supplier<ClientContext> cluster,
      final String session,
      final ServerSocketChannel channel,
      final List<Network> subscribers,
      final Duration timeout,
      final Consumer<String> logger) {
    this.cluster = cluster;
    this.session = session;
    this.channel = channel;
    this.subscribers = List.copyOf(subscribers);
    this.timeout = timeout;
    warnings = new Warnings(logger);
  }

  /** Serves subscribers until the channel is closed or the thread is interrupted. */
  @Override
  public void run() {
    try {
      while (channel.isOpen()) {
        accept();
        connections.removeIf(connection -> !poll(connection));
        if (build == null) {
          startBuild();
        } else if (build.isDone()) {
          finishBuild();
        }
        Thread.sleep(connections.isEmpty() ? 10 : 1);
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      builder.shutdownNow();
      connections.forEach(connection -> CloseHelper.quietClose(connection.channel));
    }
  }

  private void accept() {
    SocketChannel socket = null;
    try {
      channel.configureBlocking(false);
      for (int i = 0; i < MAX_CONNECTIONS && (socket = channel.accept()) != null; i++) {
        socket
            .setOption(StandardSocketOptions.SO_SNDBUF, SEND_BUFFER_BYTES)
            .configureBlocking(false);
        admit(new SoupConnection(socket, session));
        socket = null;
      }
    } catch (final IOException e) {
      CloseHelper.quietClose(socket);
      if (channel.isOpen()) {
        warnings.warn("cannot accept a connection for a snapshot: " + e.getMessage());
      }
    }
  }

  private void admit(final SoupConnection connection) {
    final InetAddress address = connection.address;
    if (subscribers.stream().noneMatch(network -> network.contains(address))) {
      drop(connection, "its network is not allowed");
    } else if (connections.size() >= MAX_CONNECTIONS
        || connections.stream().filter(other -> other.address.equals(address)).count()
            >= MAX_CONNECTIONS_PER_ADDRESS) {
      drop(connection, "there are too many connections");
    } else {
      connections.add(connection);
    }
  }

  /** Returns false if the connection has been closed. */
  private boolean poll(final SoupConnection connection) {
    final long ageNs = System.nanoTime() - connection.openedNs;
    try {
      if (!connection.poll()) {
        connection.channel.close();
      } else if (ageNs > (connection.isLoggedIn ? timeout.toNanos() : LOGIN_TIMEOUT_NS)) {
        drop(connection, "it has timed out");
      }
    } catch (final IOException e) {
      drop(connection, e.getMessage());
    }
    return connection.channel.isOpen();
  }

  private void drop(final SoupConnection connection, final String reason) {
    warnings.warn(
        "closed a snapshot connection from " + connection.address.getHostAddress() + ": " + reason);
    // The kernel must not keep the unsent bytes of a connection that no longer counts.
    if (connection.snapshot != null) {
      try {
        connection.channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      } catch (final IOException e) {
        // The connection has already failed.
      }
    }
    CloseHelper.quietClose(connection.channel);
  }

  private void startBuild() {
    boolean isWanted = false;
    for (final SoupConnection connection : connections) {
      connection.isInBatch = connection.isLoggedIn && connection.snapshot == null;
      if (connection.isInBatch) {
        isWanted = true;
      }
    }
    if (isWanted && snapshotsInUse() >= MAX_SNAPSHOTS) {
      // An older snapshot is as exact as a new one, so slow readers need not delay anybody.
      deliver();
    } else if (isWanted && System.nanoTime() - builtNs >= PAUSE_NS) {
      build = builder.submit(this::read);
    }
  }

  /** The subscribers of a build that has failed keep waiting, which starts another one. */
  private void finishBuild() throws InterruptedException {
    try {
      latest = build.get();
      deliver();
    } catch (final ExecutionException e) {
      warnings.warn("cannot build a snapshot: " + e.getCause().getMessage());
    }
    build = null;
    builtNs = System.nanoTime();
  }

  private void deliver() {
    connections.stream().filter(each -> each.isInBatch).forEach(each -> each.snapshot = latest);
  }

  /** Arrays are compared by identity, whereas buffers would be compared by content. */
  private long snapshotsInUse() {
    return connections.stream()
        .map(each -> each.snapshot)
        .filter(Objects::nonNull)
        .map(ByteBuffer::array)
        .distinct()
        .count();
  }

  /** Reads all pages before any event, so that heavy trading cannot keep it from finishing. */
  private ByteBuffer read() throws InterruptedException {
    final BookSnapshot books = new BookSnapshot();
    final ExchangeCommands query = new ExchangeCommands();
    try (SynodClient client = SynodClient.connect(cluster.get().readOnly(true))) {
      long cursor = 0;
      do {
        query.bookPageQuery(cursor);
        // Linearizable pages never go back in the feed, even if another node answers.
        cursor =
            books.addPage(
                client.query(
                    query.buffer(), 0, query.length(), ReadConsistency.LINEARIZABLE, timeout));
      } while (cursor != 0);
    }
    try (FeedReader feed = FeedReader.create(cluster.get())) {
      complete(books, feed);
    }
    return books.encode();
  }

  private void complete(final BookSnapshot books, final FeedReader feed)
      throws InterruptedException {
    final long startNs = System.nanoTime();
    while (!books.isComplete()) {
      if (System.nanoTime() - startNs > timeout.toNanos()) {
        throw new IllegalStateException(
            "no node has stored event " + books.nextEvent() + ": check synod status");
      }
      if (feed.read(
              books.nextEvent(),
              (number, timeNs, event, offset, length) -> books.onEvent(event, offset, length))
          == 0) {
        Thread.sleep(1);
      }
    }
  }
}
