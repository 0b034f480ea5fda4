package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.bench.compare.HostCommand.Reading;
import io.synod.bench.load.Await;
import io.synod.bench.process.Hosts;
import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.Synod;
import io.synod.cli.UserException;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class RemoteShellTest {
  /** Runs the command on this host, after a greeting such as a login script may print. */
  static final String RSH = "sh -c 'echo welcome; eval \"$2\"' rsh";

  static final String SYNOD =
      ChildProcess.javaCommand(List.of(), Synod.class.getName()).stream()
          .map(RemoteHosts::quote)
          .collect(Collectors.joining(" "));

  @TempDir private Path directory;

  @Test
  void shouldStopTheNodeAndDeleteItsDataAtTheEndOfTheInput() throws IOException {
    final ProcessHandle node;
    try (RemoteShell shell = startNode()) {
      node = nodeProcess();
      assertTrue(shell.read(Reading.USAGE, Usage.class).cpuNs() >= 0);
      assertTrue(dataCount() > 0);
    }

    assertFalse(node.isAlive());
    assertEquals(0, dataCount());
  }

  @Test
  void shouldReportANodeThatHasExited() throws IOException, InterruptedException {
    try (RemoteShell shell = startNode()) {
      nodeProcess().destroyForcibly();

      Await.until("the report", 60, () -> !failure(shell).isEmpty());
      assertTrue(failure(shell).contains("ended with exit code 137"), failure(shell));
    }
    assertEquals(0, dataCount());
  }

  @Test
  void shouldRefuseAnAddressThatTheHostDoesNotHave() {
    final String message =
        assertThrows(UserException.class, () -> logIn("192.0.2.77")).getMessage();

    assertTrue(message.contains("NAT"), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "127.0.0.1,127.0.0.2 | needs three hosts",
        "ann@127.0.0.1,127.0.0.1,127.0.0.3 | three different addresses",
        "127.0.0.1,fd00::2,127.0.0.3 | in brackets",
        "ann@127.0.0.1,127.0.0.2,127.0.0.3 | shell to ann@127.0.0.1 has ended: refused ann@127.0.0.1"
      })
  void shouldExplainHostsThatAComparisonCannotUse(final String hosts, final String error) {
    final CommandRun run =
        CommandRun.of(
            "bench",
            "compare",
            "--hosts=" + hosts,
            "--rsh=sh -c 'echo refused \"$1\" >&2' rsh",
            "--out=" + directory);

    assertTrue(run.exitCode() != 0 && run.err().contains(error), run::err);
  }

  private RemoteShell logIn(final String address) {
    return new RemoteShell(
        new RemoteShell.Login(RSH, address, RemoteHosts.command(SYNOD, address, data())),
        directory.resolve("shell.log"));
  }

  private RemoteShell startNode() {
    final Hosts hosts = new Hosts(List.of("127.0.0.1", "127.0.0.2", "127.0.0.3"), "127.0.0.4");
    final RemoteShell shell = logIn(hosts.node(0));
    shell.start(
        new Deployment(
            SystemUnderTest.ROUND_TRIP, Trials.SETUP, Trials.TUNING, TestPorts.cluster(), hosts),
        1);
    assertEquals("", failure(shell));
    return shell;
  }

  private static String failure(final RemoteShell shell) {
    try {
      shell.read(Reading.ALIVE, Boolean.class);
      return "";
    } catch (final UserException e) {
      return e.getMessage();
    }
  }

  /** The node is the only process whose parent is a JVM that this one has started. */
  private static ProcessHandle nodeProcess() {
    final List<ProcessHandle> nodes =
        ProcessHandle.current()
            .descendants()
            .filter(each -> each.info().command().orElse("").endsWith("/java"))
            .flatMap(ProcessHandle::children)
            .toList();
    assertEquals(1, nodes.size());
    return nodes.get(0);
  }

  private Path data() {
    return directory.resolve("the host's data");
  }

  private long dataCount() throws IOException {
    try (Stream<Path> files = Files.list(data())) {
      return files.count();
    }
  }
}
