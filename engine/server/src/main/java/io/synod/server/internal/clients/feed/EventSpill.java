package io.synod.server.internal.clients.feed;

import io.synod.server.internal.runtime.UninterruptibleFiles;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.ControlledMessageHandler.Action;

/**
 * A queue in a nameless file for the waiting messages that the {@link EventBuffer} has no room for.
 * Messages wait while a replay is unconfirmed, and while the feed fetches earlier events. Any
 * number of events can be published meanwhile, and no peer may have them. Only the feed's thread
 * may use it, except for {@link #isEmpty} and {@link #problem}.
 */
final class EventSpill implements AutoCloseable {
  /** The queue could not take the messages back without room for this many of its files. */
  static final int KEPT_FILES = 2;

  private static final int HEADER_LENGTH = 2 * Integer.BYTES;
  private static final int CLAIM_DIVISOR = 16;

  private final FeedSettings settings;
  private final FreeSpaceProbe freeSpace;
  private final BooleanSupplier deleteOldEvents;

  /** The queue copies an event from its address, so this buffer must be outside the heap. */
  private final ExpandableDirectByteBuffer bytes = new ExpandableDirectByteBuffer();

  private volatile FileChannel file;
  private volatile String problem = "";
  private long head;
  private long tail;

  /** The length up to which the file is known to leave the disk's reserve free. */
  private long limit;

  /**
   * Creates an empty spill.
   *
   * @param deleteOldEvents frees some disk space, or returns false if it cannot.
   */
  EventSpill(
      final FeedSettings settings,
      final FreeSpaceProbe freeSpace,
      final BooleanSupplier deleteOldEvents) {
    this.deleteOldEvents = deleteOldEvents;
    this.settings = settings;
    this.freeSpace = freeSpace;
  }

  boolean isEmpty() {
    return file == null;
  }

  /** Returns why the last message was refused, or an empty string if none is waiting. */
  String problem() {
    return problem;
  }

  /** Notes that the refused message no longer needs the spill. */
  void clearProblem() {
    if (!problem.isEmpty()) {
      problem = "";
    }
  }

  /** Appends a message, and returns false if the disk does not take it. */
  boolean add(final int type, final DirectBuffer source, final int index, final int length) {
    bytes.putInt(0, type);
    bytes.putInt(Integer.BYTES, length);
    bytes.putBytes(HEADER_LENGTH, source, index, length);
    final ByteBuffer message = bytes.byteBuffer().clear().limit(HEADER_LENGTH + length);
    try {
      while (!hasSpace(message.limit())) {
        if (!deleteOldEvents.getAsBoolean()) {
          return refuse(
              "they need free space beyond "
                  + keptBytes()
                  + " bytes; free some, or lower feed.max.bytes");
        }
      }
      if (file == null) {
        file =
            UninterruptibleFiles.open(
                Files.createTempFile(settings.directory(), "held", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      while (message.hasRemaining()) {
        file.write(message, tail + message.position());
      }
    } catch (final IOException e) {
      return refuse(e.toString());
    }
    clearProblem();
    tail += message.limit();
    return true;
  }

  /** Passes the oldest messages to a handler until it aborts, and returns how many it has taken. */
  int read(final ControlledMessageHandler handler, final int maxCount) {
    int count = 0;
    while (head < tail && count < maxCount) {
      fill(head, HEADER_LENGTH);
      final int type = bytes.getInt(0);
      final int length = bytes.getInt(Integer.BYTES);
      fill(head + HEADER_LENGTH, length);
      if (handler.onMessage(type, bytes, 0, length) == Action.ABORT) {
        break;
      }
      head += HEADER_LENGTH + length;
      count++;
    }
    if (head == tail && file != null) {
      close();
    }
    return count;
  }

  @Override
  public void close() {
    CloseHelper.quietClose(file);
    file = null;
    head = 0;
    tail = 0;
    limit = 0;
  }

  /** The journal grows too, so the file claims only a small part of the free space at a time. */
  private boolean hasSpace(final int length) throws IOException {
    if (tail + length > limit) {
      limit = tail + (freeSpace.freeBytes(settings.directory()) - keptBytes()) / CLAIM_DIVISOR;
    }
    return tail + length <= limit;
  }

  private long keptBytes() {
    return settings.reserveBytes() + KEPT_FILES * settings.maxBytes() / EventQueue.FILES;
  }

  private boolean refuse(final String reason) {
    problem =
        "the event feed is paused: its waiting events cannot be written to "
            + settings.directory()
            + ": "
            + reason;
    return false;
  }

  private void fill(final long position, final int length) {
    final ByteBuffer target = bytes.byteBuffer().clear().limit(length);
    try {
      while (target.hasRemaining()) {
        if (file.read(target, position + target.position()) < 0) {
          throw new EOFException();
        }
      }
    } catch (final IOException e) {
      throw new UncheckedIOException("the held events cannot be read back: " + e, e);
    }
  }
}
