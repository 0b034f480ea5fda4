package io.synod.server.internal.clients.frontend;

import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.FrameChannel;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The direct memory for the messages that do not fit into their clients' queues. One client may use
 * all of it for a burst. If it runs out, the backlog with the largest product of length and
 * idleness is discarded, so clients that do not read cannot take the memory from one that does.
 */
final class BacklogPool {
  /** A chunk fills one TLS record. */
  private static final int CHUNK_LENGTH = 16 << 10;

  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  /** The backlogs that hold a chunk. */
  private final List<Backlog> holders = new ArrayList<>();

  private final UnsafeBuffer prefix = new UnsafeBuffer(new byte[FrameChannel.PREFIX_LENGTH]);
  private final long maxChunks;
  private long unallocatedChunks;

  /** The number of chunks that backlogs have taken so far, which serves as a clock. */
  private long takenChunks;

  /** Creates a pool that allocates up to this many bytes on demand, and keeps them. */
  BacklogPool(final long maxBytes) {
    maxChunks = maxBytes / CHUNK_LENGTH;
    unallocatedChunks = maxChunks;
  }

  Backlog newBacklog() {
    return new Backlog();
  }

  boolean isHalfFull() {
    return unallocatedChunks + free.size() < maxChunks / 2;
  }

  private void ensureFreeChunk() {
    if (!free.isEmpty()) {
      return;
    }
    if (unallocatedChunks > 0) {
      unallocatedChunks--;
      free.push(ByteBuffer.allocateDirect(CHUNK_LENGTH));
      return;
    }
    Backlog worst = holders.get(0);
    for (int i = 1; i < holders.size(); i++) {
      if (holders.get(i).waste() > worst.waste()) {
        worst = holders.get(i);
      }
    }
    worst.discard();
  }

  /** The frames that wait for one client. A chunk has its bytes between position and limit. */
  final class Backlog {
    private final ArrayDeque<ByteBuffer> chunks = new ArrayDeque<>(0);
    private boolean isDiscarded;
    private long idleSince;

    /** Returns true if every frame has been written, which never holds after {@link #discard}. */
    boolean isDrained() {
      return chunks.isEmpty() && !isDiscarded;
    }

    boolean isDiscarded() {
      return isDiscarded;
    }

    /** Adds a frame for the message at index 0 of a buffer. This may discard any backlog. */
    void add(final DirectBuffer message, final int length) {
      prefix.putInt(0, length, ByteOrder.LITTLE_ENDIAN);
      append(prefix, prefix.capacity());
      append(message, length);
    }

    /**
     * Writes until the stream is full, or has taken about {@code maxLength} bytes.
     *
     * @return the number of bytes written, or {@link ByteStream#END}.
     */
    int writeTo(final ByteStream stream, final int maxLength) {
      int total = 0;
      while (!chunks.isEmpty() && total < maxLength) {
        final ByteBuffer first = chunks.getFirst();
        final int written = stream.write(first);
        if (written <= 0) {
          return written == ByteStream.END ? written : total;
        }
        total += written;
        idleSince = takenChunks;
        if (!first.hasRemaining()) {
          releaseFirst();
        }
      }
      return total;
    }

    /** Frees the memory, and ignores all later frames. The connection must then be closed. */
    void discard() {
      isDiscarded = true;
      while (!chunks.isEmpty()) {
        releaseFirst();
      }
    }

    private long waste() {
      return chunks.size() * (takenChunks - idleSince + 1);
    }

    private void append(final DirectBuffer source, final int length) {
      int taken = 0;
      while (taken < length && ensureRoom()) {
        final ByteBuffer last = chunks.getLast();
        final int part = Math.min(length - taken, CHUNK_LENGTH - last.limit());
        final int index = last.limit();
        source.getBytes(taken, last.limit(index + part), index, part);
        taken += part;
      }
    }

    private boolean ensureRoom() {
      if (!chunks.isEmpty() && chunks.getLast().limit() < CHUNK_LENGTH) {
        return true;
      }
      if (!isDiscarded) {
        ensureFreeChunk();
      }
      if (isDiscarded) {
        return false;
      }
      if (chunks.isEmpty()) {
        holders.add(this);
        idleSince = takenChunks;
      }
      takenChunks++;
      chunks.add(free.pop().limit(0));
      return true;
    }

    private void releaseFirst() {
      free.push(chunks.removeFirst());
      if (chunks.isEmpty()) {
        holders.remove(this);
      }
    }
  }
}
