package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** The commands for which the clients of an {@link UpgradeLoad} have a reply. It is thread-safe. */
final class AnsweredCommands {
  private record Answer(long command, long instance) {}

  private final NavigableMap<Long, Answer> byIndex = new ConcurrentSkipListMap<>();

  /** Records that a reply has given a command this index in the application's list. */
  void add(final long command, final long index, final long instance) {
    assertNull(
        byIndex.putIfAbsent(index, new Answer(command, instance)),
        () -> "command " + command + " has taken the place of an answered one at index " + index);
  }

  /** Returns the length that the list must at least have. */
  long length() {
    return byIndex.isEmpty() ? 0 : byIndex.lastKey() + 1;
  }

  /** Returns the instance of the last answered command, of which there must be one. */
  long lastInstance() {
    return byIndex.lastEntry().getValue().instance;
  }

  /** Forgets the commands after an instance, as a restore to that instance does. */
  void discardAfter(final long instance) {
    byIndex.values().removeIf(answer -> answer.instance > instance);
  }

  /**
   * Asserts that a list has each answered command once, at the index that its reply gave, and
   * nothing else. No command may be in flight.
   */
  void assertExactlyOnceIn(final String owner, final List<Long> commands) {
    final Set<Long> seen = new HashSet<>();
    for (final long command : commands) {
      assertTrue(seen.add(command), () -> owner + " has command " + command + " twice");
    }
    for (final Answer answer : byIndex.values()) {
      assertTrue(seen.contains(answer.command), () -> owner + " has lost " + answer);
    }
    assertEquals(byIndex.size(), commands.size(), owner + " has commands without a reply");
    byIndex.forEach(
        (index, answer) ->
            assertEquals(
                answer.command,
                commands.get(index.intValue()),
                () -> owner + " has another order than the replies at index " + index));
  }
}
