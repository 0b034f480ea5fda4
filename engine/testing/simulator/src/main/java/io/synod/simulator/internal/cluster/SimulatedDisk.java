package io.synod.simulator.internal.cluster;

import io.synod.paxos.Configuration;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.journal.LogStore;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.random.RandomGenerator;

/**
 * A node's disk in a simulation: the log store that the node uses, and the controls for injecting
 * storage faults.
 */
public interface SimulatedDisk extends LogStore, AutoCloseable {
  /** Checks the content of snapshot files. */
  @FunctionalInterface
  interface SnapshotObserver {
    /**
     * Called for an intact file.
     *
     * @param state the state machine's bytes and the system state, as the file holds them.
     */
    void onFile(long instance, byte[] state, byte[] file);
  }

  @FunctionalInterface
  public interface Factory {
    /** Creates an empty disk for the node with this id. */
    SimulatedDisk create(int node);
  }

  /**
   * Called once, before the first start.
   *
   * @param joined the configuration that a joining node has received, or null if the bootstrap
   *     creates this disk.
   * @param serial distinguishes this disk from all others of the run.
   */
  void enroll(Configuration origin, Configuration joined, int serial);

  /** Sets the observer that is told when each record becomes durable. */
  void observer(SimulatedStore.Observer observer);

  /**
   * Sets the hook that runs before and after every write. It throws a {@link CrashSignal} to crash
   * the process there.
   */
  void boundary(Runnable boundary);

  /** Sets the range, in nanoseconds, from which the duration of each fsync is drawn uniformly. */
  void syncDelayNs(long minNs, long maxNs);

  /** Sets whether the next fsync fails, which stops the process. */
  void failSync(boolean fails);

  /** Sets whether the disk is full and refuses votes. */
  void refuses(boolean refuses);

  /** Sets the probability that an operation of a worker on a file fails or corrupts data. */
  default void workerErrorRate(final double rate, final SeededRandom random) {}

  /** Sets whether the worker that saves and loads the state machine makes no progress. */
  default void stallsState(final boolean stalls) {}

  /** Sets whether the process is especially likely to crash while it truncates the log. */
  default void diesAtCuts(final boolean dies) {}

  /** Sets whether the process crashes when it installs a snapshot, and that snapshot is lost. */
  default void losesInstalled(final boolean loses) {}

  /** Corrupts the newest record of an instance, which must have one. */
  void corrupt(long instance);

  /**
   * Simulates a process crash, which loses some of the records that were not durable.
   *
   * @param outOfOrder true if records before one that survives may also be lost.
   */
  void crash(RandomGenerator random, boolean outOfOrder);

  /**
   * Simulates a host crash, which may lose any record that was not synced, including acknowledged
   * votes.
   *
   * @param outOfOrder true if records before one that survives may also be lost.
   */
  void crashHost(RandomGenerator random, boolean outOfOrder);

  /** Called if the disk is permanently lost. The node is down and never restarts. */
  default void lost() {}

  /** Called whenever the node starts. */
  void opened();

  /** The instance of the newest durable snapshot, or 0 if there is none. */
  long snapshotThrough();

  /**
   * Opens the snapshots for a starting process and finds the newest one.
   *
   * @param kept the number of snapshots to retain.
   * @param observer is shown the intact files, if the disk parses them.
   */
  SnapshotDirectory openSnapshots(long clusterId, int kept, SnapshotObserver observer);

  /** Creates a worker that runs in {@link #advance} until the process ends. */
  Worker createWorker(String name, SeededRandom delays);

  /**
   * Registers a resource of the process. A disk that uses real files or threads closes it when the
   * process ends.
   */
  default void closeWithProcess(final AutoCloseable resource) {}

  /** Called before the node reads a snapshot for a peer. The disk may corrupt one now. */
  default void onSnapshotRequested() {}

  /** Whether an injected fault explains an error that the node has logged. */
  default boolean explains(final Throwable error) {
    return false;
  }

  /**
   * Returns a {@link CrashSignal} if an injected fault explains the failure of the process, or else
   * the failure.
   */
  default RuntimeException translate(final RuntimeException failure) {
    return failure;
  }

  /**
   * Lets the disk and the workers catch up with the simulated time.
   *
   * @param random draws how long an fsync takes.
   * @return the amount of work whose result the node can now see.
   */
  int advance(long nowNs, RandomGenerator random);

  /**
   * Returns the ballot of an instance's newest record if that is durable, or else {@link
   * #NOT_HELD}.
   */
  long durableBallot(long instance);

  /** Returns a copy of the value in an instance's newest record, or null if there is none. */
  byte[] value(long instance);

  /** Returns true if the newest record of an instance is intact and has the given value. */
  boolean holds(long instance, byte[] value);

  /** Releases the disk's resources at the end of the run. */
  @Override
  default void close() {}
}
