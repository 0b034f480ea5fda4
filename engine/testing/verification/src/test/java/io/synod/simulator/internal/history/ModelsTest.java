package io.synod.simulator.internal.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.verification.workload.KeyValueMachine;
import io.synod.verification.workload.KeyValueModel;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ModelsTest {
  private final Script script = new Script();
  private final Replay replay = new Replay(1);

  @Test
  void shouldRestoreTheMapFromItsSnapshot() {
    final KeyValueMachine machine = new KeyValueMachine();
    for (final String command : List.of("put a 1", "put b 2", "delete a", "cas b 2 3", "put c x")) {
      apply(machine, command);
    }
    final KeyValueMachine other = new KeyValueMachine();
    apply(other, "put z 1");
    assertNotEquals(machine.stateHash(), other.stateHash());
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[256]);
    final int[] at = new int[2];
    machine.saveSnapshot(
        (source, offset, length) -> {
          bytes.putBytes(at[0], source, offset, length);
          at[0] += length;
        });
    other.loadSnapshot(
        (target, offset, length) -> {
          target.putBytes(offset, bytes, at[1], length);
          at[1] += length;
        });
    assertEquals(machine.stateHash(), other.stateHash());
    assertEquals("nil 3 x nil", all(other));
    assertThrows(
        IllegalArgumentException.class,
        () -> other.loadSnapshot((target, offset, length) -> target.putLong(offset, -1)));
    assertEquals("nil 3 x nil", all(other));
  }

  @Test
  void shouldRejectMalformedCommands() {
    final KeyValueMachine machine = new KeyValueMachine();
    final long empty = machine.stateHash();
    for (final String command :
        List.of(
            "", "put a", "put a 1 2", "read a -1", "read a 10000", "put a\nb 1", "put a \u0007")) {
      assertEquals(Text.UNKNOWN_COMMAND, apply(machine, command), command);
      script.call(1, command).reply(1, Text.UNKNOWN_COMMAND);
    }
    assertEquals(empty, machine.stateHash());
    assertEquals(SearchResult.Verdict.LINEARIZABLE, verdict());
  }

  @Test
  void shouldRepeatOrCutAValueToTheLengthOfARead() {
    final KeyValueMachine machine = new KeyValueMachine();
    final String[][] steps = {
      {"read a 5", "nil n"},
      {"put a 123", "ok"},
      {"read a 0", ""},
      {"read a 2", "12"},
      {"read a 8", "123 123 "}
    };
    for (final String[] step : steps) {
      assertEquals(step[1], apply(machine, step[0]), step[0]);
      script.does(1, step[0], step[1]);
    }
    assertEquals(SearchResult.Verdict.LINEARIZABLE, verdict());
    script.does(1, "read a 2", "ni");
    assertEquals(SearchResult.Verdict.VIOLATION, verdict());
  }

  private SearchResult.Verdict verdict() {
    return new LinearizabilitySearch<>(new KeyValueModel()).search(script.history).verdict();
  }

  private String all(final KeyValueMachine machine) {
    return String.join(
        " ",
        apply(machine, "get a"),
        apply(machine, "get b"),
        apply(machine, "get c"),
        apply(machine, "get z"));
  }

  private String apply(final KeyValueMachine machine, final String command) {
    return Text.decode(
        replay.apply(machine, new AppliedCommand(1, 0, 0, 1, 1, Text.encode(command))));
  }
}
