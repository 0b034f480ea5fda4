package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.zip.CRC32C;
import org.agrona.collections.Long2LongHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import quickfix.MessageStore;

/**
 * The sequence numbers and the sent messages of one FIX session, in an append-only file.
 *
 * <p>Each record holds the complete state and at most one message, so a crash cannot separate a
 * message from its sequence number or from the report that it carries. QuickFIX/J's {@code
 * FileStore} spreads them over four files. After a failed write, all further writes fail.
 */
final class SessionStore implements MessageStore, Closeable {
  /** The epoch of a store that is new, has been reset, or needs a reset. */
  static final int NO_EPOCH = 0;

  private static final Logger LOG = LoggerFactory.getLogger(SessionStore.class);

  /** A checksum, the message's length, both sequence numbers, the epoch and the last report. */
  private static final int HEADER_LENGTH = 5 * Integer.BYTES + Long.BYTES;

  private static final int MAX_MESSAGE_LENGTH = 1 << 20;

  private final Long2LongHashMap positions = new Long2LongHashMap(-1);
  private final Date creationTime = Date.from(Instant.now());
  private final Path path;
  private final boolean isSynced;
  private FileChannel file;
  private long end;
  private int nextSender = 1;
  private int nextTarget = 1;
  private int epoch = NO_EPOCH;
  private long lastReport;
  private long stagedReport;
  private int stagedAnswer;

  /** The latest inbound message whose handling is complete, although it may not be counted yet. */
  private int handled;

  SessionStore(final Path path, final boolean isSynced) throws IOException {
    this.path = path;
    this.isSynced = isSynced;
    file = FileChannel.open(path, CREATE, READ, WRITE);
    syncDirectory();
    for (ByteBuffer record = read(end); record != null; record = read(end)) {
      final int length = record.getInt(Integer.BYTES);
      nextSender = record.position(2 * Integer.BYTES).getInt();
      nextTarget = record.getInt();
      epoch = record.getInt();
      lastReport = record.getLong();
      if (length > 0) {
        positions.put(nextSender - 1, end);
      }
      end += record.limit();
    }
    if (end < file.size()) {
      LOG.warn("{}: discarding a torn or corrupt tail of {} bytes", path, file.size() - end);
      file.truncate(end);
    }
  }

  /** Returns the upper half of the request ids, which grows with each reset. */
  synchronized int epoch() {
    return epoch;
  }

  /** Returns the sequence of the last execution report that has been stored, or 0. */
  synchronized long lastReport() {
    return lastReport;
  }

  /** Starts an epoch. It is always synced, because request ids depend on it. */
  synchronized void begin(final int newEpoch, final long newLastReport) throws IOException {
    epoch = newEpoch;
    lastReport = newLastReport;
    append("", true);
  }

  /** Declares the origin of the next message. The caller must hold the session's sender lock. */
  synchronized void stage(final Outbound message) {
    stagedReport = message.report;
    stagedAnswer = message.answered;
  }

  /** Declares that the application has accepted an inbound message without answering it. */
  synchronized void markHandled(final int sequence) {
    handled = sequence == nextTarget ? sequence : handled;
  }

  @Override
  public synchronized boolean set(final int sequence, final String message) throws IOException {
    final long position = end;
    final long storedReport = lastReport;
    nextSender = sequence + 1;
    lastReport = Math.max(lastReport, stagedReport);
    handled = Math.max(handled, stagedAnswer);
    stagedReport = stagedAnswer = 0;
    try {
      append(message, isSynced);
    } catch (final IOException e) {
      // The link acknowledges every report up to lastReport.
      lastReport = storedReport;
      throw e;
    }
    positions.put(sequence, position);
    return true;
  }

  /** Throws if a write has failed. QuickFIX/J only logs such a failure. */
  synchronized void checkIntact() {
    if (!file.isOpen()) {
      throw new IllegalStateException(
          "the gateway cannot write its message store: check its disk, and restart it");
    }
  }

  @Override
  public void get(final int first, final int last, final Collection<String> messages)
      throws IOException {
    for (int sequence = Math.max(1, first); sequence <= last; sequence++) {
      messages.add(get(sequence));
    }
  }

  @Override
  public synchronized int getNextSenderMsgSeqNum() {
    return nextSender;
  }

  @Override
  public synchronized int getNextTargetMsgSeqNum() {
    return nextTarget;
  }

  @Override
  public void setNextSenderMsgSeqNum(final int next) throws IOException {
    throw new IOException("only a reset can change the outbound sequence number");
  }

  @Override
  public synchronized void setNextTargetMsgSeqNum(final int next) throws IOException {
    nextTarget = next;
    append("", false);
  }

  /** Does nothing, because {@link #set} has counted the message. */
  @Override
  public void incrNextSenderMsgSeqNum() {}

  /**
   * QuickFIX/J counts an invalid message before it stores the Reject. That count is written with
   * the Reject. No count needs a sync, because a message can safely be processed again.
   */
  @Override
  public synchronized void incrNextTargetMsgSeqNum() throws IOException {
    if (nextTarget++ == handled) {
      append("", false);
    }
  }

  @Override
  public Date getCreationTime() {
    return creationTime;
  }

  /** Replaces the file atomically. Only the last report survives. */
  @Override
  public synchronized void reset() throws IOException {
    checkIntact();
    final Path next = path.resolveSibling(path.getFileName() + ".new");
    file.close();
    file = FileChannel.open(next, CREATE, TRUNCATE_EXISTING, READ, WRITE);
    positions.clear();
    end = handled = 0;
    nextSender = nextTarget = 1;
    begin(NO_EPOCH, lastReport);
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

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }

  private synchronized String get(final int sequence) throws IOException {
    final ByteBuffer record =
        positions.containsKey(sequence) ? read(positions.get(sequence)) : null;
    if (record == null) {
      throw new IOException(path + ": message " + sequence + " is missing or corrupt");
    }
    return ISO_8859_1.decode(record.position(HEADER_LENGTH)).toString();
  }

  private void append(final String message, final boolean mustSync) throws IOException {
    final ByteBuffer record = ByteBuffer.allocate(HEADER_LENGTH + message.length());
    record.putInt(0).putInt(message.length()).putInt(nextSender);
    record.putInt(Math.max(nextTarget, handled + 1)).putInt(epoch).putLong(lastReport);
    record.put(message.getBytes(ISO_8859_1)).flip().putInt(0, checksum(record));
    try {
      while (record.hasRemaining()) {
        end += file.write(record, end);
      }
      if (mustSync) {
        file.force(false);
      }
    } catch (final IOException e) {
      file.close();
      throw e;
    }
  }

  /** Returns the record at a position, or null if it is incomplete or corrupt. */
  private ByteBuffer read(final long position) throws IOException {
    final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH);
    final int length = fill(header, position) ? header.getInt(Integer.BYTES) : -1;
    if (length < 0 || length > MAX_MESSAGE_LENGTH) {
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
