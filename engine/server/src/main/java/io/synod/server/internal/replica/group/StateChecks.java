package io.synod.server.internal.replica.group;

import io.synod.paxos.DivergenceDetector;
import io.synod.paxos.Replica;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.Checkpoints;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;

/**
 * Assembles the parts that decide whether this node's state can be trusted: the comparison of
 * hashes with the peers, their records in the log, the check of a replay, and dissent.
 */
final class StateChecks implements DivergenceDetector.Listener {

  final MinorityCheck minority;
  final DivergenceDetector divergence;
  final ReplayGuard replay;
  final HashRecorder hashes;
  private final Checkpoints checkpoints;
  private final ErrorLogger logger;
  private long peerDivergedInstance;

  StateChecks(
      final GroupConfig config,
      final Environment env,
      final Replica replica,
      final PeerEncoder encoder,
      final CommandApplier applier,
      final CommandProposer proposer) {
    final int nodeId = config.frontend().nodeId();
    logger = env.logger();
    checkpoints = applier.checkpoints();
    minority = new MinorityCheck(nodeId, replica, encoder::dissent);
    divergence =
        new DivergenceDetector(
            config.replica().configuration(),
            nodeId,
            applier.supportedVersions().max(),
            ReplicaTimeouts.STATE_HASH_RESEND_NS,
            ReplicaTimeouts.STATE_HASH_GRACE_NS,
            encoder,
            this);
    replay =
        new ReplayGuard(replica, env.store(), applier, divergence, env.code(), minority, config);
    final long intervalNs = config.frontend().self().isLearner() ? config.stateHashIntervalNs() : 0;
    hashes =
        new HashRecorder(
            replica.status(), applier, proposer, divergence, replay, encoder, intervalNs);
    checkpoints.mismatchListener(
        mismatch -> onDiverged(mismatch.last(), mismatch.describe(replay.origin())));
  }

  /** Returns true if the state must answer no query. */
  boolean holdsQueries() {
    return replay.holdsQueries() || minority.isInMinority();
  }

  /** A comparison needs the state machine, because a divergence is followed by saving evidence. */
  void compareStates(final long nowNs, final boolean isSnapshotInProgress) {
    if (!isSnapshotInProgress) {
      divergence.doWork(nowNs);
    } else {
      divergence.sendHashes(nowNs);
    }
  }

  void registerMetrics(final Metrics metrics) {
    metrics.register(Metric.STATE_HASHES, divergence::comparisons);
    metrics.register(Metric.STATE_AGREED_INSTANCE, this::agreedThrough);
    metrics.register(Metric.STATE_RECORDED_INSTANCE, checkpoints::matchedThrough);
    metrics.register(Metric.PEER_DIVERGED_INSTANCE, () -> peerDivergedInstance);
  }

  @Override
  public void onPeersDiverged(final long instance, final String description) {
    peerDivergedInstance = instance;
    logger.onWarning(description + ". This node is not outvoted, and continues");
  }

  @Override
  public void onUndecided(final long instance, final String description) {
    peerDivergedInstance = instance;
    logger.onWarning(
        description
            + ". An upgrade or a membership change prevents a majority,"
            + " so this node continues until a later comparison decides");
  }

  @Override
  public void onDiverged(final long instance, final String description) {
    throw new DivergenceException(description, instance, agreedThrough(), replay.canBeUndone());
  }

  private long agreedThrough() {
    return Math.max(divergence.agreedThrough(), checkpoints.matchedThrough());
  }
}
