package io.synod.examples.exchange.engine;

/** Relates the heap of the exchange to that of its node's JVM. All sizes are in bytes. */
public final class JvmHeap {
  /** The heap that the rest of a node needs with the default settings. */
  private static final long ENGINE_BYTES = 100 << 20;

  private JvmHeap() {}

  /**
   * Returns the {@code -Xmx} that a node needs. A fifth of it is enough for the collector, because
   * the exchange makes almost no garbage.
   */
  public static long neededFor(final long exchangeBytes) {
    return (exchangeBytes + ENGINE_BYTES) / 4 * 5;
  }

  /**
   * Checks {@link Runtime#maxMemory()}, which is a little below {@code -Xmx} with some collectors.
   */
  public static boolean holds(final long maxMemory, final long exchangeBytes) {
    return maxMemory >= neededFor(exchangeBytes) / 100 * 95;
  }
}
