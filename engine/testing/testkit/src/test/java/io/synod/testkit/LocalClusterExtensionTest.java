package io.synod.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class LocalClusterExtensionTest {
  @RegisterExtension
  static final LocalClusterExtension CLUSTER =
      new LocalClusterExtension(1, ScriptedMachine::new, context -> context.maxCommandLength(512));

  private static final List<LocalCluster> STARTED = new ArrayList<>();

  @BeforeEach
  void remember(final LocalCluster cluster) {
    assertFalse(STARTED.contains(cluster));
    STARTED.add(cluster);
  }

  @RepeatedTest(2)
  void shouldStartAClusterForEachTest(final LocalCluster cluster) {
    assertSame(STARTED.get(STARTED.size() - 1), cluster);
    assertEquals("512", cluster.node(cluster.awaitLeader()).settings().get("max.command.length"));
  }

  @AfterAll
  static void shouldHaveClosedEveryCluster() {
    assertEquals(2, STARTED.size());
    STARTED.forEach(cluster -> assertThrows(IllegalStateException.class, () -> cluster.node(1)));
  }
}
