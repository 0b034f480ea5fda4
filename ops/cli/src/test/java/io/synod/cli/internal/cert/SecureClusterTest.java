package io.synod.cli.internal.cert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.internal.CommandRun;
import io.synod.cli.internal.SumCluster;
import io.synod.cli.internal.SumMachine;
import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.protocol.Service;
import io.synod.client.internal.tls.Identity;
import io.synod.client.internal.tls.TestAuthority;
import io.synod.client.internal.tls.TlsContext;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.metrics.Metric;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs two servers and a witness from {@code synod init}. Each party works with a copy of its
 * directory, as on a host of its own.
 */
@Timeout(300)
@Tag("slow")
class SecureClusterTest {
  private static final List<Integer> IDS = List.of(1, 2, 3);
  private static final List<String> PARTIES =
      List.of("node-2", "client-app", "node-1", "operator", "node-3");

  @TempDir private Path temp;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private SumCluster cluster;
  private Path root;

  @BeforeEach
  void start() throws IOException {
    cluster = new SumCluster(1, temp, CommandRun.freePort(), 3);
    resources.add(cluster);
    root = temp.resolve("cluster");
    synod(
        0,
        "init %s --hosts=%s,%s,%s/witness --set=cluster.id=1 --set=profile=small --set=feed.max.bytes=16MiB --set=election.timeout.ms=2s"
            .formatted(root, cluster.endpoint(1), cluster.endpoint(2), cluster.endpoint(3)));
    for (final String party : PARTIES) {
      deliver(party);
    }
    IDS.forEach(id -> launch(id, true));
    cluster.awaitLeader();
  }

  @AfterEach
  void close() {
    CloseHelper.quietCloseAll(resources);
  }

  @Test
  void shouldEndARevokedClientOnEveryNodeAndRememberIt() throws IOException {
    assertContains(
        "a client's certificate does not allow",
        synod(1, "members list --identity=" + host("client-app")));
    assertContains(
        "a member's certificate does not allow",
        synod(
            1,
            "cert revoke client-app --dir="
                + root
                + " --config="
                + host("node-1").resolve("node.properties")));
    assertContains("node 2 uses one of these", cert(1, "revoke node-2"));
    assertContains("this command uses one of these", cert(1, "revoke operator"));

    final TlsContext stolen = TlsContext.of(copy(host("client-app"), temp.resolve("thief")));
    final List<SocketStream> open = List.of(subscribe(1, stolen), subscribe(2, stolen));
    assertContains("revoked certificate " + idOf(stolen.own()), cert(0, "revoke client-app"));
    open.forEach(this::awaitEnd);
    assertTrue(cert(0, "list").lines().anyMatch(row -> row.matches(".* revoked +client-app .*")));
    assertRefusedEverywhere(stolen);
    final int leader = cluster.awaitLeader();
    assertContains(
        "from operator admin at",
        cluster.runner(leader).events(0) + "" + cluster.runner(3 - leader).events(0));

    cert(0, "renew client-app");
    deliver("client-app");
    subscribe(1, TlsContext.of(host("client-app")));
    cluster.awaitResult("a snapshot", cluster.runner(1).takeSnapshot());
    IDS.forEach(cluster::stop);
    // A node that is alone can know the revocation only from its own disk.
    for (final int id : IDS) {
      launch(id, false);
      assertRefused(id, stolen);
      cluster.stop(id);
    }
  }

  @Test
  void shouldCutOffARevokedMemberUntilItHasANewCertificate() throws IOException {
    cluster.stop(3);
    cert(0, "revoke node-3");
    launch(3, false);
    cluster.await("a refusal", () -> cluster.runner(3).warnings().toString().contains("revoked"));
    assertFalse(cluster.runner(3).notReadyReason().isEmpty());

    cert(0, "renew node-3");
    deliver("node-3");
    cluster.await("the witness", () -> cluster.runner(3).notReadyReason().isEmpty());
  }

