package io.synod.server.internal.statemachine;

/** The reserve of a cluster that can always lose another node. */
public final class AmpleReserve implements QueryQuarantine.Reserve {
  @Override
  public void onAnnounced(final SlowQuery query, final int from) {}

  @Override
  public QueryQuarantine.Verdict verdict() {
    return QueryQuarantine.Verdict.RUN;
  }

  @Override
  public boolean isMissing(final int nodeId) {
    return false;
  }
}
