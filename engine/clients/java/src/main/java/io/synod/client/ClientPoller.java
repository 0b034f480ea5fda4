package io.synod.client;

import io.synod.client.internal.SocketWatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;

/**
 * Polls many {@link SynodClient}s on one thread, as a gateway with a session for each user does.
 * One selector watches all their connections, so only a client that has something to send or to
 * receive makes a system call. This class is not thread-safe, and the same thread must use its
 * clients. Their timers, such as timeouts and tail-loss probes, are checked every 5 ms. With more
 * than 250 clients, that interval grows to at most 20 ms.
 *
 * <p>It allocates nothing in the steady state if {@code -XX:AutoBoxCacheMax} exceeds the highest
 * file descriptor, because the JDK's selector boxes those.
 */
public final class ClientPoller implements AutoCloseable {
  /** A tick polls every client, for its keep-alives and timeouts. */
  private static final long MIN_TICK_NS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A client would take a longer gap for a pause, and prolong its timeouts. */
  private static final long MAX_TICK_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** An idle client's poll takes microseconds, so a crowd's ticks could fill the whole thread. */
  private static final long TICK_NS_PER_CLIENT = TimeUnit.MICROSECONDS.toNanos(20);

  private final List<Entry> entries = new ArrayList<>();
  private final ArrayDeque<Entry> due = new ArrayDeque<>();
  private final BiConsumer<SynodClient, RuntimeException> errorHandler;
  private final Selector selector;

  private long tickNs = System.nanoTime();
  private boolean isPolling;

  /**
   * Creates a poller without clients.
   *
   * @param errorHandler receives what {@link SynodClient#poll} of a client throws. If it throws in
   *     turn, the remaining clients wait for the next poll.
   */
  public ClientPoller(final BiConsumer<SynodClient, RuntimeException> errorHandler) {
    this.errorHandler = Objects.requireNonNull(errorHandler, "errorHandler");
    try {
      selector = Selector.open();
    } catch (final IOException e) {
      throw new UncheckedIOException("cannot open a selector; raise the limit on open files", e);
    }
  }

  /**
   * Creates a client as {@link SynodClient#connect} does, and polls it until it is closed or its
   * session ends. All its methods can be used as usual. Close it in either case, to free its
   * memory.
   *
   * @throws IllegalStateException if the poller is closed.
   */
  public SynodClient connect(final ClientContext context) {
    checkOpen();
    final Entry entry = new Entry(context);
    entries.add(entry);
    entry.schedule();
    return entry.client;
  }

  /**
   * Polls the clients that have work, without blocking.
   *
   * @return the amount of work done; 0 means that the caller may idle.
   * @throws IllegalStateException if the poller is closed, or a listener is the caller.
   */
  public int poll() {
    checkOpen();
    if (isPolling) {
      throw new IllegalStateException("a listener must not poll the poller that has called it");
    }
    isPolling = true;
    try {
      SocketWatch.select(selector);
      final long selectedNs = System.nanoTime();
      if (selectedNs - tickNs >= tickIntervalNs()) {
        tick();
      }
      // After a slow listener, the next client would miss the input that has arrived meanwhile.
      int work = 0;
      for (int left = due.size(); left > 0; left--) {
        work += due.remove().poll();
        if (System.nanoTime() - selectedNs >= MIN_TICK_NS) {
          return work + 1;
        }
      }
      return work;
    } finally {
      isPolling = false;
    }
  }

  /** Closes every client that has not been closed or detached. Further calls do nothing. */
  @Override
  public void close() {
    entries.forEach(entry -> entry.client.close());
    entries.clear();
    CloseHelper.quietClose(selector);
  }

  private void checkOpen() {
    if (!selector.isOpen()) {
      throw new IllegalStateException("the poller is closed");
    }
  }

  private long tickIntervalNs() {
    return Math.max(MIN_TICK_NS, Math.min(MAX_TICK_NS, entries.size() * TICK_NS_PER_CLIENT));
  }

  private void tick() {
    tickNs = System.nanoTime();
    entries.removeIf(entry -> entry.client.isClosed());
    for (int i = 0; i < entries.size(); i++) {
      entries.get(i).schedule();
    }
  }

  private final class Entry {
    private final SocketWatch watch = new SocketWatch(selector, this::schedule);
    private final SynodClient client;

    private boolean isDue;
    private boolean hasEnded;

    Entry(final ClientContext context) {
      client = new SynodClient(context, watch::wrap, this::schedule);
    }

    void schedule() {
      if (!isDue && !hasEnded) {
        isDue = true;
        due.add(this);
      }
    }

    int poll() {
      isDue = false;
      if (client.isClosed() || hasEnded) {
        return 0;
      }
      try {
        return pollWatched();
      } catch (final RuntimeException e) {
        // A listener may also pass on the end of another client's session.
        hasEnded = e instanceof SessionEndedException && client.isPermanentlyRejected();
        schedule();
        errorHandler.accept(client, e);
        return 1;
      }
    }

    private int pollWatched() {
      watch.skipsEmptyReads(true);
      try {
        final int work = client.poll();
        // A client may be behind with its replies, or have commands to resend after an admission.
        if (work > 0) {
          schedule();
        }
        return work;
      } finally {
        watch.skipsEmptyReads(false);
      }
    }
  }
}
