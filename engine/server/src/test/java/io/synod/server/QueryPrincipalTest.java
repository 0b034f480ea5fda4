package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.QueryContext;
import io.synod.api.ReadConsistency;
import io.synod.client.AsyncClient;
import io.synod.net.tls.Identity.Role;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@link QueryContext#principal()} with real nodes. */
@Timeout(120)
class QueryPrincipalTest {
  private static final int BASE_PORT = TestPorts.reserve();

  @Test
  void shouldNameTheSenderWhenAnyNodeAnswersAQuery(@TempDir final Path directory) {
    try (TestCluster cluster =
        new TestCluster(directory, BASE_PORT, context -> {}, "server", "server", "server")) {
      cluster.useTls();
      for (int id = 1; id <= 3; id++) {
        cluster.start(id, true, new WhoAmI());
      }
      final int follower = cluster.awaitLeader() % 3 + 1;
      try (AsyncClient ann =
              AsyncClient.launch(
                  cluster.clientContext(1, 2, 3).tls(cluster.certificate(Role.CLIENT, "ann")));
          AsyncClient bob =
              AsyncClient.launch(
                  cluster
                      .clientContext(follower)
                      .readOnly(true)
                      .tls(cluster.certificate(Role.CLIENT, "bob")))) {
        for (final ReadConsistency consistency : ReadConsistency.values()) {
          assertEquals("ann", whoAmI(cluster, ann, consistency));
          assertEquals("bob", whoAmI(cluster, bob, consistency));
        }
      }
    }
  }

  private static String whoAmI(
      final TestCluster cluster, final AsyncClient client, final ReadConsistency consistency) {
    final var result =
        client.queryAsync(new UnsafeBuffer(new byte[0]), 0, 0, consistency, Duration.ofSeconds(60));
    cluster.await("a query result", result::isDone);
    final DirectBuffer name = result.join().buffer();
    return name.getStringWithoutLengthUtf8(0, name.capacity());
  }

  private static final class WhoAmI extends StatelessMachine {

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      final byte[] name = context.principal().getBytes(StandardCharsets.UTF_8);
      context.reply(new UnsafeBuffer(name), 0, name.length);
    }
  }
}
