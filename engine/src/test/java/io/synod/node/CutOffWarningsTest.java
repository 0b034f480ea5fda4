package io.synod.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CutOffWarningsTest {
  private static final long START_NS = Long.MAX_VALUE - 5;

  private final List<String> told = new ArrayList<>();
  private final CutOffWarnings warnings = new CutOffWarnings(told::add);
  private final Connection connection = new Connection(1, 1, 2, "127.0.0.1:9", 4096);

  @Test
  void shouldTellOfTheFirstAtOnceAndThenHowManyThereWere() {
    connection.principal = "ann";
    for (int i = 0; i < 25; i++) {
      warnings.onCutOff(connection, START_NS + i);
      warnings.doWork(START_NS + i);
    }
    assertEquals(1, told.size());
    assertTrue(told.get(0).contains("127.0.0.1:9"), told::toString);
    assertTrue(told.get(0).endsWith("principal=ann"), told::toString);

    warnings.doWork(START_NS + CutOffWarnings.INTERVAL_NS);
    assertEquals(2, told.size());
    assertTrue(told.get(1).contains("24 more times"), told::toString);

    warnings.onCutOff(connection, START_NS + CutOffWarnings.INTERVAL_NS + 1);
    assertEquals(2, told.size());
    warnings.tellRest();
    assertTrue(told.get(2).contains("1 more times"), told::toString);
  }

  @Test
  void shouldTellAtOnceAgainWhenItWasQuietForLong() {
    warnings.onCutOff(connection, START_NS);
    warnings.doWork(START_NS + CutOffWarnings.INTERVAL_NS);
    assertEquals(1, told.size());

    warnings.onCutOff(connection, START_NS + CutOffWarnings.INTERVAL_NS + 1);

    assertEquals(2, told.size());
  }
}
