package io.synod.archive;

import org.agrona.DirectBuffer;

/** Receives the chosen values of consecutive instances, including no-ops and changes. */
@FunctionalInterface
public interface ValueVisitor {
  /**
   * The buffer is valid only during the call.
   *
   * @return false to stop reading.
   */
  boolean onValue(long instance, DirectBuffer buffer, int offset, int length);
}
