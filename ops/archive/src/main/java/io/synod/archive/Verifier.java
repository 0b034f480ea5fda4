package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Reads every object of an archive, and reports all problems instead of stopping at the first. */
public final class Verifier {
  private final Archive archive;
  private final Consumer<String> findings;
  private long problems;

  /** Creates a verifier that describes each problem and each acknowledged gap in one line. */
  public Verifier(final Archive archive, final Consumer<String> findings) {
    this.archive = archive;
    this.findings = findings;
  }

  /** Returns the number of problems so far. An acknowledged gap is none. */
  public long problems() {
    return problems;
  }

  /** Verifies snapshots. The progress is in bytes. */
  public void verify(final List<SnapshotEntry> snapshots, final LongConsumer progress) {
    long done = 0;
    for (final SnapshotEntry entry : snapshots) {
      final long before = done;
      try {
        archive.verify(entry, n -> progress.accept(before + n));
      } catch (final ArchiveException e) {
        if (e.kind() != Kind.MISSING || entry.instance() >= archive.startInstance()) {
          report(e);
        }
      }
      done += entry.bytes();
    }
  }

  /** Verifies a range of the log. The progress is in instances. */
  public void verify(final long after, final long last, final LongConsumer progress) {
    new LogScan(archive, after, last) {
      @Override
      void onChunk(final ChunkEntry entry) {
        load(entry);
        progress.accept(Math.min(last, entry.last()) - after);
      }

      @Override
      void onGap(final Gap gap) {
        final Catalog catalog = new Catalog(archive);
        // A prune may have run meanwhile.
        final Gap rest = new Gap(Math.max(gap.first(), catalog.start() + 1), gap.last());
        if (rest.first() > rest.last()) {
          return;
        }
        if (catalog.isAcknowledged(rest)) {
          findings.accept("acknowledged gap: " + rest);
        } else {
          problems++;
          findings.accept(archive.explain(rest));
        }
      }

      @Override
      void onFailure(final ArchiveException failure) {
        report(failure);
      }
    }.run();
  }

  private void report(final ArchiveException failure) {
    // These say nothing about the object.
    if (failure.kind() == Kind.UNAVAILABLE || failure.getCause() instanceof LinkageError) {
      throw failure;
    }
    problems++;
    findings.accept(failure.getMessage());
  }
}
