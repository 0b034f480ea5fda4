package io.synod.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.synod.bench.report.HostInfo;
import io.synod.cli.CommandRun;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class SituationsTest {
  @TempDir private Path directory;

  private Outcome[] outcomes;

  @Test
  @Tag("slow")
  @Tag("benchmarks")
  void shouldMeasureTheFailoverOfEachSystem() throws IOException {
    compare("failover", "failover.png");
    assertEquals(17, values("", "wait").filter(us -> us > 0).count());
    assertEquals(6, values("", "detection").count());
    assertTrue(
        Files.readString(directory.resolve("comparison.md")).contains("termBufferSparseFile=true"),
        "Aeron Cluster must not fill term buffers during an election");
  }

  @Test
  @Tag("slow")
  @Tag("benchmarks")
  void shouldMeasureAllLoadsOfManyClientsOnEachSystem() throws IOException {
    compare("many-clients", "many-clients.png", "--sessions=20");
    assertEquals(10, values("", "commands/batch").filter(count -> count > 0).count());
    assertEquals(17, values("", "commands/s").filter(rate -> rate > 0).count());
    assertEquals(2, values("reached the next leader", "time").count());
  }

  @Test
  @Tag("slow")
  @Tag("benchmarks")
  void shouldMeasureReadsAtEachLevelAloneAndBesideCommands() throws IOException {
    compare("reads", "comparison.md", "--systems=synod-tls", "--rate=1000");

    assertEquals(12, values("", "reads/s").filter(rate -> rate > 0).count());
    assertEquals(6, values("3 nodes", "one read, p50").filter(us -> us > 0).count());
    assertEquals(6, values("", "commands/s").count());
    assertTrue(values("LEASE from the leader", "share under a lease").sum() > 0);
  }

  @Test
  @Tag("slow")
  @Tag("benchmarks")
  @Timeout(600)
  void shouldTakeALargeStateThroughSnapshotsARestartAndAReplacement() throws IOException {
    compare(
        "large-state",
        "large-state.png",
        "--state-sizes=5,6",
        "--rate=1000",
        "--systems=synod,aeron-cluster");

    assertEquals(3, values("5 MB", "loadSnapshot").filter(us -> us > 0).count());
    assertEquals(
        List.of("Synod", "Synod"),
        Stream.of(outcomes)
            .filter(
                each ->
                    each.samples.stream().anyMatch(sample -> sample.table.endsWith("replacement")))
            .map(each -> each.subject)
            .toList());
    assertTrue(values("", "longest gap").min().orElseThrow() > 0);
  }

  @Test
  @Tag("slow")
  @Tag("benchmarks")
  @Timeout(900)
  void shouldTimeEachInterfaceBesideItsBaselineInOneTable() throws IOException {
    compare("interfaces", "comparison.md");

    final List<Sample> samples = outcomes[0].samples;
    assertEquals(1, samples.stream().map(each -> each.table).distinct().count());
    for (final String name :
        List.of(
            "`AsyncClient`",
            "pushes",
            "a `ClusteredService`",
            "`status`",
            "`feed`",
            "`journal print`",
            "`archive run`",
            "`restore`",
            "`backup`",
            "the FIX gateway",
            "`import`",
            "`trial`")) {
      assertTrue(samples.stream().anyMatch(each -> each.row.startsWith(name)), name);
    }
    assertEquals(samples.size(), values("", "speed").filter(ratio -> ratio > 0).count());
  }

  @Test
  void shouldRefuseAStateThatDoesNotFitIntoMemory() throws IOException {
    assumeTrue(HostInfo.availableMemory() < 500L << 30);

    final CommandRun run =
        CommandRun.of("bench", "compare", "--situations=large-state", "--state-sizes=100000");

    assertEquals(1, run.exitCode());
    assertTrue(run.err().contains("choose smaller --state-sizes"), run::err);
  }

  @Test
  void shouldFailOnlyIfSynodHasAnUnplannedElectionWithALargeState() {
    resultsWithElections(SystemUnderTest.SYNOD, 0).checkLargeStates();
    resultsWithElections(SystemUnderTest.AERON_CLUSTER, 1).checkLargeStates();
    assertThrows(
        UserException.class, resultsWithElections(SystemUnderTest.SYNOD, 1)::checkLargeStates);
  }

  private static Results resultsWithElections(final SystemUnderTest system, final int unplanned) {
    final Trial trial = Trials.of(1, Situation.LARGE_STATE, system);
    final Outcome outcome = new Outcome(trial);
    outcome.failure = unplanned == 0 ? null : "unplanned elections: " + unplanned;
    final Results results = new Results();
    results.add(trial, outcome);
    return results;
  }

  private void compare(final String situation, final String file, final String... options)
      throws IOException {
    final List<String> arguments =
        new ArrayList<>(
            List.of("bench", "compare", "--quick", "--warm-up=100ms", "--duration=300ms"));
    arguments.addAll(
        List.of(
            "--situations=" + situation, "--out=" + directory, "--port=" + TestPorts.cluster()));
    arguments.addAll(List.of(options));
    final CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
    assertTrue(Files.exists(directory.resolve("comparison.json")), run::toString);
    final JsonObject results = Json.read(directory.resolve("comparison.json"), JsonObject.class);
    final JsonArray failures = results.getAsJsonArray("failures");
    // A pause of the host may cause an election, which the large state reports as a failure.
    failures.forEach(
        each -> assertTrue(each.getAsString().contains("unplanned elections"), run::out));
    assertEquals(failures.isEmpty() ? 0 : 1, run.exitCode(), run::toString);
    assertTrue(Files.size(directory.resolve(file)) > 0);
    outcomes = Json.parse(results.get("situations").toString(), Outcome[].class);
  }

  private DoubleStream values(final String endOfRow, final String column) {
    return Stream.of(outcomes)
        .flatMap(outcome -> outcome.samples.stream())
        .filter(sample -> sample.row.endsWith(endOfRow))
        .flatMap(sample -> sample.cells.stream())
        .filter(cell -> cell.column().equals(column))
        .mapToDouble(Sample.Cell::value);
  }
}
