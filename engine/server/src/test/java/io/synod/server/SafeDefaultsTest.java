package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Durability;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes that have only the required settings, and checks what they choose. */
class SafeDefaultsTest {
  private final String address = TestPorts.endpoint();
  @TempDir private Path directory;

  @Test
  void shouldCreateADurableCluster() {
    assertEquals("durable", durabilityOf(required().bootstrap(true)));
    assertEquals("durable", durabilityOf(required()));
  }

  @Test
  void shouldKeepTheLevelOfAnExistingCluster() {
    assertEquals(
        "replicated", durabilityOf(required().bootstrap(true).durability(Durability.REPLICATED)));
    assertEquals("replicated", durabilityOf(required()));
    assertEquals("durable", durabilityOf(required().durability(Durability.DURABLE)));
  }

  @Test
  void shouldListenOnAllInterfacesWithoutTlsOnlyByChoice() {
    assertRefused(required().bootstrap(true).set("bind.address", "0.0.0.0"));

    durabilityOf(
        required().bootstrap(true).set("bind.address", "0.0.0.0").set("tls.required", "false"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRefuseARestartOrAJoinToo(final boolean isJoining) {
    final NodeContext context =
        isJoining
            ? new NodeContext().dataDirectory(data()).join(TestPorts.endpoint()).address(address)
            : required();
    if (!isJoining) {
      durabilityOf(required().bootstrap(true));
    }
    final String refusal = refusal(context.set("http.port", "off").set("bind.address", "0.0.0.0"));

    assertTrue(refusal.contains("tls.required=false"), refusal);
  }

  private void assertRefused(final NodeContext context) {
    final String refusal = refusal(context);
    assertTrue(refusal.contains("synod init") && refusal.contains("tls.required=false"), refusal);
    assertFalse(Files.exists(data()), "the same start can be repeated");
  }

  private static String refusal(final NodeContext context) {
    return assertThrows(
            IllegalArgumentException.class,
            () -> SynodNode.launch(context, new StatelessMachine()).close())
        .getMessage();
  }

  private static String durabilityOf(final NodeContext context) {
    try (SynodNode node = SynodNode.launch(context, new StatelessMachine())) {
      return node.settings().get("durability");
    }
  }

  private NodeContext required() {
    return new NodeContext()
        .clusterId(1)
        .nodeId(1)
        .members("1=" + address)
        .dataDirectory(data())
        .set("http.port", "off")
        .set("profile", "small");
  }

  private Path data() {
    return directory.resolve("data");
  }
}
