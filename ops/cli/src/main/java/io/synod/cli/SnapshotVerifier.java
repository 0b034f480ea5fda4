package io.synod.cli;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.server.internal.statemachine.SupportedVersions;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.statemachine.UnsupportedVersionException;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.server.internal.storage.snapshot.SnapshotReader;
import java.nio.file.Path;

/** Verifies and loads snapshot files, with a progress bar. */
public final class SnapshotVerifier {
  private SnapshotVerifier() {}

  /**
   * Verifies all checksums of a snapshot.
   *
   * @throws SnapshotException if it is corrupt.
   */
  public static SnapshotMetadata verify(final Path file) {
    try (TaskProgress progress = new TaskProgress("checking", file.toFile().length())) {
      return SnapshotReader.verify(file, progress::to);
    }
  }

  /** If the user has selected an application, checks that it can load a verified snapshot. */
  public static void checkLoads(
      final Path file, final SnapshotMetadata head, final ApplicationLoader applications) {
    if (!applications.isSelected()) {
      return;
    }
    final Application application = applications.forData(head.application(), file);
    load(file, head, application.name(), application.createStateMachine(), new SystemState());
  }

  /**
   * Loads a verified snapshot and checks the resulting state, as a node does.
   *
   * @throws UserException if the snapshot belongs to another application, has an unsupported
   *     version, or does not load correctly.
   */
  public static void load(
      final Path file,
      final SnapshotMetadata head,
      final String application,
      final StateMachine machine,
      final SystemState systemState) {
    if (!head.isUsableBy(application)) {
      throw new UserException(
          String.format(
              "%s belongs to application %s, not to %s: use a snapshot of %3$s",
              file, head.application(), application));
    }
    try (SnapshotReader reader = SnapshotReader.open(file, head.clusterId());
        TaskProgress progress = TaskProgress.onTerminal("loading", file.toFile().length())) {
      SupportedVersions.of(machine).check(head.applicationVersion(), "the snapshot");
      reader.loadInto(machine, systemState, () -> progress.to(reader.position()));
    } catch (final SnapshotException | UnsupportedVersionException e) {
      throw new UserException(application + " cannot load " + file + ": " + e.getMessage(), e);
    } catch (final RuntimeException e) {
      throw new UserException(application + " cannot load " + file + ": " + e, e);
    }
  }
}
