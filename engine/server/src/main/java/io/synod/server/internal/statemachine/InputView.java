package io.synod.server.internal.statemachine;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableDirectByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Shows application code exactly one input. A decoder that trusts a false length then throws on
 * every node alike, instead of reading the neighbouring bytes, which belong to other clients and
 * differ between nodes.
 *
 * <p>The view is made from an address, so it exposes no underlying array or {@code ByteBuffer}. An
 * input on the heap is copied for that.
 */
public final class InputView {
  private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
  private final ExpandableDirectByteBuffer copy = new ExpandableDirectByteBuffer();

  /** Returns a buffer with the given bytes at index 0, which is valid until the next call. */
  public DirectBuffer wrap(final DirectBuffer buffer, final int offset, final int length) {
    buffer.boundsCheck(offset, length);
    if (buffer.byteArray() == null) {
      view.wrap(buffer.addressOffset() + offset, length);
    } else {
      copy.putBytes(0, buffer, offset, length);
      view.wrap(copy.addressOffset(), length);
    }
    return view;
  }

  /** Empties the view, so that code that has kept it cannot read memory that is reused. */
  public void clear() {
    view.wrap(0, 0);
  }
}
