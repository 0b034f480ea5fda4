package io.synod.client.internal.core;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The validated settings of a {@link ClientCore}. {@code ClientContext} documents each of them.
 *
 * @param resumeToken null to open a new session.
 */
public record ClientConfig(
    long clusterId,
    List<String> endpoints,
    int maxCommandLength,
    int maxInFlightCommands,
    int maxInFlightBytes,
    long keepAliveIntervalNs,
    long idleKeepAliveIntervalNs,
    long leaderTimeoutNs,
    long queryTimeoutNs,
    String name,
    SessionToken resumeToken,
    long resumeFrom,
    boolean readOnly,
    boolean relay) {
  /**
   * A series of calls into the application is interrupted after this time, and continues in the
   * next poll. Keep-alives, deadlines and failovers therefore never wait for a backlog.
   */
  public static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(50);

  private static final long MAX_PACE_NS = TimeUnit.MILLISECONDS.toNanos(400);

  /** Returns the settings of a client that opens a new session at these endpoints. */
  public ClientConfig forNewSession(final List<String> currentEndpoints) {
    return new ClientConfig(
        clusterId,
        currentEndpoints,
        maxCommandLength,
        maxInFlightCommands,
        maxInFlightBytes,
        keepAliveIntervalNs,
        idleKeepAliveIntervalNs,
        leaderTimeoutNs,
        queryTimeoutNs,
        name,
        null,
        0,
        readOnly,
        relay);
  }

  /**
   * Returns the unit of the delays between connection attempts. A long timeout does not slow them.
   */
  long paceNs() {
    return Math.min(leaderTimeoutNs, MAX_PACE_NS);
  }
}
