package io.synod.server.internal.storage.journal;

import io.synod.codec.journal.MessageHeaderEncoder;
import io.synod.codec.journal.RecordEncoder;
import io.synod.codec.journal.SegmentHeaderEncoder;
import io.synod.codec.journal.VoteEncoder;
import io.synod.server.internal.runtime.Worker;
import io.synod.server.internal.storage.datadir.Checksum;
import io.synod.server.internal.storage.datadir.NodeManifest;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Numbers records and encodes them in place in the active segment. Every segment starts with a
 * header record that repeats the promise and the chosen prefix.
 */
final class RecordAppender implements AutoCloseable {
  private static final int FRAME_LENGTH = 8;

  private final JournalSettings settings;
  private final JournalState state;
  private final long incarnation;
  private final long salt;
  private final WriteBehind writeBehind;
  private final Checksum checksum = new Checksum();
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();
  private final RecordEncoder record = new RecordEncoder();
  private final SegmentHeaderEncoder segmentHeader = new SegmentHeaderEncoder();
  private SegmentAppender appender;
  private int offset;
  private long appendedBytes;
  private long measuredBytes;
  private long recentBytes;
  private boolean isFresh;

  RecordAppender(
      final JournalSettings settings,
      final JournalState state,
      final NodeManifest manifest,
      final Worker.Factory workers)
      throws IOException {
    this.settings = settings;
    this.state = state;
    incarnation = manifest.incarnation();
    salt = manifest.salt();
    writeBehind =
        new WriteBehind(
            PageCache.of(settings.directory()), SegmentLengths.of(settings).piece(), workers);
  }

  SegmentMemory memory() {
    return appender.memory();
  }

  SegmentAppender segment() {
    return appender;
  }

  /**
   * Whether a record would exceed the segment length. The first record after the header always
   * fits.
   */
  boolean isFull(final int bodyLength) {
    return !isFresh
        && appender.tail() + FRAME_LENGTH + RecordView.HEADER_LENGTH + bodyLength
            > appender.length();
  }

  /** Whether this many records without a body fit into the segment. */
  boolean fitsMarkers(final int count) {
    return !isFull((count - 1) * (FRAME_LENGTH + RecordView.HEADER_LENGTH));
  }

  /** Switches to an empty segment and appends its header record. */
  void begin(final SegmentAppender next) throws IOException {
    appender = next;
    next.memory().salt(salt);
    writeBehind.begin(next.file(), next.memory().buffer().addressOffset());
    offset = appender.claim(RecordView.HEADER_LENGTH + RecordView.SEGMENT_BODY_LENGTH, recentBytes);
    segmentHeader
        .wrap(appender.memory().buffer(), offset + RecordView.MESSAGE_HEADER_LENGTH)
        .clusterId(settings.clusterId())
        .segment(Math.toIntExact(appender.segment()))
        .configuration(state.configuration)
        .nodeId(settings.nodeId());
    encode(
        SegmentHeaderEncoder.TEMPLATE_ID,
        SegmentHeaderEncoder.BLOCK_LENGTH,
        0,
        0,
        RecordView.SEGMENT_BODY_LENGTH);
    isFresh = true;
  }

  /**
   * Appends a record and returns its offset in {@link #memory()}.
   *
   * @param instance the record's instance, or 0 if it has none.
   * @param ballot the record's ballot, or 0 if it has none.
   * @throws IOException if the file cannot be written.
   */
  int append(
      final int templateId,
      final long instance,
      final long ballot,
      final DirectBuffer body,
      final int bodyOffset,
      final int bodyLength)
      throws IOException {
    offset = appender.claim(RecordView.HEADER_LENGTH + bodyLength, recentBytes);
    appender
        .memory()
        .buffer()
        .putBytes(offset + RecordView.HEADER_LENGTH, body, bodyOffset, bodyLength);
    encode(templateId, VoteEncoder.BLOCK_LENGTH, instance, ballot, bodyLength);
    return offset;
  }

  /**
   * Measures the bytes that were appended since the last call, and keeps as many pretouched from
   * now on. The journal calls this every 100 ms, which is about as long as a busy disk stalls its
   * writers. Working further ahead would do harm, because every fsync of the segment writes the
   * pretouched zeros too.
   */
  void measureRate() {
    // A backlog often follows a slow interval, so the distance shrinks gradually.
    recentBytes = Math.max(appendedBytes - measuredBytes, recentBytes / 2);
    measuredBytes = appendedBytes;
  }

  @Override
  public void close() {
    writeBehind.close();
  }

  /** Returns the total length in bytes of the appended records, including their headers. */
  long appendedBytes() {
    return appendedBytes;
  }

  private void encode(
      final int templateId,
      final int blockLength,
      final long instance,
      final long ballot,
      final int bodyLength) {
    final UnsafeBuffer buffer = appender.memory().buffer();
    final int bodyOffset = offset + RecordView.HEADER_LENGTH;
    header
        .wrap(buffer, offset)
        .blockLength(blockLength)
        .templateId(templateId)
        .schemaId(RecordEncoder.SCHEMA_ID)
        .version(RecordEncoder.SCHEMA_VERSION);
    record
        .wrap(buffer, offset + RecordView.MESSAGE_HEADER_LENGTH)
        .tag(appender.memory().tag(offset))
        .recordNumber(state.nextRecord)
        .incarnation(incarnation)
        .instance(instance)
        .ballot(ballot)
        .previousInstance(state.lastInstance)
        .previousBallot(state.lastBallot)
        .highestInstance(Math.max(state.highestInstance, instance))
        .promised(state.promised)
        .chosenThrough(state.chosenThrough)
        .syncedThrough(state.syncedThrough)
        .bodyLength(bodyLength)
        .zeroSectors(Sectors.countZero(buffer, bodyOffset, bodyLength, bodyOffset))
        .bodyChecksum(checksum.compute(appender.memory().bytes(), bodyOffset, bodyLength))
        .headerChecksum(
            checksum.compute(appender.memory().bytes(), offset, RecordView.CHECKED_LENGTH));
    appender.commit();
    writeBehind.through(appender.tail());
    isFresh = false;
    appendedBytes += RecordView.HEADER_LENGTH + bodyLength;
    state.nextRecord++;
    state.lastInstance = instance;
    state.lastBallot = ballot;
    state.highestInstance = Math.max(state.highestInstance, instance);
  }
}
