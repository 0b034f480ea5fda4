package io.synod.paxos;

/**
 * The leader's side of a leader lease, which lets it serve linearizable reads without a round trip
 * ("Paxos Made Live", 5.2; Ongaro's thesis, 6.4.1). The lease holds while so many acceptors refuse
 * to elect another leader that no phase-1 quorum remains.
 *
 * <p>The lease is measured from before the acknowledged heartbeat was sent. Each acceptor measures
 * its {@link LeaseGrant} from its acknowledgement, which is later.
 */
final class Lease {
  private final LeaseSettings settings;
  private long measured;
  private long measuredNs;
  private long fromNs;
  private boolean isGranted;

  Lease(final LeaseSettings settings) {
    this.settings = settings;
  }

  void reset() {
    measured = 0;
    isGranted = false;
  }

  /**
   * Records that a heartbeat was sent at or after {@code nowNs}. Only one heartbeat is timed at a
   * time.
   */
  void onSent(final long sequence, final long nowNs) {
    if (measured == 0 && settings.isOn()) {
      measured = sequence;
      measuredNs = nowNs;
    }
  }

  void doWork(final Progress progress) {
    if (measured != 0 && progress.isConfirmed(measured)) {
      fromNs = measuredNs;
      isGranted = true;
      measured = 0;
    }
  }

  boolean holds(final long nowNs) {
    return isGranted && nowNs - fromNs < settings.leaderNs();
  }
}
