package io.synod.bench.compare;

import io.synod.bench.orders.OrderMap;
import java.util.Locale;

/**
 * The configuration in which all systems of a comparison are measured.
 *
 * @param isDurable true if a vote counts only after an fsync.
 * @param length the length of a command in bytes.
 * @param stateMb the size of the {@link OrderMap} on the heap, or 0 for another service.
 */
record Setup(boolean isDurable, int length, int stateMb) {
  /** The part of a node's heap that does not depend on the state. */
  private static final int BASE_HEAP_MIB = 512;

  Setup(final boolean isDurable, final int length) {
    this(isDurable, length, 0);
  }

  Setup withState(final int otherMb) {
    return new Setup(isDurable, length, otherMb);
  }

  int orders() {
    return stateMb * OrderMap.ORDERS_PER_MB;
  }

  /** Returns the heap of a node with a large state. A concurrent collector needs the headroom. */
  int heapMib() {
    return BASE_HEAP_MIB + 2 * stateMb;
  }

  String describeState() {
    return String.format(Locale.ROOT, "%,d MB", stateMb);
  }

  Setup withLength(final int other) {
    return new Setup(isDurable, other, stateMb);
  }

  /** Returns a name for this setup that is usable in file names. */
  String fileName() {
    return (isDurable ? "durable-" : "replicated-") + length;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s, %,d bytes", describeNodes(), length)
        + (stateMb == 0 ? "" : ", " + describeState());
  }

  /** Describes everything but the length, which can change while the nodes run. */
  String describeNodes() {
    return isDurable ? "DURABLE" : "REPLICATED";
  }
}
