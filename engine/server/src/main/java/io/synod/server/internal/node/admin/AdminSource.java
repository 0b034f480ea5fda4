package io.synod.server.internal.node.admin;

import io.synod.net.tls.Identity;
import io.synod.server.common.Membership;
import io.synod.server.common.StateHash;
import io.synod.server.internal.latency.LatencyInterval;
import io.synod.server.internal.latency.LatencyStats;
import io.synod.server.internal.latency.SlowCommit;
import io.synod.server.internal.latency.Stage;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.runtime.NodeEvent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.HdrHistogram.Histogram;

/**
 * The node as the admin API sees it. The HTTP server's threads call these methods, so they must be
 * thread-safe.
 */
public interface AdminSource {
  /** Returns the value of every setting by name. */
  Map<String, String> settings();

  /** Returns the value of every metric by name. */
  Map<String, Long> metrics();

  /** Returns the help text of each metric that the state machine has registered, by name. */
  default Map<String, String> applicationMetricHelp() {
    return Map.of();
  }

  /**
   * Returns the latencies that the node has measured since it started, and its recent latency
   * events.
   *
   * @param afterEvent the number of the last event that the caller has seen, or 0 for none. Only
   *     later events are returned.
   */
  default LatencyStats latency(final long afterEvent) {
    return new LatencyStats(0, 0, 0, Map.of(), List.of());
  }

  /** Returns the slowest of the slow commits after the one with the given number. */
  default List<SlowCommit> slowCommits(final long after) {
    return List.of();
  }

  /**
   * Lends the cumulative histogram of nanoseconds of each stage that has occurred to a reader,
   * without copying it. The reader must neither change nor keep a histogram, and must not block.
   */
  default void readLatencies(final BiConsumer<Stage, Histogram> reader) {}

  /**
   * Returns the percentiles of each second of the last two minutes, the oldest first.
   *
   * @param afterMs the time of the last interval that the caller has seen, or 0 for none.
   */
  default List<LatencyInterval> recentLatency(final long afterMs) {
    return List.of();
  }

  /** Describes the current conditions that need an operator's attention. */
  List<String> warnings();

  /**
   * Returns why the node has failed and stopped voting, or an empty string if it has not failed.
   */
  String failure();

  /**
   * Returns true if the node's thread is blocked or has ended. The metrics and the known membership
   * are then out of date and name no leader, and the thread answers no request.
   */
  default boolean isStale() {
    return false;
  }

  /** Returns why the node should not get traffic, or an empty string if it is ready. */
  default String notReadyReason() {
    return failure();
  }

  /** Returns why the node's process should be restarted, or an empty string if it is live. */
  default String notLiveReason() {
    return "";
  }

  /**
   * Returns the node's recent events, oldest first.
   *
   * @param after the number of the last event that the caller has seen, or 0 for none.
   */
  default List<NodeEvent> events(final long after) {
    return List.of();
  }

  /** Returns when the node was launched, in milliseconds since the Unix epoch. */
  default long startedMs() {
    return 0;
  }

  /** Requests the running hash. */
  CompletableFuture<StateHash> stateHash();

  /** Requests the hash of the whole state, during which the node applies nothing. */
  CompletableFuture<StateHash> fullStateHash();

  /**
   * Requests a snapshot of the node's state.
   *
   * @return a future that completes with the snapshot's instance after it is on disk, or fails if
   *     the node cannot take one.
   */
  CompletableFuture<Long> takeSnapshot();

  /** The argument of {@link #transferLeadership} that lets the node choose the new leader. */
  int ANY = -1;

  /**
   * Requests a leadership transfer.
   *
   * @param transferee the id of the server that should lead, or {@link #ANY}.
   * @return a future that completes with the new leader's id. It fails if this node is not the
   *     leader or the transfer does not succeed.
   */
  CompletableFuture<Integer> transferLeadership(int transferee);

  /** Returns the latest configuration that the node knows, at once and without any status. */
  Membership knownMembership();

  /** Returns true if a verified certificate is a member's, but names no current member. */
  default boolean isUnlisted(final Identity party) {
    return false;
  }

  /** Requests the latest configuration with the status of each member that answers a probe. */
  CompletableFuture<Membership> membership();

  /**
   * Requests a configuration change.
   *
   * @return a future that completes after the change has settled, or fails with the reason.
   */
  CompletableFuture<Membership> changeMembership(ChangeRequest request);
}
