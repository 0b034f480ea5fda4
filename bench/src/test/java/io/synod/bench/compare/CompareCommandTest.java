package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import com.google.gson.JsonObject;
import io.synod.bench.network.NetworkNamespace;
import io.synod.cli.CommandRun;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("benchmarks")
class CompareCommandTest {
  @TempDir private Path directory;

  private LoadResult[] measured;

  @Test
  void shouldMeasureEverySystemAndWriteAPage() throws IOException {
    final List<String> systems =
        compare(
            "--loads=16,open",
            "--rate=2000",
            "--payloads=64,1344",
            "--systems=aeron-cluster,synod,baseline,order-book");

    assertEquals(
        Map.of("AERON_CLUSTER", 4L, "SYNOD", 4L, "BASELINE", 4L, "ORDER_BOOK", 2L),
        systems.stream().collect(Collectors.groupingBy(name -> name, Collectors.counting())));
    final String page = Files.readString(directory.resolve("comparison.html"));
    assertTrue(page.contains("<h2>Where Synod loses</h2>"), page);
    assertTrue(page.contains("<td>Aeron Cluster</td>"), page);
    for (final String plot :
        List.of(
            "replicated-64-16.png",
            "replicated-64-rate-2000.png",
            "replicated-64-rate-2000-time.png")) {
      assertTrue(page.contains(plot), plot);
      assertTrue(Files.size(directory.resolve(plot)) > 0, plot);
    }
  }

  @Test
  void shouldMeasureCommandsOfSeveralDatagramsInTheClustersAlone() throws IOException {
    assertEquals(
        List.of("AERON_CLUSTER", "SYNOD"),
        compare("--payloads=32768", "--loads=16", "--systems=aeron-cluster,synod,baseline"));
  }

  @Test
  void shouldReplayALobsterFileOnTheExchange() throws IOException {
    final Path orders =
        Files.writeString(
            directory.resolve("messages.csv"),
            "34200.1,1,11,100,1000000,1\n34200.2,4,11,40,1000000,1\n34200.3,3,11,60,1000000,1\n");

    assertEquals(
        List.of("ORDER_BOOK"), compare("--orders=" + orders, "--loads=16", "--systems=order-book"));
    assertTrue(Files.readString(directory.resolve("comparison.md")).contains("messages.csv"));
  }

  @Test
  void shouldEnableFsyncInEverySystemAtDurable() throws IOException {
    assertEquals(
        List.of("AERON_CLUSTER", "BASELINE"),
        compare("--durability=durable", "--loads=64", "--systems=aeron-cluster,baseline"));
    final String page = Files.readString(directory.resolve("comparison.md"));
    assertTrue(page.contains("catalogFileSyncLevel=1"), page);
    assertTrue(page.contains("\n    fileSyncLevel=1"), page);
  }

  @Test
  void shouldRunTheNodesThroughARemoteShellAndGiveLatencyInRoundTrips() throws IOException {
    assertEquals(
        List.of("SYNOD", "ROUND_TRIP"),
        compare(
            "--hosts=127.0.1.1,127.0.1.2,127.0.1.3",
            "--rsh=" + RemoteShellTest.RSH,
            "--remote-synod=" + RemoteShellTest.SYNOD,
            "--data=" + directory,
            "--loads=1",
            "--systems=synod,round-trip"));
    final String page = Files.readString(directory.resolve("comparison.md"));
    for (final String part :
        List.of(
            "## Latency in round trips", "- host 3: 127.0.1.3, ", "\nmtu=1408\n", "2=127.0.1.2:")) {
      assertTrue(page.contains(part), part);
    }
  }

  /** The delay line is never early, so the lower limits hold however slow the host is. */
  @Test
  void shouldDelayTheClientOfEachSystemOnlyIfItIsFar() throws Exception {
    assumeNamespaces();
    compare("--round-trip=50ms", "--loads=1", "--systems=synod,aeron-cluster,baseline");

    assertEquals(6, measured.length);
    for (final LoadResult each : measured) {
      final double roundTrips = each.histogram().getMinValue() / 50e6;
      assertEquals(
          each.setup().network().isClientFar() ? 2 : 1, (int) (roundTrips + 0.01), each::toString);
    }
  }

  @Test
  void shouldDropPackets() throws Exception {
    assumeNamespaces();
    compare("--round-trip=20ms", "--client=near", "--loss=0,20", "--systems=round-trip");

    assertTrue(measured[1].perSecond() < measured[0].perSecond(), "loss lowers the throughput");
  }

  @Test
  void shouldKeepTheFilesOfANodeInMemory() throws IOException {
    compare("--storage=memory", "--loads=1", "--systems=synod");

    assertTrue(
        Files.readString(directory.resolve("comparison.md")).contains("\ndata.dir=/dev/shm/"));
  }

  private static void assumeNamespaces() throws InterruptedException {
    try {
      NetworkNamespace.launcher();
    } catch (final UserException e) {
      abort(e.getMessage());
    }
  }

  /** Runs a comparison, and returns the system of each measured load. */
  private List<String> compare(final String... options) throws IOException {
    final List<String> arguments = new ArrayList<>(List.of("bench", "compare", "--quick"));
    arguments.addAll(List.of(options));
    arguments.addAll(
        List.of(
            "--warm-up=100ms",
            "--duration=1s",
            "--out=" + directory,
            "--port=" + TestPorts.cluster()));
    final CommandRun run = CommandRun.of(arguments.toArray(new String[0]));
    assertEquals(0, run.exitCode(), run::err);
    final JsonObject results = Json.read(directory.resolve("comparison.json"), JsonObject.class);
    assertTrue(results.getAsJsonArray("failures").isEmpty(), run::out);
    measured = Json.parse(results.get("measured").toString(), LoadResult[].class);
    assertTrue(Stream.of(measured).allMatch(each -> each.perSecond() > 0), run::out);
    return Stream.of(measured).map(each -> each.system().name()).toList();
  }
}
