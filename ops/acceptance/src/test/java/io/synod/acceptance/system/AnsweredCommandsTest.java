package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows that the check of {@link ReleaseUpgradeTest} notices each kind of damage. */
class AnsweredCommandsTest {
  private final AnsweredCommands answered = new AnsweredCommands();

  @BeforeEach
  void answerThreeCommands() {
    answered.add(9, 2, 101);
    answered.add(7, 0, 100);
    answered.add(8, 1, 100);
  }

  @ParameterizedTest
  @CsvSource({
    "7 9, has lost Answer[command=8",
    "7 8, has lost Answer[command=9",
    "7 8 9 8, has command 8 twice",
    "7 9 8, another order than the replies at index 1",
    "7 8 9 10, commands without a reply"
  })
  void shouldAcceptOnlyTheAnsweredList(final String damaged, final String message) {
    answered.assertExactlyOnceIn("node 1", List.of(7L, 8L, 9L));

    final List<Long> commands = Stream.of(damaged.split(" ")).map(Long::valueOf).toList();
    assertFails(message, () -> answered.assertExactlyOnceIn("node 1", commands));
  }

  @Test
  void shouldNoticeThatAReplyGivesAnIndexAgain() {
    assertFails("at index 2", () -> answered.add(10, 2, 102));
  }

  @Test
  void shouldExpectExactlyTheCommandsThroughTheRestoredInstance() {
    answered.discardAfter(100);

    answered.assertExactlyOnceIn("node 1", List.of(7L, 8L));
    assertFails("has lost", () -> answered.assertExactlyOnceIn("node 1", List.of(7L)));
    assertFails(
        "without a reply", () -> answered.assertExactlyOnceIn("node 1", List.of(7L, 8L, 9L)));
  }

  private static void assertFails(final String expected, final Executable check) {
    final String message = assertThrows(AssertionError.class, check).getMessage();
    assertTrue(message.contains(expected), message);
  }
}
