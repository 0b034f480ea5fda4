package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.InstalledDecoder;
import io.synod.codec.journal.LearnedDecoder;
import io.synod.codec.journal.RecordDecoder;
import io.synod.codec.journal.SegmentHeaderDecoder;
import io.synod.codec.journal.VoteDecoder;
import io.synod.paxos.Ballot;
import io.synod.paxos.VoteRanges;
import io.synod.paxos.VoteStore;
import io.synod.server.internal.config.Remedies;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Fallocate;
import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import java.io.IOException;
import java.util.List;

/**
 * Scans the segments of all earlier incarnations at start-up, rebuilds the indexes and reports the
 * acceptor's state. It follows Protocol-Aware Recovery for Consensus-Based Storage (Alagappan et
 * al., 2018): a corrupt vote is reported as FAULTY, never as absent, and is repaired from other
 * nodes.
 *
 * <p>Records are numbered consecutively, so a loss appears as a gap. A single lost record is
 * identified exactly, because each record names the instance and ballot of its predecessor. A
 * longer gap is bounded by the record after it: no lost vote has a higher instance or ballot than
 * that record's {@code highestInstance} and {@code promised}. Instances that were chosen before the
 * gap do not matter. Every instance within these bounds is FAULTY.
 *
 * <p>Only the tail of the journal has no successor that describes it. It may be torn, and is
 * discarded.
 */
final class JournalRecovery {
  private static final long LOWEST_BALLOT = Ballot.of(1, 0);
  private static final int PROGRESS_MASK = (1 << 16) - 1;

  private final JournalSettings settings;
  private final List<Segment> segments;
  private final SegmentMaps maps;
  private final JournalState state;
  private final RecentIndex recent;
  private final VoteStore.Recovery sink;
  private final RecoveryProgress progress;
  private final SegmentScanner scanner = new SegmentScanner();
  private final int[] unbrokenEnds;
  private ReadAhead ahead;
  private int segmentIndex;
  private long readBytes;
  private long totalBytes;
  private long newestRead;
  private long truncatedThrough;
  private boolean isTorn;

  JournalRecovery(
      final JournalSettings settings,
      final List<Segment> segments,
      final SegmentMaps maps,
      final JournalState state,
      final RecentIndex recent,
      final VoteStore.Recovery sink,
      final RecoveryProgress progress) {
    this.settings = settings;
    this.segments = segments;
    this.maps = maps;
    this.state = state;
    this.recent = recent;
    this.sink = sink;
    this.progress = progress;
    unbrokenEnds = new int[segments.size()];
  }

  /**
   * Scans all segments.
   *
   * @param directory the directory as the previous incarnation left it. After a clean shutdown, its
   *     manifest says how the journal ended.
   * @param workers creates the read-ahead thread.
   * @return true if the tail was lost, so that acknowledged votes may be missing.
   * @throws JournalException if the files belong to another node, contradict each other, or leave
   *     the node's promise unknown.
   */
  boolean run(final JournalDirectory directory, final Worker.Factory workers) throws IOException {
    final NodeManifest manifest = directory.previous();
    truncatedThrough = state.chosenThrough;
    totalBytes = segments.size() * (long) settings.segmentLengthBytes();
    ahead = new ReadAhead(segments, settings.segmentLengthBytes(), workers);
    try {
      for (int i = 0; i < segments.size(); i++) {
        recover(i, successor(manifest, i));
        readBytes = (i + 1) * (long) settings.segmentLengthBytes();
        progress.onProgress(readBytes, totalBytes);
      }
    } finally {
      ahead.close();
    }
    if (manifest.isCleanShutdown() && state.nextRecord < manifest.nextRecord()) {
      if (!segments.isEmpty()) {
        segments.get(segmentIndex).index().lost(manifest.highestInstance());
      }
      onLost(manifest.nextRecord(), manifest.highestInstance(), manifest.promised());
      state.promised = Math.max(state.promised, manifest.promised());
      state.highestInstance = Math.max(state.highestInstance, manifest.highestInstance());
      // Skip one more number, so that a later start does not mistake this gap for a single lost
      // record.
      state.nextRecord = manifest.nextRecord() + 1;
    }
    if (manifest.isCleanShutdown()) {
      return false;
    }
    if (newestRead < manifest.segment()) {
      checkPromiseIsKnown(directory);
      // An entire segment that existed when the truncation mark was written can vanish only in a
      // host crash.
      return !directory.mayEndInPieces();
    }
    return isTorn;
  }

  /**
   * Returns for each segment the offset after the unbroken run of records with which it starts, or
   * 0 if there is none. A tailer gets no further.
   */
  int[] unbrokenEnds() {
    return unbrokenEnds;
  }

