package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.synod.admin.internal.TestSecrets;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.PrivateFile;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import io.synod.test.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes a cluster of real nodes with the command line, until none of its first nodes is left. */
@Timeout(240)
class MembersCommandTest {
  private final int port = TestPorts.cluster();
  private SumCluster cluster;
  @TempDir private Path temp;
  private Path token;
  private int seed = 1;

  @AfterEach
  void close() {
    CloseHelper.close(cluster);
  }

  @Test
  void shouldExplainWrongArgumentsAndAMissingCluster() {
    token = new TestSecrets(temp).write("token", TestSecrets.ADMIN_TOKEN);
    assertEquals(2, CommandRun.of("members", "remove", "3").exitCode());
    fails(2, "two sizes", "members remove 3 --quorums 2");
    fails(2, "NAME=VALUE", "settings set lease.ms");
    fails(1, "no node answers (" + adminApi(1) + ": down)", "members remove 3");
    assertTrue(CommandRun.of("members", "replace", "--help").out().contains("outcome is unknown"));
  }

  @Test
  @Tag("slow")
  void shouldReplaceEveryNodeAndKeepTheOtherCommandsWorking() throws Exception {
    token = Files.writeString(temp.resolve("token"), "0123456789abcdef0123456789abcdef");
    Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
    cluster = new SumCluster(5, temp, port, 1);
    cluster.start(
        1, cluster.settings(1), Map.of("bootstrap", "true", "admin.token.file", token.toString()));
    cluster.awaitLeader();
    final String refusal = CommandRun.of("members", "add", address(2), "--nodes", address(1)).err();
    assertTrue(refusal.contains("--token"), refusal);

    succeeds("added node 2 as observer", "members add " + address(2));
    succeeds("already has this change", "members add " + address(2));
    fails(
        1,
        "--join " + address(1) + " --address " + address(2),
        "members promote 2 --timeout 100ms");
    fails(1, "node 2 does not answer", "settings set lease.ms=100");
    join(2);
    final JsonObject redirect = awaitRedirect(2);
    assertEquals(adminApi(1), redirect.get("leader").getAsString(), redirect.toString());
    fails(1, "configuration 2, not in 1", "members promote 2 --expect 1");
    succeeds("removed node 1, changed node 2 to server", "members promote 2 --remove 1");
    cluster.runner(1).terminationFuture().get();

    seed = 2;
    fails(1, "node 3 does not answer", "members replace 2 --timeout 100ms --address " + address(3));
    join(3);
    succeeds("removed node 2, changed node 3", "members replace 2 --address " + address(3));
    cluster.runner(2).terminationFuture().get();
    cluster.stop(2);

    seed = 3;
    succeeds("already has this change", "members replace 2");
    fails(1, "already replaced", "members replace 2 --address " + address(4));
    succeeds("lease.ms=100", "settings set lease.ms=100");
    fails(1, "supports application versions 1 to 1", "version activate 2");
    succeeds("added node 4", "members add --witness " + address(4));
    succeeds("moved node 4", "members move 4 " + address(1));
    final String list = CommandRun.of("members", "list", "--nodes", address(3)).out();
    assertTrue(
        list.matches("(?s).*\n3 .* server .* leader\n4 .* non-voting-witness .* does not answer\n"),
        list);
    assertTrue(
        CommandRun.of("members", "wait", "--timeout=100ms", "--nodes", address(3))
            .err()
            .contains("node 4 does not answer"));
    succeeds("removed node 4", "members remove 4");
    checkOtherCommands();
  }

  /** Names a node that has left and the one that remains, or the settings of the joined node. */
  private void checkOtherCommands() throws Exception {
    final String seeds = address(2) + "," + address(3);
    final CommandRun status = CommandRun.of("status", "--nodes", seeds);
    assertEquals(0, status.exitCode(), status.out());
    assertFalse(status.out().contains(adminApi(2)), status.out());
    succeeds("backup in", "backup " + temp.resolve("backup"));

    final Path config =
        Files.write(
            temp.resolve("node.properties"),
            List.of(
                "join=" + address(2),
                "address=" + address(3),
                "data.dir=" + temp.resolve("node-3")));
    assertEquals(5, ClusterOptions.of(config).clusterId(null));
    final CommandRun versions = CommandRun.of("version", "list", "--json", "--config=" + config);
    assertEquals(
        3, JsonParser.parseString(versions.out()).getAsJsonObject().get("nodeId").getAsInt());
  }

  private String adminApi(final int id) {
    return Endpoint.parse(address(id)).adminApi().toString();
  }

  private JsonObject awaitRedirect(final int id) throws Exception {
    JsonObject answer;
    do {
      answer =
          new AdminClient(null, null, PrivateFile.token(token))
              .changeMembers(Endpoint.parse(adminApi(id)), ChangeRequest.of(0, new Edit.Demote(1)));
      assertEquals("not-leader", answer.get("reason").getAsString());
    } while (!answer.has("leader"));
    return answer;
  }

  private void join(final int id) {
    cluster.start(
        id, cluster.joinSettings(id, id, seed), Map.of("admin.token.file", token.toString()));
  }

  private String address(final int id) {
    return "127.0.0.1:" + (port + (id - 1) * SumCluster.PORTS_PER_NODE);
  }

  private void succeeds(final String text, final String command) {
    final CommandRun run = run(command);
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains(text), run.out());
  }

  private void fails(final int exitCode, final String text, final String command) {
    final CommandRun run = run(command);
    assertEquals(exitCode, run.exitCode(), run.out() + run.err());
    assertTrue(run.err().contains(text), run.err());
  }

  private CommandRun run(final String command) {
    final List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    arguments.addAll(List.of("--nodes", address(seed), "--token", token.toString()));
    return CommandRun.of(arguments.toArray(String[]::new));
  }
}
