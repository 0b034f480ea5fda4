package io.synod.bench.load;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.agrona.MutableDirectBuffer;

/** Supplies the commands of a load. Implementations must not allocate after construction. */
public interface CommandSupplier {
  /** The maximum length of a command in bytes. */
  int MAX_LENGTH = 64 * 1024;

  /**
   * Encodes the next command.
   *
   * @param buffer the destination, with at least {@link #MAX_LENGTH} bytes after the offset.
   * @return the length of the command in bytes, or 0 if there are no more commands.
   */
  int next(MutableDirectBuffer buffer, int offset);

  /**
   * Returns the gap before the most recent command, as a multiple of the mean gap. An open loop
   * uses it to reproduce bursts.
   */
  default double gap() {
    return 1;
  }

  /**
   * Returns an endless source of identical, evenly spaced commands for an echo service. The bytes
   * are written only once, so the caller must not modify the buffer.
   *
   * @param length the length of a command in bytes, from 1 to {@link #MAX_LENGTH}.
   */
  static CommandSupplier echo(final int length) {
    return echo(new int[] {length}, 1);
  }

  /**
   * Returns a source like {@link #echo(int)} in which each command has a randomly chosen length.
   *
   * @param lengths the lengths in bytes, each from 1 to {@link #MAX_LENGTH}. A length that is
   *     listed twice is chosen twice as often.
   */
  static CommandSupplier echo(final int[] lengths, final long seed) {
    for (final int length : lengths) {
      if (length < 1 || length > MAX_LENGTH) {
        throw new IllegalArgumentException(
            "a command must have from 1 to " + MAX_LENGTH + " bytes: length=" + length);
      }
    }
    final SplittableRandom random = new SplittableRandom(seed);
    final int longest = Arrays.stream(lengths).max().orElseThrow();
    return new CommandSupplier() {
      private MutableDirectBuffer filled;
      private int filledOffset;

      @Override
      public int next(final MutableDirectBuffer buffer, final int offset) {
        if (buffer != filled || offset != filledOffset) {
          buffer.setMemory(offset, longest, (byte) 's');
          filled = buffer;
          filledOffset = offset;
        }
        return lengths.length == 1 ? lengths[0] : lengths[random.nextInt(lengths.length)];
      }
    };
  }
}
