package io.synod.bench.jmh;

import io.synod.api.ReadConsistency;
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
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ReadBenchmark extends ForkedBenchmark {
  @Param({"LINEARIZABLE", "LEASE", "STALE"})
  private ReadConsistency kind;

  private InvokedCluster cluster;

  /** Starts the nodes and the client, and waits for a leader. */
  @Setup
  public void open() {
    cluster = new InvokedCluster(Map.of("lease.ms", "200"));
    cluster.commands(1);
  }

  @TearDown
  public void close() {
    cluster.close();
  }

  /** Sends a query and polls until its result arrives. */
  @Benchmark
  public long query() {
    return cluster.query(kind);
  }
}
