package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.synod.examples.exchange.client.ReportPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.MessageStore;

/**
 * The sequence numbers and the sent messages of one FIX session, in an append-only file.
 *
 * <p>Changes stay in memory until {@link #commit} writes them as one record, so a crash cannot
 * separate a message from its sequence number, from its report or from the request that it answers.
 * QuickFIX/J's {@code FileStore} spreads them over four files. After a failed write, all further
 * writes fail.
 *
 * <p>The history of the position in the reports is in a second file, because release 0.1 would
 * discard a longer record as corrupt. It is written after the position, so a crash between the two
 * leaves an earlier history, for which the cluster vouches at most as far.
 *
 * <p>Only the session's thread uses the file. QuickFIX/J's timer thread, which serves all sessions,
 * adds heartbeats under a lock that is never held during I/O.
 */
final class SessionStore implements MessageStore {
  /** The epoch of a store that is new, has been reset, or needs a reset. */
  static final int NO_EPOCH = 0;

  private static final Logger LOG = LoggerFactory.getLogger(SessionStore.class);

  private static final String VERSION = "1";

  /** A checksum, the messages' length, both sequence numbers, the epoch and the position. */
  private static final int HEADER_LENGTH = 5 * Integer.BYTES + 2 * Long.BYTES;

  /** A longer record is corrupt, because the input of one duty cycle is bounded. */
  private static final int MAX_BATCH_BYTES = 64 << 20;

  private static final String HISTORY_PREFIX = "version=1\nhistory=";

  private static final int INDEX_INTERVAL_BYTES = 256 * 1024;

  /** The messages of a record, the MsgSeqNum after them, and the position of the next record. */
  record Batch(String messages, int nextSender, long end) {}

  /** Maps a few MsgSeqNums to a position from which the message can be found. */
  private final TreeMap<Integer, Long> index = new TreeMap<>();

  private final StringBuilder uncommitted = new StringBuilder();
  private final Date creationTime = Date.from(Instant.now());
  private final Path path;
  private final boolean isSynced;
  private final BiConsumer<Integer, Integer> resender;
  private FileChannel file;
  private volatile long end;
  private long indexed;
  private int nextSender = 1;
  private volatile int nextTarget = 1;

  /** The inbound message with which a recovery starts. QuickFIX/J's count can be ahead of it. */
  private int received = 1;

  private int epoch = NO_EPOCH;
  private ReportPosition reports = ReportPosition.OLDEST;
  private long storedHistoryId;
  private boolean isChanged;
  private boolean isNewEpoch;

  /** Opens a store. The resender is passed the first and the last MsgSeqNum of each resend. */
  SessionStore(final Path path, final boolean isSynced, final BiConsumer<Integer, Integer> resender)
      throws IOException {
    this.path = path;
    this.isSynced = isSynced;
    this.resender = resender;
    storedHistoryId = readHistoryId();
    file = openForOwner(path, CREATE, READ, WRITE);
    syncDirectory();
    final long size = file.size();
    for (ByteBuffer record = read(0, size); record != null; record = read(end, size)) {
      nextSender = record.position(2 * Integer.BYTES).getInt();
      nextTarget = received = record.getInt();
      epoch = record.getInt();
      reports = new ReportPosition(record.getLong(), record.getLong(), storedHistoryId);
      // After a failed fsync, the page cache shows data that no later fsync would write.
      write(record.rewind());
      advance(record.limit(), nextSender);
    }
    if (end < size) {
      LOG.warn("{}: discarding a torn or corrupt tail of {} bytes", path, size - end);
      file.truncate(end);
    }
    // A killed gateway can have written a record without syncing it.
    file.force(false);
  }

  /**
   * Checks the version of the stores in a directory, before a record of another layout could be
   * discarded as corrupt. A directory without the file is new or of release 0.1, and gets one.
   *
   * @throws IOException if a later release has written the stores.
   */
  static void checkVersion(final Path directory) throws IOException {
    final Path file = directory.resolve("version");
    final String version = Files.exists(file) ? Files.readString(file, ISO_8859_1).strip() : "";
    if (version.isEmpty()) {
      Files.writeString(file, VERSION + "\n");
    } else if (!version.equals(VERSION)) {
      throw new IOException(
          "the stores in "
              + directory
              + " have version "
              + version
              + ", but this gateway reads version "
              + VERSION
              + ": run the release that has written them");
    }
  }