  /**
   * Refuses to start if the promise may be lost. The segment that the manifest names was synced, so
   * it must be readable unless compaction deleted it. In that case the truncation mark holds the
   * earlier promises, and the sync watermark holds the later ones.
   */
  private void checkPromiseIsKnown(final JournalDirectory directory) {
    if (!directory.isTruncatedAfterManifest() || !directory.synced().isKnown()) {
      throw new JournalException(
          "the newest segment has no readable record, so the node's last promise is"
              + " unknown; the node must not vote again under the same id; "
              + Remedies.replace(settings.nodeId())
              + ": segment="
              + directory.previous().segment()
              + " file="
              + segments.stream()
                  .filter(each -> each.number() == directory.previous().segment())
                  .map(Segment::file)
                  .findFirst()
                  .orElse(settings.directory()));
    }
  }

  private void recover(final int index, final long successor) throws IOException {
    final Segment segment = segments.get(index);
    segment.index().firstRecord(state.nextRecord);
    segmentIndex = index;
    final SegmentMemory memory = maps.map(segment);
    final long end = Fallocate.endOfData(segment.file());
    scanner.wrap(memory, 0, (int) Math.min(memory.capacity(), end));
    boolean isAtEnd = false;
    boolean isUnbroken = true;
    while (!isAtEnd) {
      memory.readOn(scanner.position());
      scanner.trust(ahead.intactThrough(index, scanner.position()));
      final SegmentScanner.Found found = scanner.next();
      if (found != SegmentScanner.Found.RECORD) {
        isUnbroken = false;
      }
      if (isUnbroken) {
        unbrokenEnds[index] = scanner.position();
      }
      if (found == SegmentScanner.Found.RECORD) {
        onRecord(segment, successor);
      } else if (state.nextRecord == successor) {
        isAtEnd = true;
      } else {
        if (found == SegmentScanner.Found.CORRUPTION) {
          isTorn = true;
        }
        isAtEnd = !scanner.resync();
        if (!isAtEnd && isCredible(segment, successor)) {
          onRecord(segment, successor);
        }
      }
    }
    segment.index().trim();
  }

  /**
   * Returns the number of the first record after a segment, or -1 if it is unknown. An aborted
   * start may have left a segment after the one in which the last clean shutdown ended.
   */
  private long successor(final NodeManifest manifest, final int index) {
    if (manifest.isCleanShutdown() && segments.get(index).number() == manifest.segment()) {
      return manifest.nextRecord();
    }
    return index + 1 < segments.size()
        ? scanner.firstRecordNumber(maps.map(segments.get(index + 1)))
        : -1;
  }

  /** Whether a record that was found after corruption fits into the sequence. */
  private boolean isCredible(final Segment segment, final long successor) {
    final RecordDecoder record = scanner.record().record();
    return record.incarnation() == segment.incarnation()
        && record.recordNumber() >= state.nextRecord
        && (successor < 0 || record.recordNumber() < successor)
        && !scanner.isTorn();
  }

  private void onRecord(final Segment segment, final long successor) {
    final RecordView view = scanner.record();
    final RecordDecoder record = view.record();
    final long number = record.recordNumber();
    if (record.incarnation() != segment.incarnation() || number < state.nextRecord) {
      throw new JournalException(
          "a segment holds a record that is out of sequence or from another incarnation;"
              + " run synod journal verify: file="
              + segment.file()
              + " offset="
              + view.offset()
              + " recordNumber="
              + number
              + " expected="
              + state.nextRecord
              + " incarnation="
              + record.incarnation());
    }
    if (successor > 0 && number >= successor) {
      throw new JournalException(
          "two segments overlap, so files of two data directories were mixed; run synod"
              + " journal verify: file="
              + segment.file()
              + " recordNumber="
              + number);
    }
    if (!isPlausible(view)) {
      throw new JournalException(
          "a record has valid checksums but impossible fields; report a bug: file="
              + segment.file()
              + " offset="
              + view.offset());
    }
    if (number > state.nextRecord) {
      // The truncation mark must cover the lost instances, or they would later read as absent.
      segment.index().lost(record.highestInstance());
      onGap(record, number);
    }
    newestRead = segment.number();
    // Corruption before this record is not a torn tail. Any loss shows as a gap in the numbers.
    isTorn = false;
    segment.index().add(view.offset(), record.instance());
    onIntact(segment, view, record);
    state.nextRecord = number + 1;
    state.lastInstance = record.instance();
    state.lastBallot = record.ballot();
    state.highestInstance = Math.max(state.highestInstance, record.highestInstance());
    state.promised = Math.max(state.promised, record.promised());
    if ((number & PROGRESS_MASK) == 0) {
      progress.onProgress(
          readBytes + Math.min(view.offset(), settings.segmentLengthBytes()), totalBytes);
    }
  }

  private static boolean isPlausible(final RecordView view) {
    final RecordDecoder record = view.record();
    final boolean hasValue =
        view.templateId() == VoteDecoder.TEMPLATE_ID
            || view.templateId() == LearnedDecoder.TEMPLATE_ID;
    return (hasValue ? record.instance() > 0 : record.instance() == 0)
        && record.instance() <= record.highestInstance()
        && record.ballot() >= 0;
  }

