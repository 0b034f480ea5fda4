package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The exit code of a change after a scripted series of answers, which real nodes give rarely. */
@Timeout(60)
class ChangeInDoubtTest {
  private static final String MEMBERS =
      """
      {"clusterId":3,"nodeId":1,"number":4,"leaderId":1,
       "members":[{"id":1,"role":"server","address":"a:9000"}],
       "phase1Quorum":1,"phase2Quorum":1,"applicationVersion":1,"formatVersion":1,
       "settings":{},"revoked":[],"statuses":{},"adminApis":{}}
      """;

  private final Queue<String> reasons = new ConcurrentLinkedQueue<>();

  @Test
  void shouldNotReportARejectionIfAnEarlierAttemptMayHaveTakenEffect() throws IOException {
    assertEquals(1, remove("not-leader", "invalid").exitCode());

    final CommandRun run = remove("outcome-unknown", "invalid");
    assertEquals(3, run.exitCode(), run.err());
    assertTrue(run.err().contains("synod members list"), run.err());
  }

  private CommandRun remove(final String... answers) throws IOException {
    reasons.addAll(List.of(answers));
    final HttpServer leader =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    leader.createContext("/v1/members", this::answer);
    leader.start();
    try {
      final String nodes = "--nodes=127.0.0.1:" + (leader.getAddress().getPort() - 1);
      return CommandRun.of("members", "remove", "2", "--expect=4", nodes);
    } finally {
      leader.stop(0);
    }
  }

  private void answer(final HttpExchange exchange) throws IOException {
    try (exchange) {
      final boolean isChange = exchange.getRequestMethod().equals("POST");
      final String json =
          isChange ? "{\"error\":\"scripted\",\"reason\":\"" + reasons.remove() + "\"}" : MEMBERS;
      final byte[] body = json.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(isChange ? 409 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
