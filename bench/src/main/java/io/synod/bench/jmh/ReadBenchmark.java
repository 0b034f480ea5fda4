package io.synod.bench.jmh;

import io.synod.api.ReadConsistency;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures one query of each consistency level, with three complete nodes and a client on one
 * thread.
 */
@State(Scope.Thread)
@BenchmarkMode({Mode.SampleTime, Mode.AverageTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ReadBenchmark extends ForkedBenchmark {
  /** Gives the checks enough to count, however short the run is. */
  private static final int FIRST_QUERIES = 1000;

  @Param({"LINEARIZABLE", "LEASE", "STALE"})
  private ReadConsistency kind;

  private InvokedCluster cluster;

  /** Starts the nodes and the client, and waits for a leader. */
  @Setup
  public void open() {
    cluster = new InvokedCluster(Map.of("lease.ms", "200"));
    cluster.commands(1);
    for (int i = 0; i < FIRST_QUERIES; i++) {
      query();
    }
  }

  /** Checks that the queries took the path of their consistency level. */
  @TearDown
  public void close() {
    try {
      cluster.check();
      final long queries = cluster.queries();
      cluster.checkNearly(kind == ReadConsistency.LINEARIZABLE ? queries : 0, Metric.READ_ROUNDS);
      cluster.checkNearly(
          kind == ReadConsistency.LEASE ? queries : 0, Metric.LEASE_QUERIES_ANSWERED);
    } finally {
      cluster.close();
    }
  }

  /** Sends a query and polls until its result arrives. */
  @Benchmark
  public long query() {
    return cluster.query(kind);
  }
}
