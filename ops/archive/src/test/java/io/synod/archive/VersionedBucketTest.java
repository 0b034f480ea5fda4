package io.synod.archive;

import static io.synod.archive.Histories.assertReads;
import static io.synod.archive.Histories.merge;
import static io.synod.archive.Histories.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writes an archive to a model of a versioned bucket, whose listings step over delete markers. */
@Timeout(60)
class VersionedBucketTest {
  private static final Map<String, String> PROPERTIES =
      Map.of("aws.accessKeyId", "a", "aws.secretAccessKey", "b");

  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final Set<String> markers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger listedMarkers = new AtomicInteger();
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean protectsVersions;
  private HttpServer server;
  private Archive archive;

  @BeforeEach
  void start() throws IOException {
    PROPERTIES.forEach(System::setProperty);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::serve);
    server.start();
    final URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    archive =
        Histories.create(
            ObjectStore.at(
                "s3://bucket", new StoreOptions(endpoint, "us-east-1", true, null, null)));
  }

  @AfterEach
  void stop() {
    archive.close();
    server.stop(0);
    PROPERTIES.keySet().forEach(System::clearProperty);
  }

  @Test
  void shouldLeaveNoDeleteMarkerForAMergedChunkOrAnOldMark() {
    write(archive, 1, 10, 5, 0);
    write(archive, 11, 20, 5, 0);
    merge(archive, 20);

    assertEquals(Set.of(), markers);
    assertEquals(3, objects.size(), "the descriptor, a chunk and a mark");
    assertReads(archive, 0, 20);
  }

  @Test
  void shouldNotListAcrossOldMarksIfTheBucketProtectsItsVersions() {
    protectsVersions = true;
    for (int end = 1; end <= 5; end++) {
      archive.markEnd(end);
      assertEquals(List.of(), new Catalog(archive).marks(Catalog.Type.GAP));
    }

    assertEquals(0, listedMarkers.get());
    assertEquals(4, markers.size());
    assertEquals(1, refusals.get());
    assertEquals(5, archive.lastInstance());
  }

  private void serve(final HttpExchange exchange) throws IOException {
    final String query = String.valueOf(exchange.getRequestURI().getQuery());
    final String name = exchange.getRequestURI().getPath().replaceFirst("/bucket/?", "");
    final byte[] request = exchange.getRequestBody().readAllBytes();
    byte[] answer = {};
    int status = 200;
    switch (exchange.getRequestMethod()) {
      case "PUT" -> objects.put(name, withoutSignatures(request));
      case "DELETE" -> status = delete(name, query.contains("versionId=1"));
      default -> {
        if (name.isEmpty()) {
          answer = list(parameter(query, "prefix"), parameter(query, "start-after"));
        } else if (objects.containsKey(name)) {
          answer = objects.get(name);
        } else {
          status = 404;
          answer = "<Error><Code>NoSuchKey</Code></Error>".getBytes(StandardCharsets.UTF_8);
        }
      }
    }
    final boolean hasBody = answer.length > 0 && !exchange.getRequestMethod().equals("HEAD");
    exchange.getResponseHeaders().add("x-amz-version-id", "1");
    exchange.sendResponseHeaders(status, hasBody ? answer.length : -1);
    if (hasBody) {
      exchange.getResponseBody().write(answer);
    }
    exchange.close();
  }

  /** Without TLS the SDK sends a small body as one signed chunk, after a line with its length. */
  private static byte[] withoutSignatures(final byte[] body) {
    final String text = new String(body, StandardCharsets.ISO_8859_1);
    if (!text.contains(";chunk-signature=")) {
      return body;
    }
    final int start = text.indexOf('\n') + 1;
    return Arrays.copyOfRange(body, start, start + Integer.parseInt(text.split(";", 2)[0], 16));
  }

  private int delete(final String name, final boolean isOfVersion) {
    if (isOfVersion && protectsVersions) {
      refusals.incrementAndGet();
      return 403;
    }
    objects.remove(name);
    if (!isOfVersion) {
      markers.add(name);
    }
    return 204;
  }

  private byte[] list(final String prefix, final String after) {
    for (final String marker : markers) {
      if (marker.startsWith(prefix) && marker.compareTo(after) > 0) {
        listedMarkers.incrementAndGet();
      }
    }
    // SeaweedFS includes the name itself.
    return objects.tailMap(after, true).keySet().stream()
        .filter(name -> name.startsWith(prefix))
        .map(name -> "<Contents><Key>" + name + "</Key></Contents>")
        .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"))
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String parameter(final String query, final String name) {
    return Arrays.stream(query.split("&", -1))
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .collect(Collectors.joining());
  }
}
