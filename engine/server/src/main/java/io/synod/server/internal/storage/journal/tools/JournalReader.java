package io.synod.server.internal.storage.journal.tools;

import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.SegmentHeaderDecoder;
import io.synod.paxos.ValueView;
import io.synod.server.internal.runtime.NativeLibraries;
import io.synod.server.internal.storage.datadir.DataDirectory;
import io.synod.server.internal.storage.datadir.Directories;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.server.internal.storage.datadir.SyncWatermark;
import io.synod.server.internal.storage.datadir.TruncationMark;
import io.synod.server.internal.storage.journal.BlockIndex;
import io.synod.server.internal.storage.journal.HistoryFiles;
import io.synod.server.internal.storage.journal.JournalDirectory;
import io.synod.server.internal.storage.journal.RecordKind;
import io.synod.server.internal.storage.journal.RecordView;
import io.synod.server.internal.storage.journal.RedoFile;
import io.synod.server.internal.storage.journal.RequiredJvmFlags;
import io.synod.server.internal.storage.journal.Segment;
import io.synod.server.internal.storage.journal.SegmentCycle;
import io.synod.server.internal.storage.journal.SegmentMaps;
import io.synod.server.internal.storage.journal.SegmentMemory;
import io.synod.server.internal.storage.journal.SegmentOwner;
import io.synod.server.internal.storage.journal.SegmentScanner;
import io.synod.server.internal.storage.journal.tools.JournalCorruption.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.MutableLong;

/**
 * Reads a data directory for the offline tools, such as {@code synod journal verify}. It takes no
 * lock and writes nothing, so the node may be running. Unlike a node, it reports corruption and
 * continues. Records that a running node appends during the read may or may not be seen.
 */
public final class JournalReader implements AutoCloseable {
  private static final long UNKNOWN = -1;
  private static final int PROGRESS_MASK = (1 << 14) - 1;
  private static final String UNREADABLE = "the disk cannot read these bytes";

  private final List<Segment> segments = new ArrayList<>();
  private final List<Long> ends = new ArrayList<>();
  private final List<JournalCorruption> found = new ArrayList<>();
  private final SegmentMaps maps = new SegmentMaps();
  private final SegmentMaps valueMaps = new SegmentMaps();
  private final SegmentScanner scanner = new SegmentScanner();
  private final RecordView value = new RecordView();
  private final JournalRecord visited = new JournalRecord();
  private final Path directory;
  private final NodeManifest manifest;
  private final TruncationMark truncated;
  private final SyncWatermark synced;
  private final long totalBytes;
  private final boolean includesHistory;
  private final HistoryFiles history;
  private JournalVisitor visitor;
  private long readBytes;
  private Long salt;
  private long clusterId;
  private int nodeId = (int) UNKNOWN;
  private long nextRecord;
  private boolean isForeign;

  /**
   * Lists the segments of the journal, which are those that a start reads.
   *
   * @throws JournalException if the path is not a data directory or cannot be read.
   */
  public JournalReader(final Path directory) {
    this(directory, false);
  }

  /** Like the constructor, but the records of the history precede those of the journal. */
  public static JournalReader withHistory(final Path directory) {
    return new JournalReader(directory, true);
  }

  private JournalReader(final Path directory, final boolean includesHistory) {
    this.includesHistory = includesHistory;
    RequiredJvmFlags.check();
    NativeLibraries.load();
    this.directory = directory;
    try {
      if (Files.isDirectory(directory) && !Files.isExecutable(directory)) {
        throw new JournalException("the directory cannot be read: permission denied: " + directory);
      }
      if (!Directories.isDirectory(directory.resolve(DataDirectory.SEGMENTS))
          && !Directories.exists(directory.resolve(NodeManifest.FILE_NAME))) {
        throw new JournalException(
            "not a data directory: it has neither a manifest nor segments: directory=" + directory);
      }
      manifest = readManifest();
      truncated = TruncationMark.read(directory);
      synced = readSyncWatermark();
      long total = 0;
      DataDirectory.segmentFiles(directory).forEach(this::addSegment);
      findRefusal();
      // Segments move only into the history, so none escapes the listings in this order.
      history =
          includesHistory ? HistoryFiles.list(directory) : new HistoryFiles(List.of(), List.of());
      if (includesHistory) {
        addHistory();
      } else {
        // A node that crashed during compaction leaves obsolete segments.
        segments.removeIf(segment -> segment.number() < truncated.firstSegment());
      }
      segments.sort(Comparator.comparingLong(Segment::number));
      segments.replaceAll(this::withKnownSalt);
      removeDuplicates();
      removeBlankEnd();
      for (final Segment segment : segments) {
        final long end = end(segment);
        ends.add(end);
        total += end;
      }
      totalBytes = total;
    } catch (final IOException | UncheckedIOException ex) {
      throw new JournalException(
          "the data directory cannot be read: directory="
              + directory
              + " reason="
              + ex.getMessage(),
          ex);
    }
  }

