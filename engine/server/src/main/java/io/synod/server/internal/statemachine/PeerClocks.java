package io.synod.server.internal.statemachine;

import io.synod.paxos.ClockHandler;
import io.synod.paxos.ClockSender;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.EpochNanoClock;
import org.agrona.concurrent.NanoClock;

/**
 * Samples the wall clocks of the acceptors and finds the time that a majority of them supports.
 *
 * <p>Each clock is kept as an offset from this node's uptime, so a step of the local wall clock
 * does not change what is known about the others. A sample is an interval as wide as the round trip
 * of its probe. A delayed reply is therefore less precise, but never wrong.
 */
public final class PeerClocks implements ClockHandler {

  /** The year 2225. Later readings are capped so that differences cannot overflow. */
  private static final long MAX_WALL_NS = Long.MAX_VALUE - (1L << 60);

  private final EpochNanoClock wallClock;
  private final NanoClock monotonicClock;
  private final long startNs;

  private final ClockSender peers;
  private final int nodeId;
  private final long[] sortedMinsNs = new long[Configuration.MAX_MEMBERS];
  private final long[] sortedMaxesNs = new long[Configuration.MAX_MEMBERS];

  /** The members, followed by this node if it is not one. The arrays are parallel to this list. */
  private List<Member> nodes = List.of();

  private boolean[] isSampled = {};
  private long[] originsNs = {};
  private long[] minOffsetsNs = {};
  private long[] maxOffsetsNs = {};
  private Quorums quorums;
  private int ownIndex;
  private int majority;
  private long probeDueNs;
  private int sampledAcceptors;

  /** Creates a sampler that has no samples yet. */
  public PeerClocks(
      final Configuration configuration,
      final int nodeId,
      final EpochNanoClock wallClock,
      final NanoClock monotonicClock,
      final ClockSender peers) {
    this.peers = peers;
    this.nodeId = nodeId;
    this.wallClock = wallClock;
    this.monotonicClock = monotonicClock;
    startNs = monotonicClock.nanoTime();
    reconfigure(configuration);
  }

  /** Samples the acceptors of another configuration. The samples of remaining members are kept. */
  void reconfigure(final Configuration configuration) {
    final List<Member> next = new ArrayList<>(configuration.members());
    if (configuration.indexOf(nodeId) < 0) {
      next.add(new Member(nodeId, Set.of()));
    }
    final int[] previous =
        next.stream().mapToInt(node -> Configuration.indexOf(nodes, node.id())).toArray();
    final boolean[] wasSampled = isSampled;
    isSampled = new boolean[previous.length];
    for (int i = 0; i < previous.length; i++) {
      isSampled[i] = previous[i] >= 0 && wasSampled[previous[i]];
    }
    originsNs = rearranged(originsNs, previous);
    minOffsetsNs = rearranged(minOffsetsNs, previous);
    maxOffsetsNs = rearranged(maxOffsetsNs, previous);
    nodes = List.copyOf(next);
    quorums = configuration.quorums();
    ownIndex = Configuration.indexOf(nodes, nodeId);
    majority = quorums.acceptors() / 2 + 1;
    probeDueNs = 0;
  }

  /**
   * Returns true if enough acceptors answer this node for it to be elected and to commit. It is
   * also true just after a start, when the answers may still be in flight.
   */
  public boolean reachesQuorum() {

    return sampledAcceptors >= Math.max(quorums.phase1(), quorums.phase2())
        || uptimeNs() < ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS;
  }

  @Override
  public void onClockProbe(
      final int from, final boolean isReply, final long originNs, final long wallNs) {
    if (!isReply) {
      peers.clockProbe(from, true, originNs, wallNs());
      return;
    }
    final int index = Configuration.indexOf(nodes, from);
    final long nowNs = uptimeNs();
    final long sentNs = originNs - startNs;
    if (index >= 0 && sentNs >= 0 && sentNs <= nowNs && sentNs >= originsNs[index]) {
      isSampled[index] = true;
      originsNs[index] = sentNs;
      minOffsetsNs[index] = Math.min(wallNs, MAX_WALL_NS) - nowNs;
      maxOffsetsNs[index] = Math.min(wallNs, MAX_WALL_NS) - sentNs;
    }
  }

  /** Probes a node now, whether or not it is an acceptor. */
  public void ping(final int id) {
    peers.clockProbe(id, false, monotonicClock.nanoTime(), wallNs());
  }

  /** Returns the round-trip time of the last probe that a node has answered, or 0 if unknown. */
  public long roundTripNs(final int id) {
    final int index = Configuration.indexOf(nodes, id);
    return index >= 0 && isSampled[index] ? maxOffsetsNs[index] - minOffsetsNs[index] : 0;
  }

