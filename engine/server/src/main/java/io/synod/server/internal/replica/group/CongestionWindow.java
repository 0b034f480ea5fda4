package io.synod.server.internal.replica.group;

import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.clients.frontend.ProposalRoom;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the bytes that the leader has proposed and that are not yet chosen. Heartbeats and the
 * confirmations of reads follow the Accepts in their stream. They would wait behind the queue of a
 * full link, and behind the retransmissions once that queue overflows. Commands therefore wait in
 * their clients' sockets instead.
 *
 * <p>The window times one proposal after another, and adapts until a proposal takes a little longer
 * than on empty links (Kumar et al., "Swift: Delay is Simple and Effective for Congestion Control
 * in the Datacenter", 2020). Distance and slow disks therefore do not limit throughput.
 *
 * <p>The window also paces batches that are not full. On a long link, a fast leader would otherwise
 * use up its instances on single commands early in each round trip, and later commands would wait
 * for the rest of it.
 */
final class CongestionWindow implements ProposalRoom {
  /** This many bytes are assumed to build no queue. */
  private static final int MIN_BYTES = 16 << 10;

  private static final int INITIAL_BYTES = 128 << 10;

  /** The transport sends half of this ahead of a receiver. The other half may await an fsync. */
  private static final int MAX_BYTES = 4 << 20;

  private static final long MAX_QUEUE_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final int QUEUE_DELAYS_PER_ELECTION_TIMEOUT = 8;

  /** If the leader's disk is slower than this, the followers' votes must be able to hide that. */
  static final long MAX_SYNC_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /** A turn has 16 KiB with production's settings. */
  private static final int TURNS_PER_WINDOW = 1024;

  private static final long NO_INSTANCE = 0;
  private static final long UNKNOWN_DELAY_NS = Long.MAX_VALUE / 2;

  private final ReplicaStatus replica;
  private final long queueDelayNs;
  private final int turnBytes;

  /** Paced batches use at most half of the instances that may be in flight. */
  private final int batchesPerRoundTrip;

  private int bytes = INITIAL_BYTES;

  /** The time from proposal to choice on empty links. */
  private long baseDelayNs = UNKNOWN_DELAY_NS;

  /** Whether a command has had to wait since the last proposal was timed. */
  private boolean hasRefused;

  private long timedInstance = NO_INSTANCE;
  private long timedSinceNs;
  private boolean isTimingBaseDelay;
  private long lastInstance;
  private long lastProposalNs;

  CongestionWindow(final ReplicaSettings settings, final ReplicaStatus replica) {
    this.replica = replica;
    queueDelayNs =
        Math.min(
            MAX_QUEUE_DELAY_NS, settings.electionTimeoutNs() / QUEUE_DELAYS_PER_ELECTION_TIMEOUT);
    turnBytes = Math.max(1, settings.windowBytes() / TURNS_PER_WINDOW);
    batchesPerRoundTrip = Math.max(1, settings.windowInstances() / 2);
  }

  /** Forgets what was learned about the links, which may have ended the last leadership. */
  void reset() {
    bytes = INITIAL_BYTES;
    baseDelayNs = UNKNOWN_DELAY_NS;
    hasRefused = false;
    timedInstance = NO_INSTANCE;
  }

  /** Starts or ends the timing of a proposal. The group calls this in every duty cycle. */
  void doWork(final long nowNs) {
    final boolean hasProposed = replica.proposedThrough() != lastInstance;
    if (hasProposed) {
      lastInstance = replica.proposedThrough();
      lastProposalNs = nowNs;
    }
    // A proposal from an earlier cycle would look faster than the links are.
    if (timedInstance == NO_INSTANCE && hasProposed && replica.inFlightInstances() > 0) {
      timedInstance = replica.chosenThrough() + replica.inFlightInstances();
      timedSinceNs = nowNs;
      isTimingBaseDelay = Math.min(bytes, replica.inFlightBytes()) <= MIN_BYTES;
    } else if (timedInstance != NO_INSTANCE && replica.chosenThrough() >= timedInstance) {
      timedInstance = NO_INSTANCE;
      adapt(nowNs - timedSinceNs);
    }
  }

  /**
   * Returns true if a batch may be proposed although it is not full. It waits only if others are in
   * flight: for the leader's running fsync, and for 1/512 of the time that a proposal takes with
   * production's settings.
   */
  boolean isBatchDue(final long nowNs) {
    final long waitedNs = nowNs - lastProposalNs;
    return replica.inFlightInstances() == 0
        || (!awaitsSync(waitedNs)
            && (baseDelayNs == UNKNOWN_DELAY_NS || waitedNs >= baseDelayNs / batchesPerRoundTrip));
  }

  /** A batch cannot join a running fsync, but it can join the proposals of this duty cycle. */
  private boolean awaitsSync(final long waitedNs) {
    return waitedNs < MAX_SYNC_WAIT_NS
        && replica.proposedThrough() == lastInstance
        && replica.isSyncing();
  }

  @Override
  public boolean hasRoom() {
    if (replica.inFlightBytes() < bytes) {
      return true;
    }
    hasRefused = true;
    return false;
  }

  @Override
  public int turnBytes() {
    return turnBytes;
  }

  /** The window grows only while it is the limit, so that it holds no more than the links carry. */
  private void adapt(final long delayNs) {
    // The base delay rises when a nearer voter fails, but one pause must hardly move it.
    baseDelayNs = Math.max(1, Math.min(delayNs, isTimingBaseDelay ? 2 * baseDelayNs : baseDelayNs));
    // A vote may wait for the previous fsync, which doubles its delay.
    final long targetNs = baseDelayNs + Math.max(queueDelayNs, baseDelayNs);
    if (hasRefused || delayNs > targetNs) {
      final double factor = Math.max(0.5, Math.min(2, (double) targetNs / delayNs));
      bytes = Math.max(MIN_BYTES, Math.min(MAX_BYTES, (int) (factor * bytes)));
    }
    hasRefused = false;
  }
}
