package io.synod.paxos;

/**
 * The acceptor's side of a leader {@link Lease}. After acknowledging a heartbeat, the acceptor must
 * not promise another ballot or start an election for one lease duration. Grants are not persisted,
 * so after a restart it waits a full duration.
 */
final class LeaseGrant {
  private LeaseSettings settings;
  private boolean isAnswered;
  private boolean isGranted;
  private long fromNs;
  private boolean mayHavePreviousGrant;
  private long startedNs;

  LeaseGrant(final LeaseSettings settings) {
    this.settings = settings;
  }

  /** Adopts the settings of a new configuration. A lease never outlasts its configuration. */
  void enter(final LeaseSettings next) {
    settings = next;
    release();
  }

  void start(final long nowNs) {
    isGranted = settings.isOn();
    fromNs = nowNs;
    mayHavePreviousGrant = isGranted;
    startedNs = nowNs;
  }

  /**
   * Renews the grant. The duration is measured from the next clock reading, because the last one
   * may be long past.
   */
  void onHeartbeatAcknowledged() {
    isAnswered = settings.isOn();
  }

  /**
   * Ends the grant, because the leader has given up its lease. A grant from before the last restart
   * remains in force, because it may have gone to a different and newer leader.
   */
  void release() {
    isAnswered = false;
    isGranted = mayHavePreviousGrant;
  }

  /** Starts or expires the grant, given a new clock reading. */
  void doWork(final long nowNs) {
    if (nowNs - startedNs >= settings.durationNs()) {
      mayHavePreviousGrant = false;
    }
    if (isAnswered) {
      isAnswered = false;
      isGranted = true;
      fromNs = nowNs;
    } else if (isGranted && nowNs - fromNs >= settings.durationNs()) {
      isGranted = false;
    }
  }

  /** Returns true if this node must not help to elect another leader now. */
  boolean isGranted() {
    return isGranted || isAnswered;
  }
}
