package io.synod.server.internal.replica.membership;

import io.synod.paxos.Configuration;

/** Collects fresh reports for one decision about a successor. */
public final class HealthProbe {
  private final MemberSurvey survey;
  private final Configuration configuration;
  private final long intervalNs;
  private final long firstRound;
  private final long startNs;
  private Reports reports;

  /** Sends the first probes. {@link #poll} repeats them at the given interval. */
  public HealthProbe(
      final MemberSurvey survey,
      final Configuration configuration,
      final long intervalNs,
      final long nowNs) {
    this.survey = survey;
    this.configuration = configuration;
    this.intervalNs = intervalNs;
    firstRound = survey.nextRound();
    startNs = nowNs;
    survey.probe(nowNs, 0);
  }

  /**
   * Returns the health according to the answers so far. It ignores lag, which the leader knows
   * better, and which a transfer waits for.
   */
  public ClusterHealth poll(final long nowNs) {
    survey.probe(nowNs, intervalNs);
    reports = survey.reports(firstRound, startNs, nowNs);
    return reports.health(configuration, reports::problem);
  }

  /** Returns true if a node had answered at the last {@link #poll}. */
  public boolean hasAnswered(final int id) {
    return reports.of(id) != null;
  }

  /** Returns true if a node had answered at the last {@link #poll} that it cannot serve clients. */
  public boolean isHandicapped(final int id) {
    return hasAnswered(id) && reports.of(id).isHandicapped();
  }

  /** Returns true if, at the last {@link #poll}, further answers were not worth waiting for. */
  public boolean isComplete() {
    return reports.isComplete()
        || configuration.members().stream()
            .allMatch(member -> !member.isAcceptor() || hasAnswered(member.id()));
  }
}
