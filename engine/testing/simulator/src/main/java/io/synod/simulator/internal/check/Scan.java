package io.synod.simulator.internal.check;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * A query that the simulator answers in place of the state machine.
 *
 * @param durationNs the simulated time that the query takes.
 * @param fails whether it then throws an error.
 */
public record Scan(long durationNs, boolean fails) {
  /** The message of that error. */
  public static final String ERROR = "a simulated error";

  private static final long MAGIC = 0x5CA9_5CA9_5CA9_5CA9L;
  private static final int LENGTH = 2 * Long.BYTES + 1;

  /** Returns null for any other query. */
  static Scan decode(final byte[] query) {
    final ByteBuffer bytes = ByteBuffer.wrap(query);
    return query.length == LENGTH && bytes.getLong() == MAGIC
        ? new Scan(bytes.getLong(), bytes.get() != 0)
        : null;
  }

  public byte[] encode() {
    final byte flag = (byte) (fails ? 1 : 0);
    return ByteBuffer.allocate(LENGTH).putLong(MAGIC).putLong(durationNs).put(flag).array();
  }

  void run(final LongConsumer time) {
    time.accept(durationNs);
    if (fails) {
      throw new LinkageError(ERROR, new InjectedException());
    }
  }
}
