package io.synod.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The limits and versions of a state machine. Derive one from {@link #DEFAULT}:
 *
 * <pre>{@code
 * Declaration.DEFAULT.withVersions(1, 2).withMaxHeapBytes(4L << 30)
 * }</pre>
 *
 * @param minVersion see {@link #withVersions}.
 * @param maxVersion see {@link #withVersions}.
 * @param maxHeapBytes see {@link #withMaxHeapBytes}.
 * @param maxTimers see {@link #withMaxTimers}.
 * @param snapshotPolicy see {@link #withSnapshotPolicy}.
 * @param hasEqualOutput see {@link #withEqualOutput}.
 * @param fatalTypes see {@link #stoppingOn}.
 */
public record Declaration(
    int minVersion,
    int maxVersion,
    long maxHeapBytes,
    int maxTimers,
    SnapshotPolicy snapshotPolicy,
    boolean hasEqualOutput,
    List<Class<? extends Throwable>> fatalTypes) {
  /**
   * Declares version 1, no heap, a million timers, automatic snapshots, equal output and no fatal
   * types.
   */
  public static final Declaration DEFAULT =
      new Declaration(
          1, 1, 0, EventContext.MAX_TIMERS - 1, SnapshotPolicy.AUTOMATIC, true, List.of());

  /**
   * Validates a declaration.
   *
   * @throws IllegalArgumentException if a number is out of its range.
   */
  public Declaration {
    require(
        minVersion >= 1 && minVersion <= maxVersion,
        "1 <= minVersion <= maxVersion: minVersion=" + minVersion + " maxVersion=" + maxVersion);
    require(maxHeapBytes >= 0, "0 <= maxHeapBytes: maxHeapBytes=" + maxHeapBytes);
    require(
        maxTimers >= 0 && maxTimers <= EventContext.MAX_TIMERS,
        "0 <= maxTimers <= " + EventContext.MAX_TIMERS + ": maxTimers=" + maxTimers);
    Objects.requireNonNull(snapshotPolicy, "snapshotPolicy");
    fatalTypes = List.copyOf(fatalTypes);
  }

  /**
   * Declares the application versions that the code supports. While a version is active, the code
   * must behave exactly as that version did, and must read and write its snapshot format. A node
   * stops rather than apply a command or load a snapshot of any other version.
   *
   * @param min the oldest version, which is at least 1.
   * @param max the newest version. Raise it in every release that changes the outcome of a command,
   *     the snapshot format or {@link StateMachine#stateHash()}. The new behaviour must wait until
   *     {@link EventContext#applicationVersion()} reports the new version, which an operator
   *     activates after all nodes run the new code.
   */
  public Declaration withVersions(final int min, final int max) {
    return new Declaration(
        min, max, maxHeapBytes, maxTimers, snapshotPolicy, hasEqualOutput, fatalTypes);
  }

  /**
   * Declares the maximum heap that the state machine can occupy, including while it grows or loads
   * a snapshot. A node refuses to start if this does not fit beside its own needs. The node does
   * not enforce the value: a state machine must reject commands that would exceed its own limits.
   *
   * @param bytes 0 leaves the state machine out of the check.
   */
  public Declaration withMaxHeapBytes(final long bytes) {
    return new Declaration(
        minVersion, maxVersion, bytes, maxTimers, snapshotPolicy, hasEqualOutput, fatalTypes);
  }

  /**
   * Declares how many timers may be set at once. Beyond that, {@link EventContext#schedule} returns
   * false, and the node warns. A node refuses to start if its heap cannot hold a declared number.
   * The default of 1,048,575 reserves room for 65,536, and takes about 80 bytes for each further
   * timer that is set.
   *
   * <p>Each leader writes its number to the log, so a rolling restart changes the limit safely.
   * That needs format version 2. In a cluster of format version 1, the number must never change,
   * and the default is 65,536.
   *
   * @param count from 0 to {@link EventContext#MAX_TIMERS}.
   */
  public Declaration withMaxTimers(final int count) {
    return new Declaration(
        minVersion, maxVersion, maxHeapBytes, count, snapshotPolicy, hasEqualOutput, fatalTypes);
  }

  /** Declares when a node may save and load snapshots. */
  public Declaration withSnapshotPolicy(final SnapshotPolicy policy) {
    return new Declaration(
        minVersion, maxVersion, maxHeapBytes, maxTimers, policy, hasEqualOutput, fatalTypes);
  }

  /**
   * Declares whether all nodes give the same replies and pushes, and fail in the same calls. If
   * not, the nodes do not compare them, and only {@link StateMachine#stateHash()} can reveal a
   * divergence. A reply that is resent after a failover is then the new leader's, and the number of
   * missed pushes is an estimate. Timers, events and closed sessions must still be the same on
   * every node. The value must not change during the life of a cluster.
   */
  public Declaration withEqualOutput(final boolean isEqual) {
    return new Declaration(
        minVersion, maxVersion, maxHeapBytes, maxTimers, snapshotPolicy, isEqual, fatalTypes);
  }

  /**
   * Adds a class that, with its subclasses, stops the node with a {@link StateMachineException}
   * instead of failing the call. Choose that if a partly applied command is worse than an outage:
   * every node stops at the same call, also after a restart, until the code is corrected. A query
   * never stops a node.
   *
   * <p>A fault of the node's own JVM, such as an exhausted heap or a missing class, stops the node
   * in any case.
   */
  public Declaration stoppingOn(final Class<? extends Throwable> type) {
    final List<Class<? extends Throwable>> types = new ArrayList<>(fatalTypes);
    types.add(type);
    return new Declaration(
        minVersion, maxVersion, maxHeapBytes, maxTimers, snapshotPolicy, hasEqualOutput, types);
  }

  private static void require(final boolean holds, final String rule) {
    if (!holds) {
      throw new IllegalArgumentException("the state machine must declare " + rule);
    }
  }
}
