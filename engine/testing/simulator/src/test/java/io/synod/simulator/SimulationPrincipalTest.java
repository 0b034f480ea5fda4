package io.synod.simulator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.QueryContext;
import io.synod.test.StatelessMachine;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulationPrincipalTest {
  private final Set<String> principals = new HashSet<>();

  @Test
  @Tag("slow")
  @Tag("simulation")
  void shouldCheckAQueryWithThePrincipalOfItsClient() {
    final Simulation<?> simulation =
        Simulation.of(PrincipalEcho::new)
            .commands((random, client, sequence) -> new byte[1])
            .queries((random, client, sequence) -> new byte[1]);
    for (long seed = 1; seed <= 8; seed++) {
      simulation.run(seed);
    }
    assertTrue(principals.size() > 2, principals.toString());
  }

  private final class PrincipalEcho extends StatelessMachine {

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      principals.add(context.principal());
      final byte[] reply = context.principal().getBytes(StandardCharsets.US_ASCII);
      context.reply(new UnsafeBuffer(reply), 0, reply.length);
    }
  }
}
