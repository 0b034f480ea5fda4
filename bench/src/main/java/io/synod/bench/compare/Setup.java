package io.synod.bench.compare;

import io.synod.bench.load.Pacing;
import io.synod.bench.network.EmulatedNetwork;
import io.synod.bench.orders.OrderMap;
import java.util.Locale;

/**
 * The configuration in which all systems of a comparison are measured.
 *
 * @param isDurable true if a vote counts only after an fsync.
 * @param isInMemory true if the nodes keep their files in shared memory instead of on the disk.
 * @param length the length of a command in bytes.
 * @param stateMb the size of the {@link OrderMap} on the heap, or 0 for another service.
 */
record Setup(
    boolean isDurable, boolean isInMemory, int length, EmulatedNetwork network, int stateMb) {
  /** The part of a node's heap that does not depend on the state. */
  private static final int BASE_HEAP_MIB = 512;

  /** Creates a setup on the disk and on plain loopback. */
  Setup(final boolean isDurable, final int length) {
    this(isDurable, false, length, EmulatedNetwork.LOOPBACK, 0);
  }

  Setup withState(final int otherMb) {
    return new Setup(isDurable, isInMemory, length, network, otherMb);
  }

  Setup withNetwork(final EmulatedNetwork other) {
    return new Setup(isDurable, isInMemory, length, other, stateMb);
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

  /** Returns a name for this setup that is usable in file names. */
  String fileName() {
    return (isDurable ? "durable-" : "replicated-")
        + length
        + (isInMemory ? "-memory" : "")
        + network.fileSuffix();
  }

  /** Returns a name for a load in this setup that is usable in file names. */
  String fileName(final Pacing load) {
    return fileName() + (load.isOpen() ? "-rate-" + load.ratePerSecond() : "-" + load.window());
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%s, %,d bytes", isDurable ? "DURABLE" : "REPLICATED", length)
        + (isInMemory ? ", in memory" : "")
        + (network.isLoopback() ? "" : ", " + network)
        + (stateMb == 0 ? "" : ", " + describeState());
  }
}
