package io.synod.bench.run;

import io.synod.bench.load.CommandSupplier;
import io.synod.bench.load.Connection;
import io.synod.bench.load.RoundRobinConnection;
import io.synod.bench.load.SynodConnection;
import io.synod.client.ClientContext;
import io.synod.client.ClientPoller;
import io.synod.client.SynodClient;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.agrona.BitUtil;

/** The client sessions of a load. Each gets a share of the commands in flight. */
public final class SessionPool implements AutoCloseable {
  private static final int RESEND_BYTES = 1 << 26;
  private static final int MIN_RESEND_BYTES = 1 << 18;
  private static final int MIN_WINDOW = 16;

  private final List<SynodConnection> connections;
  private final Connection combined;

  /**
   * Opens {@code count} sessions.
   *
   * @param window the maximum number of commands in flight over all sessions.
   * @param clients supplies a new context, with endpoints and certificate, for each session.
   */
  public SessionPool(final int count, final int window, final Supplier<ClientContext> clients) {
    this(count, window, clients, UnaryOperator.identity());
  }

  /** Opens sessions with settings that override those that the pool has chosen. */
  public SessionPool(
      final int count,
      final int window,
      final Supplier<ClientContext> clients,
      final UnaryOperator<ClientContext> overrides) {
    final int capacity = BitUtil.findNextPositivePowerOfTwo(window);
    final int share =
        count == 1
            ? capacity
            : Math.min(capacity, Integer.highestOneBit(Math.max(MIN_WINDOW, 2 * window / count)));
    final ClientPoller poller = count == 1 ? null : new ClientPoller(SessionPool::rethrow);
    connections =
        IntStream.range(0, count)
            .mapToObj(
                index ->
                    new SynodConnection(
                        overrides.apply(
                            clients
                                .get()
                                .maxCommandLength(CommandSupplier.MAX_LENGTH)
                                .maxInFlightCommands(share)
                                .maxInFlightBytes(
                                    Math.max(
                                        MIN_RESEND_BYTES,
                                        Integer.highestOneBit(RESEND_BYTES / count)))),
                        poller == null ? SynodClient::connect : poller::connect))
            .toList();
    combined =
        count == 1 ? connections.get(0) : new RoundRobinConnection(connections, share, poller);
  }

  private static void rethrow(final SynodClient client, final RuntimeException failure) {
    throw failure;
  }

  /** Returns the individual sessions, which only the polling thread may use. */
  public List<SynodConnection> connections() {
    return connections;
  }

  /**
   * Returns one connection that uses all sessions round-robin. It is not thread-safe, and is closed
   * with this pool.
   */
  public Connection combined() {
    return combined;
  }

  /** See {@link RoundRobinConnection#reserveLast}. The pool must have at least two sessions. */
  void reserveLast(final BooleanSupplier condition) {
    ((RoundRobinConnection) combined).reserveLast(condition);
  }

  @Override
  public void close() {
    combined.close();
  }
}
