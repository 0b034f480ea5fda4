package io.synod.server.internal.node.export;

import static io.synod.server.internal.node.export.ExportConnection.HEARTBEAT_NS;

import io.synod.api.SnapshotPolicy;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.server.internal.node.export.ExportMessage.ArchiveReport;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import io.synod.server.internal.node.export.ExportMessage.FilePart;
import io.synod.server.internal.node.export.ExportMessage.ReadSnapshot;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.replica.group.LogReaders;
import io.synod.server.internal.replica.group.ReplicaGroup;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves the chosen log and snapshots to archivers and operators. Connections are few, so each has
 * a thread, on which a slow subscriber or a slow snapshot file delays nobody else.
 */
public final class ExportServer implements AutoCloseable {
  static final int MAX_CONNECTIONS = 16;

  private static final int MAX_REQUEST_LENGTH = 1024;
  private static final int BUFFER_LENGTH = 512 * 1024;
  private static final int PART_LENGTH = 64 * 1024;
  private static final long FILL_POLL_NS = TimeUnit.MICROSECONDS.toNanos(250);

  /** A connection that has caught up lets values accumulate, which saves system calls. */
  private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ReplicaGroup group;
  private final LogReaders readers;
  private final Path snapshots;
  private final Supplier<Description> description;
  private final Function<Identity, String> refusals;
  private final ProgressFile progress;
  private final ErrorLogger logger;
  private final Set<ThreadWorker> threads = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  /**
   * Creates a server without threads.
   *
   * @param snapshots the node's snapshot directory.
   * @param refusals returns why a certificate is no longer good, or null.
   */
  public ExportServer(
      final ReplicaGroup group,
      final Path snapshots,
      final Supplier<Description> description,
      final Function<Identity, String> refusals,
      final ProgressFile progress,
      final ErrorLogger logger) {
    this.logger = logger;
    this.group = group;
    this.snapshots = snapshots;
    this.description = description;
    this.refusals = refusals;
    this.progress = progress;
    readers = group.logReaders();
  }

  /** Takes over an open connection, without blocking. Any thread may call this. */
  public synchronized void accept(final SocketStream stream) {
    final String refusal = refusal(stream.peer());
    if (refusal != null) {
      ExportConnection.refuse(stream, refusal);
    } else if (threads.size() >= MAX_CONNECTIONS) {
      ExportConnection.refuse(stream, "it has too many subscribers of its log; try again later");
    } else {
      startThread(stream);
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
    }
    final List<ThreadWorker> running = List.copyOf(threads);
    running.forEach(ThreadWorker::interrupt);
    running.forEach(ThreadWorker::join);
  }

  private String refusal(final Identity peer) {
    if (isClosed) {
      return "it is stopping";
    }
    if (peer != null
        && peer.role() != Identity.Role.ARCHIVER
        && peer.role() != Identity.Role.OPERATOR) {
      return "the certificate of "
          + peer
          + " does not allow reading the log; use an archiver's or an operator's";
    }
    return refusals.apply(peer);
  }

  private void startThread(final SocketStream stream) {
    final ThreadWorker thread = new ThreadWorker("synod-log-server");
    try {
      threads.add(thread);
      thread.start(() -> run(stream, thread));
    } catch (final OutOfMemoryError e) {
      // The host limits the number of threads, and a caller must not be able to stop the node.
      threads.remove(thread);
      ExportConnection.refuse(stream, "it cannot start another thread; try again later");
    }
  }

  private void run(final SocketStream stream, final ThreadWorker thread) {
    try (ExportConnection connection = new ExportConnection(stream, MAX_REQUEST_LENGTH)) {
      try {
        serve(connection);
      } catch (final ProtocolException e) {
        ExportConnection.refuse(stream, e.getMessage());
      }
    } catch (final IOException e) {
      // The subscriber reports the end of its connection, and tries another node.
    } catch (final RuntimeException e) {
      // The subscriber would repeat its request on every node, so only its connection may fail.
      stream.close();
      logger.onError("could not serve a subscriber of its log, and has closed its connection", e);
    } finally {
      threads.remove(thread);
    }
  }

  private void serve(final ExportConnection connection) throws IOException {
    ExportMessage request = nextRequest(connection);
    while (request instanceof ArchiveReport report) {
      if (report.archivedThrough() >= 0) {
        progress.report(report.archivedThrough(), report.gaps());
      }
      request = nextRequest(connection);
    }
    if (request instanceof ReadSnapshot read) {
      // The cursor only keeps the log that follows the snapshot.
      try (LogReaders.Cursor cursor = openCursor(awaitSnapshot(connection, read.minInstance()))) {
        sendSnapshot(connection, cursor.position());
      }
    } else {
      ExportConnection.require(request instanceof ReadValues);
      try (LogReaders.Cursor cursor = openCursor(((ReadValues) request).after())) {
        sendValues(connection, cursor);
      }
    }
  }

