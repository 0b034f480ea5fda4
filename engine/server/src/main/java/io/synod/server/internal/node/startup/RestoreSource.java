package io.synod.server.internal.node.startup;

import io.synod.server.internal.node.export.ValueHandler;
import io.synod.server.internal.statemachine.SnapshotHash;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.agrona.collections.MutableBoolean;

/**
 * The state with which a new cluster starts: a snapshot, a log that its nodes replay, or both.
 *
 * @param snapshot null if the log begins with the first instance.
 * @param log passes on the values after the snapshot, which must not activate an application
 *     version.
 * @param end describes the state after the last of those values.
 * @param fullHash covers the snapshot and the values.
 */
public record RestoreSource(
    Path snapshot, Consumer<ValueHandler> log, SnapshotMetadata end, long fullHash) {
  /**
   * Hashes a snapshot that no log follows.
   *
   * @throws io.synod.server.internal.storage.snapshot.SnapshotException if it is corrupt.
   */
  public static RestoreSource of(final Path snapshot) {
    return of(snapshot, handler -> {}, SnapshotReader.head(snapshot));
  }

  /** Reads the snapshot and the log once to hash them. */
  public static RestoreSource of(
      final Path snapshot, final Consumer<ValueHandler> log, final SnapshotMetadata end) {
    final SnapshotHash values = new SnapshotHash(end.applicationVersion());
    final MutableBoolean hasValues = new MutableBoolean();
    log.accept(
        (instance, buffer, offset, length) -> {
          hasValues.set(true);
          values.writeInt(length);
          values.write(buffer, offset, length);
        });
    final long first = snapshot == null ? 0 : SnapshotReader.fullStateHash(snapshot);
    values.writeLong(first);
    return new RestoreSource(snapshot, log, end, hasValues.get() ? values.value() : first);
  }
}