  /** Returns the upper half of the request ids, which grows with each reset. */
  int epoch() {
    return epoch;
  }

  /** Returns the position after the execution reports that have been added. */
  ReportPosition reports() {
    return reports;
  }

  /** Returns the number of committed bytes. */
  long size() {
    return end;
  }

  /** Starts an epoch. Its commit is always synced, because request ids depend on it. */
  void begin(final int newEpoch) {
    epoch = newEpoch;
    isChanged = isNewEpoch = true;
  }

  /** Declares that the messages of all reports before a position have been added. */
  void reported(final ReportPosition position) {
    reports = position;
  }

  /** Declares that the responses to all inbound messages before this one have been added. */
  void received(final int next) {
    if (next != received) {
      isChanged = true;
    }
    received = next;
  }

  /**
   * Makes QuickFIX/J ask again for the requests that were incomplete at the end of a connection.
   */
  void rewind() {
    nextTarget = received;
  }

  /** Writes all changes. A count alone needs no sync, because a message can be processed again. */
  void commit() throws IOException {
    final String messages;
    final int next;
    synchronized (this) {
      messages = uncommitted.toString();
      uncommitted.setLength(0);
      next = nextSender;
    }
    final boolean isNewHistory = reports.historyId() != storedHistoryId;
    if (!file.isOpen()) {
      throw new IOException("cannot write " + path + ": check its disk, and restart the gateway");
    } else if (messages.isEmpty() && !isChanged && !isNewHistory) {
      return;
    }
    final ByteBuffer record = ByteBuffer.allocate(HEADER_LENGTH + messages.length());
    record.putInt(0).putInt(messages.length()).putInt(next);
    record.putInt(received).putInt(epoch).putLong(reports.sequence()).putLong(reports.event());
    record.put(messages.getBytes(ISO_8859_1)).flip().putInt(0, checksum(record));
    try {
      write(record);
      if (isNewEpoch || isNewHistory || (isSynced && !messages.isEmpty())) {
        file.force(false);
      }
      if (isNewHistory) {
        writeHistoryId();
      }
    } catch (final IOException e) {
      file.close();
      throw e;
    }
    isChanged = isNewEpoch = false;
    advance(record.limit(), next);
  }

  /** Returns the position of a record that is not after the one with the given message. */
  long find(final int sequence) {
    final Integer key = index.floorKey(sequence);
    return key == null ? 0 : index.get(key);
  }

  Batch read(final long position) throws IOException {
    final ByteBuffer record = read(position, end);
    if (record == null) {
      throw new IOException(path + ": the record at " + position + " is corrupt");
    }
    final String messages =
        new String(
            record.array(),
            record.arrayOffset() + HEADER_LENGTH,
            record.limit() - HEADER_LENGTH,
            ISO_8859_1);
    return new Batch(messages, record.getInt(2 * Integer.BYTES), position + record.limit());
  }

  /**
   * This class is not {@code Closeable}, so that QuickFIX/J does not close it while it is in use.
   */
  void closeFile() throws IOException {
    file.close();
  }

  @Override
  public synchronized boolean set(final int sequence, final String message) {
    uncommitted.append(message);
    nextSender = sequence + 1;
    return true;
  }

  /** Returns no messages, because QuickFIX/J would hold all of them in memory. */
  @Override
  public void get(final int first, final int last, final Collection<String> messages) {
    if (first <= last) {
      resender.accept(first, last);
    }
  }

  @Override
  public synchronized int getNextSenderMsgSeqNum() {
    return nextSender;
  }

  @Override
  public int getNextTargetMsgSeqNum() {
    return nextTarget;
  }

  @Override
  public void setNextSenderMsgSeqNum(final int next) throws IOException {
    throw new IOException("only a reset can change the outbound sequence number");
  }

  @Override
  public void setNextTargetMsgSeqNum(final int next) {
    nextTarget = next;
  }