  /** Returns the segment files, oldest first. */
  public List<Path> files() {
    return segments.stream().map(Segment::file).toList();
  }

  /** Returns the total length of the segments in bytes, without their unwritten space. */
  public long totalBytes() {
    return totalBytes;
  }

  /** Returns the cluster id and node id as text, as far as they are known from the data read. */
  public String owner() {
    return manifest == null && nodeId == UNKNOWN
        ? "unknown"
        : "clusterId=" + clusterId + " nodeId=" + nodeId;
  }

  /** Returns the application's name, or an empty string if the directory does not record one. */
  public String application() {
    return manifest == null ? "" : manifest.application();
  }

  /** Whether the last incarnation shut down cleanly. This is false while the node is running. */
  private boolean isCleanShutdown() {
    return manifest != null && manifest.isCleanShutdown();
  }

  /**
   * Whether the node's next start will replay a redo log, which may restore records that appear to
   * be missing. This is true if there is a redo log and the last shutdown was not clean.
   */
  public boolean hasRedoLog() {
    return manifest != null
        && !manifest.isCleanShutdown()
        && DataDirectory.has(directory, RedoFile.FILE_NAME);
  }

  /** Passes every record and every problem to the visitor, in journal order. */
  public void read(final JournalVisitor newVisitor) {
    readFrom(0, newVisitor);
  }

  /** Like {@link #read}, but skips the history that holds nothing after an instance. */
  public void readAfter(final long instance, final JournalVisitor newVisitor) {
    long first = 0;
    for (final HistoryFiles.OldSegment old : history.segments()) {
      if (old.after() <= instance) {
        first = old.number();
      }
    }
    readFrom(truncated.through() <= instance ? truncated.firstSegment() : first, newVisitor);
  }

  /**
   * Returns the instance after which no segment is missing and no snapshot has replaced the log. It
   * reads the journal but not the history, and does not consider corrupt records.
   */
  public long unbrokenAfter() {
    final MutableLong after = new MutableLong(history.unbrokenAfter(truncated));
    readAfter(
        Long.MAX_VALUE,
        new JournalVisitor() {
          @Override
          public boolean onRecord(final JournalRecord record) {
            if (record.kind() == RecordKind.INSTALLED) {
              after.set(Math.max(after.get(), record.chosenThrough()));
            }
            return true;
          }

          @Override
          public void onCorruption(final JournalCorruption corruption) {}
        });
    return after.get();
  }

  private void readFrom(final long firstSegment, final JournalVisitor newVisitor) {
    final int first = (int) segments.stream().filter(each -> each.number() < firstSegment).count();
    visitor = newVisitor;
    nextRecord =
        first < segments.size() && isHistory(segments.get(first))
            ? UNKNOWN
            : truncated.firstRecord();
    readBytes = ends.stream().limit(first).mapToLong(Long::longValue).sum();
    found.forEach(visitor::onCorruption);
    boolean isWanted = true;
    for (int i = first; i < segments.size() && isWanted; i++) {
      isWanted = readSegment(i);
      readBytes += ends.get(i);
      visitor.onProgress(readBytes, totalBytes);
    }
    if (isWanted && !segments.isEmpty()) {
      lostBefore(
          segments.size() - 1, isCleanShutdown() ? manifest.nextRecord() : synced.position() + 1);
    }
  }

