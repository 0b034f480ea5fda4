package io.synod.server.internal.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.internal.frame.MessageKeys;
import io.synod.server.internal.admin.AdminProvider;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.admin.AdminService;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeLogger;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BootstrapPageTest {
  private static final MessageKeys KEYS = new MessageKeys(List.of("a".repeat(64)));
  private static final MessageKeys OTHER_KEYS = new MessageKeys(List.of("b".repeat(64)));
  private static final String MEMBERS = "1=a:9000,2=b:9000";

  private final NodeConfig config = config(7, MEMBERS, KEYS);
  private final BootstrapPage page = new BootstrapPage(config);

  @Test
  @Timeout(60)
  void shouldReportAMemberThatHasEndedAfterItsOrder() throws IOException, InterruptedException {
    final NodeConfig single;
    try (ServerSocket free = new ServerSocket(0)) {
      single = config(7, "1=127.0.0.1:" + free.getLocalPort(), KEYS);
    }
    final ClusterBootstrap bootstrap = new ClusterBootstrap(single, 0);
    assertTrue(bootstrap.step().contains("does not answer"));
    try (NodeLogger log = new NodeLogger();
        AdminService http = AdminProvider.find().orElseThrow().start(single, log)) {
      http.serve(null, Map.of(BootstrapPage.PATH, new BootstrapPage(single)::answer));
      while (!bootstrap.hasOrdered()) {
        bootstrap.step();
      }
    }
    final Exception problem = assertThrows(IllegalStateException.class, bootstrap::step);
    assertTrue(problem.getMessage().contains("has ended during the bootstrap"));
  }

  @Test
  void shouldObeyOnlyASignedOrderForThisProcess() throws InterruptedException {
    assertFalse(page.isOrderExpected());
    final String ticket = ticket(page, "nonce=1", config);
    assertTrue(page.isOrderExpected());
    for (final String order :
        Arrays.asList(
            null,
            "start=",
            BootstrapPage.orderFor(ticket, null),
            BootstrapPage.orderFor(ticket, OTHER_KEYS),
            BootstrapPage.orderFor(ticket(new BootstrapPage(config), "nonce=1", config), KEYS))) {
      assertEquals(403, page.answer(order).status());
    }
    assertFalse(page.awaitOrder(0));
    assertEquals(200, page.answer(BootstrapPage.orderFor(ticket, KEYS)).status());
    assertTrue(page.awaitOrder(0));
  }

  @Test
  void shouldRejectAReplayedTicketAndThatOfAnotherCluster() {
    assertThrows(IllegalArgumentException.class, () -> ticket(page, "nonce=2", config));
    for (final NodeConfig other :
        List.of(
            config(8, MEMBERS, KEYS),
            config(7, "1=a:9000", KEYS),
            config(7, MEMBERS, OTHER_KEYS),
            config(7, MEMBERS, null))) {
      assertThrows(IllegalArgumentException.class, () -> ticket(page, "nonce=1", other));
    }
  }

  @Test
  void shouldNotLetOneWaitingMemberAnswerForAnother() {
    final BootstrapPage second =
        new BootstrapPage(settings(7, MEMBERS, KEYS).set("node.id", "2").build());
    final Exception problem =
        assertThrows(IllegalArgumentException.class, () -> ticket(second, "nonce=1", config));
    assertTrue(problem.getMessage().startsWith("node 2 has answered instead of node 1"));
  }

  /** Parses the answer to nonce=1 as if it were the answer to the given query. */
  private static String ticket(
      final BootstrapPage page, final String query, final NodeConfig caller) {
    final AdminResponse answer = page.answer("nonce=1");
    return BootstrapPage.ticketOf(
            query,
            new String(answer.body(), StandardCharsets.UTF_8),
            answer.headers().get(ConfigurationPage.SIGNATURE_HEADER),
            caller,
            1)
        .id();
  }

  private static NodeConfig config(
      final int cluster, final String members, final MessageKeys keys) {
    return settings(cluster, members, keys).build();
  }

  private static NodeConfig.Builder settings(
      final int cluster, final String members, final MessageKeys keys) {
    return NodeConfig.builder()
        .set("cluster.id", Integer.toString(cluster))
        .set("node.id", "1")
        .set("members", members)
        .set("data.dir", "unused")
        .keys(keys);
  }
}
