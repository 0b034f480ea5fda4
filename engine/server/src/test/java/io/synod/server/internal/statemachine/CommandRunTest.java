package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.frame.CommandEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CommandRunTest {
  private static final int BATCH_LENGTH = 512;
  private static final int MAX_COMMAND = 1024;

  private final UnsafeBuffer message = new UnsafeBuffer(new byte[8192]);
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[MAX_COMMAND]);
  private final CommandRun run = new CommandRun();
  private final Random random = new Random(11);

  @Test
  void shouldEncodeTheSameBytesAsSingleCommands() {
    final BatchBuilder single = new BatchBuilder(BATCH_LENGTH, MAX_COMMAND);
    final BatchBuilder together = new BatchBuilder(BATCH_LENGTH, MAX_COMMAND);
    long sequence = 1;
    for (int round = 0; round < 10_000; round++) {
      final long sessionId = random.nextInt(2);
      final List<Integer> lengths = random.ints(1 + random.nextInt(9), 0, 100).boxed().toList();
      final int end = write(lengths);
      assertTrue(run.wrap(message, 0, end));
      run.identify(sessionId, 0, sequence, 3, 0);
      for (final int length : lengths) {
        if (!single.append(sessionId, 0, sequence, 3, command, 0, length)) {
          assertFalse(run.isEmpty());
          together.append(run);
          assertSame(single, together);
          single.clear();
          together.clear();
          assertTrue(single.append(sessionId, 0, sequence, 3, command, 0, length));
        }
        sequence++;
      }
      together.append(run);
      assertTrue(run.isEmpty());
      assertSame(single, together);
      sequence += random.nextInt(2);
    }
  }

  @Test
  void shouldSkipAcceptedCommandsWhenTheMessageIsOfferedAgain() {
    final int end = write(List.of(100, 100, 100, 100, 100, 100));
    final BatchBuilder batch = new BatchBuilder(BATCH_LENGTH, MAX_COMMAND);
    assertTrue(run.wrap(message, 0, end));
    run.identify(7, 0, 11, 0, 0);
    assertEquals(4, batch.append(run));
    assertEquals(15, run.sequence());
    assertEquals(0, batch.append(run));

    batch.clear();
    assertTrue(run.wrap(message, 0, end));
    run.identify(7, 0, 11, 0, 14);
    assertEquals(15, run.sequence());
    assertEquals(2, batch.append(run));
    assertTrue(run.isEmpty());
  }

  @Test
  void shouldReportTheLongestCommand() {
    assertTrue(run.wrap(message, 0, write(List.of(8, MAX_COMMAND, 8))));
    assertEquals(MAX_COMMAND, run.maxLength());
  }

  /** Every accepted run can be read to its end. Tests run with bounds checks enabled. */
  @Test
  void shouldRejectAnythingButARunOfCompleteCommands() {
    assertFalse(run.wrap(message, 0, 0), "no command");
    int rejected = 0;
    for (int round = 0; round < 200_000; round++) {
      final int end = write(List.of(random.nextInt(40), random.nextInt(40), random.nextInt(40)));
      for (int i = random.nextInt(3); i >= 0; i--) {
        message.putByte(random.nextInt(end), (byte) random.nextInt());
      }
      final int cut = random.nextInt(4) == 0 ? random.nextInt(end) : end;
      final UnsafeBuffer exact = new UnsafeBuffer(message, 0, cut);
      if (run.wrap(exact, 0, cut)) {
        run.identify(7, 0, 1, 0, 0);
        final BatchBuilder batch = new BatchBuilder(BATCH_LENGTH, MAX_COMMAND);
        assertTrue(batch.append(run) > 0);
        assertTrue(run.isEmpty());
      } else {
        rejected++;
      }
    }
    assertTrue(rejected > 50_000);
  }

  private int write(final List<Integer> lengths) {
    int at = 0;
    for (final int length : lengths) {
      CommandEntry.write(message, at, command, 0, length);
      at += CommandEntry.lengthOf(length);
    }
    return at;
  }

  private static void assertSame(final BatchBuilder expected, final BatchBuilder actual) {
    expected.finish(5);
    actual.finish(5);
    assertEquals(expected.count(), actual.count());
    assertEquals(bytes(expected), bytes(actual));
  }

  private static List<Byte> bytes(final BatchBuilder batch) {
    final List<Byte> bytes = new ArrayList<>();
    for (int i = 0; i < batch.length(); i++) {
      bytes.add(batch.buffer().getByte(i));
    }
    return bytes;
  }
}
