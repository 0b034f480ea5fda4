package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import io.synod.bench.load.Await;
import io.synod.bench.process.Hosts;
import io.synod.cli.CommandRun;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentServerTest {
  private static final String TOKEN = "0123456789abcdef";
  private static final long LEASE_NS = TimeUnit.MILLISECONDS.toNanos(AgentApi.LEASE_MS);

  @TempDir private Path data;
  private final List<ProcessHandle> otherChildren = ProcessHandle.current().children().toList();
  private AgentServer server;
  private AgentClient client;

  @BeforeEach
  void startAgent() {
    final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = new AgentServer(address, TOKEN, data, line -> {});
    client = client(TOKEN);
  }

  @AfterEach
  void stopAgent() {
    server.close();
  }

  @Test
  void shouldStartNothingWithoutTheToken() throws IOException {
    assertRefused("the token is wrong", () -> start(client("fedcba9876543210"), request(9000)));
    assertEquals(0, dataCount());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ROUND_TRIP | SHELL | missing or unknown",
        "127.0.0.2 | 127.0.0.2\\ntls.key.file=/etc/shadow | invalid host",
        "127.0.0.2 | example.org | expected an IP address",
        "127.0.0.1 | 10.0.0.1 | NAT",
        "\"id\": 1 | \"id\": 2 | id=2",
        "\"length\": 64 | \"length\": 1000000 | length=1000000",
        "9000 | 22 | port=22"
      })
  void shouldRefuseAnInvalidDeployment(final String valid, final String invalid, final String error)
      throws IOException {
    final JsonObject request =
        Json.parse(Json.text(request(9000)).replace(valid, invalid), JsonObject.class);

    assertRefused(error, () -> start(client, request));
    assertEquals(0, dataCount());
  }

  @Test
  void shouldKeepANodeForItsTrialUntilTheLeaseExpires() throws IOException {
    final AgentApi.Start request = request(CommandRun.freePort());
    start(client, request);
    final ProcessHandle node = nodeProcess();
    start(client, request);
    assertRefused("another comparison", () -> client(TOKEN).call(AgentApi.STOP, String.class));

    final long beforeRenewalNs = System.nanoTime();
    client.call(AgentApi.COMPILING, Long.class);
    server.expireLease(beforeRenewalNs + LEASE_NS);
    assertEquals(node, nodeProcess());

    server.expireLease(System.nanoTime() + LEASE_NS + 1);
    assertFalse(node.isAlive());
    assertEquals(0, dataCount());
    assertRefused("no node is running", () -> client.call(AgentApi.USAGE, Usage.class));
  }

  @Test
  void shouldReportANodeThatHasExited() throws InterruptedException {
    start(client, request(CommandRun.freePort()));
    nodeProcess().destroyForcibly();

    Await.until(
        "the report",
        60,
        () -> {
          try {
            client.call(AgentApi.USAGE, Usage.class);
            return false;
          } catch (final UserException e) {
            assertTrue(e.getMessage().contains("ended with exit code 137"), e.getMessage());
            return true;
          }
        });
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "127.0.0.1:PORT,127.0.0.2 | needs three hosts",
        "127.0.0.1:PORT,127.0.0.1,127.0.0.3 | three different addresses",
        "127.0.0.1:PORT,fd00::2,127.0.0.3 | in brackets",
        "127.0.0.1:PORT,127.0.0.2:PORT,127.0.0.3 | no agent answers at 127.0.0.2"
      })
  void shouldExplainHostsThatAComparisonCannotUse(final String hosts, final String error)
      throws IOException {
    final Path token = Files.writeString(data.resolve("token"), TOKEN);
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));

    final CommandRun run =
        CommandRun.of(
            "bench",
            "compare",
            "--hosts=" + hosts.replace("PORT", Integer.toString(server.port())),
            "--token=" + token,
            "--out=" + data);

    assertTrue(run.exitCode() != 0 && run.err().contains(error), run::err);
  }

  private AgentClient client(final String token) {
    return new AgentClient(new Endpoint("127.0.0.1", server.port()), token);
  }

  private static AgentApi.Start request(final int port) {
    final Hosts hosts = new Hosts(List.of("127.0.0.1", "127.0.0.2", "127.0.0.3"), "127.0.0.4");
    final Setup setup = new Setup(false, 64);
    return new AgentApi.Start(
        new Deployment(SystemUnderTest.ROUND_TRIP, setup, Trials.TUNING, port, hosts), 1);
  }

  private static void start(final AgentClient caller, final Object request) {
    caller.call(AgentApi.START, request, String.class);
  }

  private ProcessHandle nodeProcess() {
    final List<ProcessHandle> nodes =
        ProcessHandle.current().children().filter(each -> !otherChildren.contains(each)).toList();
    assertEquals(1, nodes.size());
    return nodes.get(0);
  }

  private long dataCount() throws IOException {
    try (Stream<Path> files = Files.list(data)) {
      return files.count();
    }
  }

  private static void assertRefused(final String reason, final Executable call) {
    final String message = assertThrows(UserException.class, call).getMessage();
    assertTrue(message.contains(reason), message);
  }
}