  /**
   * Wraps a view around the value of a record that was visited earlier.
   *
   * @param place the record's {@link JournalRecord#place()}.
   * @param view receives the value, which is valid until the next call.
   * @return false if the record is no longer intact.
   */
  public boolean value(final long place, final ValueView view) {
    final SegmentMemory memory = map(valueMaps, segments.get(JournalRecord.segmentIndex(place)));
    if (!value.tryWrap(memory, JournalRecord.offset(place), memory.capacity())
        || !value.isBodyIntact()) {
      return false;
    }
    view.wrap(memory.buffer(), value.valueOffset(), value.valueLength());
    return true;
  }

  @Override
  public void close() {
    maps.close();
    valueMaps.close();
  }

  private boolean readSegment(final int index) {
    final Segment segment = segments.get(index);
    try {
      return walk(index, segment, map(maps, segment));
    } catch (final JournalException ex) {
      final boolean isUnreadable = ex.getCause() instanceof IOException;
      report(
          isUnreadable ? Kind.UNREADABLE : Kind.NEWER,
          segment,
          scanner.position(),
          ex.getMessage());
    } catch (final InternalError ex) {
      // SIGBUS is still possible if the kernel evicts a page right after it was checked.
      report(Kind.UNREADABLE, segment, scanner.position(), UNREADABLE);
    }
    return true;
  }

  private boolean walk(final int index, final Segment segment, final SegmentMemory memory) {
    final long successor = successor(index);
    final int end = (int) Math.min(memory.capacity(), ends.get(index));
    boolean isWanted = true;
    boolean isAtEnd = false;
    isForeign = false;
    scanner.wrap(memory, 0, end);
    while (isWanted && !isAtEnd && !isForeign) {
      final int at = scanner.position();
      final SegmentScanner.Found next = scanner.next();
      if (next == SegmentScanner.Found.RECORD) {
        isWanted = onRecord(index, segment, memory, at);
      } else if (successor > 0 && nextRecord == successor) {
        isAtEnd = true;
      } else {
        final int corruptAt = scanner.position();
        isAtEnd = !resync(segment, successor);
        if (next == SegmentScanner.Found.CORRUPTION && isUnreadable(memory, corruptAt)) {
          report(Kind.UNREADABLE, segment, corruptAt, UNREADABLE);
          isWanted = isAtEnd || onRecord(index, segment, memory, corruptAt);
        } else if (isAtEnd) {
          onEnd(index, segment, corruptAt, next);
        } else if (next == SegmentScanner.Found.END
            && isAppendedMeanwhile(memory, corruptAt, end)) {
          scanner.wrap(memory, corruptAt, end);
        } else {
          if (next == SegmentScanner.Found.CORRUPTION) {
            report(
                Kind.FRAME,
                segment,
                corruptAt,
                (scanner.record().offset() - corruptAt) + " bytes are not a valid record");
          }
          isWanted = onRecord(index, segment, memory, corruptAt);
        }
      }
    }
    if (nextRecord == UNKNOWN && hadValues(segment)) {
      report(Kind.LOST, segment, 0, "all records of the segment are missing");
    }
    if (isWanted && successor > 0) {
      lostBefore(index, successor);
    }
    return isWanted;
  }

  /**
   * Whether the names in the history show that a segment has held values. One that a killed process
   * had only preallocated is blank without any loss.
   */
  private boolean hadValues(final Segment segment) {
    long after = Long.MAX_VALUE;
    for (final HistoryFiles.OldSegment old : history.segments()) {
      if (old.number() == segment.number()) {
        after = old.after();
      } else if (old.number() > segment.number()) {
        return after < old.after();
      }
    }
    return after < truncated.through();
  }

  /** Whether the disk cannot read the headers of the frame at an offset. */
  private static boolean isUnreadable(final SegmentMemory memory, final int frame) {
    final int length = Integer.BYTES + RecordView.HEADER_LENGTH;
    return !memory.isReadable(frame, Math.min(length, memory.capacity() - frame));
  }

