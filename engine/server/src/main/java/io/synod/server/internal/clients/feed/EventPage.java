package io.synod.server.internal.clients.feed;

import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.agrona.ExpandableDirectByteBuffer;

/**
 * The frames of consecutive events, read from the queue. All subscribers at those events are served
 * from the same page, so none needs a buffer of its own.
 */
final class EventPage implements AutoCloseable {
  private static final long FILTER_SLICE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final EventCursor cursor;
  private final EventMessage event = new EventMessage();
  private final ExpandableDirectByteBuffer frames = new ExpandableDirectByteBuffer();

  /** The queue has no events from this number until the first of the page. */
  private long from;

  private long first;
  private long end;
  private int length;
  private boolean isInUse;

  EventPage(final EventQueue queue) {
    cursor = queue.newCursor();
  }

  /** Reads stored events below {@code limit}. The page is empty if there are none. */
  void load(final long wanted, final long limit) {
    isInUse = true;
    end = 0;
    length = cursor.read(wanted, limit, frames, FeedFrame.PAGE_LENGTH);
    from = wanted;
    first = length == 0 ? limit : cursor.first();
    end = length == 0 ? limit : cursor.end();
  }

  /**
   * Copies another page from an event that it covers, without the payloads that are not visible.
   * The copy ends early if the filter is slow, so that the other subscribers get their turns.
   */
  EventPage redact(
      final EventPage source, final long wanted, final Predicate<EventMessage> visibility) {
    from = first = Math.max(wanted, source.first);
    end = source.end;
    final long startNs = System.nanoTime();
    length = 0;
    for (int offset = source.offsetOf(first); offset < source.length; ) {
      offset += event.wrap(source.frames, offset, source.length - offset);
      final int kept;
      try {
        kept = visibility.test(event) ? event.payloadLength() : 0;
      } catch (final IllegalStateException e) {
        if (length == 0) {
          throw new IllegalStateException(
              "cannot send event " + first + ": " + e.getMessage(), e.getCause());
        }
        // The subscriber gets the earlier events first.
        end = event.number();
        break;
      }
      event.encode(
          frames,
          length,
          event.number(),
          event.clusterTimeNs(),
          source.frames,
          event.payloadOffset(),
          kept);
      length += EventMessage.lengthOf(kept);
      if (System.nanoTime() - startNs > FILTER_SLICE_NS) {
        end = event.number() + 1;
        break;
      }
    }
    return this;
  }

  boolean covers(final long number) {
    return number >= from && number < end;
  }

  long first() {
    return first;
  }

  long end() {
    return end;
  }

  /** Returns the offset of an event's frame. The number must be from {@link #first} to the end. */
  int offsetOf(final long number) {
    int offset = 0;
    for (long skipped = first; skipped < number; skipped++) {
      offset += frameLength(offset);
    }
    return offset;
  }

  int frameLength(final int offset) {
    return Integer.BYTES + frames.getInt(offset, ByteOrder.LITTLE_ENDIAN);
  }

  ByteBuffer bytesFrom(final int offset) {
    return frames.byteBuffer().limit(length).position(offset);
  }

  /**
   * Lets go of an older file, which may have been deleted, unless the page has been loaded since
   * the last call.
   */
  void releaseIfUnused(final long storedEnd) {
    if (!isInUse && end != storedEnd) {
      close();
    }
    isInUse = false;
  }

  @Override
  public void close() {
    cursor.close();
  }
}
