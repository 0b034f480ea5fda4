package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.CommandContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class SnapshotHashTest {
  private static final int LENGTH = 45;

  /**
   * Snapshot files record hashes of this algorithm, so a different one would make them unloadable.
   */
  private static final long HASH_OF_PATTERN = 0xA519222010B47A39L;

  @Test
  void shouldGiveTheSameHashWhenTheBytesAreSplitDifferently() {
    final byte[] pattern = new byte[2_500];
    for (int i = 0; i < pattern.length; i++) {
      pattern[i] = (byte) (i * 37);
    }
    for (int first = 0; first <= pattern.length; first += 32) {
      for (int second = first; second <= pattern.length; second += 101) {
        assertEquals(HASH_OF_PATTERN, SnapshotHash.of(new Bytes(pattern, first, second), 1));
      }
    }
  }

  @Test
  void shouldGiveAnotherHashWhenTheLengthOrUpToTwoBitsDiffer() {
    final Set<Long> hashes = new HashSet<>();
    for (int length = 0; length <= LENGTH; length++) {
      assertTrue(hashes.add(SnapshotHash.of(new Bytes(new byte[length], 0, 0), 1)));
    }
    for (int first = 0; first < LENGTH * Byte.SIZE; first++) {
      for (int second = first; second < LENGTH * Byte.SIZE; second++) {
        final byte[] state = new byte[LENGTH];
        state[first / Byte.SIZE] |= (byte) (1 << first % Byte.SIZE);
        state[second / Byte.SIZE] |= (byte) (1 << second % Byte.SIZE);
        assertTrue(hashes.add(SnapshotHash.of(new Bytes(state, 0, 0), 1)));
      }
    }
  }

  /** Saves its state in three writes, split at the given offsets. */
  private record Bytes(byte[] state, int first, int second) implements StateMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {}

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      final UnsafeBuffer buffer = new UnsafeBuffer(state);
      output.write(buffer, 0, first);
      output.write(buffer, first, second - first);
      output.write(buffer, second, state.length - second);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {}
  }
}
