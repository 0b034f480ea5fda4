package io.synod.client.internal.feed;

import io.synod.client.internal.protocol.ByteStream;
import io.synod.codec.internal.frame.FeedFrame;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Cuts the bytes of a stream into frames of the feed. Its buffer grows as bytes arrive. */
public final class FrameInput {
  private final FeedFrame frame = new FeedFrame();
  private final int maxLength;
  private final UnsafeBuffer view;
  private ByteBuffer bytes;
  private int start;
  private boolean isMalformed;

  public FrameInput(final int initialLength, final int maxLength) {
    this.maxLength = maxLength;
    bytes = ByteBuffer.allocate(initialLength);
    view = new UnsafeBuffer(bytes);
  }

  /** Reads once, after {@link #peek} has returned null. Returns the result of the read. */
  public int fill(final ByteStream stream) {
    if (start > 0) {
      bytes.limit(bytes.position()).position(start).compact();
      start = 0;
    }
    if (!bytes.hasRemaining() && bytes.capacity() < maxLength) {
      bytes = ByteBuffer.allocate(Math.min(maxLength, 2 * bytes.capacity())).put(bytes.flip());
      view.wrap(bytes);
    }
    return stream.read(bytes);
  }

  /** Returns the next frame, or null if it is incomplete or {@linkplain #isMalformed malformed}. */
  public FeedFrame peek() {
    final int available = bytes.position() - start;
    final int length = frame.wrap(view, start, available);
    isMalformed = length == FeedFrame.MALFORMED || (length == 0 && available >= maxLength);
    return length > 0 ? frame : null;
  }

  /** Discards the frame that {@link #peek} has returned. */
  public void consume() {
    start += frame.length();
  }

  public boolean isMalformed() {
    return isMalformed;
  }
}