  private void onIntact(final Segment segment, final RecordView view, final RecordDecoder record) {
    final long chosenBefore = state.chosenThrough;
    // The newest record wins. An unsafe recovery may have lowered the chosen prefix.
    final long chosenThrough = Math.max(truncatedThrough, record.chosenThrough());
    if (chosenThrough != state.chosenThrough) {
      state.chosenThrough = chosenThrough;
      sink.onChosenThrough(state.chosenThrough);
    }
    final boolean isBodyIntact = view.isBodyIntact();
    switch (view.templateId()) {
      case VoteDecoder.TEMPLATE_ID, LearnedDecoder.TEMPLATE_ID -> {
        final long instance = record.instance();
        checkLength(segment, instance, view.valueLength());
        if (isBodyIntact && !isOldVote(view.templateId(), instance)) {
          state.repaired(instance);
          recent.put(instance, segmentIndex, view.offset());
          sink.onRecord(instance, record.ballot(), VoteRanges.VOTE);
        } else {
          onFaulty(instance, instance, record.ballot());
        }
      }
      case SegmentHeaderDecoder.TEMPLATE_ID -> {
        if (isBodyIntact) {
          checkOwner(segment, view);
        }
      }
      case InstalledDecoder.TEMPLATE_ID -> onInstalled(chosenBefore);
      default -> {
        // Promise and ChosenThrough records have no information beyond the common header.
      }
    }
  }

  /**
   * Refuses an oversized value, which may have to be sent to a peer unless a snapshot covers it.
   */
  private void checkLength(final Segment segment, final long instance, final int length) {
    if (length > settings.maxValueLength() && instance > truncatedThrough) {
      throw new JournalException(
          "the log holds a value that is longer than the current settings allow; set"
              + " max.command.length (or mtu, if you changed that)"
              + " back to its previous value, and lower it only after a snapshot has compacted"
              + " that value away: instance="
              + instance
              + " length="
              + length
              + " maxValueLength="
              + settings.maxValueLength()
              + " file="
              + segment.file());
    }
  }

  /**
   * Whether this is a leftover vote for a truncated instance. The instance was chosen, but possibly
   * with another value, because the node may have installed a snapshot that covers it.
   */
  private boolean isOldVote(final int templateId, final long instance) {
    return templateId == VoteDecoder.TEMPLATE_ID
        && instance <= truncatedThrough
        && state.isFaulty(instance);
  }

  /**
   * Handles an installed snapshot. Votes between the previous chosen prefix and the snapshot need
   * not hold the chosen values, so they are marked as faulty.
   */
  private void onInstalled(final long chosenBefore) {
    state.installedThrough = Math.max(state.installedThrough, state.chosenThrough);
    final long last = Math.min(state.chosenThrough, state.highestInstance);
    if (last > chosenBefore) {
      onFaulty(chosenBefore + 1, last, state.promised);
    }
  }

  private void onGap(final RecordDecoder successorRecord, final long number) {
    if (number == state.nextRecord + 1) {
      if (successorRecord.previousInstance() > 0) {
        onFaulty(
            successorRecord.previousInstance(),
            successorRecord.previousInstance(),
            successorRecord.previousBallot());
      } else if (successorRecord.chosenThrough() > state.chosenThrough) {
        // The lost record may have been an Installed record.
        onLost(
            number,
            Math.min(successorRecord.chosenThrough(), state.highestInstance),
            successorRecord.promised());
      }
    } else {
      onLost(number, successorRecord.highestInstance(), successorRecord.promised());
    }
  }

  private void onLost(final long through, final long highestInstance, final long ballot) {
    if (through > state.nextRecord && highestInstance > state.chosenThrough) {
      onFaulty(state.chosenThrough + 1, highestInstance, ballot);
    }
  }

  private void onFaulty(final long first, final long last, final long highestBallot) {
    // A node that has promised nothing can still have learned values.
    final long ballot = Math.max(highestBallot, LOWEST_BALLOT);
    state.faulty.record(first, last, ballot, VoteRanges.FAULTY);
    recent.remove(first, last);
    sink.onFaulty(first, last, ballot);
  }

  private void checkOwner(final Segment segment, final RecordView view) {
    if (view.bodyLength() < RecordView.SEGMENT_BODY_LENGTH) {
      throw new JournalException("a segment's header is too short: file=" + segment.file());
    }
    final SegmentHeaderDecoder segmentHeader = view.segmentHeader();
    if (segmentHeader.clusterId() != settings.clusterId()
        || segmentHeader.nodeId() != settings.nodeId()
        || segmentHeader.segment() != segment.number()) {
      throw new JournalException(
          "a segment belongs to another data directory or has the wrong name; run synod"
              + " journal verify: file="
              + segment.file()
              + " clusterId="
              + segmentHeader.clusterId()
              + " nodeId="
              + segmentHeader.nodeId()
              + " segment="
              + segmentHeader.segment());
    }
  }
}
