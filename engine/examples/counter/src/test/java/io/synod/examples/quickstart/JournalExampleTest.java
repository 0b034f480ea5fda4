package io.synod.examples.quickstart;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import io.synod.test.ChildJvm;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import net.openhft.chronicle.queue.ChronicleReaderMain;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads the journal of a real node from other JVMs. */
@Tag("slow")
@Timeout(240)
class JournalExampleTest {
  private static final String NODE = TestPorts.endpoint();

  /** Three commands fill a segment. */
  private static final int COMMAND_LENGTH = 15_000;

  private static final String COMMAND_VOTE = "template=3 instance=([0-9]+) .* valueLength=15...";
  private static final String COMMAND_TEXT = "command-([0-9]+)";

  @TempDir private Path directory;

  private final List<Process> processes = new ArrayList<>();
  private int sent;

  @AfterEach
  void killProcesses() throws InterruptedException {
    for (final Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  @Test
  void shouldFollowRollsACleanRestartAndAKill() throws Exception {
    final Process first = start(Node.class, data().toString(), NODE);
    send(1);
    final Process example = start(JournalExample.class, journal());
    final Process reader = start(ChronicleReaderMain.class, "-d", journal(), "-f", "-m", "100");
    awaitCommands(example, COMMAND_VOTE);
    awaitCommands(reader, COMMAND_TEXT);

    send(10);
    first.getOutputStream().close();
    assertEquals(0, first.waitFor());
    final Process second = start(Node.class, data().toString(), NODE);
    send(10);
    second.destroyForcibly().waitFor();
    start(Node.class, data().toString(), NODE);
    send(10);

    awaitCommands(example, COMMAND_VOTE);
    final List<Integer> records = numbers(example, "record=([0-9]+) ");
    // The record that the killed node was appending may be missing, as the guide says.
    final List<Integer> all = upTo(records.get(records.size() - 1));
    assertEquals(all.stream().filter(records::contains).toList(), records);
    assertTrue(all.size() - records.size() <= 1, records::toString);
    assertEquals(upTo(sent), awaitCommands(reader, COMMAND_TEXT));
    final Process late = start(ChronicleReaderMain.class, "-d", journal());
    assertEquals(0, late.waitFor());
    assertEquals(upTo(sent), numbers(late, COMMAND_TEXT));
  }

  @Test
  void shouldCompactPastAStoppedReaderAndAKilledOne() throws Exception {
    try (SynodNode node = Node.launch(data(), NODE)) {
      send(1);
      final Process following = start(JournalExample.class, journal());
      final Process stopped = start(JournalExample.class, journal());
      final Process killed = start(JournalExample.class, journal());
      awaitCommands(stopped, COMMAND_VOTE);
      signal("STOP", stopped);
      awaitCommands(killed, COMMAND_VOTE);
      killed.destroyForcibly().waitFor();

      send(10);
      awaitCommands(following, COMMAND_VOTE);
      node.takeSnapshot().get();
      await(following, () -> Files.notExists(Path.of(journal(), "19700101-0001.cq4")));
      send(10);
      awaitCommands(following, COMMAND_VOTE);

      signal("CONT", stopped);
      assertEquals(1, stopped.waitFor());
      assertTrue(output(stopped).contains("a compaction overtook this reader"), output(stopped));
      assertEquals(1, numbers(stopped, COMMAND_VOTE).size());
      assertEquals("", node.failure());
    }
  }

  @Test
  void shouldRefuseAJournalThatDoesNotExistYet() {
    assertThrows(
        IllegalArgumentException.class, () -> JournalExample.main(new String[] {journal()}));
    assertTrue(Files.notExists(data()));
  }

  private void send(final int count) throws Exception {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[COMMAND_LENGTH]);
    try (AsyncClient client =
        AsyncClient.launch(new ClientContext().clusterId(1).ingressEndpoints(NODE))) {
      for (int i = 0; i < count; i++) {
        command.putStringWithoutLengthAscii(0, "command-" + ++sent);
        client.call(command, 0, COMMAND_LENGTH, Duration.ofMinutes(2));
      }
    }
  }

  private List<Integer> awaitCommands(final Process reader, final String pattern) throws Exception {
    await(reader, () -> numbers(reader, pattern).size() >= sent);
    return numbers(reader, pattern);
  }

  private void await(final Process reader, final Callable<Boolean> condition) throws Exception {
    polling(100)
        .until(
            () -> {
              final boolean isDone = condition.call();
              if (!isDone) {
                assertTrue(reader.isAlive(), output(reader));
              }
              return isDone;
            });
  }

  /** Ignores repetitions, because a restarted node votes again for its last instances. */
  private List<Integer> numbers(final Process reader, final String pattern) throws IOException {
    return Pattern.compile(pattern)
        .matcher(output(reader))
        .results()
        .map(match -> Integer.valueOf(match.group(1)))
        .distinct()
        .toList();
  }

  private Process start(final Class<?> main, final String... args) throws IOException {
    final Process process = ChildJvm.start(512, log(processes.size()), main, args);
    processes.add(process);
    return process;
  }

  private String output(final Process process) throws IOException {
    return Files.readString(log(processes.indexOf(process)), StandardCharsets.ISO_8859_1);
  }

  private Path log(final int index) {
    return directory.resolve(index + ".log");
  }

  private Path data() {
    return directory.resolve("data");
  }

  private String journal() {
    return data().resolve("journal").toString();
  }

  private static List<Integer> upTo(final int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }

  private static void signal(final String name, final Process process) throws Exception {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor());
  }

  /** A node without state. As a process, it runs until its input ends. */
  static final class Node {
    public static void main(final String[] args) throws IOException {
      final SynodNode node = launch(Path.of(args[0]), args[1]);
      System.in.readAllBytes();
      node.close();
    }

    static SynodNode launch(final Path data, final String endpoint) {
      return SynodNode.launch(
          new NodeContext()
              .clusterId(1)
              .nodeId(1)
              .members("1=" + endpoint)
              .dataDirectory(data)
              .aeronDirectory(data.resolveSibling("aeron"))
              .bootstrap(Files.notExists(data))
              .maxCommandLength(COMMAND_LENGTH)
              .set("idle.strategy", "sleep")
              .set("segment.length", 65_536)
              .set("history.max.bytes", 0),
          new StatelessMachine());
    }
  }
}
