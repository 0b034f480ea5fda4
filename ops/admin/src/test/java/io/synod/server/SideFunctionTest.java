package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.clients.feed.EventFeed;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts node 2 with broken side functions while node 3 is down, so that its vote is needed. */
@Timeout(120)
@Tag("slow")
class SideFunctionTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  @TempDir private Path directory;

  private TestCluster cluster;
  private Path data;
  private int port;

  @BeforeEach
  void stopTwoOfThree() {
    cluster =
        new TestCluster(
            directory,
            TestPorts.reserve(),
            context -> context.set("http.port", "auto").set("feed.max.bytes", 64 << 20),
            "server",
            "server",
            "server");
    cluster.startAll(3);
    cluster.awaitLeader();
    data = cluster.runner(2).config().dataDirectory();
    port = Endpoint.parse(cluster.endpoint(2)).port();
    cluster.stop(3);
    cluster.stop(2);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void shouldVoteWhileItsHttpPortIsTakenAndOpenItLater() throws Exception {
    final ServerSocket taken = new ServerSocket(port + 1, 1, HOST);
    try {
      cluster.start(2, false, new EchoMachine());
      commit();
      awaitWarnings("its HTTP server");
    } finally {
      taken.close();
    }

    cluster.start(3, false, new EchoMachine());
    cluster.await("no warning", () -> cluster.runner(2).warnings().isEmpty());
    final HttpRequest status =
        HttpRequest.newBuilder(URI.create("http://" + cluster.adminApi(2) + "/v1/status")).build();
    assertEquals(
        200,
        HttpClient.newHttpClient()
            .send(status, HttpResponse.BodyHandlers.discarding())
            .statusCode());
    cluster.stop(1);
    commit();
  }

  @Test
  void shouldVoteWhileItsFilesAreUnusableAndOpenTheFeedLater() throws IOException {
    final Path feed = data.resolve(EventFeed.DIRECTORY);
    IoUtil.delete(feed.toFile(), false);
    Files.createFile(feed);
    Files.delete(data.resolve("counters.dat"));
    Files.createDirectories(data.resolve("counters.dat/obstacle"));
    final NodeContext context =
        cluster.context(2).set("admin.bind.address", "192.0.2.1").set("tls.required", "false");

    cluster.start(2, context, new EchoMachine());
    commit();
    awaitWarnings("its event feed", "its HTTP server");
    cluster.await("metrics", () -> cluster.metric(2, Metric.COMMANDS_APPLIED) > 0);

    Files.delete(feed);
    cluster.await("the feed", () -> !cluster.runner(2).warnings().toString().contains("feed"));
    assertTrue(Files.isDirectory(feed));
  }

  private void awaitWarnings(final String... texts) {
    for (final String text : texts) {
      cluster.await(text, () -> cluster.runner(2).warnings().toString().contains(text));
    }
  }

  private void commit() {
    final boolean[] isApplied = {false};
    final SynodClient client =
        cluster.connect(
            cluster
                .clientContext(1, 2, 3)
                .replyListener(
                    (sequence, instance, buffer, offset, length) -> isApplied[0] = true));
    cluster.await("an offer", () -> client.offer(new UnsafeBuffer(new byte[8]), 0, 8) > 0);
    cluster.await("a reply", () -> isApplied[0]);
  }
}
