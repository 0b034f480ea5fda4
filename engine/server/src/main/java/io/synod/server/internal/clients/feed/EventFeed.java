package io.synod.server.internal.clients.feed;

import io.synod.client.internal.feed.EventOrder;
import io.synod.client.internal.feed.EventRequests;
import io.synod.client.internal.feed.FeedAccess;
import io.synod.client.internal.feed.FeedHistory;
import io.synod.client.internal.feed.FeedNodes;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.server.internal.clients.feed.EventQueue.OutOfSpaceException;
import io.synod.server.internal.clients.listener.Listener;
import io.synod.server.internal.clients.listener.PortTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.SideFunction;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.Histories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.IdleStrategy;

/**
 * A node's side of the event feed. A dedicated thread appends each published event exactly once to
 * the node's {@link EventQueue}, from which the {@link FeedServer} serves subscribers. If this node
 * has missed events, for example because it installed a snapshot, the thread first fetches them
 * from the other nodes.
 *
 * <p>A feed can wait for its first event or subscriber. Until then it has no files and no buffer,
 * and its thread is parked.
 */
public final class EventFeed implements AutoCloseable {
  /** The name of the feed's directory within the data directory. */
  public static final String DIRECTORY = "feed";

  private static final int READ_LIMIT = 256;

  /** The interval at which a full disk is checked for free space. */
  private static final long SPACE_CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  private static final long SYNC_POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int SPINS = 10;
  private static final int YIELDS = 10;
  private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
  private static final long MAX_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);

  private final ErrorLogger logger;
  private final Disk disk;
  private final EventMessage message = new EventMessage();
  private final EventBuffer buffer;
  private final EventSpill spill;
  private final Listener listener;
  private final FeedAdmission admission;
  private final Path directory;
  private final FeedBarrier barrier = new FeedBarrier();
  private final FeedHistory sourceHistory = new FeedHistory(0, this::nextEvent);
  private final FeedNodes sources;
  private final EventRequests requests;
  private final Queue<SocketStream> arrivals = new ConcurrentLinkedQueue<>();

  private final ThreadWorker worker = new ThreadWorker("synod-feed");
  private final ControlledMessageHandler handler = this::onMessage;

  /** Completes after the first attempt to open the feed, or if none will be made. */
  private final CompletableFuture<Void> attempted = new CompletableFuture<>();

  /** Null until the first attempt to open the feed has ended. */
  private volatile SideFunction storage;

  private volatile boolean isWanted;
  private volatile boolean isOpen;
  private volatile boolean mayOpen = true;
  private volatile Throwable fault;
  private EventQueue queue;
  private StoredHistories histories;
  private EventBuffer.Lineage followed;

  /** A read of the cluster's histories, while those of the state are behind the queue's. */
  private CompletableFuture<FeedBarrier.End> clusterEnd;

  private volatile EventOrder order;
  private volatile FeedServer server;
  private volatile FeedMembers members;
  private volatile boolean isRunning = true;
  private volatile boolean hasEnded;
  private volatile String problem = "";
  private volatile boolean isWaitingForSpace;
  private long outOfSpaceNs;

  /** Whether the thread has ended in order, so that no event is partly written. */
  private boolean isDrained;

  /**
   * Opens the queue and starts the feed's thread, or does so later if that is not possible now.
   *
   * @param makeRoom frees disk space for so many bytes, if it can.
   */
  public EventFeed(
      final FeedSettings settings,
      final Listener listener,
      final FeedAdmission admission,
      final LongConsumer makeRoom,
      final ErrorLogger logger) {
    this(
        settings,
        listener,
        admission,
        directory -> {
          // The queue needs room for one file, and the spill for more than that.
          makeRoom.accept((EventSpill.KEPT_FILES + 1) * (settings.maxBytes() / EventQueue.FILES));
          return FreeSpaceProbe.SYSTEM.freeBytes(directory);
        },
        Disk.SYSTEM,
        logger);
  }

  EventFeed(
      final FeedSettings settings,
      final Listener listener,
      final FeedAdmission admission,
      final FreeSpaceProbe freeSpace,
      final Disk disk,
      final ErrorLogger logger) {
    this.disk = disk;
    this.logger = logger;
    this.listener = listener;
    this.admission = admission;
    directory = settings.directory();
    sources =
        new FeedNodes(
            List.of(),
            new FeedAccess(
                (node, id) -> listener.connect(node, Service.FEED), "", true, sourceHistory));
    requests = new EventRequests(sources);
    spill = new EventSpill(settings, freeSpace, () -> queue.deleteOldest());
    buffer = new EventBuffer(this::lacks, this::sync, spill);
    members = settings.members();
    final Supplier<SideFunction> attempt =
        () ->
            new SideFunction("its event feed", () -> open(settings, freeSpace), logger::onWarning);
    if (settings.opensOnDemand()) {
      // The first events must not be dropped while the queue is being opened.
      buffer.hasReader(true);
      buffer.onAllocated(this::onDemand);
      // A thread that the node's thread started later would inherit its pinned core.
      worker.start(
          () -> {
            openOnDemand(attempt);
            runOnceOpen();
          });
      listener.serve(Service.FEED, this::onFirstSubscriber);
    } else {
      buffer.allocate();
      storage = attempt.get();
      attempted.complete(null);
      worker.start(this::runOnceOpen);
    }
  }

  /** Returns true if a data directory may hold stored events. */
  public static boolean hasEvents(final Path dataDirectory) {
    return EventQueue.hasEvents(dataDirectory.resolve(DIRECTORY));
  }

  private void onFirstSubscriber(final SocketStream stream) {
    arrivals.add(stream);
    onDemand();
  }

  private void onDemand() {
    isWanted = true;
    worker.wake();
  }

  private void openOnDemand(final Supplier<SideFunction> attempt) {
    while (!isWanted && isRunning) {
      worker.idle();
    }
    try {
      if (isWanted) {
        storage = attempt.get();
      }
    } finally {
      if (order == null) {
        buffer.hasReader(false);
        listener.serve(Service.FEED, null);
        while (!arrivals.isEmpty()) {
          arrivals.remove().close();
        }
      }
      attempted.complete(null);
    }
  }

  /** If the first attempt has failed, the {@link SideFunction} may open the feed later. */
  private void runOnceOpen() {
    while (!isOpen && mayOpen) {
      worker.idle();
    }
    if (isOpen) {
      run();
    }
  }

  /** Until this succeeds, the buffer keeps the first events, and later ones must be fetched. */
  private void open(final FeedSettings settings, final FreeSpaceProbe freeSpace) {
    try {
      histories = new StoredHistories(directory, listener::historyId);
      queue = new EventQueue(settings, freeSpace, logger::onWarning);
    } catch (final Exception | AssertionError | InternalError e) {
      throw new IllegalStateException(
          e.getMessage() + "; repair or delete " + settings.directory(), e);
    }
    final EventOrder opened =
        new EventOrder(
            queue.isInDoubt() ? 0 : queue.next(),
            requests,
            PortTimeouts.MISSING_EVENTS_NS,
            new EventWriter());
    try {
      server =
          new FeedServer(
              listener,
              arrivals,
              admission,
              barrier,
              histories::get,
              settings.connectionLimit(),
              queue,
              opened,
              () -> members,
              logger);
    } catch (final IOException e) {
      queue.close();
      throw new IllegalStateException(e.getMessage() + "; raise the limit on open files", e);
    }
    order = opened;
    server.open();
    buffer.hasReader(true);
    isOpen = true;
    worker.wake();
  }

  /**
   * Records that the node's log may have lost the commands that produced its stored events. The
   * next start keeps only the events that the initial state covers, and stores later ones anew.
   *
   * @param dataDirectory the data directory of a node that is not running.
   * @throws IOException if the directory cannot be changed.
   */
  public static void doubt(final Path dataDirectory) throws IOException {
    EventQueue.doubt(dataDirectory.resolve(DIRECTORY));
  }

  /** Returns the sink for published events. Only the node's thread may use it. */
  public EventSink events() {
    return buffer;
  }

  /**
   * Reports the number of the last published event, which may have jumped because a snapshot was
   * loaded. Only the node's thread may call this method.
   */
  public void onPublished(final long through) {
    buffer.onPublished(through);
  }

  /** Returns the reads that subscribers wait for. The node's thread must carry them out. */
  public FeedBarrier barrier() {
    return barrier;
  }

  /** Follows a later configuration. Any thread may call this method. */
  public void reconfigure(final FeedMembers latest) {
    members = latest;
  }

  /**
   * Returns the reason why events are not being stored or sent, or an empty string if they are. Any
   * thread may call this method.
   */
  public String problem() {
    if (server != null && server.isStuck()) {
      return "serves no subscribers of its event feed: take a thread dump to see where synod-feed-server is blocked";
    }
    if (order == null) {
      return storage == null ? "" : storage.problem();
    }
    if (hasSyncFailed()) {
      return "takes no snapshots, because " + syncProblem(queue.syncer().failure());
    }
    return problem.isEmpty() ? spill.problem() : problem;
  }

  private boolean hasSyncFailed() {
    return queue.syncer().failure() != null;
  }

  private String syncProblem(final IOException e) {
    return "the event feed cannot be synced: "
        + e.getMessage()
        + (hasSyncFailed() ? "; check the disk, and restart the node" : "");
  }

  public void registerMetrics(final Metrics metrics) {
    metrics.register(
        Metric.FEED_STORED_SEQUENCE, () -> order == null ? 0 : Math.max(0, order.next() - 1));
    metrics.register(Metric.FEED_BUFFER_OVERFLOWS, buffer::skipped);
    metrics.register(Metric.FEED_CONNECTIONS, () -> server == null ? 0 : server.connections());
  }

  /** Stores the events that are still buffered, and then stops the feed's thread. */
  @Override
  public void close() {
    isRunning = false;
    worker.wake();
    attempted.join();
    CloseHelper.close(storage);
    mayOpen = false;
    worker.wake();
    worker.join();
    CloseHelper.closeAll(server, requests, this::syncAtEnd, queue, spill);
  }

  private void syncAtEnd() {
    if (isDrained && problem.isEmpty()) {
      // After a failure, the next start puts the queue in doubt.
      CloseHelper.quietClose(() -> queue.closeSynced(disk));
    }
  }

  /** A feed that has failed or has no disk space cannot take the place of another, either. */
  private boolean lacks(final long through) {
    if (order == null) {
      return storage != null || through > 0;
    }
    return !problem.isEmpty() || hasSyncFailed() || (through > 0 && through >= order.next());
  }

  /**
   * A feed that has failed does not hold up snapshots, or the journal would fill the disk. A lack
   * of space fails the snapshot instead, because the disks of all nodes tend to fill up together.
   * So does a failed fsync, after which the log is needed to store the events again.
   */
  private void sync(final BooleanSupplier isStored) {
    if (isWanted) {
      attempted.join();
    }
    if (order == null) {
      return;
    }
    while (!isStored.getAsBoolean() && !hasEnded && !isWaitingForSpace) {
      LockSupport.parkNanos(SYNC_POLL_NS);
    }
    if (!isStored.getAsBoolean() && fault == null) {
      final String reason =
          hasEnded
              ? "the node is stopping"
              : "there is not enough free disk space; free some, or lower feed.max.bytes";
      throw new UncheckedIOException(reason, new IOException(reason));
    }
    try {
      queue.syncer().sync(disk);
    } catch (final IOException e) {
      throw new UncheckedIOException(syncProblem(e), e);
    }
  }

  private void run() {
    try {
      storeUntilClosed();
      isDrained = true;
    } catch (final Exception | AssertionError | InternalError e) {
      // A fault of the feed's files must not keep the node from voting. Any other error fails it.
      fault = e;
      problem =
          "the event feed stores no more events until the node is restarted: " + e.getMessage();
      logger.onError(problem, e);
    } finally {
      hasEnded = true;
      buffer.hasReader(false);
    }
  }

  private void storeUntilClosed() {

    final IdleStrategy idle = new BackoffIdleStrategy(SPINS, YIELDS, MIN_PARK_NS, MAX_PARK_NS);
    while (isRunning) {
      idle.idle(doWork());
    }
    while (buffer.read(handler, READ_LIMIT, false) > 0) {
      // Drain the buffer. A restart does not publish the events before the last snapshot again.
    }
  }

  private int doWork() {
    final long nowNs = System.nanoTime();
    final boolean isPaused = isWaitingForSpace && nowNs - outOfSpaceNs < SPACE_CHECK_INTERVAL_NS;
    final int work = isPaused ? 0 : storeEvents(nowNs);
    if (work > 0) {
      server.onStored();
    }
    return work;
  }

  private int storeEvents(final long nowNs) {
    if (!queue.isInDoubt()) {
      followHistories();
      dropForgottenHistories();
    }
    int work = buffer.read(handler, READ_LIMIT, order.isMissing());
    if (order.next() > 0) {
      final FeedMembers latest = members;
      sources.update(latest.configuration(), latest.sources());
      try {
        if (order.doWork(nowNs) != null) {
          work++;
        }
      } catch (final OutOfSpaceException e) {
        onOutOfSpace(e);
      }
    }
    return work;
  }

  private Action onMessage(
      final int type, final MutableDirectBuffer source, final int index, final int length) {
    if (queue.isInDoubt()) {
      begin(type, source, index, length);
    }
    followHistories();
    if (type == EventBuffer.MARK) {
      return order.reach(source.getLong(index)) ? Action.CONTINUE : Action.ABORT;
    }
    try {
      return order.take(source, index, length) ? Action.CONTINUE : Action.ABORT;
    } catch (final OutOfSpaceException e) {
      onOutOfSpace(e);
      return Action.ABORT;
    }
  }

  /** Records the state's histories before any event of a new one is stored. */
  @SuppressWarnings("ReferenceEquality") // This runs for every event.
  private void followHistories() {
    final EventBuffer.Lineage latest = buffer.lineage();
    if (latest == followed) {
      return;
    }
    if (!queue.isEmpty() && queue.next() - 1 > lastSafeStored(latest)) {
      try {
        EventQueue.doubt(directory);
      } catch (final IOException e) {
        throw new UncheckedIOException(e);
      }
      throw new IllegalStateException(
          "it holds events that an unsafe recovery may have lost, which a restart discards");
    }
    // While the node replays its log, the queue may already belong to a later history.
    if (queue.isEmpty() || !isBehindQueue(latest.histories())) {
      histories.set(latest.histories());
      clusterEnd = null;
    } else {
      clusterEnd = barrier.read();
    }
    sourceHistory.set(histories.get().currentId());
    followed = latest;
  }

  /**
   * Release 0.1 drops the histories from its snapshots. A state that is behind the queue even after
   * a linearizable read will therefore never reach the queue's history.
   */
  private void dropForgottenHistories() {
    if (clusterEnd != null && clusterEnd.isDone()) {
      final Histories current = clusterEnd.join().histories();
      if (isBehindQueue(current)) {
        histories.set(current);
        sourceHistory.set(current.currentId());
      }
      clusterEnd = null;
    }
  }

  private boolean isBehindQueue(final Histories state) {
    return histories.get().contains(state.currentId())
        && !state.contains(histories.get().currentId());
  }

  /** Returns the last event in the queue that can also be the state's. */
  private long lastSafeStored(final EventBuffer.Lineage state) {
    return isBehindQueue(state.histories())
        ? FeedFrame.ALL_SAFE
        : Math.max(
            state.continuesAfter(), state.histories().lastSafeEvent(histories.get().currentId()));
  }

  private long nextEvent() {
    return order.next();
  }

  private void onOutOfSpace(final OutOfSpaceException e) {
    outOfSpaceNs = System.nanoTime();
    if (!isWaitingForSpace) {
      problem = "the event feed is paused: " + e.getMessage();
      isWaitingForSpace = true;
      logger.onWarning(problem);
    }
  }

  /**
   * Opens a queue that is in doubt. The first message shows which events the initial state covers.
   * The state machine publishes all later ones again.
   */
  private void begin(
      final int type, final MutableDirectBuffer source, final int index, final int length) {
    final long first;
    if (type == EventBuffer.MARK) {
      first = source.getLong(index) + 1;
    } else {
      message.wrap(source, index, length);
      first = message.number();
    }
    final EventBuffer.Lineage state = buffer.lineage();
    queue.open(state == null ? first : Math.min(first - 1, lastSafeStored(state)) + 1);
    if (state != null) {
      histories.set(state.histories());
    }
    order.begin(queue.next());
  }

  private final class EventWriter implements EventOrder.EventConsumer {
    @Override
    public void onEvent(final EventMessage event) {
      queue.freeSpaceFor(event);
      if (isWaitingForSpace) {
        isWaitingForSpace = false;
        problem = "";
      }
      queue.append(event);
    }

    @Override
    public void onLost(final long from, final long through) {
      logger.onWarning(
          "the event feed lacks the events "
              + from
              + " to "
              + through
              + ", and so does every node that answers");
    }
  }
}
