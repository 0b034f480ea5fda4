package io.synod.server.internal.replica.health;

import io.synod.server.common.SafetyStopException;
import io.synod.server.common.StateDivergedException;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.SafetyStop;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a supervisor should restart a node's process. A restart costs a recovery, and
 * cannot bring back a quorum, free a disk or speed up a snapshot, so none of these counts.
 */
public final class Liveness {

  private Liveness() {}

  /**
   * Returns true if a failure needs an operator. A restart would run the node on a failed disk or
   * with a wrong state, so its process stays up and reports the failure.
   */
  public static boolean needsOperator(final Throwable failure) {
    return failure instanceof JournalException
        || failure instanceof StateDivergedException
        || Arrays.stream(failure.getSuppressed()).anyMatch(SafetyStopException.class::isInstance);
  }

  /** Returns why a restart could help, or an empty string. */
  public static String notLiveReason(final HostState host) {
    final Throwable failure = host.failure();
    if (failure != null) {
      return needsOperator(failure) || SafetyStop.isSafetyStop(failure)
          ? ""
          : describeFailure(failure);
    }
    return host.phase() == HostState.Phase.RUNNING && host.stalledNs() >= ReplicaTimeouts.STUCK_NS
        ? describeStall(host)
        : "";
  }

  /** The probes need no token, so this omits the message, which may quote application data. */
  static String describeFailure(final Throwable failure) {
    return "has failed and no longer votes (" + failure.getClass().getSimpleName() + ")";
  }

  static String describeStall(final HostState host) {
    return "has not run its duty cycle for "
        + TimeUnit.NANOSECONDS.toSeconds(host.stalledNs())
        + " s because of "
        + host.stallCause()
        + ": take a thread dump to see where it is blocked";
  }
}
