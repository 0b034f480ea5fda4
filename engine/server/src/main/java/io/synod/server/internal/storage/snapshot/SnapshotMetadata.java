package io.synod.server.internal.storage.snapshot;

import io.synod.api.StateMachine;
import io.synod.paxos.Configuration;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.Histories;
import io.synod.server.internal.statemachine.UserCode;

/**
 * The contents of a snapshot's header. For a given instance, they are the same on all nodes that
 * run the same code.
 *
 * @param change the last configuration change at or before the instance, or null if there is none.
 *     The first configuration is not recorded, because its addresses may differ between nodes.
 * @param instance the last instance that was applied, at least 1.
 * @param clusterTimeNs the cluster time at the instance, in nanoseconds since the epoch.
 * @param logBytes the length of the log through the instance, as {@link SnapshotSchedule} counts
 *     it.
 * @param stateHash the combined hash of the state machine and the system state.
 * @param hashVersion the newest application version of the code that computed the hash.
 * @param application the application's name, or empty if none was recorded.
 * @param applicationVersion the version that is active at the instance.
 * @param formatVersion the version of the engine's formats that is active at the instance.
 * @param histories the histories of the state's events. Release 0.1 has recorded none.
 * @param published the number of the last event of those histories.
 */
public record SnapshotMetadata(
    long clusterId,
    Configuration change,
    long instance,
    long clusterTimeNs,
    long logBytes,
    long stateHash,
    int hashVersion,
    String application,
    int applicationVersion,
    int formatVersion,
    Histories histories,
    long published) {

  /** Describes a state whose histories are not known. */
  public SnapshotMetadata(
      final long clusterId,
      final Configuration change,
      final long instance,
      final long clusterTimeNs,
      final long logBytes,
      final long stateHash,
      final int hashVersion,
      final String application,
      final int applicationVersion,
      final int formatVersion) {
    this(
        clusterId,
        change,
        instance,
        clusterTimeNs,
        logBytes,
        stateHash,
        hashVersion,
        application,
        applicationVersion,
        formatVersion,
        Histories.NONE,
        0);
  }

  /** Describes the state after an instance. The calling thread must own the state machine. */
  public static SnapshotMetadata of(
      final long clusterId,
      final String application,
      final long instance,
      final StateMachine machine,
      final CommandApplier applier) {
    final Configuration applied = applier.configuration();
    return new SnapshotMetadata(
        clusterId,
        applied.instance() == 0 ? null : applied,
        instance,
        applier.clusterTimeNs(),
        applier.logBytes(),
        CommandApplier.stateHash(UserCode.hashOf(machine), applier.systemHash()),
        applier.supportedVersions().max(),
        application,
        applier.applicationVersion(),
        applied.agreed().formatVersion(),
        applier.histories(),
        applier.systemState().published());
  }

  /** Whether the named application may load the snapshot. Any may, if it records no name. */
  public boolean isUsableBy(final String name) {
    return application.isEmpty() || application.equals(name);
  }

  /** Returns the applied configuration at the instance, given the cluster's first one. */
  public Configuration configuration(final Configuration origin) {
    return change != null
        ? change
        : origin.withAgreedSettings(
            origin
                .agreed()
                .withApplicationVersion(applicationVersion)
                .withFormatVersion(formatVersion));
  }

  /**
   * Returns this metadata for the first snapshot of a new cluster, which has its own members and
   * its own history.
   */
  public SnapshotMetadata inNewCluster(final long newClusterId, final String name) {
    return new SnapshotMetadata(
        newClusterId,
        null,
        instance,
        clusterTimeNs,
        logBytes,
        stateHash,
        hashVersion,
        name,
        applicationVersion,
        formatVersion,
        histories.next(0, published).withFoundingId(0),
        published);
  }
}
