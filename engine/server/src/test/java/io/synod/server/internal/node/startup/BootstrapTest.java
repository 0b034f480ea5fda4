package io.synod.server.internal.node.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage.Bootstrap;
import io.synod.server.internal.peers.control.ControlMessage.Ticket;
import io.synod.server.internal.peers.control.TestService;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@SuppressWarnings("try") // A service listens while it is open.
class BootstrapTest {
  private final Endpoint address = new Endpoint("127.0.0.1", TestPorts.reserve(2));
  private final String members = "1=" + address;
  private final WaitingMember member = new WaitingMember(config(1, members));

  @Test
  void shouldReportAMemberThatHasEndedAfterItsOrder() throws InterruptedException {
    final ClusterBootstrap bootstrap = new ClusterBootstrap(config(1, members), 0);
    assertTrue(bootstrap.step().contains("does not answer"));
    try (TestService service = new TestService(address, 7, null, member)) {
      while (!member.awaitOrder(0)) {
        bootstrap.step();
      }
    }

    final Exception problem = assertThrows(IllegalStateException.class, bootstrap::step);
    assertTrue(problem.getMessage().contains("has ended during the bootstrap"));
  }

  @Test
  void shouldObeyOnlyAnAuthorisedOrder(@TempDir final Path directory)
      throws IOException, InterruptedException {
    final TemporaryAuthority authority = new TemporaryAuthority(directory.resolve("own"), 7);
    final TlsContext own = authority.context(Role.MEMBER, address.toString());
    final TlsContext operator = authority.context(Role.OPERATOR, "alice");
    try (TestService service = new TestService(address, 7, own, member)) {
      final Ticket ticket = (Ticket) TestService.ask(address, own, new Bootstrap(false));

      final Bootstrap order = new Bootstrap(true);
      for (final TlsContext stranger :
          Arrays.asList(
              null,
              authority.context(Role.CLIENT, "app"),
              authority.context(Role.MEMBER, "other:9000"),
              new TemporaryAuthority(directory.resolve("other"), 7)
                  .context(Role.OPERATOR, "alice"))) {
        assertThrows(IOException.class, () -> TestService.ask(address, stranger, order));
      }
      assertFalse(member.awaitOrder(0));

      assertEquals(ticket, TestService.ask(address, operator, order));
      assertTrue(member.awaitOrder(0));
    }
  }

  @Test
  void shouldRejectTheTicketOfAnotherClusterOrMember() throws InterruptedException {
    final String two = members + ",2=127.0.0.1:" + (address.port() + 10);

    assertObstacle(8, config(1, two), two, "belongs to cluster 8");
    assertObstacle(7, config(1, members), two, "it has other members");
    assertObstacle(7, config(2, two), two, "node 2 has answered instead of node 1");
  }

  private void assertObstacle(
      final long clusterId, final NodeConfig waiting, final String expected, final String text)
      throws InterruptedException {
    try (TestService service =
        new TestService(address, clusterId, null, new WaitingMember(waiting))) {
      final String obstacle = new ClusterBootstrap(config(1, expected)).step();
      assertTrue(obstacle.contains(text), obstacle);
    }
  }

  private static NodeConfig config(final int id, final String members) {
    return NodeConfig.builder()
        .set("cluster.id", "7")
        .set("node.id", Integer.toString(id))
        .set("members", members)
        .set("data.dir", "unused")
        .build();
  }
}
