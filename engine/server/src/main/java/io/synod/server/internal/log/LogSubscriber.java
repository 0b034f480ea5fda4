package io.synod.server.internal.log;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.tls.TlsContext;
import io.synod.paxos.internal.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Reads a cluster's chosen log and its snapshots. Only {@link #report} is thread-safe. */
public final class LogSubscriber implements AutoCloseable {
  /** What the nodes that answer know about their cluster. */
  public record Cluster(
      long clusterId, String application, Configuration origin, long appliedThrough) {}

  public LogSubscriber(
      final List<Endpoint> seeds,
      final long clusterId,
      final TlsContext tls,
      final Consumer<String> log) {}

  public Cluster cluster() throws IOException {
    throw new UnsupportedOperationException();
  }

  public void seek(final long afterInstance) {}

  public int poll(final ValueHandler handler, final Duration timeout) throws LogCompactedException {
    throw new UnsupportedOperationException();
  }

  public long downloadSnapshot(final long minInstance, final Path file, final LongConsumer progress)
      throws IOException {
    throw new UnsupportedOperationException();
  }

  public void report(final long archivedThrough, final int unacknowledgedGaps) {}

  @Override
  public void close() {}
}
