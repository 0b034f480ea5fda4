package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.tls.Identity;
import io.synod.pki.TemporaryAuthority;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UsageErrorsTest {
  private static final String APPLICATION = "--application=" + SumMachine.class.getName();

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "status --nodes a:1,b:1,a:1|--nodes names a:1 twice",
        "node x --set node.id=1 --set node.id=2|--set node.id is given twice",
        "status|specify the cluster with --nodes",
        "latency|specify the cluster with --nodes",
        "members list|specify the cluster with --nodes",
        "leader transfer|specify the cluster with --nodes",
        "members list --nodes a:1 --config f|mutually exclusive",
        "status f --nodes a:1|the cluster is named twice",
        "status --nodes a:1 f|the cluster is named twice",
        "leader transfer a:1 --config f|the cluster is named twice",
        "latency --nodes a:1 --duration 100h --interval 1s|use a longer interval",
        "latency compare a|Missing required parameter: 'B'",
        "status --nodes here:99999|the port must be from 0",
        "node x --set y|--set y must have the form name=value",
        "journal|Missing required subcommand",
        "journal dump|name a data directory",
        "journal dump d --limit 0|--limit=0 must be at least 1",
        "journal dump d --instances 9..5|not a range of instances",
        "journal dump d --instances x|not a range of instances",
        "journal dump d --ballot 3|not a ballot such as 3.1",
        "journal dump d --kind vote,other|'other' is not one of segment, promise",
        "journal dump d --payload base64|'base64' is not one of auto, none, hex, ascii",
        "journal replay d --to 0|is neither an instance from 1 nor a time",
        "backup d|specify the cluster",
        "archive run --nodes a:1|Missing required option: '--to=ARCHIVE'",
        "backup d --nodes nowhere|expected host:port",
        "backup d --nodes a:1 --work-dir absent|--work-dir=absent is not a writable directory",
        "restore x|Missing required option: '--from=SOURCE'",
      })
  void shouldNameTheInvalidArgument(final String arguments, final String expected) {
    final CommandRun run = CommandRun.of(arguments.split(" ", -1));
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(expected), run.err());
    assertTrue(run.err().lines().count() <= 3, run.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node",
        "status",
        "feed",
        "latency",
        "latency compare",
        "leader transfer",
        "snapshot take",
        "snapshot list",
        "snapshot verify",
        "backup",
        "archive run",
        "archive list",
        "archive verify",
        "archive prune",
        "archive acknowledge",
        "restore",
        "journal",
        "journal dump",
        "journal verify",
        "journal replay",
        "unsafe-recover",
        "doctor",
        "flags"
      })
  void shouldPrintHelpForEveryCommand(final String command) {
    final CommandRun run = CommandRun.of((command + " --help").split(" ", -1));
    assertEquals(0, run.exitCode());
    assertTrue(run.out().contains("Usage: synod " + command), run.out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"status", "feed", "bootstrap", "members list", "status --nodes=a:1"})
  void shouldNameAnIdentityThatIsNoPartysDirectory(final String command) throws IOException {
    final Path file = Files.createFile(directory.resolve("file"));
    for (final Path slip : List.of(directory, file, directory.resolve("none"))) {
      oneLine(
          slip + " is not a directory with a tls.crt",
          (command + " --identity=" + slip).split(" ", -1));
    }
  }

  @Test
  void shouldRefuseAClientsIdentityBeforeItCallsANode() {
    final Path client = new TemporaryAuthority(directory, 7).issue(Identity.Role.CLIENT, "app");
    oneLine(
        "name an operator's directory",
        "members",
        "remove",
        "3",
        "--nodes=a:1",
        "--identity=" + client);
  }

  @Test
  void shouldNameAMissingSettingsFile() {
    final Path none = directory.resolve("none");
    oneLine("settings file", "status", none.toString());
    oneLine(none.toString(), "node", none.toString(), APPLICATION);
  }

  @Test
  void shouldSayUnknownHostWhenANodeHasNone() {
    final CommandRun run = CommandRun.of("status", "--nodes", "nohost.invalid:31000");
    assertEquals(1, run.exitCode());
    assertTrue(run.out().contains("unknown host"), run.out());
  }

  @Test
  void shouldSayOneLineWhenANodesPortIsTaken() throws IOException {
    final int port = TestPorts.cluster();
    final Path data = directory.resolve("data");
    try (DatagramSocket taken = new DatagramSocket(null)) {
      taken.setReuseAddress(false);
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      oneLine(
          "cannot listen on UDP 127.0.0.1:" + port,
          "node",
          Path.of(System.getProperty("synod.project"), "ops", "node.properties").toString(),
          APPLICATION,
          "--set=members=1=127.0.0.1:" + port,
          "--set=data.dir=" + data,
          "--set=bootstrap=true");
    }
    assertTrue(Files.notExists(data));
  }

  @Test
  void shouldNameTheSettingWhenANodeHasAnUnknownOne() throws IOException {
    final Path file = directory.resolve("node.properties");
    Files.writeString(file, "cluster.idd=1\n");
    final CommandRun run = CommandRun.of("node", file.toString(), APPLICATION);
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("cluster.idd"), run.err());
  }

  private static void oneLine(final String expected, final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(1, run.exitCode(), run.err());
    assertEquals(1, run.err().lines().count(), run.err());
    assertTrue(run.err().startsWith("synod: "), run.err());
    assertTrue(run.err().contains(expected), run.err());
  }
}
