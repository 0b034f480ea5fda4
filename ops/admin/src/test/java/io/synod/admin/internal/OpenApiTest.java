package io.synod.admin.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import io.synod.server.TestCluster;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Checks {@code openapi.yaml} with a parser, against the table of routes, and against the responses
 * of real nodes. A field that the description lacks fails the test.
 */
class OpenApiTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int BASE_PORT = TestPorts.reserve();

  private static String text;
  private static JsonNode description;

  @TempDir private Path directory;

  private final Set<String> called = new TreeSet<>();
  private HttpClient http;
  private TestCluster cluster;
  private String token = TestSecrets.ADMIN_TOKEN;

  @BeforeAll
  static void readDescription() throws IOException {
    try (InputStream input = NodeRoutes.class.getResourceAsStream("openapi.yaml")) {
      text = new String(input.readAllBytes(), StandardCharsets.UTF_8);
    }
    description = JSON.valueToTree(new Yaml().load(text));
    forbidUnknownFields(description);
  }

  @Test
  void shouldBeValidAndDescribeExactlyTheRoutesAndTheirAccess() {
    final SwaggerParseResult parsed = new OpenAPIV3Parser().readContents(text);
    assertEquals(List.of(), parsed.getMessages());

    final Map<String, Access> routes = new TreeMap<>();
    try (AdminServer server = AdminServer.onLoopback(null)) {
      server
          .routes()
          .all()
          .forEach(each -> routes.put(each.method() + " " + each.path(), each.access()));
    }
    // The console's files are not part of the API.
    routes.keySet().removeAll(List.of("GET /", "GET /console", "GET /console/*"));
    assertEquals(routes, operations());
  }

  @Test
  void shouldDescribeEveryEdit() throws IOException {
    final String body =
        ChangeJson.format(new ChangeRequest(1, 2, 0, ChangeJsonTest.EDITS)).toString();
    assertMatches(description.at("/components/schemas/Change"), JSON.readTree(body));
  }

  @Test
  @Tag("slow")
  void shouldDescribeTheResponsesOfRealNodes() throws IOException {
    final Map<String, String> secure = new TestSecrets(directory).settings();
    http = HttpClient.newHttpClient();
    try (TestCluster nodes =
        new TestCluster(
            directory,
            BASE_PORT,
            context ->
                context
                    .set("http.port", "auto")
                    .set("election.timeout.ms", TestCluster.LONG_ELECTION_TIMEOUT_MS)
                    .set("admin.token.file", secure.get("admin.token.file"))
                    .set("admin.read.token.file", secure.get("admin.read.token.file")),
            "server",
            "server")) {
      cluster = nodes;
      cluster.startAll(2);
      final int leader = cluster.awaitLeader();
      cluster.awaitHashes(1, 2);
      checkReads(leader);
      checkOperations(leader, 3 - leader);
      assertEquals(operations().keySet(), called);

      token = TestSecrets.READ_TOKEN;
      call(leader, 403, "POST /v1/snapshot", "");
      token = "wrong";
      call(leader, 401, "GET /v1/status", "");
    }
  }

  private void checkReads(final int node) throws IOException {
    call(node, 200, "GET /health", "");
    cluster.await("readiness", () -> cluster.runner(node).notReadyReason().isEmpty());
    call(node, 200, "GET /ready", "");
    assertFalse(call(node, 200, "GET /v1/events", "").get("events").isEmpty());
    call(node, 200, "GET /metrics", "");
    call(node, 200, "GET /v1/openapi.yaml", "");
    call(node, 200, "GET /v1/status", "");
    call(node, 200, "GET /v1/latency?after=0", "");
    call(node, 400, "GET /v1/latency?after=x", "");
    call(node, 200, "GET /v1/latency/tail?after=0", "");
    call(node, 200, "GET /v1/state-hash", "");
    call(node, 200, "GET /v1/state-hash?full=true", "");
    call(node, 400, "GET /v1/state-hash?full=1", "");
    assertFalse(call(node, 200, "GET /v1/members", "").get("statuses").isEmpty());
    while (call(node, 200, "GET /v1/latency/recent", "").at("/intervals/0/stages").isEmpty()) {
      cluster.doWork();
    }
  }

  private void checkOperations(final int leader, final int follower) throws IOException {
    call(leader, 200, "GET /relay/" + follower + "/v1/status", "");
    call(leader, 200, "POST /relay/" + follower + "/v1/snapshot", "");
    call(leader, 503, "POST /v1/snapshot", "");
    call(follower, 200, "POST /v1/snapshot", "");

    final String add = "{\"edits\":[{\"op\":\"add\",\"address\":\"" + cluster.endpoint(3) + "\"}]}";
    call(leader, 400, "POST /v1/members", add + "}");
    call(leader, 409, "POST /v1/members", "{\"edits\":[{\"op\":\"promote\",\"id\":9}]}");
    call(follower, 421, "POST /v1/members", add);
    assertEquals(2, call(leader, 200, "POST /v1/members", add).get("number").asInt());
    call(leader, 409, "POST /v1/leader", "{\"leader\":99}");
    call(leader, 200, "POST /v1/leader", "{\"leader\":" + leader + "}");
    call(leader, 200, "POST /v1/leader", "{\"leader\":" + follower + "}");
  }

  /** Sends a request, checks its response against the description, and returns a JSON body. */
  private JsonNode call(final int node, final int status, final String request, final String body)
      throws IOException {
    final String[] parts = request.split(" ", 2);
    final URI uri = URI.create("http://" + cluster.adminApi(node) + parts[1]);
    final CompletableFuture<HttpResponse<String>> pending =
        http.sendAsync(
            HttpRequest.newBuilder(uri)
                .header("Authorization", "Bearer " + token)
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    cluster.await(request, pending::isDone);
    final HttpResponse<String> response = pending.join();
    assertEquals(status, response.statusCode(), request + ": " + response.body());

    final String path = uri.getPath().replaceFirst("^/relay/.*", "/relay/{id}/v1/{operation}");
    called.add(parts[0] + " " + path.replaceAll("\\{.*}", "*"));
    JsonNode described =
        description
            .at("/paths")
            .path(path)
            .path(parts[0].toLowerCase(Locale.ROOT))
            .at("/responses/" + status);
    if (described.has("$ref")) {
      described = description.at(described.get("$ref").asText().substring(1));
    }
    final String type =
        response.headers().firstValue("Content-Type").orElseThrow().split(";", 2)[0];
    assertTrue(described.path("content").has(type), request + " answers " + status + " " + type);
    if (!type.equals("application/json")) {
      return null;
    }
    final JsonNode json = JSON.readTree(response.body());
    assertMatches(described.path("content").path(type).path("schema"), json);
    return json;
  }

  private static void assertMatches(final JsonNode schema, final JsonNode json) {
    final ObjectNode root = JSON.createObjectNode();
    root.putArray("allOf").add(schema);
    root.set("components", description.get("components"));
    assertEquals(
        Set.of(),
        JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V4).getSchema(root).validate(json));
  }

  /** Returns the access of each described operation, named as in {@link Routes}. */
  private static Map<String, Access> operations() {
    final Map<String, Access> operations = new TreeMap<>();
    for (final Map.Entry<String, JsonNode> path : description.get("paths").properties()) {
      for (final Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        if (operation.getKey().equals("parameters")) {
          continue;
        }
        final JsonNode security = operation.getValue().get("security");
        operations.put(
            operation.getKey().toUpperCase(Locale.ROOT)
                + " "
                + path.getKey().replaceAll("\\{.*}", "*"),
            security == null ? Access.READ : security.isEmpty() ? Access.PUBLIC : Access.ADMIN);
      }
    }
    return operations;
  }

  private static void forbidUnknownFields(final JsonNode node) {
    node.forEach(OpenApiTest::forbidUnknownFields);
    if (node instanceof ObjectNode schema && schema.has("properties")) {
      schema.put("additionalProperties", false);
    }
  }
}
