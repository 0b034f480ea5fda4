package io.synod.server.internal.replica.group;

import io.synod.server.internal.clients.frontend.FrontendSettings;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.QueryApplier;

/** Registers the metrics of commands, queries, sessions, timers and events. */
final class ServiceMetrics {
  private ServiceMetrics() {}

  static void register(
      final Metrics metrics,
      final FrontendSettings settings,
      final CommandProposer proposer,
      final CommandApplier applier,
      final QueryApplier queries) {
    metrics.register(Metric.BATCHES_PROPOSED, proposer::batches);
    metrics.register(Metric.BATCHES_DELAYED, proposer::windowFull);
    metrics.register(Metric.COMMANDS_APPLIED, applier::commands);
    metrics.register(Metric.COMMANDS_DEDUPLICATED, applier::deduplicated);
    metrics.register(Metric.COMMANDS_SKIPPED, "sequence_gap", applier::gaps);
    metrics.register(Metric.COMMANDS_SKIPPED, "session_ended", applier::ofEndedSessions);
    metrics.register(Metric.COMMANDS_SKIPPED, "stale_connection", applier::fenced);
    metrics.register(Metric.QUERIES_ANSWERED, queries::answered);
    metrics.register(Metric.LEASE_QUERIES_ANSWERED, queries::answeredByLease);
    metrics.register(Metric.QUERIES_REJECTED, queries::rejected);
    metrics.register(Metric.SESSIONS, () -> applier.sessions().size());
    metrics.register(Metric.SESSION_LIMIT, settings::sessionLimit);
    metrics.register(Metric.SESSIONS_EXPIRED, applier::expired);
    metrics.register(Metric.REPLY_CACHE_BYTES, () -> applier.sessions().replyCache().bytes());
    metrics.register(Metric.REPLY_CACHE_LIMIT_BYTES, () -> applier.sessions().replyCache().limit());
    metrics.register(Metric.REPLY_CACHE_EVICTIONS, applier::evicted);
    metrics.register(Metric.TIMERS, () -> applier.systemState().timers().size());
    metrics.register(Metric.TIMER_LIMIT, applier.timerLimit()::value);
    metrics.register(Metric.TIMERS_REFUSED, applier.timerLimit()::refusals);
    metrics.register(Metric.CLUSTER_TIME_NANOSECONDS, applier::clusterTimeNs);
    metrics.register(Metric.EVENTS_PUBLISHED, () -> applier.systemState().published());
    metrics.register(Metric.EVENTS_REFUSED, applier::refusedEvents);
  }
}
