package io.synod.cli.journal;

import io.synod.archive.ValueVisitor;
import io.synod.cli.UserException;
import io.synod.paxos.Configuration;
import io.synod.server.internal.statemachine.EntryHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The snapshots and the chosen log of one cluster, from an archive or from a data directory. */
public interface ClusterHistory extends AutoCloseable {
  /** The cluster id of a data directory whose manifest is unreadable. */
  long UNKNOWN_CLUSTER = -1;

  /**
   * A snapshot that has not been verified yet.
   *
   * @param file provides the file, by a download if necessary. It throws {@link UserException} if
   *     that fails.
   */
  record Snapshot(long instance, long clusterTimeNs, Supplier<Path> file) {}

  long clusterId();

  /** Returns the application's name, or an empty string if none is recorded. */
  String application();

  /** Returns the cluster's first configuration, or null if it is lost. */
  Configuration origin();

  /** Returns an instance before which no replay can start, because the log has a gap there. */
  default long unbrokenAfter() {
    return 0;
  }

  /** Whether the log is unbroken from instance 1, as it is until history is dropped or pruned. */
  boolean hasFirstInstance();

  /** Returns the snapshots, newest first. */
  List<Snapshot> snapshots();

  /**
   * Reads the log after a start, until it ends or the visitor has had enough.
   *
   * @throws UserException if a value that the visitor needs is missing or corrupt.
   */
  void read(ReplayStart start, ValueVisitor visitor);

  /** After a read to the end, passes on the entries beyond it that may have been chosen. */
  default void forEachUnchosen(final EntryHandler handler) {}

  /**
   * Returns the certificates that are revoked at the end of the source. They may be omitted if
   * nothing has changed since an instance.
   *
   * @param losses receives the description of each unreadable part that may hide a revocation.
   */
  default List<Long> revokedAfter(final long instance, final Consumer<String> losses) {
    return List.of();
  }

  /** Returns the error for a target after the last instance of the log. */
  default String describeEnd(final long instance) {
    return "the log ends with instance " + instance;
  }

  @Override
  void close();
}