  /** Sends the status and waits for a request. Returns null after the timeout. */
  private ExportMessage nextRequest(final ExportConnection connection) throws IOException {
    connection.send(
        new ExportStatus(
            group.health().role().isLeader(),
            readers.compactedThrough(),
            readers.appliedThrough(),
            readers.chosenThrough(),
            savesOnDemand() ? ExportMessage.ON_DEMAND : group.newestSnapshot(),
            description.get()));
    final ExportMessage request = connection.poll(ExportConnection.TIMEOUT_NS);
    checkAccess(connection);
    return request;
  }

  private LogReaders.Cursor openCursor(final long after) throws ProtocolException {
    final LogReaders.Cursor cursor = readers.open(after, BUFFER_LENGTH);
    if (cursor == null) {
      throw new ProtocolException("it has too many readers of its log; try again later");
    }
    return cursor;
  }

  private void sendValues(final ExportConnection connection, final LogReaders.Cursor cursor)
      throws IOException {
    long sentNs = System.nanoTime();
    while (!cursor.isUnreadable()) {
      final long after = cursor.position();
      final long requestNs = System.nanoTime();
      cursor.request();
      while (!cursor.isFilled()) {
        checkAccess(connection);
        LockSupport.parkNanos(System.nanoTime() - requestNs < LINGER_NS ? FILL_POLL_NS : LINGER_NS);
      }
      checkAccess(connection);
      if (cursor.length() > 0 || requestNs - sentNs >= HEARTBEAT_NS) {
        connection.send(new ValueRun(after, new UnsafeBuffer(cursor.buffer(), 0, cursor.length())));
        sentNs = requestNs;
      }
      if (!cursor.isFull()) {
        LockSupport.parkNanos(LINGER_NS);
      }
    }
    throw new ProtocolException(
        "its instance " + (cursor.position() + 1) + " is compacted, unreadable or corrupt");
  }

  private long awaitSnapshot(final ExportConnection connection, final long minInstance)
      throws IOException {
    final long wanted = Math.max(1, minInstance);
    final long newest = group.newestSnapshot();
    if (newest >= wanted) {
      return newest;
    }
    if (!savesOnDemand()) {
      throw new ProtocolException(
          "it has no snapshot of instance " + wanted + " or later, and takes none unasked");
    }
    awaitApplied(connection, wanted);
    final CompletableFuture<Long> taken = group.takeSnapshot();
    while (!taken.isDone()) {
      keepWaiting(connection);
    }
    try {
      return taken.join();
    } catch (final CompletionException e) {
      throw new ProtocolException(String.valueOf(e.getCause().getMessage()));
    }
  }

  /**
   * The only follower may be busy with a large snapshot, so this waits for as long as it advances.
   */
  private void awaitApplied(final ExportConnection connection, final long instance)
      throws IOException {
    long seen = -1;
    long advancedNs = 0;
    while (readers.appliedThrough() < instance) {
      final long steps = readers.appliedThrough() + group.snapshotProgress();
      if (steps != seen) {
        advancedNs = System.nanoTime();
      }
      seen = steps;
      if (readers.chosenThrough() < instance
          || System.nanoTime() - advancedNs >= ExportConnection.TIMEOUT_NS) {
        throw new ProtocolException("it has not applied instance " + instance + " yet");
      }
      keepWaiting(connection);
    }
  }

  private boolean savesOnDemand() {
    return group.snapshotPolicy() == SnapshotPolicy.AUTOMATIC;
  }

  private void keepWaiting(final ExportConnection connection) throws IOException {
    checkAccess(connection);
    connection.send(new FilePart(0, new UnsafeBuffer(new byte[0])));
    LockSupport.parkNanos(LINGER_NS);
  }

  private void sendSnapshot(final ExportConnection connection, final long instance)
      throws IOException {
    final Path file = SnapshotDirectory.file(snapshots, instance);
    final byte[] part = new byte[PART_LENGTH];
    try (InputStream in = Files.newInputStream(file)) {
      final long total = Files.size(file);
      int length;
      while ((length = in.read(part)) > 0) {
        checkAccess(connection);
        connection.send(new FilePart(total, new UnsafeBuffer(part, 0, length)));
      }
    } catch (final FileSystemException e) {
      throw new ProtocolException("it cannot read its snapshot: " + e);
    }
  }

  private void checkAccess(final ExportConnection connection) throws ProtocolException {
    final String refusal = refusal(connection.stream().peer());
    if (refusal != null) {
      throw new ProtocolException(refusal);
    }
  }
}