  /** Does nothing, because {@link #set} has counted the message. */
  @Override
  public void incrNextSenderMsgSeqNum() {}

  @Override
  public void incrNextTargetMsgSeqNum() {
    setNextTargetMsgSeqNum(nextTarget + 1);
  }

  @Override
  public Date getCreationTime() {
    return creationTime;
  }

  /** Replaces the file atomically. Only the position in the reports survives. */
  @Override
  public void reset() throws IOException {
    commit();
    final Path next = path.resolveSibling(path.getFileName() + ".new");
    file.close();
    file = openForOwner(next, CREATE, TRUNCATE_EXISTING, READ, WRITE);
    index.clear();
    end = indexed = 0;
    synchronized (this) {
      nextSender = nextTarget = received = 1;
    }
    begin(NO_EPOCH);
    commit();
    try {
      Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
      syncDirectory();
    } catch (final IOException e) {
      file.close();
      throw e;
    }
  }

  @Override
  public void refresh() {}

  private void write(final ByteBuffer record) throws IOException {
    while (record.hasRemaining()) {
      file.write(record, end + record.position());
    }
  }

  private void advance(final int length, final int nextSequence) {
    final long position = end + length;
    end = position;
    if (position - indexed >= INDEX_INTERVAL_BYTES) {
      index.put(nextSequence, position);
      indexed = position;
    }
  }

  /** Returns the record at a position, or null if it is incomplete or corrupt. */
  private ByteBuffer read(final long position, final long size) throws IOException {
    final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH);
    final int length = fill(header, position) ? header.getInt(Integer.BYTES) : -1;
    if (length < 0 || length > Math.min(size - position, MAX_BATCH_BYTES)) {
      return null;
    }
    final ByteBuffer record = ByteBuffer.allocate(HEADER_LENGTH + length);
    return fill(record, position) && record.getInt(0) == checksum(record) ? record : null;
  }

  private boolean fill(final ByteBuffer buffer, final long position) throws IOException {
    while (buffer.hasRemaining()) {
      if (file.read(buffer, position + buffer.position()) < 0) {
        return false;
      }
    }
    return true;
  }

  private Path historyFile(final String suffix) {
    return path.resolveSibling(path.getFileName() + ".history" + suffix);
  }

  /** Returns 0 for a store of release 0.1. */
  private long readHistoryId() throws IOException {
    final Path source = historyFile("");
    if (Files.notExists(source)) {
      return 0;
    }
    final String text = Files.readString(source, ISO_8859_1).strip();
    try {
      if (text.startsWith(HISTORY_PREFIX)) {
        return Long.parseUnsignedLong(text.substring(HISTORY_PREFIX.length())) & Long.MAX_VALUE;
      }
    } catch (final NumberFormatException ignored) {
      // The error below covers this too.
    }
    throw new IOException(
        source
            + " is corrupt or of a later release: run that release, or delete the file if the cluster"
            + " has lost no commands since the session's last Logon");
  }

  private void writeHistoryId() throws IOException {
    final Path next = historyFile(".new");
    Files.writeString(
        next, HISTORY_PREFIX + reports.historyId() + "\n", CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
    Files.move(next, historyFile(""), StandardCopyOption.ATOMIC_MOVE);
    syncDirectory();
    storedHistoryId = reports.historyId();
  }

  /**
   * Opens a file that other users must not read, because it holds an account's orders and trades.
   */
  private static FileChannel openForOwner(final Path file, final OpenOption... options)
      throws IOException {
    final Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
    if (Files.exists(file)) {
      Files.setPosixFilePermissions(file, ownerOnly);
    }
    return FileChannel.open(file, Set.of(options), PosixFilePermissions.asFileAttribute(ownerOnly));
  }

  private void syncDirectory() throws IOException {
    try (FileChannel directory = FileChannel.open(path.toAbsolutePath().getParent())) {
      directory.force(true);
    }
  }

  private static int checksum(final ByteBuffer record) {
    final CRC32C crc = new CRC32C();
    crc.update(record.duplicate().position(Integer.BYTES));
    return (int) crc.getValue();
  }
}
