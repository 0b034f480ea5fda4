package io.synod.cli.status;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.admin.internal.TestSecrets;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class AdminTokenTest {
  private final String endpoint = TestPorts.endpoint();

  @TempDir private Path directory;

  @Test
  void shouldTakeASnapshotOnlyWithTheRightToken() throws IOException {
    final Path token = tokenFile("token", "0123456789abcdef");
    final Path wrong = tokenFile("wrong", "fedcba9876543210");
    try (SynodNode node = SynodNode.launch(context(token), new SumMachine())) {
      await("the election", () -> node.metric(Metric.APPLIED_INSTANCE.key(), 0) != 0);
      final CommandRun without = CommandRun.of("snapshot", "take", endpoint);
      assertEquals(1, without.exitCode());
      assertTrue(without.err().contains("--token"), without.err());
      assertEquals(without.err(), CommandRun.of("snapshot", "take", endpoint, "--token=").err());
      assertEquals(1, CommandRun.of("snapshot", "take", endpoint, "--token=" + wrong).exitCode());

      final String alias = endpoint.replace("127.0.0.1", "localhost");
      final CommandRun status = CommandRun.of("status", "--nodes=" + alias + "," + endpoint);
      assertTrue(status.out().contains(" of 1 members"), status.out());

      final CommandRun right = CommandRun.of("snapshot", "take", endpoint, "--token=" + token);
      assertEquals(0, right.exitCode(), right.err());
    }
  }

  @Test
  @Tag("slow")
  void shouldTakeTokensFromTheSettingsAndExplainEachRefusal() throws IOException {
    final TestSecrets secrets = new TestSecrets(directory);
    final Map<String, String> secure = secrets.settings();
    final NodeContext context = context(directory);
    secure.forEach(context::set);
    final StringBuilder settings = new StringBuilder("members=1=" + endpoint + "\n");
    secure.forEach((name, value) -> settings.append(name + "=" + value + "\n"));
    final Path config = secrets.write("node.properties", settings.toString());
    final String admin = endpoint.replace("127.0.0.1", TestSecrets.ADMIN_HOST);
    final String read = "--token=" + secure.get("admin.read.token.file");

    try (SynodNode node = SynodNode.launch(context, new SumMachine())) {
      await("the election", () -> node.metric(Metric.APPLIED_INSTANCE.key(), 0) != 0);
      final CommandRun change =
          CommandRun.of("members", "add", "127.0.0.1:1", "--config=" + config);
      assertEquals(0, change.exitCode(), change.err());
      assertEquals(0, CommandRun.of("members", "list", "--nodes=" + admin, read).exitCode());

      assertFails("admin.bind.address", "members", "list", "--nodes=" + endpoint, read);
      assertFails("token is missing", "snapshot", "take", admin);
      assertFails("read token does not allow", "snapshot", "take", admin, read);
    }
  }

  private static void assertFails(final String expected, final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertTrue(run.exitCode() != 0 && run.err().contains(expected), run.toString());
  }

  @Test
  void shouldRejectATokenThatIsEasyToGuess() throws IOException {
    final NodeContext context = context(tokenFile("token", "secret"));

    final String message =
        assertThrows(IllegalArgumentException.class, context::conclude).getMessage();
    assertTrue(message.contains("admin.token.file") && !message.contains("secret"), message);
  }

  private NodeContext context(final Path token) {
    return new NodeContext()
        .clusterId(1)
        .nodeId(1)
        .members("1=" + endpoint)
        .dataDirectory(directory.resolve("data"))
        .set("segment.length", 8 << 20)
        .bootstrap(true)
        .set("admin.token.file", token.toString());
  }

  private Path tokenFile(final String name, final String token) throws IOException {
    final Path file = Files.writeString(directory.resolve(name), token + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }
}
