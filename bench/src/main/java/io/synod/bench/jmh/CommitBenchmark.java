package io.synod.bench.jmh;

import io.synod.codec.peer.Durability;
import io.synod.paxos.ClockHandler;
import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.paxos.ValueView;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.WireConfig;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.journal.Journal;
import io.synod.server.internal.storage.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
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
 * votes in journals or in memory. There is no network, fsync or session.
 *
 * <p>The replicas' clock stops after the election. No timer can then help a commit along, and a
 * pause of the host causes no message.
 */
@State(Scope.Thread)
@BenchmarkMode({Mode.SampleTime, Mode.AverageTime})
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CommitBenchmark extends ForkedBenchmark {
  private static final int NODES = 3;
  private static final int VALUE_LENGTH = 64;
  private static final int MAX_CYCLES_PER_COMMIT = 3;
  private static final int ELECTION_MS = 1000;

  /** Selects where the replicas store their votes. */
  @Param({"journal", "memory"})
  String store;

  private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);

  /** These arrays are indexed by node id, starting at 1. */
  private final Replica[] replicas = new Replica[NODES + 1];

  private final Journal[] journals = new Journal[NODES + 1];
  private final MemoryLink[] links = new MemoryLink[NODES + 1];
  private final PeerDecoder[] decoders = new PeerDecoder[NODES + 1];
  private Path directory;
  private Replica leader;
  private long nowNs;
  private long commits;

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
              new SplittableRandom(id),
              ReplicaTracer.IGNORED);
      decoders[id] =
          new PeerDecoder(
              wire,
              replicas[id].inbox(),
              SnapshotHandler.NONE,
              StateHashHandler.NONE,
              ClockHandler.NONE,
              links[id]);
    }
    elect();
  }

  /** Checks that each commit took one Accept and one Accepted per follower, and nothing else. */
  @TearDown
  public void close() {
    CloseHelper.quietCloseAll(journals);
    CloseHelper.quietClose(() -> Directories.delete(directory));
    for (final MessageKind kind : MessageKind.values()) {
      final boolean isPhase2 = kind == MessageKind.ACCEPT || kind == MessageKind.ACCEPTED;
      WorkCheck.exactly(isPhase2 ? (NODES - 1) * commits : 0, received(kind), kind + " messages");
    }
  }

  /** Proposes a value and runs duty cycles until the leader has applied it. */
  @Benchmark
  public long commit() {
    for (final Journal journal : journals) {
      if (journal != null) {
        StandaloneJournals.prepareVote(journal, commits);
      }
    }
    commits++;
    final long instance = leader.propose(value, 0, VALUE_LENGTH);
    for (int cycles = 1; leader.status().appliedThrough() < instance; cycles++) {
      WorkCheck.atMost(MAX_CYCLES_PER_COMMIT, cycles, "duty cycles for a commit");
      doWork();
    }
    return instance;
  }

  /** Returns how many messages of a kind the replicas have received since the election. */
  long received(final MessageKind kind) {
    long count = 0;
    for (int id = 1; id <= NODES; id++) {
      count += links[id].received(kind);
    }
    return count;
  }

  private void elect() {
    for (int id = 1; id <= NODES; id++) {
      replicas[id].start(nowNs, 0, null);
    }
    for (int ms = 0; ms < ELECTION_MS; ms++) {
      nowNs = TimeUnit.MILLISECONDS.toNanos(ms);
      for (int cycle = 0; cycle < MAX_CYCLES_PER_COMMIT; cycle++) {
        doWork();
      }
    }
    for (int id = 1; id <= NODES; id++) {
      links[id].resetCounts();
      if (replicas[id].status().isLeader()) {
        leader = replicas[id];
      }
    }
    if (leader == null) {
      throw new IllegalStateException("the replicas elected no leader");
    }
  }

  private boolean isOnDisk() {
    return "journal".equals(store);
  }

  private void doWork() {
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
