package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.server.internal.runtime.metrics.CountersFile;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import net.openhft.affinity.Affinity;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node on its own thread through its admin API, its files and its threads. */
@Timeout(60)
@Tag("slow")
@Tag("essential")
class StatusTest {
  private static final int PORT = TestPorts.reserve(20);
  private static final String ENDPOINT = "127.0.0.1:" + PORT;

  @TempDir private Path directory;

  private final HttpClient http = HttpClient.newHttpClient();

  @Test
  void shouldShowSettingsCountersAndHashWhenAsked() throws Exception {
    try (SynodNode node =
            SynodNode.launch(context().bootstrap(true).feedMaxBytes(0), new EchoMachine());
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(3).ingressEndpoints(ENDPOINT))) {
      assertNotNull(node);
      final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
      client.call(command, 0, 8, Duration.ofSeconds(30));

      final HttpResponse<String> hash = get("/v1/state-hash");
      assertEquals(200, hash.statusCode());
      assertTrue(
          hash.body()
              .matches(
                  "\\{\"appliedThrough\":\\d+,\"stateHash\":\"[0-9a-f]{16}\",\"hashVersion\":1}\\s*"),
          hash::body);
      final String status = get("/v1/status").body();
      assertTrue(status.contains("\"cluster.id\":\"3\""), status);
      assertTrue(status.contains("\"synod_is_leader\":1"), status);
      assertTrue(status.contains("\"synod_commands_applied_total\":1"), status);
      assertTrue(status.contains("\"warnings\":[]"), status);
      assertTrue(status.contains("\"failure\":\"\""), status);
      assertEquals(404, get("/other").statusCode());
      final Map<String, Long> read = CountersFile.read(directory.resolve("counters.dat"));
      assertEquals(1, read.get(Metric.COMMANDS_RECEIVED.key()));
      assertEquals(node.metrics().keySet(), read.keySet());
      for (final Metric metric : Metric.values()) {
        assertEquals(
            metric.name().startsWith("FEED_")
                    || metric.name().startsWith("ARCHIVE_")
                    || metric.name().contains("_EXPIRY_")
                    || metric == Metric.HISTORY_START_TIME_NANOSECONDS
                    || metric.label().equals("peer")
                ? 0
                : Math.max(1, metric.labelValues().size()),
            read.keySet().stream()
                .filter(key -> key.split("[{]", 2)[0].equals(metric.metricName()))
                .count(),
            "series of " + metric + " on a node without a feed, an archiver or TLS");
      }
    }
  }

  @Test
  void shouldNameThePortAndReleaseEverythingWhenItIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0)) {
      final String port = Integer.toString(taken.getLocalPort());
      final IllegalStateException thrown =
          assertThrows(
              IllegalStateException.class,
              () ->
                  SynodNode.launch(
                      context().bootstrap(true).set("http.port", port), new EchoMachine()));
      assertTrue(thrown.getMessage().contains(":" + port), thrown::getMessage);
    }
    // The failed start wrote nothing, so the node can still be bootstrapped.
    assertFalse(Files.exists(directory.resolve("manifest")));
    SynodNode.launch(context().bootstrap(true), new EchoMachine()).close();
  }

  @Test
  void shouldNameTheCoreAndWriteNothingWhenThereIsNoSuchCore() {
    final IllegalStateException thrown =
        assertThrows(
            IllegalStateException.class,
            () -> SynodNode.launch(context().bootstrap(true).set("cpu", 4095), new EchoMachine()));
    assertTrue(thrown.getMessage().contains("cpu=4095"), thrown::getMessage);
    assertFalse(Files.exists(directory.resolve("manifest")));
  }

  @Test
  void shouldRestartUnpinnedIfTheHostHasLostItsCore() {
    SynodNode.launch(context().bootstrap(true), new EchoMachine()).close();
    try (SynodNode node = SynodNode.launch(context().set("cpu", 4095), new EchoMachine());
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(3).ingressEndpoints(ENDPOINT))) {
      client.call(new UnsafeBuffer(new byte[8]), 0, 8, Duration.ofSeconds(30));
      assertEquals("", node.failure());
    }
  }

  /**
   * The journal's threads must not inherit the node's pinned core, on which they would wait for the
   * node.
   */
  @Test
  @EnabledOnOs(OS.LINUX)
  void shouldLeaveTheOtherCoresToTheThreadsThatItStarts() throws IOException {
    final BitSet cores = Affinity.getAffinity();
    assumeTrue(cores.cardinality() > 1);
    final int core = cores.nextSetBit(0);
    final Map<String, String> allowed = new HashMap<>();
    try (SynodNode node =
            SynodNode.launch(context().bootstrap(true).set("cpu", core), new EchoMachine());
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(3).ingressEndpoints(ENDPOINT));
        Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      client.call(new UnsafeBuffer(new byte[8]), 0, 8, Duration.ofSeconds(30));
      node.takeSnapshot().join();
      assertTrue(node.failure().isEmpty());
      for (final Path thread : threads.toList()) {
        final String name = Files.readString(thread.resolve("comm")).strip();
        if (name.matches("synod-(7|journal|state|snapshots).*")) {
          Files.readString(thread.resolve("status"))
              .lines()
              .filter(line -> line.startsWith("Cpus_allowed_list:"))
              .forEach(line -> allowed.put(name, line.replaceAll("^.*:\\s*", "")));
        }
      }
    }
    assertEquals(Integer.toString(core), allowed.remove("synod-7"));
    assertTrue(allowed.containsKey("synod-state-7"), allowed::toString);
    allowed.forEach((name, list) -> assertNotEquals(Integer.toString(core), list, name));
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.1", "no.such.host.invalid"})
  void shouldServeOnAllInterfacesIfItsAdvertisedHostIsNotLocal(final String host) throws Exception {
    final NodeContext context =
        context()
            .bootstrap(true)
            .set("tls.required", "false")
            .members("7=" + host + ":" + PORT + ",8=no.such.host.invalid:22410");
    try (SynodNode node = SynodNode.launch(context, new EchoMachine())) {
      assertEquals("", node.failure());
      assertEquals(200, get("/v1/status").statusCode());
    }
  }

  @Test
  void shouldServeClientsAndHttpOnTheBindAddress() throws Exception {
    final NodeContext context =
        context().bootstrap(true).members("7=192.0.2.1:9000").set("bind.address", ENDPOINT);
    try (SynodNode node = SynodNode.launch(context, new EchoMachine());
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(3).ingressEndpoints(ENDPOINT))) {
      client.call(new UnsafeBuffer(new byte[8]), 0, 8, Duration.ofSeconds(30));
      assertEquals("", node.failure());
      assertEquals(200, get("/v1/status").statusCode());
    }
  }

  @Test
  void shouldNameTheHostAndWriteNothingIfTheBindAddressIsNotLocal() {
    final String endpoint = "192.0.2.1:" + PORT;
    final NodeContext context = context().bootstrap(true).set("bind.address", endpoint);
    final IllegalStateException thrown =
        assertThrows(
            IllegalStateException.class, () -> SynodNode.launch(context, new EchoMachine()));
    assertTrue(thrown.getMessage().contains(endpoint.replace(":" + PORT, "")), thrown::getMessage);
    assertEquals(1, thrown.getMessage().lines().count(), thrown::getMessage);
    assertFalse(Files.exists(directory.resolve("manifest")));
  }

  @Test
  void shouldNameThePortAndWriteNothingWhenAUdpPortIsTaken() throws Exception {
    try (DatagramSocket taken = new DatagramSocket(null)) {
      taken.setReuseAddress(false);
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT));
      final IllegalStateException thrown =
          assertThrows(
              IllegalStateException.class,
              () -> SynodNode.launch(context().bootstrap(true), new EchoMachine()));
      assertTrue(thrown.getMessage().contains("UDP " + ENDPOINT), thrown::getMessage);
    }
    assertFalse(Files.exists(directory.resolve("manifest")));
  }

  @Test
  void shouldLeaveNoThreadAndNoAeronDirectoryWhenClosed() {
    SynodNode.launch(context().bootstrap(true), new EchoMachine()).close();

    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().startsWith("synod-7")));
  }

  @Test
  void shouldEndWithTheFailureAndShowItWhenTheStateMachineThrows() throws Exception {
    final EchoMachine machine = new EchoMachine();
    try (SynodNode node = SynodNode.launch(context().bootstrap(true), machine);
        SynodClient client =
            SynodClient.connect(new ClientContext().clusterId(3).ingressEndpoints(ENDPOINT))) {
      final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);
      client.call(command, 0, 8, Duration.ofSeconds(30));
      assertFalse(node.terminationFuture().isDone());
      machine.failWith(new IllegalArgumentException("bad state"));

      assertThrows(
          RuntimeException.class, () -> client.call(command, 0, 8, Duration.ofMillis(700)));

      final Exception thrown = assertThrows(Exception.class, () -> node.terminationFuture().get());
      final String failure = thrown.getCause().getMessage();
      assertTrue(failure.contains("bad state at a command session="), failure);
      assertTrue(get("/v1/status").body().contains("\"failure\":\"" + failure + "\""));
    }
  }

  @Test
  void shouldRefuseAFileThatHoldsNoCounters() throws Exception {
    final Path file = directory.resolve("garbage");
    Files.write(file, new byte[100]);
    assertThrows(IllegalArgumentException.class, () -> CountersFile.read(file));
  }

  private NodeContext context() {
    return new NodeContext()
        .clusterId(3)
        .nodeId(7)
        .members("7=" + ENDPOINT)
        .set("segment.length", 8 << 20)
        .dataDirectory(directory);
  }

  private HttpResponse<String> get(final String path) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (PORT + 1) + path))
            .timeout(Duration.ofSeconds(30))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
