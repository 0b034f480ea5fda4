package io.synod.server.internal.node.host;

import io.synod.net.tls.Identity;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.latency.LatencyInterval;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.node.startup.JvmCheck;
import io.synod.server.internal.node.startup.MemberService;
import io.synod.server.internal.replica.health.HostState;
import io.synod.server.internal.replica.health.Liveness;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Memberships;
import io.synod.server.internal.runtime.NodeEvent;
import io.synod.server.internal.runtime.NodeLogger;
import io.synod.server.internal.runtime.metrics.Metric;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * A node that the {@link NodeLauncher} has started, as its owner and the admin API see it. It has
 * no mutable state: it reads what the node has published, and passes requests to the node's thread.
 * {@code SynodNode} is the public view of this class and documents its methods.
 */
public final class NodeRunner implements AutoCloseable, AdminSource {
  private final NodeConfig config;
  private final Map<String, String> settings;
  private final NodeAgent agent;
  private final NodeLoop loop;
  private final NodeServices services;
  private final NodeLogger logger;
  private final long startedMs;

  /** Fails when the node ends, so that no request waits forever. */
  private final CompletableFuture<Object> endedFailure;

  NodeRunner(
      final NodeConfig config,
      final NodeAgent agent,
      final NodeLoop loop,
      final NodeServices services,
      final NodeLogger logger,
      final long startedMs) {
    this.config = config;
    this.agent = agent;
    this.loop = loop;
    this.services = services;
    this.logger = logger;
    this.startedMs = startedMs;
    settings = config.asText();
    endedFailure =
        loop.ended.handle(
            (nothing, reason) -> {
              throw new IllegalStateException("the node has ended");
            });
  }

  /** Logs the warnings about the JVM. They would only be noise for the nodes of a test. */
  public NodeRunner checkJvm() {
    JvmCheck.warnings().forEach(logger::onWarning);
    return this;
  }

  public int doWork() {
    return loop.doWork();
  }

  /** Returns the settings with the identity that the node has taken. */
  public NodeConfig config() {
    return config;
  }

  /** Says that the node has ended because it was removed, or returns an empty string. */
  public String removal() {
    return loop.removal();
  }

  /** Returns the log, which is closed with the node. */
  public NodeLogger log() {
    return logger;
  }

  public CompletableFuture<Void> terminationFuture() {
    return loop.ended;
  }

  public long metric(final String name, final long otherwise) {
    return agent.counters().value(name, otherwise);
  }

  @Override
  public Map<String, String> settings() {
    return settings;
  }

  @Override
  public Map<String, Long> metrics() {
    final Map<String, Long> values = agent.counters().values();
    if (isStale() || hasFailed()) {
      values.replace(Metric.IS_LEADER.key(), 0L);
      values.replace(Metric.CAN_TAKE_OVER.key(), 0L);
      values.replace(Metric.LEADER_ID.key(), (long) AdminSource.ANY);
    }
    return values;
  }

  @Override
  public boolean isStale() {
    return HostState.isStale(agent.stalledNs());
  }

  @Override
  public Map<String, String> applicationMetricHelp() {
    return agent.applicationMetricHelp();
  }

  @Override
  public LatencyStats latency(final long afterEvent) {
    return agent.latency().stats(afterEvent);
  }

  @Override
  public List<SlowCommit> slowCommits(final long after) {
    return agent.latency().slowCommits(after);
  }

  @Override
  public void readLatencies(final BiConsumer<Stage, Histogram> reader) {
    agent.latency().histograms().read(reader);
  }

  @Override
  public List<LatencyInterval> recentLatency(final long afterMs) {
    return agent.latency().histograms().recent(afterMs);
  }

  @Override
  public List<String> warnings() {
    final List<String> links = agent.peers().warnings();
    final boolean hasHistory = agent.founding().historyId() != Founding.NO_HISTORY;
    return services
        .warnings()
        .list(loop.hostState(), hasHistory, links, agent.peers()::reportsDown);
  }

  @Override
  public String failure() {
    final Throwable failure = loop.failure();
    return failure == null ? "" : describe(failure);
  }

  @Override
  public String notReadyReason() {
    return agent.founding().historyId() == Founding.NO_HISTORY && !hasFailed()
        ? agent.founding().obstacle()
        : agent.group().health().readiness().notReadyReason(loop.hostState());
  }

  @Override
  public String notLiveReason() {
    return Liveness.notLiveReason(loop.hostState());
  }

  @Override
  public List<NodeEvent> events(final long after) {
    return logger.events(after);
  }

  @Override
  public long startedMs() {
    return startedMs;
  }

  @Override
  public CompletableFuture<StateHash> stateHash() {
    return unlessEnded(agent.group().stateHash());
  }

  @Override
  public CompletableFuture<StateHash> fullStateHash() {
    return unlessEnded(agent.group().fullStateHash());
  }

  @Override
  public CompletableFuture<Long> takeSnapshot() {
    return unlessEnded(agent.group().takeSnapshot());
  }

  @Override
  public CompletableFuture<Integer> transferLeadership(final int transferee) {
    return unlessEnded(agent.group().transferLeadership(transferee));
  }

  @Override
  public boolean isUnlisted(final Identity party) {
    // A removed node still reports its own status until it ends.
    return MemberService.isUnlisted(party, agent.group().membership().view(), config)
        && !party.name().equals(config.tls().own().name());
  }

  @Override
  public Membership knownMembership() {
    // A node that has failed or stalled while it led must not present itself as the leader.
    final int leaderId =
        !hasFailed() && !isStale() ? agent.group().health().role().leaderId() : AdminSource.ANY;
    return Memberships.of(agent.group().membership().view().latest(), leaderId);
  }

  @Override
  public CompletableFuture<Membership> membership() {
    return unlessEnded(agent.group().listMembers());
  }

  @Override
  public CompletableFuture<Membership> changeMembership(final ChangeRequest request) {
    return unlessEnded(agent.group().changeMembership(request));
  }

  @Override
  public void close() {
    loop.close();
  }

  private boolean hasFailed() {
    return loop.failure() != null;
  }

  @SuppressWarnings("unchecked") // It only ever fails.
  private <T> CompletableFuture<T> unlessEnded(final CompletableFuture<T> result) {
    return result.applyToEither((CompletableFuture<T>) endedFailure, Function.identity());
  }

  private static String describe(final Throwable failure) {
    return failure.getMessage() == null ? failure.toString() : failure.getMessage();
  }
}
