package io.synod.bench.jmh;

import io.synod.codec.internal.peer.Durability;
import io.synod.paxos.internal.ClockHandler;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.ReplicaListener;
import io.synod.paxos.internal.ReplicaSettings;
import io.synod.paxos.internal.SnapshotHandler;
import io.synod.paxos.internal.StateHashHandler;
import io.synod.paxos.internal.ValueView;
import io.synod.server.internal.journal.Journal;
import io.synod.server.internal.journal.JournalSettings;
import io.synod.server.internal.wire.PeerDecoder;
import io.synod.server.internal.wire.PeerEncoder;
import io.synod.server.internal.wire.WireConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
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
 * Commits one 64-byte value on three replicas in one thread. Covers Paxos and the peer codec, with
 * votes in journals or in memory. There is no network and there are no sessions.
 */
@State(Scope.Thread)
@BenchmarkMode({Mode.SampleTime, Mode.AverageTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CommitBenchmark extends ForkedBenchmark {
  private static final int NODES = 3;
  private static final int VALUE_LENGTH = 64;

  /** Selects where the replicas store their votes. */
  @Param({"journal", "memory"})
  private String store;

  private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);

  /** These arrays are indexed by node id, starting at 1. */
  private final Replica[] replicas = new Replica[NODES + 1];

  private final Journal[] journals = new Journal[NODES + 1];
  private final MemoryLink[] links = new MemoryLink[NODES + 1];
  private final PeerDecoder[] decoders = new PeerDecoder[NODES + 1];
  private Path directory;
  private Replica leader;

  /** Bootstraps a cluster and waits for a leader. */
  @Setup
  public void open() throws IOException {
    directory = Files.createTempDirectory("synod-commit-");
    final Configuration configuration = Configuration.servers(1, 2, 3);
    for (int id = 1; id <= NODES; id++) {
      if (isOnDisk()) {
        journals[id] =
            new Journal(
                JournalSettings.standalone(directory.resolve(Integer.toString(id)), 1, id, true));
      }
      final WireConfig wire =
          new WireConfig(1, configuration, id, Durability.REPLICATED, VALUE_LENGTH);
      links[id] = new MemoryLink();
      replicas[id] =
          new Replica(
              ReplicaSettings.defaults(id, configuration),
              new PeerEncoder(wire, 1, links[id]),
              isOnDisk() ? journals[id] : new RingStore(),
              new NoOpListener(),
              new SplittableRandom(id));
      decoders[id] =
          new PeerDecoder(
              wire,
              replicas[id],
              SnapshotHandler.NONE,
              StateHashHandler.NONE,
              ClockHandler.NONE,
              links[id]);
    }
    for (int id = 1; id <= NODES; id++) {
      replicas[id].start(System.nanoTime());
    }
    leader = null;
    while (leader == null) {
      doWork();
      for (int id = 1; id <= NODES; id++) {
        if (replicas[id].mayPropose(VALUE_LENGTH)) {
          leader = replicas[id];
        }
      }
    }
  }

  @TearDown
  public void close() {
    CloseHelper.quietCloseAll(journals);
    IoUtil.delete(directory.toFile(), true);
  }

  /** Proposes a value and runs duty cycles until the leader has applied it. */
  @Benchmark
  public long commit() {
    final long instance = leader.propose(value, 0, VALUE_LENGTH);
    while (leader.appliedThrough() < instance && leader.isLeader()) {
      doWork();
    }
    if (!leader.isLeader()) {
      throw new IllegalStateException("the leader was deposed: the machine is too busy");
    }
    return instance;
  }

  private boolean isOnDisk() {
    return "journal".equals(store);
  }

  private void doWork() {
    final long nowNs = System.nanoTime();
    for (int id = NODES; id >= 1; id--) {
      if (journals[id] != null) {
        journals[id].doWork();
      }
      replicas[id].doWork(nowNs);
      links[id].deliver(id, decoders);
    }
  }

  /** Ignores all events, because the benchmark has no state machine. */
  private static final class NoOpListener implements ReplicaListener {
    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {}

    @Override
    public void onLeading(final long ballot) {}

    @Override
    public void onFollowing(final int leader, final long ballot) {}
  }
}
