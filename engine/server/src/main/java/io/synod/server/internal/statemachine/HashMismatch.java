package io.synod.server.internal.statemachine;

import io.synod.paxos.StateOrigin;
import java.time.Instant;
import java.util.Locale;

/**
 * A difference between a replay and a hash that the log records. It has arisen or become visible in
 * a range of instances.
 *
 * @param first the instance after the last checkpoint that has matched, or after the snapshot.
 * @param last the checkpoint whose hash differs.
 * @param clusterTimeNs the time of that checkpoint, in nanoseconds since the epoch.
 * @param isInOutput false if only the state machine's own hash differs.
 * @param recordedBy the origin of the leader that has recorded the hash.
 */
public record HashMismatch(
    long first,
    long last,
    long clusterTimeNs,
    boolean isInOutput,
    long hash,
    long recordedHash,
    StateOrigin recordedBy) {
  /** Describes the difference and its likely causes, given the origin of the replayed state. */
  public String describe(final StateOrigin own) {
    return String.format(
        Locale.ROOT,
        "instances %d to %d (until %s) give %s than the log records: the %s hash is %016x with %s,"
            + " but the cluster agreed on %016x with %s. The likely causes are %s",
        first,
        last,
        Instant.ofEpochSecond(0, clusterTimeNs),
        isInOutput ? "other answers" : "another stateHash()",
        isInOutput ? "system" : "machine",
        hash,
        own,
        recordedHash,
        recordedBy,
        own.suspects(recordedBy));
  }
}
