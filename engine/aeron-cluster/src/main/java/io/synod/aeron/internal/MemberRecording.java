package io.synod.aeron.internal;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusterClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;

/**
 * The log and the snapshots in the directories of one member of Aeron Cluster, which are only read.
 * The methods throw {@link IOException} if a file is missing or damaged, and {@link
 * IllegalArgumentException} if the files do not belong together or cannot supply what is wanted.
 */
public final class MemberRecording {
  /**
   * A part of the log that has been checked.
   *
   * @param end the position after its last event.
   * @param events how many of its events call the service.
   * @param uncertainEvents how many of those follow the {@link #committedPosition}.
   * @param nextSessionId a positive number above the id of every session so far.
   * @param appVersion the application version of its last term.
   * @param endsAtHole whether the files have data after the end that cannot be reached.
   */
  public record Extent(
      long end,
      long events,
      long uncertainEvents,
      long nextSessionId,
      int appVersion,
      boolean endsAtHole) {}

  private static final int ENTRY_ALIGNMENT = 64;
  private static final long MAX_CLOCK_OFFSET_MS = 60_000;

  private final Path archive;
  private final List<RecordingLog.Entry> entries;
  private final ArchiveRecording log;
  private final RecordedEvent event = new RecordedEvent();

  /**
   * Opens the files.
   *
   * @param cluster the consensus module's directory, which has the file {@code recording.log}.
   * @param archive the directory of the member's archive.
   */
  public MemberRecording(final Path cluster, final Path archive) throws IOException {
    this.archive = archive;
    entries = readEntries(cluster);
    require(
        entries(RecordingLog.ENTRY_TYPE_SNAPSHOT)
                .noneMatch(
                    each -> each.serviceId > 0 && each.logPosition == newestSnapshotPosition())
            && !MemberActivity.hasSecondService(cluster),
        "the member has several services, but Synod runs one: combine them in one service on Aeron Cluster first");
    final List<RecordingLog.Entry> terms = entries(RecordingLog.ENTRY_TYPE_TERM).toList();
    require(
        !terms.isEmpty(),
        "recording.log has no term, so it is truncated or the member has never had a leader: use another member");
    log = ArchiveRecording.find(archive, terms.get(terms.size() - 1).recordingId);
  }

  /** Returns false if the member was killed, or was running when its files were copied. */
  public boolean isClosed() {
    return log.stop() >= 0;
  }

  /** Whether no part of the log has been purged. */
  public boolean hasBeginning() {
    return log.start() == 0;
  }

  /**
   * Returns the state before the first event, which is a snapshot if the log was seeded from one.
   */
  public MemberSnapshot beginning() throws IOException {
    require(
        hasBeginning(),
        "the log before position "
            + log.start()
            + " has been purged: start from a snapshot, or use another member");
    if (entries.stream()
        .anyMatch(each -> each.type == RecordingLog.ENTRY_TYPE_SNAPSHOT && each.logPosition == 0)) {
      return snapshotAt(0);
    }
    log.read(0, 1, (buffer, length, reserved, position) -> event.wrap(buffer, 0, length));
    require(
        event.type() == RecordedEvent.Type.NEW_TERM,
        "the log does not begin with a term, so it is truncated or foreign: use another member");
    final TimeUnit unit = ClusterClock.map(event.term.timeUnit());
    require(
        newestSnapshotPosition() > 0 || hasJoinedDuringLog(unit, event.time()),
        "recording.log is from another time than the log, so one of them is foreign: name the directories of one member");
    return new MemberSnapshot(unit);
  }

  /**
   * Returns the newest snapshot in which the service has saved something, or else the beginning.
   *
   * @param limit the highest position that the snapshot may have.
   * @param isStateless whether a snapshot in which the service has saved nothing will do.
   */
  public MemberSnapshot newestStart(final long limit, final boolean isStateless)
      throws IOException {
    final List<RecordingLog.Entry> candidates =
        snapshots(ConsensusModule.Configuration.SERVICE_ID)
            .filter(each -> each.logPosition >= log.start() && each.logPosition <= limit)
            .sorted(Comparator.comparingLong(each -> -each.logPosition))
            .toList();
    for (final RecordingLog.Entry module : candidates) {
      final MemberSnapshot snapshot = snapshotAt(module.logPosition);
      if (snapshot.hasContent() || isStateless) {
        return snapshot;
      }
    }
    require(
        hasBeginning(),
        "the service has saved nothing in any usable snapshot, and the log before position "
            + log.start()
            + " has been purged, so these files lack its state. Do not stop the cluster. Use a member that has"
            + " the whole log, or add --stateless if the service has no state");
    return beginning();
  }

  /** Returns the position of the snapshot from which Aeron Cluster would restart, or 0. */
  public long newestSnapshotPosition() {
    return snapshots(ConsensusModule.Configuration.SERVICE_ID)
        .mapToLong(each -> each.logPosition)
        .max()
        .orElse(0);
  }

  /**
   * Returns the position through which the files show that the log is committed. A member records
   * that only at a snapshot, at an election, and if the cluster is stopped with {@code
   * ClusterTool}.
   */
  public long committedPosition() {
    return entries(RecordingLog.ENTRY_TYPE_TERM)
        .mapToLong(each -> each.logPosition)
        .reduce(newestSnapshotPosition(), Math::max);
  }