  @Test
  void shouldRotateTheAuthorityWithoutARestart() throws IOException {
    final Path former = copy(host("operator"), temp.resolve("former"));
    final long ballot = cluster.metric(cluster.awaitLeader(), Metric.BALLOT);
    for (final String step : List.of("rotate --days=100", "rotate --finish")) {
      cert(0, step);
      for (final String party : PARTIES) {
        deliver(party);
        if (party.startsWith("node-")) {
          cluster
              .runner(Integer.parseInt(party.substring("node-".length())))
              .config()
              .tls()
              .reload();
        }
        subscribe(1, TlsContext.of(host("client-app"))).close();
        synod(0, "members list --identity=" + host("operator"));
      }
    }

    assertEquals(ballot, cluster.metric(cluster.awaitLeader(), Metric.BALLOT));
    assertEquals(
        TlsContext.of(root.resolve("node-1")).expiry().getEpochSecond(),
        cluster.metric(1, Metric.CERTIFICATE_EXPIRY_TIMESTAMP_SECONDS));
    assertContains(
        "not valid under the trusted authorities", synod(1, "members list --identity=" + former));
    cluster.stop(2);
    launch(2, false);
    cluster.await("node 2", () -> cluster.runner(2).notReadyReason().isEmpty());
  }

  private void launch(final int id, final boolean isFirst) {
    final NodeConfig config =
        NodeConfig.builder()
            .load(host("node-" + id).resolve("node.properties"))
            .set("bootstrap", Boolean.toString(isFirst))
            .build();
    cluster.launch(id, config, new SumMachine());
  }

  private SocketStream subscribe(final int id, final TlsContext party) {
    final SocketStream stream = connect(id, Service.FEED, party);
    cluster.await("a connection", () -> stream.advance() || stream.failure() != null);
    assertTrue(stream.isOpen(), stream.failure());
    return stream;
  }

  private SocketStream connect(final int id, final Service service, final TlsContext party) {
    final SocketStream stream =
        SocketStream.connect(Endpoint.parse(cluster.endpoint(id)), service, 0, 1, party);
    resources.add(stream::close);
    return stream;
  }

  private void awaitEnd(final SocketStream stream) {
    cluster.await("the end of a connection", () -> stream.read(ByteBuffer.allocate(1024)) < 0);
  }

  private void assertRefusedEverywhere(final TlsContext party) {
    for (final int id : IDS) {
      cluster.await("the change", () -> !cluster.runner(id).knownMembership().revoked().isEmpty());
      assertRefused(id, party);
    }
  }

  private void assertRefused(final int id, final TlsContext party) {
    final SocketStream stream = connect(id, Service.MEMBER, party);
    awaitEnd(stream);
    assertContains("certificate_revoked", stream.failure());
  }

  private Path host(final String party) {
    return temp.resolve("hosts").resolve(party);
  }

  private void deliver(final String party) throws IOException {
    copy(root.resolve(party), host(party));
  }

  private static Path copy(final Path source, final Path target) throws IOException {
    try (Stream<Path> files = Files.list(source)) {
      for (final Path file : files.toList()) {
        TestAuthority.write(target, file.getFileName().toString(), Files.readString(file));
      }
    }
    return target;
  }

  private static String idOf(final Identity party) {
    return HexFormat.of().toHexDigits(party.certificateId());
  }

  private String cert(final int exitCode, final String arguments) {
    final boolean isOnline = arguments.matches("(revoke|list).*");
    return synod(
        exitCode,
        "cert "
            + arguments
            + " --dir="
            + root
            + (isOnline ? " --identity=" + host("operator") : ""));
  }

  private static String synod(final int exitCode, final String arguments) {
    final CommandRun run = CommandRun.of(arguments.split(" "));
    assertEquals(exitCode, run.exitCode(), run.toString());
    return run.out() + run.err();
  }

  private static void assertContains(final String expected, final String text) {
    assertTrue(text.contains(expected), text);
  }
}
