package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentsTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "demo --window 1 --rate 1|mutually exclusive",
        "demo --window 0|--window=0 is not from 1",
        "demo --rate 99999999|--rate=99999999 is not from 1",
        "demo --duration soon|'soon' is not a duration",
        "demo --duration 0s|too short",
        "demo --warm-up long|'long' is not a duration",
        "demo --profile other|'other' is not one of itch, market-maker",
        "demo --profile market-maker --orders x|--profile applies to the generated flow",
        "demo --seed 3 --orders x|--seed applies to the generated flow",
        "trace all --format svg|--format=svg writes one file per flow",
        "trace all --format MERMAID|--format=mermaid writes one file per flow",
        "trace basic --format png|'png' is not one of text, mermaid, svg",
        "simulate|specify one of these",
        "simulate --seed 1 --seeds 2|mutually exclusive",
        "simulate --seeds 0|--seeds=0 must be at least 1",
        "simulate --seeds 1 --threads 0|--threads=0 must be from 1 to 1024",
        "simulate --seed 1 --first 5|--first and --threads are for --seeds and --duration",
        "simulate --seeds 5 --first 9223372036854775805|is too high for --seeds",
        "simulate --duration 0s|too short",
        "trace|synod: Missing required parameter: 'FLOW'",
        "demo --symbols 0|--symbols=0 must be from 1",
        "demo --port 80|--port=80 must be from 1024",
        "load|--nodes",
        "load --nodes nowhere|expected host:port",
        "load --nodes a:1 --arrivals even|--arrivals needs --rate",
        "load --nodes a:1 --payload 0|--payload=0 must be from 1 to 65536",
        "load --nodes a:1 --payload 64,0|--payload=0 must be from 1 to 65536",
        "load --nodes a:1 --payload 9 --profile itch|--payload sends no orders",
        "load --nodes a:1 --sessions 0|--sessions=0 must be from 1 to 1000",
        "load --nodes a:1 --ramp --rate 9|--ramp chooses the rates itself",
        "load --nodes a:1 --plot a.gif|--plot=a.gif must end in .png or .svg",
        "bench nothing|unknown benchmark 'nothing'",
        "bench compare --payloads 4|--payloads=4 must be from 8 to 65536",
        "bench compare --orders a.csv|--orders needs order-book in --systems",
        "bench compare --situations failover --systems baseline|needs one of these --systems: aeron-cluster",
        "bench compare --situations failover --hosts a,b,c|only --situations=steady can run",
        "bench compare --loss 1|--loss needs a --round-trip",
        "bench compare --client far|--client=far needs a --round-trip",
        "bench compare --round-trip 1s|--round-trip must be at most 100ms",
        "bench compare --round-trip 1ms --hosts a,b,c|--round-trip cannot be emulated",
        "bench compare --systems raft|'raft' is not one of aeron-cluster, synod",
        "bench compare --loads all|'all' is neither open nor a number",
        "demo --console --kill-leader|--kill-leader cannot be combined with --console",
        "fly|there is no command fly"
      })
  void shouldExplainInvalidArguments(final String arguments, final String expected) {
    final CommandRun run = CommandRun.of(arguments.split(" ", -1));
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(expected), run.err());
    assertTrue(run.err().lines().count() <= 3, run.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "demo",
        "load",
        "bench",
        "bench compare",
        "trace",
        "book",
        "book check",
      })
  void shouldExplainEveryCommandWhenAskedForHelp(final String command) {
    final CommandRun run = CommandRun.of((command + " --help").strip().split(" ", -1));
    assertEquals(0, run.exitCode());
    assertTrue(run.out().contains("Usage: synod " + command), run.out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "help", "help demo"})
  void shouldExplainWhenAskedWithoutOptions(final String command) {
    final CommandRun run =
        command.isEmpty() ? CommandRun.of() : CommandRun.of(command.split(" ", -1));
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains("Usage: synod"), run.out());
  }

  @Test
  void shouldGroupTheCommandsByTaskAndStartWithTheDemo() {
    final String[] parts = CommandRun.of("--help").out().split("Other commands:", 2);
    assertEquals("demo", commandsIn(parts[0]).get(0));
    assertEquals(List.of("flags", "generate-completion", "help"), commandsIn(parts[1]));
    assertTrue(CommandRun.of("members", "--help").out().contains("\nCommands:"));
  }

  private static List<String> commandsIn(final String help) {
    return Pattern.compile("(?m)^  ([a-z]\\S+)")
        .matcher(help)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  @Test
  void shouldNameTheFileAndTheReasonWhenItCannotBeUsed() throws IOException {
    final Path none = directory.resolve("none");
    final Path file = Files.createFile(directory.resolve("file"));
    oneLine("--orders=" + none + " does not exist", "demo", "--orders=" + none);
    oneLine("--orders=" + directory + " is a directory", "demo", "--orders=" + directory);
    oneLine("--json=" + directory + " cannot be written: it is", "demo", "--json=" + directory);
    oneLine("there is no directory " + none, "demo", "--json=" + none.resolve("x"));
    oneLine("cannot be created: a file with that name", "demo", "--data=" + file);
    oneLine("cannot be written: a file with that name", "trace", "basic", "--out=" + file);
  }

  private static void oneLine(final String expected, final String... arguments) {
    final CommandRun run = CommandRun.of(arguments);
    assertEquals(1, run.exitCode(), run.err());
    assertEquals(1, run.err().lines().count(), run.err());
    assertTrue(run.err().startsWith("synod: "), run.err());
    assertTrue(run.err().contains(expected), run.err());
  }

  @Test
  void shouldNotBootstrapANodeIfOthersHaveData() throws IOException {
    Files.createDirectory(directory.resolve("node-2"));
    final CommandRun run =
        CommandRun.of("demo", "--port=" + TestPorts.cluster(), "--data=" + directory);
    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("has data of [node-2] but not of the other"), run.err());
    assertTrue(Files.notExists(directory.resolve("node-1")));
  }

  @Test
  void shouldNameThePortWhenOneIsTaken() throws IOException {
    final int port = TestPorts.cluster();
    try (DatagramSocket taken = new DatagramSocket(null)) {
      taken.setReuseAddress(false);
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 100));
      final CommandRun run =
          CommandRun.of("demo", "--port", "" + port, "--data", directory.toString());
      assertEquals(1, run.exitCode());
      assertTrue(run.err().startsWith("synod: port " + (port + 100) + " is taken:"), run.err());
      assertEquals(1, run.err().lines().count(), run.err());
    }
  }
}
