package io.synod.server.internal.replica.membership;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.codec.peer.Durability;
import io.synod.paxos.Configuration;
import io.synod.server.internal.config.NodeConfig;
import org.junit.jupiter.api.Test;

/** Which configurations stop a node that runs at durability=replicated. */
class CapabilityCheckTest {
  @Test
  void shouldReplayConfigurationsThatPrecedeTheDataDirectoryAtAnyDurability() {
    final NodeConfig settings =
        NodeConfig.builder()
            .set("cluster.id", "7")
            .set("node.id", "2")
            .set("members", "1=a:9000,2=b:9000/observer")
            .set("durability", "replicated")
            .set("data.dir", "unused")
            .build();
    final Configuration first = settings.configuration();
    final Configuration origin =
        first.withAgreedSettings(first.agreed().withDurability(Durability.DURABLE));
    final Configuration lowered = next(origin, Durability.REPLICATED);
    final CapabilityCheck check = new CapabilityCheck(2, settings.capabilities(), lowered);

    check.checkEffective(origin);
    check.checkEffective(lowered);
    assertThrows(
        CapabilityCheck.UnsupportedSettingsException.class,
        () -> check.checkEffective(next(lowered, Durability.DURABLE)));
  }

  private static Configuration next(final Configuration current, final Durability level) {
    return current.next(
        current.instance() + 9,
        current.members(),
        current.quorums(),
        current.agreed().withDurability(level),
        0);
  }
}
