package io.synod.examples.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Authoriser.Operation;
import io.synod.client.ClientContext;
import io.synod.client.RejectedException;
import io.synod.client.SharedSecret;
import io.synod.client.SynodClient;
import io.synod.examples.echo.EchoMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the samples of {@code operations/security.md} against a real node. */
@Timeout(120)
class SecurityExampleTest {
  private static final String ENDPOINT = "127.0.0.1:28380";
  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;

  @Test
  void shouldAcceptCommandsOnlyFromAuthorisedClients() throws IOException {
    final Path keyFile = privateFile("key", SECRET + SECRET);
    final Path clientsFile = privateFile("clients", "ann=" + SECRET + "\nauditor=" + SECRET);
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=" + ENDPOINT)
            .dataDirectory(directory.resolve("data"))
            .bootstrap(true)
            .keyFile(keyFile)
            .set("clients.file", clientsFile.toString())
            .set("http.port", "off")
            .set("segment.length", 1 << 20);
    context.authoriser(
        (operation, principal, buffer, offset, length) ->
            principal.equals("auditor") && operation == Operation.COMMAND
                ? "auditors only read"
                : null);

    final UnsafeBuffer command = new UnsafeBuffer(new byte[] {42});
    try (SynodNode node = SynodNode.launch(context, new EchoMachine());
        SynodClient ann = connect("ann", SECRET, keyFile);
        SynodClient auditor = connect("auditor", SECRET, keyFile)) {
      assertEquals(42, ann.call(command, 0, 1, TIMEOUT).getByte(0));

      final RejectedException rejection =
          assertThrows(RejectedException.class, () -> auditor.call(command, 0, 1, TIMEOUT));
      assertTrue(
          rejection.getMessage().contains("NOT_AUTHORISED: auditors only read"),
          rejection::getMessage);
      assertEquals("", node.failure());
    }
  }

  private static SynodClient connect(final String name, final String secret, final Path keyFile) {
    final ClientContext context = new ClientContext().clusterId(1).ingressEndpoints(ENDPOINT);
    context.credentials(new SharedSecret(name, secret));

    return SynodClient.connect(context);
  }

  private Path privateFile(final String name, final String content) throws IOException {
    final Path file = Files.writeString(directory.resolve(name), content + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