  /**
   * Checks the log after a start, as far as a limit or the end.
   *
   * @param progress receives the number of bytes that have been read.
   */
  public Extent check(final MemberSnapshot start, final long limit, final LongConsumer progress)
      throws IOException {
    final Scan scan = new Scan(start, limit, progress);
    final long read = log.read(start.logPosition(), limit, scan);
    final long reached = log.stop() < 0 ? read : Math.min(read, log.stop());
    require(
        reached >= Math.min(limit, committedPosition()),
        "the log ends at position "
            + reached
            + ", but recording.log says that it is committed through "
            + committedPosition()
            + ": the archive is truncated, or belongs to another member");
    final boolean endsAtHole = !isClosed() && read < limit && log.hasDataAfter(read);
    return new Extent(
        scan.end,
        scan.events,
        scan.uncertainEvents,
        scan.nextSessionId,
        scan.appVersion,
        endsAtHole);
  }

  ArchiveRecording log() {
    return log;
  }

  /**
   * Without a snapshot, only times tie the two directories together. A custom cluster clock may be
   * ahead of the archive's clock.
   */
  private boolean hasJoinedDuringLog(final TimeUnit unit, final long firstTime) {
    final long firstMs = unit.toMillis(firstTime);
    final long lastMs = log.stopTimeMs() < firstMs ? Long.MAX_VALUE : log.stopTimeMs();
    final LongSummaryStatistics joinedMs =
        entries(RecordingLog.ENTRY_TYPE_TERM)
            .mapToLong(each -> unit.toMillis(each.timestamp))
            .summaryStatistics();
    return joinedMs.getMax() + MAX_CLOCK_OFFSET_MS >= Math.min(firstMs, log.startTimeMs())
        && joinedMs.getMin() - MAX_CLOCK_OFFSET_MS <= lastMs;
  }

  private MemberSnapshot snapshotAt(final long position) throws IOException {
    return new MemberSnapshot(
        archive,
        snapshotEntry(ConsensusModule.Configuration.SERVICE_ID, position),
        snapshotEntry(0, position));
  }

  private RecordingLog.Entry snapshotEntry(final int serviceId, final long position) {
    return snapshots(serviceId)
        .filter(each -> each.logPosition == position)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "recording.log lacks a part of the snapshot at position "
                        + position
                        + ": use another member"));
  }

  private Stream<RecordingLog.Entry> snapshots(final int serviceId) {
    return entries(RecordingLog.ENTRY_TYPE_SNAPSHOT).filter(each -> each.serviceId == serviceId);
  }

  private Stream<RecordingLog.Entry> entries(final int type) {
    return entries.stream().filter(each -> each.isValid && each.type == type);
  }

  /** {@link RecordingLog} opens its file for writing, so it gets a copy. */
  private static List<RecordingLog.Entry> readEntries(final Path cluster) throws IOException {
    final Path file = cluster.resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
    final Path copy = Files.createTempDirectory("synod-import-");
    try {
      require(Files.size(file) % ENTRY_ALIGNMENT == 0, "it ends within an entry");
      Files.write(copy.resolve(file.getFileName()), Files.readAllBytes(file));
      try (RecordingLog log = new RecordingLog(copy.toFile(), false)) {
        return List.copyOf(log.entries());
      }
    } catch (final RuntimeException e) {
      throw new IOException(
          file + " is truncated or damaged: copy it again (" + e.getMessage() + ")", e);
    } finally {
      IoUtil.delete(copy.toFile(), true);
    }
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }

  /**
   * Counts the events, and checks that each snapshot of the recording log has its action in the
   * log.
   */
  private final class Scan implements ArchiveRecording.Handler {
    private final NavigableMap<Long, Long> snapshotTimes = new TreeMap<>();
    private final long committed = committedPosition();
    private final long first;
    private final long limit;
    private final LongConsumer progress;
    private long end;
    private long events;
    private long uncertainEvents;
    private long nextSessionId;
    private int appVersion;

    Scan(final MemberSnapshot start, final long limit, final LongConsumer progress) {
      this.limit = limit;
      this.progress = progress;
      first = start.logPosition();
      end = first;
      nextSessionId = start.nextSessionId();
      appVersion = start.state.appVersion;
      snapshots(0)
          .filter(each -> each.logPosition > first)
          .forEach(each -> snapshotTimes.put(each.logPosition, each.timestamp));
    }

    @Override
    public void onMessage(
        final DirectBuffer buffer, final int length, final long reserved, final long position) {
      if (position > limit) {
        return;
      }
      event.wrap(buffer, 0, length);
      if (!snapshotTimes.isEmpty() && snapshotTimes.firstKey() <= position) {
        require(
            snapshotTimes.pollFirstEntry().equals(Map.entry(position, event.time())),
            "the log does not match the snapshots in recording.log: name the directories of one member");
      }
      if (event.callsService()) {
        events++;
        if (position > committed) {
          uncertainEvents++;
        }
      }
      if (event.type() == RecordedEvent.Type.SESSION_OPEN) {
        nextSessionId = Math.max(nextSessionId, event.id() + 1);
      } else if (event.type() == RecordedEvent.Type.NEW_TERM) {
        appVersion = event.term.appVersion();
      }
      end = position;
      progress.accept(position - first);
    }
  }
}