  /** Finds the next record that recovery would accept. */
  private boolean resync(final Segment segment, final long successor) {
    while (scanner.resync()) {
      final RecordDecoder record = scanner.record().record();
      if (record.incarnation() == segment.incarnation()
          && record.recordNumber() >= nextRecord
          && (successor < 0 || record.recordNumber() < successor)
          && !scanner.isTorn()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a running node has appended at an offset that was empty a moment ago. */
  private boolean isAppendedMeanwhile(final SegmentMemory memory, final int at, final int end) {
    if (scanner.record().record().recordNumber() == nextRecord) {
      return false;
    }
    final SegmentScanner again = new SegmentScanner();
    again.wrap(memory, at, end);
    return again.next() == SegmentScanner.Found.RECORD;
  }

  private void onEnd(
      final int index, final Segment segment, final int at, final SegmentScanner.Found next) {
    if (next == SegmentScanner.Found.CORRUPTION) {
      final boolean isTorn = index == segments.size() - 1 && !isCleanShutdown();
      report(
          isTorn ? Kind.TORN : Kind.FRAME,
          segment,
          at,
          "invalid data, with no record after it in this file");
    }
  }

  private boolean onRecord(
      final int index, final Segment segment, final SegmentMemory memory, final int at) {
    final RecordView view = scanner.record();
    final RecordDecoder record = view.record();
    final long number = record.recordNumber();
    if (record.incarnation() != segment.incarnation() || number < nextRecord) {
      report(
          Kind.FOREIGN,
          segment,
          view.offset(),
          "a record is out of sequence or from another incarnation: recordNumber="
              + number
              + " expected="
              + nextRecord
              + " incarnation="
              + record.incarnation());
      return true;
    }
    if (number > nextRecord && nextRecord != UNKNOWN) {
      if (isTruncatedMeanwhile(segment)) {
        isForeign = true;
        return true;
      }
      report(Kind.LOST, segment, at, lost(nextRecord, number - 1));
    }
    visited.wrap(segment, index, memory, view);
    if (nextRecord == UNKNOWN && visited.kind() != RecordKind.SEGMENT) {
      report(Kind.LOST, segment, at, "the segment's records before " + number + " are missing");
    }
    nextRecord = number + 1;
    if (!visited.isIntact()) {
      report(
          Kind.BODY,
          segment,
          view.offset(),
          "the body of record "
              + number
              + (view.isBodyReadable() ? " is corrupt" : " cannot be read from the disk")
              + ", instance="
              + record.instance());
    } else if (visited.kind() == RecordKind.SEGMENT && !isOwn(segment, view)) {
      isForeign = true;
      nextRecord = number;
      return true;
    }
    if ((number & PROGRESS_MASK) == 0) {
      visitor.onProgress(readBytes + view.offset(), totalBytes);
    }
    return visitor.onRecord(visited);
  }

  private boolean isOwn(final Segment segment, final RecordView view) {
    if (view.bodyLength() < RecordView.SEGMENT_BODY_LENGTH) {
      report(Kind.BODY, segment, view.offset(), "the segment's header is too short");
      return true;
    }
    final SegmentHeaderDecoder header = view.segmentHeader();
    if (nodeId == UNKNOWN) {
      clusterId = header.clusterId();
      nodeId = header.nodeId();
    }
    if (header.clusterId() == clusterId
        && header.nodeId() == nodeId
        && header.segment() == segment.number()
        && (manifest == null || segment.salt() == manifest.salt())) {
      return true;
    }
    report(
        Kind.FOREIGN,
        segment,
        view.offset(),
        "the segment belongs to another data directory or has the wrong name: clusterId="
            + header.clusterId()
            + " nodeId="
            + header.nodeId()
            + " segment="
            + header.segment());
    return false;
  }

  /** Returns the number of the first record after a segment, or less than 1 if it is unknown. */
  private long successor(final int index) {
    if (isCleanShutdown() && segments.get(index).number() == manifest.segment()) {
      return manifest.nextRecord();
    }
    if (index + 1 == segments.size()) {
      return UNKNOWN;
    }
    try {
      return scanner.firstRecordNumber(map(maps, segments.get(index + 1)));
    } catch (final JournalException | InternalError ex) {
      // The problem is reported when that segment is read.
      return UNKNOWN;
    }
  }

  private void lostBefore(final int index, final long successor) {
    if (nextRecord < successor && nextRecord != UNKNOWN) {
      final Segment segment = segments.get(index);
      final boolean isSegmentMissing =
          index + 1 < segments.size() && segments.get(index + 1).number() > segment.number() + 1;
      report(
          Kind.LOST,
          segment,
          Math.min(scanner.position(), ends.get(index)),
          lost(nextRecord, successor - 1)
              + (isSegmentMissing
                  ? ", with segments "
                      + (segment.number() + 1)
                      + " to "
                      + (segments.get(index + 1).number() - 1)
                  : ""));
      nextRecord = successor;
    }
  }

  private static String lost(final long first, final long last) {
    return first == last
        ? "record " + first + " is missing"
        : "records " + first + " to " + last + " are missing";
  }

  private NodeManifest readManifest() {
    StoredMembership.requireKnownFormat(directory);
    final Path file = directory.resolve(NodeManifest.FILE_NAME);
    try {
      final NodeManifest read = NodeManifest.read(directory);
      clusterId = read.clusterId();
      nodeId = read.nodeId();
      salt = read.salt();
      return read;
    } catch (final JournalException ex) {
      if (ex.getCause() instanceof IOException && !Files.notExists(file)) {
        throw ex;
      }
      found.add(
          new JournalCorruption(
              Kind.MANIFEST,
              file,
              0,
              Files.notExists(file) ? "the file is missing" : ex.getMessage()));
      return null;
    }
  }

  /** Like a start, this needs no watermark after a clean shutdown. */
  private SyncWatermark readSyncWatermark() {
    try {
      return SyncWatermark.read(directory);
    } catch (final IOException ex) {
      if (!isCleanShutdown()) {
        final Path file = directory.resolve(SyncWatermark.FILE_NAME);
        found.add(new JournalCorruption(Kind.UNREADABLE, file, 0, Directories.reason(ex)));
      }
      return SyncWatermark.UNKNOWN;
    }
  }

  /**
   * Reports a directory that a node would refuse, which can happen even if every record is intact.
   */
  private void findRefusal() throws IOException {
    if (manifest != null && found.isEmpty()) {
      try {
        JournalDirectory.check(directory, manifest, truncated, synced);
      } catch (final JournalException ex) {
        found.add(
            new JournalCorruption(
                ex.getCause() instanceof IOException ? Kind.UNREADABLE : Kind.MANIFEST,
                directory.resolve(NodeManifest.FILE_NAME),
                0,
                "the node would refuse to start: " + ex.getMessage()));
      }
    }
  }

  /** Also counts as history the segments that a compaction has released, but not moved yet. */
  private void addHistory() {
    final Set<Long> moved = new HashSet<>();
    history.segments().forEach(old -> moved.add(old.number()));
    segments.removeIf(
        each -> moved.contains(each.number()) && (isHistory(each) || Files.notExists(each.file())));
    final List<Segment> released = segments.stream().filter(this::isHistory).toList();
    for (final HistoryFiles.OldSegment old : history.segments()) {
      segments.add(
          new Segment(old.number(), old.incarnation(), UNKNOWN, old.file(), new BlockIndex(0)));
    }
    for (final Segment segment : released) {
      history
          .segments()
          .add(
              new HistoryFiles.OldSegment(
                  segment.file(), segment.number(), segment.incarnation(), highestBefore(segment)));
    }
    history.segments().sort(Comparator.comparingLong(HistoryFiles.OldSegment::number));
  }

  private long highestBefore(final Segment segment) {
    try {
      final SegmentOwner header = SegmentOwner.read(located(segment).file());
      return header == null ? truncated.through() : header.highestBefore();
    } catch (final IOException | JournalException ex) {
      return truncated.through();
    }
  }

  private boolean isHistory(final Segment segment) {
    return segment.number() < truncated.firstSegment();
  }

  /** Follows a segment that a running node has moved to the history. */
  private Segment located(final Segment segment) {
    if (includesHistory && Files.notExists(segment.file())) {
      for (final HistoryFiles.OldSegment old : HistoryFiles.list(directory).segments()) {
        if (old.number() == segment.number()) {
          return new Segment(
              old.number(), old.incarnation(), segment.salt(), old.file(), segment.index());
        }
      }
    }
    return segment;
  }

  private SegmentMemory map(final SegmentMaps cache, final Segment segment) {
    try {
      return cache.map(segment);
    } catch (final JournalException ex) {
      return cache.map(located(segment));
    }
  }

  private long end(final Segment segment) throws IOException {
    try {
      return Math.min(Files.size(segment.file()), Fallocate.endOfData(segment.file()));
    } catch (final IOException ex) {
      if (!isReleased(segment)) {
        throw ex;
      }
      // The file has moved, or its problem is reported when it is read.
      return located(segment).file().toFile().length();
    }
  }

  private void addSegment(final Path file) {
    try {
      final long number = SegmentCycle.segmentOf(file);
      final long incarnation = DataDirectory.incarnationOf(file.getParent());
      segments.add(new Segment(number, incarnation, saltOf(file), file, new BlockIndex(0)));
    } catch (final JournalException ex) {
      found.add(
          new JournalCorruption(
              Kind.FOREIGN, file, 0, "the file name is not a valid segment name"));
    }
  }

  /** A foreign segment is read with its own salt, so that its header can be reported. */
  private long saltOf(final Path file) {
    try {
      final SegmentOwner owner = SegmentOwner.read(file);
      if (owner != null) {
        if (salt == null) {
          salt = owner.salt();
        }
        return owner.salt();
      }
    } catch (final IOException | JournalException ex) {
      // The problem is reported when the segment is read.
    }
    return UNKNOWN;
  }

  /** A segment whose header is corrupt is read with the directory's salt. */
  private Segment withKnownSalt(final Segment segment) {
    if (segment.salt() != UNKNOWN) {
      return segment;
    }
    // If no salt is known, no record can be told from a value, so none must match.
    final long known = salt == null ? new SecureRandom().nextLong() : salt;
    return new Segment(
        segment.number(), segment.incarnation(), known, segment.file(), segment.index());
  }

  private void removeDuplicates() {
    for (int i = segments.size() - 1; i > 0; i--) {
      if (segments.get(i).number() == segments.get(i - 1).number()) {
        found.add(
            new JournalCorruption(
                Kind.FOREIGN,
                segments.get(i).file(),
                0,
                "another file has the same segment number: " + segments.get(i - 1).file()));
        segments.remove(i);
      }
    }
  }

  /**
   * Drops trailing segments that a running node has only preallocated. This happens before the
   * scan, so that records appended during the scan do not look like a gap.
   */
  private void removeBlankEnd() {
    int last = segments.size() - 1;
    while (last > 0 && !isCleanShutdown() && isBlank(last)) {
      segments.remove(last--);
    }
  }

  private boolean isBlank(final int index) {
    try {
      final SegmentMemory memory = maps.map(segments.get(index));
      scanner.wrap(memory, 0, memory.capacity());
      return memory.capacity() > 0 && scanner.next() == SegmentScanner.Found.END && !isUsed(index);
    } catch (final JournalException | InternalError ex) {
      // The problem is reported when that segment is read.
      return false;
    }
  }

  private boolean isUsed(final int index) {
    try {
      scanner.wrap(
          maps.map(segments.get(index)),
          0,
          (int) Math.min(Integer.MAX_VALUE, Fallocate.endOfData(segments.get(index).file())));
      return scanner.resync();
    } catch (final IOException ex) {
      return true;
    }
  }

  /** Whether a running node has compacted this segment away and may be recycling its file. */
  private boolean isTruncatedMeanwhile(final Segment segment) {
    return isReleased(segment) && (!includesHistory || Files.notExists(located(segment).file()));
  }

  private boolean isReleased(final Segment segment) {
    return TruncationMark.read(directory).firstSegment() > segment.number();
  }

  private void report(
      final Kind kind, final Segment segment, final long at, final String description) {
    if (isTruncatedMeanwhile(segment)) {
      return;
    }
    visitor.onCorruption(new JournalCorruption(kind, segment.file(), at, description));
  }
}
