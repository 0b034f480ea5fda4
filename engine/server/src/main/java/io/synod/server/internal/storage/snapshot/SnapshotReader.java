package io.synod.server.internal.storage.snapshot;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.codec.snapshot.MessageHeaderDecoder;
import io.synod.codec.snapshot.Section;
import io.synod.codec.snapshot.SnapshotChunkDecoder;
import io.synod.codec.snapshot.SnapshotEndDecoder;
import io.synod.paxos.AgreedSettings;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.SnapshotDigest;
import io.synod.server.internal.statemachine.SnapshotHash;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.statemachine.UserCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads and verifies a snapshot file. No byte is returned before the checksum of its chunk has been
 * verified. The file is known to be complete only after {@link #finish} has verified the end
 * marker.
 */
public final class SnapshotReader implements SnapshotInput, AutoCloseable {
  private final UnsafeBuffer number = new UnsafeBuffer(new byte[Long.BYTES]);
  private final Path file;
  private final SeekableByteChannel channel;
  private final ByteBuffer bytes;
  private final UnsafeBuffer buffer;
  private final ByteBuffer headBytes = ByteBuffer.allocate(SnapshotWriter.CHUNK_HEAD_LENGTH);
  private final UnsafeBuffer headBuffer = new UnsafeBuffer(headBytes);
  private final MessageHeaderDecoder messageHeader = new MessageHeaderDecoder();
  private final SnapshotChunkDecoder chunk = new SnapshotChunkDecoder();
  private final CRC32C crc = new CRC32C();
  private final CRC32C content = new CRC32C();
  private final SnapshotMetadata head;
  private long position;
  private int available;
  private int taken;
  private boolean isAtEnd;

  /** Whether every part is intact, but the parts come from different files. */
  private boolean isMixed;

  private Runnable afterChunk = () -> {};

  private Section wanted = Section.STATE;
  private Section section = Section.STATE;

  private SnapshotReader(final Path file, final SeekableByteChannel channel) throws IOException {
    // A chunk is never longer than its file.
    final long length = channel.size();
    bytes =
        length < SnapshotWriter.CHUNK_LENGTH
            ? ByteBuffer.allocate((int) length)
            : ByteBuffer.allocateDirect(SnapshotWriter.CHUNK_LENGTH);
    buffer = new UnsafeBuffer(bytes);
    this.file = file;
    this.channel = channel;
    head = readHead();
  }

  /**
   * Opens a snapshot and reads its header. The caller must close the reader.
   *
   * @throws SnapshotException if the header is corrupt, belongs to another cluster or has a newer
   *     format version.
   */
  public static SnapshotReader open(final Path file, final long clusterId) {
    return open(SnapshotDisk.SYSTEM, file, clusterId).requireKnownFormat();
  }

  static SnapshotReader open(final SnapshotDisk disk, final Path file, final long clusterId) {
    final SnapshotReader reader = open(disk, file);
    if (reader.head.clusterId() != clusterId) {
      reader.close();
      throw reader.corrupt(
          "it belongs to another cluster: clusterId="
              + reader.head.clusterId()
              + " expected= "
              + clusterId);
    }
    return reader;
  }

  private static SnapshotReader open(final SnapshotDisk disk, final Path file) {
    SeekableByteChannel channel = null;
    try {
      channel = disk.open(file, StandardOpenOption.READ);
      return new SnapshotReader(file, channel);
    } catch (final IOException ex) {
      CloseHelper.quietClose(channel);
      throw unreadable(file, ex);
    } catch (final SnapshotException ex) {
      CloseHelper.quietClose(channel);
      throw ex;
    }
  }

  /**
   * Reads and verifies an entire snapshot of the given cluster, and returns its metadata.
   *
   * @throws SnapshotException if the snapshot is invalid. The message gives the reason.
   */
  public static SnapshotMetadata verify(final Path file, final long clusterId) {
    return verify(SnapshotDisk.SYSTEM, file, clusterId);
  }

  static SnapshotMetadata verify(final SnapshotDisk disk, final Path file, final long clusterId) {
    try (SnapshotReader reader = open(disk, file, clusterId)) {
      return reader.readAll(position -> {});
    }
  }

  /**
   * Like {@link #verify(Path, long)}, but accepts a snapshot of any cluster.
   *
   * @param progress receives the number of bytes read so far, after each chunk.
   */
  public static SnapshotMetadata verify(final Path file, final LongConsumer progress) {
    try (SnapshotReader reader = open(SnapshotDisk.SYSTEM, file).requireKnownFormat()) {
      return reader.readAll(progress);
    }
  }

  /**
   * Returns the {@link CommandApplier#fullStateHash} of the state in a snapshot, without loading
   * it. For an Aeron Cluster service, whose snapshot a restore only copies, it covers the exact
   * bytes.
   *
   * @throws SnapshotException if the state machine's bytes are corrupt.
   */
  public static long fullStateHash(final Path file) {
    try (SnapshotReader reader = open(SnapshotDisk.SYSTEM, file).requireKnownFormat()) {
      final SnapshotDigest bytes = new SnapshotDigest();
      final SnapshotHash exact = new SnapshotHash(reader.head.applicationVersion());
      reader.copyTo(
          (buffer, offset, length) -> {
            bytes.write(buffer, offset, length);
            exact.write(buffer, offset, length);
          });
      exact.writeLong(reader.head.stateHash());
      return bytes.isOfClusteredService() ? exact.value() : bytes.with(reader.head.stateHash());
    }
  }

  /**
   * Returns the intact prefix of a file, so that a transfer can resume after it. The prefix is
   * empty if the file is missing or belongs to another cluster.
   */
  public static SnapshotPart intactPart(
      final SnapshotDisk disk, final Path file, final long clusterId) {
    if (!disk.exists(file)) {
      return SnapshotPart.NONE;
    }
    try (SnapshotReader reader = open(disk, file, clusterId)) {
      try {
        reader.readAll(position -> {});
      } catch (final SnapshotException ex) {
        // Everything before the error is intact. Nodes with different code write different
        // files, so a transfer that has changed its source may have to start again.
        return reader.isMixed
            ? SnapshotPart.NONE
            : new SnapshotPart(reader.head.instance(), reader.position);
      }
      return new SnapshotPart(reader.head.instance(), reader.position);
    } catch (final SnapshotException ex) {
      return SnapshotPart.NONE;
    }
  }

  /**
   * Returns a snapshot's metadata without verifying the rest of the file.
   *
   * @throws SnapshotException if the header is corrupt.
   */
  public static SnapshotMetadata head(final Path file) {
    return head(SnapshotDisk.SYSTEM, file);
  }

  static SnapshotMetadata head(final SnapshotDisk disk, final Path file) {
    try (SnapshotReader reader = open(disk, file)) {
      return reader.head;
    }
  }

  public SnapshotMetadata head() {
    return head;
  }

  /** Returns the number of the file's bytes that have been read and verified. */
  public long position() {
    return position;
  }

  @Override
  public int applicationVersion() {
    return head.applicationVersion();
  }

  @Override
  public void read(final MutableDirectBuffer target, final int offset, final int length) {
    int given = 0;
    while (given < length) {
      if (taken == available) {
        next();
      }
      if (isAtEnd || section != wanted) {
        throw new IllegalArgumentException(
            "attempted to read past the end of the snapshot: file="
                + file
                + " section="
                + wanted
                + " length="
                + length
                + "; loadSnapshot must read what saveSnapshot wrote");
      }
      final int part = Math.min(length - given, available - taken);
      target.putBytes(offset + given, buffer, taken, part);
      taken += part;
      given += part;
    }
  }

  @Override
  public byte readByte() {
    if (chunkHas(Byte.BYTES)) {
      return buffer.getByte(take(Byte.BYTES));
    }
    read(number, 0, Byte.BYTES);
    return number.getByte(0);
  }

  @Override
  public int readInt() {
    if (chunkHas(Integer.BYTES)) {
      return buffer.getInt(take(Integer.BYTES), ByteOrder.LITTLE_ENDIAN);
    }
    read(number, 0, Integer.BYTES);
    return number.getInt(0, ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public long readLong() {
    if (chunkHas(Long.BYTES)) {
      return buffer.getLong(take(Long.BYTES), ByteOrder.LITTLE_ENDIAN);
    }
    read(number, 0, Long.BYTES);
    return number.getLong(0, ByteOrder.LITTLE_ENDIAN);
  }

  /**
   * Loads the whole snapshot, and checks that the result has the state hash that was saved.
   *
   * @param progress runs once for each chunk.
   * @throws SnapshotException if the file is corrupt, or the state machine fails or ends in another
   *     state.
   */
  public void loadInto(
      final StateMachine machine, final SystemState systemState, final Runnable progress) {
    afterChunk = progress;
    try {
      UserCode.loadSnapshot(machine, this);
      beginSessions();
      systemState.load(this);
      finish();
    } catch (final IllegalArgumentException e) {
      throw new SnapshotException(
          "the state machine rejected an intact snapshot: file="
              + file
              + " reason="
              + e.getMessage()
              + "; check that it has the same version and configuration as on the node that"
              + " took the snapshot",
          e);
    }
    if (head.hashVersion() != machine.declaration().maxVersion()) {
      // Code of another version may hash the same state differently.
      return;
    }
    final long machineHash = UserCode.hashOf(machine);
    final long systemHash = systemState.hash(machine.declaration().hasEqualOutput());
    requireEqual(CommandApplier.stateHash(machineHash, systemHash), head.stateHash());
  }

  /**
   * Copies the rest of the current section: the state machine's bytes or, after {@link
   * #beginSessions}, the system state.
   *
   * @throws SnapshotException if a chunk is corrupt. The bytes that were already copied are intact.
   */
  public void copyTo(final SnapshotOutput output) {
    while (!isAtEnd && (taken == available || section == wanted)) {
      if (taken < available) {
        output.write(buffer, taken, available - taken);
      }
      next();
    }
  }

  /**
   * Moves on to the system state. All of the state machine's bytes must have been read.
   *
   * @throws SnapshotException if the state machine left bytes unread.
   */
  public void beginSessions() {
    if (taken < available && section == Section.STATE) {
      throw corrupt("the state machine left bytes unread: left=" + (available - taken));
    }
    wanted = Section.SESSIONS;
  }

  /**
   * Verifies the end marker. All bytes before it must have been read.
   *
   * @throws SnapshotException if bytes were left unread or the end marker is corrupt.
   */
  public void finish() {
    if (taken < available) {
      throw corrupt("the state machine left bytes unread: left=" + (available - taken));
    }
    if (!isAtEnd) {
      next();
    }
    if (!isAtEnd) {
      throw corrupt("the state machine left a chunk unread");
    }
  }

  @Override
  public void close() {
    CloseHelper.quietClose(channel);
  }

  private boolean chunkHas(final int length) {
    return available - taken >= length && section == wanted;
  }

  /** Consumes bytes of the current chunk, and returns their offset. */
  private int take(final int length) {
    final int offset = taken;
    taken = offset + length;
    return offset;
  }

  private void requireEqual(final long hash, final long expected) {
    if (hash != expected) {
      throw new SnapshotException(
          String.format(
              Locale.ROOT,
              "the state loaded from a snapshot differs from the state that was saved;"
                  + " check that saveSnapshot, loadSnapshot and any stateHash cover the same fields,"
                  + " that loadSnapshot replaces the state that it finds,"
                  + " and that a release that changes stateHash raises maxVersion:"
                  + " file=%s hash=%016x expected=%016x",
              file,
              hash,
              expected));
    }
  }

  /** Protects the tools. A node checks the format version before it loads a snapshot. */
  private SnapshotReader requireKnownFormat() {
    if (head.formatVersion() > AgreedSettings.HIGHEST_FORMAT_VERSION) {
      close();
      throw corrupt(
          "it has format version "
              + head.formatVersion()
              + ", but this build supports versions up to "
              + AgreedSettings.HIGHEST_FORMAT_VERSION
              + ": upgrade Synod");
    }
    return this;
  }

  /** Verifies the rest of the file, and reports the position after each chunk. */
  SnapshotMetadata readAll(final LongConsumer progress) {
    while (!isAtEnd) {
      next();
      progress.accept(position);
    }
    return head;
  }

  private SnapshotMetadata readHead() {
    fill(headBytes, SnapshotHeaders.PREFIX_LENGTH);
    try {
      final ByteBuffer header = ByteBuffer.allocate(SnapshotHeaders.length(headBuffer));
      fill(header.put(headBytes.array(), 0, SnapshotHeaders.PREFIX_LENGTH));
      final SnapshotMetadata metadata = SnapshotHeaders.decode(header.array());
      count(header, header.capacity());
      return metadata;
    } catch (final IllegalArgumentException ex) {
      throw corrupt(ex.getMessage());
    }
  }

  /** Reads the next chunk or the end marker. */
  private void next() {
    taken = 0;
    available = 0;
    fill(headBytes, SnapshotWriter.END_LENGTH);
    messageHeader.wrap(headBuffer, 0);
    if (messageHeader.schemaId() == SnapshotEndDecoder.SCHEMA_ID
        && messageHeader.templateId() == SnapshotEndDecoder.TEMPLATE_ID) {
      readEnd();
    } else {
      readChunk();
    }
  }

  private void readChunk() {
    fillHeaderRange(SnapshotWriter.END_LENGTH, SnapshotWriter.CHUNK_HEAD_LENGTH);
    messageHeader.wrap(headBuffer, 0);
    if (messageHeader.schemaId() != SnapshotChunkDecoder.SCHEMA_ID
        || messageHeader.templateId() != SnapshotChunkDecoder.TEMPLATE_ID
        || messageHeader.blockLength() < SnapshotChunkDecoder.BLOCK_LENGTH) {
      throw corrupt("a chunk header is missing or corrupt");
    }
    chunk.wrapAndApplyHeader(headBuffer, 0, messageHeader);
    final int length = chunk.length();
    if (length < 1 || length > SnapshotWriter.CHUNK_LENGTH || chunk.position() != position) {
      throw corrupt(
          "a chunk has an invalid length or position: length="
              + length
              + " chunkPosition="
              + chunk.position());
    }
    if (length > bytes.capacity()) {
      throw corrupt("the file is truncated");
    }
    final byte[] extension = readExtension(SnapshotChunkDecoder.BLOCK_LENGTH);
    fill(bytes, length);
    headChecksum(SnapshotWriter.CHUNK_HEAD_LENGTH, extension);
    crc.update(bytes.duplicate().clear().limit(length));
    if (chunk.checksum() != (int) crc.getValue()) {
      throw corrupt("the checksum of a chunk is wrong");
    }
    final short raw = chunk.sectionRaw();
    if (raw != Section.STATE.value() && raw != Section.SESSIONS.value()) {
      throw corrupt("it has an unknown section: section=" + raw);
    }
    if (raw < section.value()) {
      throw corrupt("its sections are out of order: section=" + raw);
    }
    section = chunk.section();
    count(headBytes, SnapshotWriter.CHUNK_HEAD_LENGTH);
    count(ByteBuffer.wrap(extension), extension.length);
    count(bytes, length);
    available = length;
    afterChunk.run();
  }

  private void readEnd() {
    final SnapshotEndDecoder end =
        new SnapshotEndDecoder().wrapAndApplyHeader(headBuffer, 0, messageHeader);
    final byte[] extension = readExtension(SnapshotEndDecoder.BLOCK_LENGTH);
    if (messageHeader.blockLength() < SnapshotEndDecoder.BLOCK_LENGTH
        || end.checksum() != headChecksum(SnapshotWriter.END_LENGTH, extension)
        || end.position() != position) {
      throw corrupt("its end marker is corrupt");
    }
    isMixed = end.contentChecksum() != (int) content.getValue();
    if (isMixed) {
      throw corrupt("its end marker belongs to other content");
    }
    try {
      if (channel.size() != position + SnapshotWriter.END_LENGTH + extension.length) {
        throw corrupt("it has data after its end marker");
      }
    } catch (final IOException ex) {
      throw unreadable(file, ex);
    }
    isAtEnd = true;
  }

  /** Reads the fields that a later version has appended to the current block. */
  private byte[] readExtension(final int knownLength) {
    final byte[] extension = new byte[Math.max(0, messageHeader.blockLength() - knownLength)];
    fill(ByteBuffer.wrap(extension));
    return extension;
  }

  private int headChecksum(final int length, final byte[] extension) {
    crc.reset();
    crc.update(headBytes.duplicate().clear().limit(length - Integer.BYTES));
    crc.update(extension);
    return (int) crc.getValue();
  }

  private void count(final ByteBuffer source, final int length) {
    content.update(source.duplicate().clear().limit(length));
    position += length;
  }

  private void fill(final ByteBuffer target, final int length) {
    fill(target.duplicate().clear().limit(length));
  }

  private void fillHeaderRange(final int from, final int to) {
    fill(headBytes.duplicate().clear().limit(to).position(from));
  }

  private void fill(final ByteBuffer part) {
    try {
      while (part.hasRemaining()) {
        if (channel.read(part) < 0) {
          throw corrupt("the file is truncated");
        }
      }
    } catch (final IOException ex) {
      throw unreadable(file, ex);
    }
  }

  private SnapshotException corrupt(final String why) {
    return new SnapshotException(
        "a snapshot is not usable: file=" + file + " position=" + position + " reason=" + why);
  }

  private static SnapshotException unreadable(final Path file, final IOException ex) {
    return new SnapshotException("a snapshot cannot be read: file=" + file + " reason=" + ex, ex);
  }
}
