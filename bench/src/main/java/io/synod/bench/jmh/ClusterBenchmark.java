package io.synod.bench.jmh;

import io.synod.server.internal.runtime.metrics.Metric;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures the round trip of 64-byte commands from a client through three complete nodes, all on
 * one thread, with and without state hash comparisons.
 */
@State(Scope.Thread)
@BenchmarkMode({Mode.SampleTime, Mode.AverageTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ClusterBenchmark extends ForkedBenchmark {
  private static final int BATCH_SIZE = 256;

  /** Gives the checks enough to count, however short the run is. */
  private static final int FIRST_COMMANDS = 2500;

  /** A pause of the host skips intervals, and may add a hash of the idle log. */
  private static final int TOLERANCE = 4;

  /**
   * The second value is 50 times as frequent as the default, because the cost would otherwise be
   * invisible.
   */
  @Param({"0", "20"})
  private long stateHashIntervalMs;

  private InvokedCluster cluster;
  private long startNs;

  /** Starts the nodes and the client, and waits for a leader. */
  @Setup
  public void open() {
    cluster =
        new InvokedCluster(Map.of("state.hash.interval.ms", Long.toString(stateHashIntervalMs)));
    startNs = System.nanoTime();
    for (int i = 0; i < FIRST_COMMANDS; i++) {
      command();
    }
  }

  /** Checks that the nodes hashed their states as often as the parameter says. */
  @TearDown
  public void close() {
    try {
      cluster.check();
      final long hashes = cluster.count(Metric.STATE_HASHES) / InvokedCluster.NODES;
      if (stateHashIntervalMs == 0) {
        WorkCheck.exactly(0, hashes, "state hashes");
      } else {
        final long intervals =
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) / stateHashIntervalMs;
        WorkCheck.atLeast(Math.max(1, intervals / TOLERANCE), hashes, "state hashes");
        WorkCheck.atMost((intervals + 1) * TOLERANCE, hashes, "state hashes");
      }
    } finally {
      cluster.close();
    }
  }

  /** Sends one command and polls until its reply arrives. */
  @Benchmark
  public long command() {
    return cluster.commands(1);
  }

  /** Sends 256 commands and polls until all replies have arrived. */
  @Benchmark
  @OperationsPerInvocation(BATCH_SIZE)
  public long commandsTogether() {
    return cluster.commands(BATCH_SIZE);
  }
}