  /** Returns the monotonic time since this object was created. */
  long uptimeNs() {
    return monotonicClock.nanoTime() - startNs;
  }

  /** Reads the local wall clock, discards old samples and sends the probes that are due. */
  void update() {
    final long beforeNs = uptimeNs();
    final long wallNs = wallNs();
    final long nowNs = uptimeNs();
    isSampled[ownIndex] = true;
    originsNs[ownIndex] = nowNs;
    minOffsetsNs[ownIndex] = wallNs - nowNs;
    maxOffsetsNs[ownIndex] = wallNs - beforeNs;
    sampledAcceptors = 0;
    for (int i = 0; i < isSampled.length; i++) {
      if (nowNs - originsNs[i] >= ServiceTimeouts.MAX_CLOCK_SAMPLE_AGE_NS) {
        isSampled[i] = false;
      }
      if (isSampled[i] && nodes.get(i).isAcceptor()) {
        insert(sortedMinsNs, sampledAcceptors, minOffsetsNs[i]);
        insert(sortedMaxesNs, sampledAcceptors++, maxOffsetsNs[i]);
      }
    }
    if (nowNs >= probeDueNs) {
      probe(nowNs, wallNs);
    }
  }

  /** Returns true if a majority of the acceptors' clocks is sampled, whatever time they show. */
  boolean hasMajority() {
    return sampledAcceptors >= majority;
  }

  boolean hasPhase2Quorum() {
    return sampledAcceptors >= quorums.phase2();
  }

  /** Returns the highest offset that a majority of the clocks has reached. Requires a majority. */
  long earliestNs() {
    return sortedMinsNs[sampledAcceptors - majority];
  }

  /**
   * Returns the rank of the clock that cluster time follows, counting from the earliest. Requires a
   * majority.
   *
   * <p>This is normally the clock of {@link #earliestNs}. If some acceptors are down, that clock
   * may be a wrong one. It is passed over if it is far behind a time that the cluster has already
   * reached, and a later clock is nearer to that time.
   *
   * @param reachedNs the offset of the time that the cluster has reached.
   * @param toleranceNs how far a correct clock can be behind that time.
   */
  int referenceRank(final long reachedNs, final long toleranceNs) {
    final int earliest = sampledAcceptors - majority;
    int rank = earliest;
    while (rank < majority - 1 && sortedMaxesNs[rank] < reachedNs - toleranceNs) {
      rank++;
    }
    final boolean isNearer = sortedMinsNs[rank] - reachedNs < reachedNs - sortedMaxesNs[earliest];
    return isNearer ? rank : earliest;
  }

  long rankedMinNs(final int rank) {
    return sortedMinsNs[rank];
  }

  long rankedMaxNs(final int rank) {
    return sortedMaxesNs[rank];
  }

  /**
   * Returns the lowest offset that a majority of the clocks has not passed. Requires a majority.
   */
  long latestNs() {
    return sortedMaxesNs[majority - 1];
  }

  List<Member> nodes() {
    return nodes;
  }

  int ownIndex() {
    return ownIndex;
  }

  boolean isSampled(final int index) {
    return isSampled[index];
  }

  long minOffsetNs(final int index) {
    return minOffsetsNs[index];
  }

  long maxOffsetNs(final int index) {
    return maxOffsetsNs[index];
  }

  private void probe(final long nowNs, final long wallNs) {
    probeDueNs =
        nowNs
            + (hasMajority()
                ? ServiceTimeouts.CLOCK_PROBE_INTERVAL_NS
                : ServiceTimeouts.FAST_CLOCK_PROBE_INTERVAL_NS);
    for (int i = 0; i < isSampled.length; i++) {
      if (i != ownIndex && nodes.get(i).isAcceptor()) {
        peers.clockProbe(nodes.get(i).id(), false, startNs + nowNs, wallNs);
      }
    }
  }

  private long wallNs() {
    return Math.max(0, Math.min(wallClock.nanoTime(), MAX_WALL_NS));
  }

  private static long[] rearranged(final long[] values, final int[] indexes) {
    return Arrays.stream(indexes).mapToLong(index -> index < 0 ? 0 : values[index]).toArray();
  }

  private static void insert(final long[] sorted, final int count, final long value) {
    int slot = count;
    while (slot > 0 && sorted[slot - 1] > value) {
      sorted[slot] = sorted[slot - 1];
      slot--;
    }
    sorted[slot] = value;
  }
}
