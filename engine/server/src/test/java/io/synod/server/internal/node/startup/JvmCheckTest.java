package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JvmCheckTest {
  @Test
  void shouldWarnOnlyOfALargeHeapWithAStopTheWorldCollector() {
    assertEquals(List.of(), JvmCheck.warnings(true, 65_536, true));
    assertEquals(List.of(), JvmCheck.warnings(false, 1024, true));
    assertTrue(JvmCheck.warnings(false, 2048, true).get(0).endsWith("use -XX:+UseZGC"));
  }

  @Test
  void shouldWarnOfDisabledBoundsChecks() {
    assertTrue(JvmCheck.warnings(true, 256, false).get(0).endsWith("agrona.disable.bounds.checks"));
  }

  @Test
  void shouldTolerateAnOptionThatTheJvmLacks() {
    assertEquals(Optional.empty(), JvmCheck.option("UseNoSuchGC"));
    assertTrue(JvmCheck.option("MaxHeapSize").isPresent());
  }
}
