package io.synod.server.internal.node.export;

import org.agrona.DirectBuffer;

/** Receives the chosen values of consecutive instances, including no-ops and changes. */
@FunctionalInterface
public interface ValueHandler {
  /** The value is valid only during the call. A no-op has the length 0. */
  void onValue(long instance, DirectBuffer buffer, int offset, int length);
}
