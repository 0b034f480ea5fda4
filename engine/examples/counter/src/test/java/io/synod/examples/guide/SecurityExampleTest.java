package io.synod.examples.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser;
import io.synod.api.Authoriser.Operation;
import io.synod.api.ReadConsistency;
import io.synod.client.ClientContext;
import io.synod.client.RejectedException;
import io.synod.client.SynodClient;
import io.synod.examples.echo.EchoMachine;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the samples of {@code operations/security.md} against a real node. */
@Timeout(120)
class SecurityExampleTest {
  private static final String ENDPOINT = TestPorts.endpoint();

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  @Test
  void shouldAcceptCommandsOnlyFromAuthorisedClients() {
    final TemporaryAuthority authority = new TemporaryAuthority(directory, 1);
    final Path nodeDirectory = authority.issue(Role.MEMBER, ENDPOINT);
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + ENDPOINT)
            .dataDirectory(directory.resolve("data"))
            .bootstrap(true)
            .tls(nodeDirectory)
            .set("http.port", "off")
            .set("segment.length", 1 << 20);
    context.authoriser(
        (operation, principal, buffer, offset, length) ->
            principal.equals("auditor") && operation == Operation.COMMAND
                ? "auditors only read"
                : null);

    final UnsafeBuffer command = new UnsafeBuffer(new byte[] {42});
    try (SynodNode node = SynodNode.launch(context, new EchoMachine());
        SynodClient ann = connect(authority.issue(Role.CLIENT, "ann"));
        SynodClient auditor = connect(authority.issue(Role.CLIENT, "auditor"))) {
      assertEquals(42, ann.call(command, 0, 1, TIMEOUT).getByte(0));

      final RejectedException rejection =
          assertThrows(RejectedException.class, () -> auditor.call(command, 0, 1, TIMEOUT));
      assertTrue(
          rejection.getMessage().contains("NOT_AUTHORISED: auditors only read"),
          rejection::getMessage);
      assertEquals("", node.failure());
    }
  }

  @Test
  void shouldRefuseUntrustedQueriesOnAVoter() {
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + ENDPOINT)
            .dataDirectory(directory.resolve("data"))
            .bootstrap(true)
            .set("http.port", "off")
            .set("segment.length", 1 << 20)
            .authoriser(untrustedQueriesOnlyIf(false));

    final UnsafeBuffer query = new UnsafeBuffer(new byte[] {42});
    try (SynodNode node = SynodNode.launch(context, new EchoMachine());
        SynodClient ann =
            SynodClient.connect(new ClientContext().clusterId(1).ingressEndpoints(ENDPOINT))) {
      final RejectedException rejection =
          assertThrows(
              RejectedException.class,
              () -> ann.query(query, 0, 1, ReadConsistency.STALE, TIMEOUT));
      assertTrue(rejection.getMessage().contains("to an observer"), rejection::getMessage);
      assertEquals(42, ann.call(query, 0, 1, TIMEOUT).getByte(0));
      assertEquals("", node.failure());
    }
  }

  static Authoriser untrustedQueriesOnlyIf(boolean isObserver) {
    return (operation, principal, buffer, offset, length) ->
        operation == Operation.QUERY && !isObserver && !principal.equals("gateway")
            ? "send queries to an observer"
            : null;
  }

  private static SynodClient connect(final Path clientDirectory) {
    TemporaryAuthority.writeClientSettings(clientDirectory, 1, ENDPOINT);
    final ClientContext context = ClientContext.load(clientDirectory);

    return SynodClient.connect(context);
  }
}
