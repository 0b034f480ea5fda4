package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class JvmFlagsTest {
  /** Otherwise replicas that reply with an exception's message would diverge. */
  @Test
  void shouldKeepTheMessagesOfFrequentExceptions() {
    assertTrue(JvmFlags.current().contains("-XX:-OmitStackTraceInFastThrow"));
  }

  /** The JVM silently ignores a CompileCommand for a method that has been renamed. */
  @Test
  void shouldNameOnlyMethodsThatExist() throws ClassNotFoundException {
    final List<String> steps =
        JvmFlags.current().stream()
            .filter(flag -> flag.startsWith(JvmFlags.STEP))
            .map(flag -> flag.substring(JvmFlags.STEP.length()))
            .filter(step -> !step.startsWith("*"))
            .toList();
    assertFalse(steps.isEmpty());
    for (final String step : steps) {
      final String[] parts = step.split("::", 2);
      assertTrue(
          Arrays.stream(Class.forName("io.synod." + parts[0]).getDeclaredMethods())
              .anyMatch(method -> method.getName().matches(parts[1].replace("*", ".*"))),
          step);
    }
  }
}
