package io.synod.server.internal.node.export;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.ClusterConnector;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.Configuration;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import io.synod.server.internal.node.export.ExportMessage.FilePart;
import io.synod.server.internal.node.export.ExportMessage.ReadSnapshot;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.node.export.MemberWatch.Node;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.storage.datadir.PacedWriter;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Reads a cluster's chosen log and its snapshots. It prefers a follower or an observer, and moves
 * on if its node fails, lags or has compacted the log. It needs no leader. The methods block, and
 * only {@link #report} is thread-safe.
 */
public final class ExportClient implements AutoCloseable {
  /**
   * What the nodes that answer know about their cluster.
   *
   * @param origin the cluster's first configuration.
   * @param appliedThrough the highest instance that one of them has applied.
   * @param storedSnapshot the newest snapshot of nodes that take none for a subscriber, or 0 if
   *     they have none. Otherwise it is {@link ExportMessage#ON_DEMAND}.
   */
  public record Cluster(
      long clusterId,
      String application,
      Configuration origin,
      long appliedThrough,
      long storedSnapshot) {
    /** Returns the instance for which to request a snapshot, or 0 if there is none to be had. */
    public long snapshotFor(final long wantedInstance) {
      return storedSnapshot == ExportMessage.ON_DEMAND ? wantedInstance : storedSnapshot;
    }
  }

  private record Source(Node node, ExportStatus status) {}

  private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(15);

  private final MemberWatch watch;
  private final Consumer<String> logger;
  private ExportConnection connection;
  private Node current;
  private long position;
  private long chosenNs = System.nanoTime();
  private String lastMessage = "";

  /** When a value last arrived, or a member was last known to have the next one. */
  private long availableNs = System.nanoTime();

  /** A node lags if it has not applied what another had applied at the mark before the last. */
  private long lagsBelow;

  private long mark;
  private long markNs = System.nanoTime();

  /**
   * Begins to look for the cluster. Reading starts at the first instance.
   *
   * @param clusterId may be {@link Greeting#ANY_CLUSTER}. The first answer then decides.
   * @param tls an archiver's or an operator's certificate, or null.
   * @param logger receives changes of the source and their causes, on the caller's thread.
   */
  public ExportClient(
      final List<Endpoint> seeds,
      final long clusterId,
      final TlsContext tls,
      final Consumer<String> logger) {
    this(new MemberWatch(seeds, new ClusterConnector(Service.EXPORT, clusterId, tls)), logger);
  }

  private ExportClient(final MemberWatch watch, final Consumer<String> logger) {
    this.watch = watch;
    this.logger = logger;
  }

  /** Creates a client of the same history for another thread, which may call this method. */
  public ExportClient another() {
    return new ExportClient(watch.another(), logger);
  }

  /** Describes the cluster, or throws if no member with a state machine answers. */
  public Cluster cluster() throws IOException {
    awaitSurvey();
    // A status may be older than a reply that the caller has seen.
    final List<ExportStatus> answers = new ArrayList<>();
    for (final Source source : sources()) {
      try (ExportConnection fresh = source.node.connect()) {
        answers.add(fresh.status());
      } catch (final IOException e) {
        source.node.failure = e;
      }
    }
    final ExportStatus best =
        answers.stream()
            .max(Comparator.comparingLong(ExportStatus::appliedThrough))
            .orElseThrow(() -> new IOException(noAnswer()));
    final Description cluster = best.description();
    return new Cluster(
        cluster.clusterId(),
        cluster.application(),
        cluster.origin(),
        best.appliedThrough(),
        answers.stream().mapToLong(ExportStatus::storedSnapshot).max().orElseThrow());
  }

  /** Makes {@link #poll} continue after an instance. */
  public void seek(final long afterInstance) {
    disconnect();
    position = afterInstance;
    availableNs = System.nanoTime();
  }

  /**
   * Delivers the next values. If the handler throws, its value is delivered again.
   *
   * @return the number of values, which is 0 after the timeout or an interrupt. Connecting to a
   *     node that has just failed can take a few seconds longer than the timeout.
   * @throws LogCompactedException if no reachable member has the next value any more.
   */
  public int poll(final ValueHandler handler, final Duration timeout) throws LogCompactedException {
    final long deadlineNs = System.nanoTime() + timeout.toNanos();
    do {
      final long waitNs = Math.min(deadlineNs - System.nanoTime(), ExportConnection.HEARTBEAT_NS);
      try {
        chooseSource();
        if (connection == null) {
          LockSupport.parkNanos(Math.min(waitNs, PAUSE_NS));
        } else {
          final int count = receive(handler, waitNs);
          if (count > 0) {
            availableNs = System.nanoTime();
            return count;
          }
        }
      } catch (final IOException e) {
        if (!Thread.currentThread().isInterrupted()) {
          say("cannot read the log from " + current + ": " + e.getMessage());
          current.retryNs = System.nanoTime() + SECOND_NS;
        }
        disconnect();
      }
      checkAvailable();
    } while (System.nanoTime() - deadlineNs < 0 && !Thread.currentThread().isInterrupted());
    return 0;
  }

  /**
   * Writes a verified snapshot to a file that only its owner can read. A node takes a snapshot if
   * its newest is before {@code minInstance}.
   *
   * @param progress receives the number of bytes that have arrived.
   * @return the snapshot's instance.
   */
  public long downloadSnapshot(final long minInstance, final Path file, final LongConsumer progress)
      throws IOException {
    awaitSurvey();
    final Map<Integer, String> failures = new TreeMap<>();
    final long startNs = System.nanoTime();
    do {
      for (final Source source : sources()) {
        Files.deleteIfExists(file);
        Files.createFile(
            file,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
          return download(source, minInstance, file, progress);
        } catch (final IOException | SnapshotException e) {
          failures.put(source.node.id, source.node + ": " + e.getMessage());
        } catch (final UncheckedIOException e) {
          Files.delete(file);
          throw e.getCause();
        }
        Files.delete(file);
      }
      pause(ExportConnection.HEARTBEAT_NS);
    } while (System.nanoTime() - startNs < PATIENCE_NS);
    throw new IOException(
        failures.isEmpty()
            ? noAnswer()
            : "no node sends a snapshot: " + String.join("; ", failures.values()));
  }

  /**
   * Tells every member, from now on, how far the archive is complete and durable. The instance is 0
   * if that is not known yet.
   */
  public void report(final long archivedThrough, final int unacknowledgedGaps) {
    watch.report(archivedThrough, unacknowledgedGaps);
  }

  /** Waits a moment for the members to answer, so that {@link #close} sends them the report. */
  public void awaitMembers() {
    try {
      awaitSurvey();
    } catch (final IOException ignored) {
      // There is nobody to report to.
    }
  }

  @Override
  public void close() {
    disconnect();
    watch.close();
  }

  private void chooseSource() throws IOException {
    if (connection != null && System.nanoTime() - chosenNs < ExportConnection.HEARTBEAT_NS) {
      return;
    }
    chosenNs = System.nanoTime();
    final List<Source> sources = sources();
    final Source best =
        sources.stream()
            .filter(each -> each.status.compactedThrough() <= position)
            .filter(each -> chosenNs - each.node.retryNs >= 0)
            .findFirst()
            .orElse(null);
    if (sources.isEmpty() && watch.isSurveyed()) {
      say(noAnswer());
    }
    if (best == null
        || sources.stream()
            .anyMatch(each -> each.node.equals(current) && rank(each) <= rank(best))) {
      return;
    }
    disconnect();
    current = best.node;
    connection = current.connect();
    connection.send(new ReadValues(position));
    say("reads the log from " + current);
  }

  /** Returns the members that serve the log and answer, the preferred one first. */
  private List<Source> sources() {
    final List<Source> sources = new ArrayList<>();
    for (final Node node : watch.learners()) {
      final ExportStatus status = node.status;
      if (status != null) {
        sources.add(new Source(node, status));
      }
    }
    if (System.nanoTime() - markNs >= SECOND_NS) {
      markNs = System.nanoTime();
      lagsBelow = mark;
      mark = sources.stream().mapToLong(each -> each.status.appliedThrough()).max().orElse(0);
    }
    sources.sort(Comparator.comparingInt(this::rank));
    return sources;
  }

  private int rank(final Source source) {
    return (source.status.appliedThrough() < lagsBelow ? 2 : 0)
        + (source.status.isLeader() ? 1 : 0);
  }

  private int receive(final ValueHandler handler, final long timeoutNs) throws IOException {
    final ExportMessage message = connection.poll(timeoutNs);
    if (message == null) {
      return 0;
    }
    ExportConnection.require(message instanceof ValueRun run && run.after() == position);
    try {
      return deliver(((ValueRun) message).values(), handler);
    } catch (final RuntimeException e) {
      // The rest of the frame is lost.
      disconnect();
      throw e;
    }
  }

  private int deliver(final DirectBuffer values, final ValueHandler handler) throws IOException {
    int count = 0;
    for (int at = 0; at < values.capacity(); count++) {
      ExportConnection.require(values.capacity() - at >= Integer.BYTES);
      final int length = values.getInt(at, ByteOrder.LITTLE_ENDIAN);
      at += Integer.BYTES;
      ExportConnection.require(length >= 0 && length <= values.capacity() - at);
      handler.onValue(position + 1, values, at, length);
      position++;
      at += length;
    }
    return count;
  }

  /** A gap is permanent, so the verdict must hold for longer than any status may be stale. */
  private void checkAvailable() throws LogCompactedException {
    final List<ExportStatus> all = sources().stream().map(Source::status).toList();
    if (!watch.isSurveyed()
        || all.stream().noneMatch(node -> node.compactedThrough() > position)
        || all.stream()
            .anyMatch(
                node -> node.compactedThrough() <= position && position < node.chosenThrough())) {
      availableNs = System.nanoTime();
    } else if (System.nanoTime() - availableNs >= SECOND_NS) {
      throw new LogCompactedException(position + 1);
    }
  }

  /** Failures of the local file are unchecked, because another node would not help. */
  private static long download(
      final Source source, final long minInstance, final Path file, final LongConsumer progress)
      throws IOException {
    try (ExportConnection from = source.node.connect();
        OutputStream out = PacedWriter.create(file)) {
      from.send(new ReadSnapshot(minInstance));
      long received = 0;
      long fileLength = 0;
      while (received == 0 || received < fileLength) {
        final FilePart next = from.expect(FilePart.class, Long.MAX_VALUE);
        fileLength = next.fileLength();
        final DirectBuffer part = next.bytes();
        try {
          out.write(part.byteArray(), part.wrapAdjustment(), part.capacity());
        } catch (final IOException e) {
          throw new UncheckedIOException(
              new IOException("cannot write " + file + ": " + e.getMessage(), e));
        }
        received += part.capacity();
        progress.accept(received);
      }
    }
    final long instance =
        SnapshotReader.verify(file, source.status.description().clusterId()).instance();
    if (instance < minInstance) {
      throw new IOException("its snapshot is of instance " + instance + " only");
    }
    return instance;
  }

  /** Waits for the first answers. After failures, it waits a little for a node that is starting. */
  private void awaitSurvey() throws IOException {
    final long startNs = System.nanoTime();
    while (System.nanoTime() - startNs < (watch.mayAnswerLate() ? PATIENCE_NS : 2 * SECOND_NS)
        && (!watch.isSurveyed() || (sources().isEmpty() && !watch.isRefused()))) {
      pause(PAUSE_NS);
    }
    if (sources().isEmpty()) {
      throw new IOException(noAnswer());
    }
  }

  private String noAnswer() {
    return "no node serves its log: " + watch.failures();
  }

  private void say(final String message) {
    if (!message.equals(lastMessage)) {
      lastMessage = message;
      logger.accept(message);
    }
  }

  private void disconnect() {
    CloseHelper.close(connection);
    connection = null;
    current = null;
  }

  private static void pause(final long durationNs) throws InterruptedIOException {
    LockSupport.parkNanos(durationNs);
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }
}
