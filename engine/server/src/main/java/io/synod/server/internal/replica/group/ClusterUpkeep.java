package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.clients.frontend.ClientFrontend;
import io.synod.server.internal.config.Capabilities;
import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.replica.health.Handicap;
import io.synod.server.internal.replica.health.NodeHealth;
import io.synod.server.internal.replica.health.PeerMetrics;
import io.synod.server.internal.replica.membership.ChangeCoordinator;
import io.synod.server.internal.replica.membership.Introductions;
import io.synod.server.internal.replica.membership.MemberSurvey;
import io.synod.server.internal.replica.membership.MembershipWatch;
import io.synod.server.internal.replica.membership.PeerSelection;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.PeerClocks;
import io.synod.server.internal.storage.snapshot.SnapshotManager;
import java.util.List;

/**
 * Assembles and orders the parts that look after this node's place in the cluster: its health, its
 * contact with the peers, leadership transfers, and changes of the members. No command passes
 * through them.
 */
final class ClusterUpkeep {
  final SlownessMeter slowness;
  final NodeHealth health;
  final RoleLogger roles;
  final ChangeCoordinator changes;
  final TransferRule transferRule;
  final TransferCoordinator transfer;
  final PeerSelection peerSelection;
  final MembershipWatch membership;
  private final GroupConfig config;
  private final Environment env;
  private final ReplicaStatus status;
  private final CommandApplier applier;
  private final MinorityCheck minority;
  private final CrashDetector crashes;
  private final PortCheck port;
  private final MemberSurvey survey;
  private final PeerMetrics peerMetrics;

  ClusterUpkeep(
      final GroupConfig config,
      final Environment env,
      final Replica replica,
      final PeerEncoder encoder,
      final PeerClocks clocks,
      final ClientFrontend frontend,
      final CommandApplier applier,
      final SnapshotManager snapshots,
      final StateChecks checks) {
    this.config = config;
    this.env = env;
    this.applier = applier;
    status = replica.status();
    minority = checks.minority;
    final ReplicaSettings settings = config.replica();
    final List<Integer> preferred = config.preferredLeaders();
    final int nodeId = settings.nodeId();
    final ErrorLogger logger = env.logger();

    slowness = new SlownessMeter(applier.code().time());
    health =
        new NodeHealth(
            settings,
            status,
            env.store(),
            snapshots::isLoading,
            checks.replay::isLive,
            snapshots::progress,
            logger);
    roles = new RoleLogger(status, settings.electionTimeoutNs(), logger);
    crashes = new CrashDetector(replica, env.peers(), clocks, settings.electionTimeoutNs(), logger);
    port =
        new PortCheck(
            status, env.clients(), frontend, health.contact()::isDown, encoder::portUnreachable);
    survey = new MemberSurvey(settings, env.store().incarnation(), status, encoder, this::report);
    final Introductions introductions = new Introductions(env.signer(), config.locator());
    changes =
        new ChangeCoordinator(
            settings, preferred, config.locator(), introductions, replica, survey);
    transferRule = new TransferRule(nodeId, preferred, survey, health, slowness::percent);
    transfer =
        new TransferCoordinator(
            settings, preferred, replica, survey, env.peers()::isConnected, transferRule, logger);
    peerSelection = new PeerSelection(nodeId, config.locator(), status, env.peers());
    membership = new MembershipWatch(nodeId, replica, introductions, env.metrics(), logger);
    peerMetrics = new PeerMetrics(health.contact(), env.metrics(), status);
  }

  void listenTo(final PeerDecoder decoder) {
    decoder.portUnreachableHandler(port::onReport);
    decoder.memberHandler(survey);
  }

  void onClockProbe(final int from, final boolean isReply, final long originNs) {
    health.contact().onClockProbe(from, isReply);
    if (isReply) {
      crashes.onReply(from, originNs);
    }
  }

  void reconfigure(final Configuration latest) {
    health.reconfigure(latest);
    peerMetrics.reconfigure();
    transfer.onReconfigured();
  }

  /** Finds out how this node and its leader are. */
  void observe(final long nowNs) {
    crashes.doSlowWork(nowNs);
    roles.update(nowNs);
    port.doSlowWork(nowNs);
    health.set(Handicap.PORT_UNREACHABLE, port.isUnreachable());
    minority.doSlowWork(nowNs);
    health.set(Handicap.IN_MINORITY, minority.isInMinority());
    health.onFeedWait(slowness.heldUpNs());
    health.update(nowNs);
  }

  /** Advances transfers and changes. */
  void act(final long nowNs) {
    // A slow cycle must not use up the time that the peers have to answer.
    transfer.doSlowWork(applier.code().time().nanoTime());
    changes.doSlowWork(nowNs);
    peerSelection.doSlowWork(nowNs);
    membership.doSlowWork(nowNs);
  }

  void registerMetrics(final Metrics metrics) {
    crashes.registerMetrics(metrics);
    metrics.register(Metric.JOURNAL_HAS_CAPACITY, health::hasCapacity);
    metrics.register(
        Metric.VOTERS_NEEDED, () -> health.isVoter() ? health.votersNeeded() : Metrics.ABSENT);
    metrics.register(Metric.CAN_TAKE_OVER, () -> health.canTakeOver() ? 1 : 0);
    metrics.register(Metric.SLOWNESS_PERCENT, slowness::percent);
  }

  private MemberReport report() {
    final Capabilities capabilities = config.capabilities();
    final boolean isLearner = config.frontend().self().isLearner();
    return new MemberReport(
        env.store().diskId(),
        status.configuration().number(),
        status.storedThrough(),
        status.appliedThrough(),
        isObserver()
            ? env.events().isIncomplete(applier.systemState().published())
            : status.isRecoveringVotes(),
        health.fitness(),
        status.hasForeignDisk(),
        isLearner && !status.isApplyingPaused() && !minority.isInMinority(),
        isLearner ? applier.supportedVersions().min() : 0,
        isLearner ? applier.supportedVersions().max() : 0,
        capabilities.formatVersion(),
        capabilities.durability(),
        capabilities.maxCommandLength(),
        capabilities.maxValueLength(),
        config.replica().electionTimeoutNs(),
        peerSelection.disconnectedSlots(),
        slowness.percent(),
        transferRule.backoffSeconds());
  }

  private boolean isObserver() {
    final Configuration current = status.configuration();
    final int nodeId = config.replica().nodeId();
    return current.indexOf(nodeId) >= 0 && current.member(nodeId).isObserver();
  }
}
