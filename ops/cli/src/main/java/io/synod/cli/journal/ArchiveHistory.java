package io.synod.cli.journal;

import io.synod.archive.Archive;
import io.synod.archive.ArchiveException;
import io.synod.archive.ChangeSearch;
import io.synod.archive.SnapshotEntry;
import io.synod.archive.ValueVisitor;
import io.synod.cli.FileProblem;
import io.synod.cli.TaskProgress;
import io.synod.cli.UserException;
import io.synod.paxos.Configuration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.IoUtil;

/** The history in an archive or a backup, as far as it reached when it was opened. */
public final class ArchiveHistory implements ClusterHistory {
  private final Archive archive;
  private final Path scratch;
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final long end;
  private Path download;

  /** Takes over an archive. Snapshots are downloaded into {@code scratch}. */
  public ArchiveHistory(final Archive archive, final Path scratch) {
    this.archive = archive;
    this.scratch = scratch;
    for (final SnapshotEntry entry : archive.snapshots()) {
      snapshots.add(new Snapshot(entry.instance(), entry.clusterTimeNs(), () -> download(entry)));
    }
    Collections.reverse(snapshots);
    end = archive.lastInstance();
  }

  @Override
  public long clusterId() {
    return archive.clusterId();
  }

  @Override
  public String application() {
    return archive.application();
  }

  @Override
  public Configuration origin() {
    return archive.origin();
  }

  @Override
  public boolean hasFirstInstance() {
    return archive.startInstance() == 0;
  }

  @Override
  public List<Snapshot> snapshots() {
    return snapshots;
  }

  @Override
  public void read(final ReplayStart start, final ValueVisitor visitor) {
    try (TaskProgress progress = TaskProgress.ofSteps("replay", end - start.instance())) {
      archive.read(
          start.instance(),
          end,
          (instance, buffer, offset, length) -> {
            progress.to(instance - start.instance());
            return visitor.onValue(instance, buffer, offset, length);
          });
    } catch (final ArchiveException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  @Override
  public List<Long> revokedAfter(final long instance, final Consumer<String> losses) {
    final Path file = scratch.resolve(".snapshot-" + UUID.randomUUID());
    try {
      final Configuration last = ChangeSearch.last(archive, instance, end, file, losses);
      final List<Long> revoked = new ArrayList<>(archive.revoked());
      if (last != null) {
        revoked.addAll(last.agreed().revoked());
      }
      return revoked;
    } finally {
      IoUtil.delete(file.toFile(), true);
    }
  }

  /** Each download replaces the previous one, which was unusable. */
  private Path download(final SnapshotEntry entry) {
    try (TaskProgress progress = new TaskProgress("download", entry.bytes())) {
      if (download == null) {
        download = Files.createTempFile(scratch, ".snapshot", "");
      }
      archive.download(entry, download, progress::to);
      return download;
    } catch (final ArchiveException e) {
      throw new UserException(e.getMessage(), e);
    } catch (final IOException e) {
      throw new UserException(scratch + " cannot be written: " + FileProblem.describe(e), e);
    }
  }

  @Override
  public void close() {
    if (download != null) {
      IoUtil.delete(download.toFile(), true);
    }
    archive.close();
  }
}
