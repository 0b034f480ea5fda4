package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands without options on a host that has a node's directory. */
@Timeout(120)
class InstalledNodeTest {
  @TempDir private Path root;
  private Path etc;
  private String address;

  @BeforeEach
  void install() throws IOException {
    address = TestPorts.endpoint();
    init("cluster", address);
    etc = root.resolve("cluster/node-1");
    Files.writeString(
        etc.resolve("synod.env"),
        "#SYNOD_MEMBERS=x\nSYNOD_DATA_DIR=\"" + root.resolve("data") + "\"\n");
    System.setProperty(SettingsSources.DIRECTORY_PROPERTY, etc.toString());
  }

  @AfterEach
  void uninstall() {
    System.clearProperty(SettingsSources.DIRECTORY_PROPERTY);
  }

  @Test
  @Tag("thorough")
  void shouldFindTheClusterAndTheCertificate() throws Exception {
    final Path settings = etc.resolve("node.properties");
    final Thread node =
        new Thread(
            new FutureTask<>(
                () ->
                    CommandRun.of(
                        "node",
                        settings.toString(),
                        "--supervised",
                        "--application=" + SumMachine.class.getName())));
    node.start();
    try {
      succeed("bootstrap", "--timeout=60s");
      succeed("members", "wait", "--timeout=60s");
      assertTrue(succeed("members", "list").contains(address));
      assertTrue(CommandRun.of("status").out().contains("leader"));
      succeed("leader", "transfer", "--to=1");
      succeed("snapshot", "take", address);
      assertTrue(Files.exists(root.resolve("data/manifest")), "synod.env overrides the file");
      for (final String command :
          List.of(
              "snapshot list",
              "snapshot verify",
              "journal verify",
              "journal dump",
              "journal replay")) {
        final String[] arguments = command.split(" ", -1);
        final CommandRun run = CommandRun.of(arguments);
        assertEquals(
            CommandRun.of(arguments[0], arguments[1], root + "/data").exitCode(),
            run.exitCode(),
            run.err());
      }
      assertTrue(succeed("snapshot", "verify").contains(root + "/data"));

      // After a replacement, the file has the former id.
      Files.writeString(
          settings,
          Files.readString(settings)
              .replace("node.id=1", "node.id=2")
              .replace("members=1=", "members=2="));
      assertEquals(1, ClusterOptions.of(settings).nodeId());
    } finally {
      node.interrupt();
      node.join();
    }
  }

  @Test
  void shouldNotUseTheInstalledNodeIfAnythingNamesAnotherCluster() {
    init("other", "127.0.0.1:7");
    for (final String option :
        new String[] {"--nodes=127.0.0.1:7", "--identity=" + root.resolve("other/operator")}) {
      final CommandRun run = CommandRun.of("members", "list", option);
      assertTrue(run.err().contains("127.0.0.1:8"), run.err());
    }
    final String other = "--identity=" + root.resolve("other/operator");
    assertEquals(2, CommandRun.of("members", "ok-to-stop", other).exitCode());
    assertEquals(
        2,
        CommandRun.of("cert", "revoke", "operator", "--dir=" + root.resolve("other")).exitCode());
    assertEquals(2, CommandRun.of("node").exitCode());
    assertFalse(Files.exists(root.resolve("data")));
  }

  @Test
  void shouldUseTheNodesClassPathUnlessOneIsGiven() throws IOException {
    Files.writeString(etc.resolve("synod.env"), "SYNOD_CLASS_PATH=/absent/ledger.jar\n");
    final String[] verify = {"snapshot", "verify", root.toString(), "--class-path=" + root};
    assertFalse(CommandRun.of(verify).err().contains("ledger.jar"));
    assertTrue(CommandRun.of(verify[0], verify[1], verify[2]).err().contains("/absent/ledger.jar"));
  }

  private void init(final String name, final String host) {
    succeed(
        "init",
        root.resolve(name).toString(),
        "--hosts=" + host,
        "--admin-token",
        "--set=profile=small");
  }

  private static String succeed(final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(0, run.exitCode(), run.out() + run.err());
    return run.out();
  }
}
