package io.synod.server.internal.storage.snapshot;

import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.MessageHeaderEncoder;
import io.synod.codec.snapshot.Section;
import io.synod.codec.snapshot.SnapshotChunkEncoder;
import io.synod.codec.snapshot.SnapshotEndEncoder;
import io.synod.server.internal.storage.datadir.PacedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Streams a snapshot to a file as a header, checksummed chunks and an end marker. */
final class SnapshotWriter implements SnapshotOutput {
  /** The payload length of every chunk except a section's last. It is part of the file format. */
  static final int CHUNK_LENGTH = 256 * 1024;

  static final int MESSAGE_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
  static final int CHUNK_HEAD_LENGTH = MESSAGE_HEADER_LENGTH + SnapshotChunkEncoder.BLOCK_LENGTH;
  static final int END_LENGTH = MESSAGE_HEADER_LENGTH + SnapshotEndEncoder.BLOCK_LENGTH;

  /** A state of up to this many bytes is written without a buffer for a full chunk. */
  private static final int SMALL_STATE_LENGTH = 8 * 1024;

  private final SnapshotDisk disk;
  private final PacedWriter file;
  private final ByteBuffer bytes = ByteBuffer.allocate(CHUNK_HEAD_LENGTH);
  private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
  private ByteBuffer chunk = ByteBuffer.allocate(SMALL_STATE_LENGTH);
  private final MessageHeaderEncoder messageHeader = new MessageHeaderEncoder();
  private final CRC32C crc = new CRC32C();
  private final CRC32C content = new CRC32C();
  private final int applicationVersion;
  private Section section = Section.STATE;
  private long position;

  private SnapshotWriter(
      final SnapshotDisk disk, final PacedWriter file, final int applicationVersion) {
    this.disk = disk;
    this.file = file;
    this.applicationVersion = applicationVersion;
  }

  /**
   * Writes a snapshot, replacing any existing file. It does not sync the end of the file.
   *
   * @param isPaced false to sync nothing, which is much faster.
   * @param state writes the state machine's bytes.
   * @param sessions writes the system state: sessions, timers and the event sequence.
   */
  static void write(
      final SnapshotDisk disk,
      final Path file,
      final SnapshotMetadata head,
      final boolean isPaced,
      final Consumer<SnapshotOutput> state,
      final Consumer<SnapshotOutput> sessions)
      throws IOException {
    disk.makeRoom(0);
    try (SeekableByteChannel channel =
        disk.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      // The throttle of a follower's save already rests for as long as each sync took.
      final PacedWriter paced =
          new PacedWriter(channel, isPaced ? () -> disk.sync(file, channel) : () -> {}, false);
      final SnapshotWriter writer = new SnapshotWriter(disk, paced, head.applicationVersion());
      writer.append(ByteBuffer.wrap(SnapshotHeaders.encode(head)));
      state.accept(writer);
      writer.flush();
      writer.section = Section.SESSIONS;
      sessions.accept(writer);
      writer.flush();
      writer.end();
    } catch (final UncheckedIOException ex) {
      throw ex.getCause();
    }
  }

  @Override
  public void write(final DirectBuffer source, final int offset, final int length) {
    int taken = 0;
    while (taken < length) {
      final int part = Math.min(length - taken, chunk.remaining());
      source.getBytes(offset + taken, chunk, part);
      taken += part;
      if (chunk.position() == CHUNK_LENGTH) {
        flush();
      } else if (!chunk.hasRemaining()) {
        chunk = ByteBuffer.allocateDirect(CHUNK_LENGTH).put(chunk.flip());
      }
    }
  }

  @Override
  public void declareEmpty() {
    throw new SnapshotException(
        "the service has saved nothing, so its log is kept: implement its snapshot, or set"
            + " application.stateless=true if it has no state");
  }

  @Override
  public int applicationVersion() {
    return applicationVersion;
  }

  private void flush() {
    try {
      if (chunk.position() > 0) {
        chunk(chunk.flip());
        chunk.clear();
      }
    } catch (final IOException ex) {
      throw new UncheckedIOException(ex);
    }
  }

  private void chunk(final ByteBuffer part) throws IOException {
    disk.makeRoom(part.remaining());
    final SnapshotChunkEncoder encoder =
        new SnapshotChunkEncoder()
            .wrapAndApplyHeader(buffer, 0, messageHeader)
            .position(position)
            .length(part.remaining())
            .section(section);
    checksum(CHUNK_HEAD_LENGTH - Integer.BYTES);
    crc.update(part.duplicate());
    encoder.checksum((int) crc.getValue());
    append(bytes.duplicate().clear().limit(CHUNK_HEAD_LENGTH));
    append(part);
  }

  private void end() throws IOException {
    final SnapshotEndEncoder encoder =
        new SnapshotEndEncoder()
            .wrapAndApplyHeader(buffer, 0, messageHeader)
            .position(position)
            .contentChecksum((int) content.getValue());
    encoder.checksum(checksum(END_LENGTH - Integer.BYTES));
    append(bytes.duplicate().clear().limit(END_LENGTH));
  }

  private int checksum(final int length) {
    crc.reset();
    crc.update(bytes.duplicate().clear().limit(length));
    return (int) crc.getValue();
  }

  private void append(final ByteBuffer part) throws IOException {
    content.update(part.duplicate());
    position += part.remaining();
    file.write(part);
  }
}
