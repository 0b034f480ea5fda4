package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.synod.admin.SynodCollector;
import io.synod.client.SynodClient;
import io.synod.examples.exchange.Venue;
import io.synod.examples.exchange.client.ExchangeCommands;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.ExchangeMachine;
import io.synod.examples.exchange.protocol.ClientOrderId;
import io.synod.examples.exchange.protocol.Messages;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.server.SynodNode;
import io.synod.server.internal.node.export.ExportClient;
import io.synod.test.Await;
import io.synod.test.TestPorts;
import io.synod.testkit.LocalCluster;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the shipped alert rules, scrape configuration and dashboard with a real Prometheus. */
class PrometheusTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Path METRICS =
      Path.of(System.getProperty("synod.project"), "engine/docs/reference/metrics.md");
  private static final Path MONITORING = PROJECT.resolve("ops/dist/src/monitoring");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final ExchangeCommands commands = new ExchangeCommands();
  private HttpClient http;
  private String prometheus;
  private long orderId;

  @Test
  void shouldHaveARunbookAndAUnitTestForEveryAlert() throws IOException {
    final String rules = Files.readString(MONITORING.resolve("alerts.yml"));
    final List<String> alerts = find("- alert: (\\w+)", rules);
    final String page = "engine/docs/operations/alerts.md";
    final String installed = "file:///opt/synod/doc/operations/alerts.md#";

    assertEquals(alerts, find("(?m)^### (\\w+)", Files.readString(PROJECT.resolve(page))));
    assertEquals(
        alerts.stream().map(name -> installed + name.toLowerCase(Locale.ROOT)).toList(),
        find("runbook_url: (\\S+)", rules));
    assertEquals(
        Set.copyOf(alerts),
        Set.copyOf(
            find("alertname=\"(\\w+)", Files.readString(MONITORING.resolve("alerts-test.yml")))));
  }

  @Test
  @Tag("slow")
  @Tag("prometheus")
  void shouldPassTheChecksOfPromtool() throws Exception {
    promtool("", "check", "config", "--lint-fatal", "prometheus.yml");
    promtool("", "test", "rules", "alerts-test.yml");
  }

  @Test
  @Tag("slow")
  @Tag("prometheus")
  void shouldFillTheDashboardAndAlertAfterNodesStop() throws Exception {
    final String program = program("prometheus");
    http = HttpClient.newHttpClient();
    try (LocalCluster cluster =
        LocalCluster.start(
            3,
            () -> new ExchangeMachine(1 << 20),
            node -> node.set("session.timeout.ms", 600_000))) {
      final int added = cluster.replace(3);
      final Process server = startPrometheus(program, cluster);
      try {
        try (SynodClient client = SynodClient.connect(cluster.clientContext())) {
          commands.defineAccount("", Venue.LIMITS);
          call(client);
          commands.defineInstrument(Venue.SPEC);
          call(client);
          try (ExportClient archiver =
              new ExportClient(
                  List.of(Endpoint.parse(client.endpoints().get(0))),
                  Greeting.ANY_CLUSTER,
                  null,
                  text -> {})) {
            // An instance that is never reached keeps the lag at 0.
            archiver.report(Integer.MAX_VALUE, 0);
            checkDashboard(client);
          }
          checkExports(cluster);
          checkAlertsOfAHealthyCluster();
          checkPeers(cluster, client, added);
        }
        cluster.stop(2);
        await("SynodNoLeader", () -> firingAlerts().contains("SynodNoLeader"));
        await("SynodNodeNotReady", () -> firingAlerts().contains("SynodNodeNotReady"));
      } finally {
        server.destroyForcibly().waitFor();
      }
    }
  }

  /** Every query must return a number. A percentile without samples is NaN, and does not count. */
  private void checkDashboard(final SynodClient client) throws Exception {
    final JsonObject dashboard =
        JsonParser.parseString(Files.readString(MONITORING.resolve("dashboard.json")))
            .getAsJsonObject();
    final List<String> queries = new ArrayList<>();
    for (final JsonObject panel : objects(dashboard.get("panels"))) {
      if (!panel.get("type").getAsString().equals("row")) {
        objects(panel.get("targets")).forEach(each -> queries.add(each.get("expr").getAsString()));
      }
    }
    assertTrue(queries.size() > 30);
    queries.add("exchange_trades_total > 0");
    for (final String query : queries) {
      final String expanded =
          query
              .replace("$job", "synod")
              .replace("$cluster", "main")
              .replace("$__rate_interval", "5m");
      await(
          expanded,
          () -> {
            trade(client);
            return query(expanded).stream()
                .anyMatch(each -> !each.getAsJsonArray("value").get(1).getAsString().equals("NaN"));
          });
    }
  }

  private static String adminApi(final LocalCluster cluster, final int id) {
    return Endpoint.parse(cluster.endpoint(id)).adminApi().toString();
  }

  private void checkExports(final LocalCluster cluster) throws Exception {
    final int leader = cluster.awaitLeader();
    promtool(get("http://" + adminApi(cluster, leader) + "/metrics").body(), "check", "metrics");

    final SynodNode node = cluster.node(leader);
    final PrometheusRegistry registry = new PrometheusRegistry();
    registry.register(new SynodCollector(node));
    final Set<String> names =
        registry.scrape().stream().map(each -> each.getMetadata().getName()).collect(toSet());
    assertTrue(
        names.containsAll(
            List.of("synod_ballot", "exchange_trades", "synod_stage_duration_seconds")),
        names::toString);
  }

  /** A rule with a misspelt metric would never fire, so each of their metrics must have data. */
  private void checkAlertsOfAHealthyCluster() throws Exception {
    final JsonObject data = api("rules");
    for (final JsonObject group : objects(data.get("groups"))) {
      for (final JsonObject rule : objects(group.get("rules"))) {
        final String expression = rule.get("query").getAsString();
        query(expression);
        for (final String metric : find("((?:synod|exchange)_\\w+(\\{[^}]*})?)", expression)) {
          if (metric.contains("_expiry_") || metric.contains("_archive_room_")) {
            // This cluster has no certificates, and keeps no log for its archive.
            assertTrue(Files.readString(METRICS).contains("`" + metric + "`"), metric);
          } else {
            await(metric, () -> !query(metric).isEmpty());
          }
        }
      }
    }
    final Set<String> availability =
        Set.of("SynodNoLeader", "SynodNodeDown", "SynodNodeNotReady", "SynodPeerUnreachable");
    await("no outage", () -> firingAlerts().stream().noneMatch(availability::contains));
  }

  /** The series of the peers must have followed the replacement of node 3. Then stops node 1. */
  private void checkPeers(final LocalCluster cluster, final SynodClient client, final int added)
      throws Exception {
    final String peers = "count by (peer) (synod_peer_is_up == 1)";
    await(peers, () -> labels(peers, "peer").equals(Set.of("1", "2", Integer.toString(added))));
    await("removal", () -> query("synod_peer_is_up{peer='3'}").isEmpty());

    cluster.stop(1);
    final String lagging = "synod_peer_lag_instances > 10";
    await(
        lagging,
        () -> {
          trade(client);
          return labels(lagging, "peer").equals(Set.of("1"));
        });
    await("SynodNodeDown", () -> firingAlerts().contains("SynodNodeDown"));
    await("SynodPeerUnreachable", () -> firingAlerts().contains("SynodPeerUnreachable"));
  }

  /** Runs the shipped files with the cluster's addresses and with shorter intervals. */
  private Process startPrometheus(final String program, final LocalCluster cluster)
      throws Exception {
    final String targets =
        cluster.nodeIds().stream()
            .map(id -> adminApi(cluster, id))
            .collect(joining("\", \"", "[\"", "\"]"));
    Files.writeString(
        directory.resolve("prometheus.yml"),
        Files.readString(MONITORING.resolve("prometheus.yml"))
            .replace(": 5s", ": 500ms")
            .replaceFirst("targets: .*", "targets: " + targets));
    Files.writeString(
        directory.resolve("alerts.yml"),
        Files.readString(MONITORING.resolve("alerts.yml")).replaceAll("for: \\w+\n", "for: 1s\n"));
    prometheus = "127.0.0.1:" + TestPorts.reserve(1);
    return new ProcessBuilder(
            program,
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            "--log.level=warn",
            "--web.listen-address=" + prometheus)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve("prometheus.log").toFile())
        .start();
  }

  private void trade(final SynodClient client) {
    for (final Side side : List.of(Side.BUY, Side.SELL)) {
      commands.newOrder(new ClientOrderId().set(++orderId), Venue.ACME, side, 100, 1);
      call(client);
    }
    commands.setDayEnd(Messages.END_DAY_NOW);
    call(client);
  }

  private void call(final SynodClient client) {
    client.call(commands.buffer(), 0, commands.length(), TIMEOUT);
  }

  private Set<String> firingAlerts() throws Exception {
    return labels("ALERTS{alertstate='firing'}", "alertname");
  }

  private Set<String> labels(final String expression, final String label) throws Exception {
    return query(expression).stream()
        .map(each -> each.getAsJsonObject("metric").get(label).getAsString())
        .collect(toSet());
  }

  private List<JsonObject> query(final String expression) throws Exception {
    return objects(
        api("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8)).get("result"));
  }

  private JsonObject api(final String path) throws Exception {
    final HttpResponse<String> response = get("http://" + prometheus + "/api/v1/" + path);
    if (response.statusCode() == 503) {
      throw new IOException("Prometheus is starting");
    }
    assertEquals(200, response.statusCode(), () -> path + ": " + response.body());
    return JsonParser.parseString(response.body()).getAsJsonObject().getAsJsonObject("data");
  }

  private HttpResponse<String> get(final String url) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void await(final String goal, final Callable<Boolean> condition) {
    Await.await(
        polling(100).ignoreExceptionsInstanceOf(IOException.class),
        () -> goal + "\n" + Files.readString(directory.resolve("prometheus.log")),
        condition);
  }

  private void promtool(final String input, final String... arguments) throws Exception {
    final List<String> command = new ArrayList<>(List.of(program("promtool")));
    command.addAll(List.of(arguments));
    final Process process =
        new ProcessBuilder(command)
            .directory(MONITORING.toFile())
            .redirectInput(Files.writeString(directory.resolve("input"), input).toFile())
            .redirectErrorStream(true)
            .start();
    final String output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  private static String program(final String name) {
    final List<Path> found =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(each -> Path.of(each, name))
            .filter(Files::isExecutable)
            .toList();
    assumeTrue(!found.isEmpty(), name + " is not on PATH; install Debian's package prometheus");
    return found.get(0).toString();
  }

  private static List<JsonObject> objects(final JsonElement array) {
    return array.getAsJsonArray().asList().stream().map(JsonElement::getAsJsonObject).toList();
  }

  private static List<String> find(final String regex, final String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
