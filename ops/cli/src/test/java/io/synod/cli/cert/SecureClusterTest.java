package io.synod.cli.cert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.CommandRun;
import io.synod.cli.SumCluster;
import io.synod.cli.SumMachine;
import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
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
    cluster = new SumCluster(1, temp, TestPorts.cluster(), 3);
    resources.add(cluster);
    root = temp.resolve("cluster");
    synod(
        0,
        "init %s --hosts=%s,%s,%s/witness --set=cluster.id=1 --set=profile=small --set=feed.readers=app --set=election.timeout.ms=2s"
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
    final String refusal = synod(1, "members list --nodes=" + cluster.endpoint(1));
    assertContains("only with TLS", refusal);
    assertFalse(refusal.contains("no node answers") || refusal.contains("--nodes"), refusal);
    assertContains("node 2 uses one of these", cert(1, "revoke node-2"));
    assertContains("this command uses one of these", cert(1, "revoke operator"));

    final TlsContext stolen = TlsContext.of(copy(host("client-app"), temp.resolve("thief")));
    final List<FeedSubscriber> feeds =
        List.of(subscribe(1, temp.resolve("thief")), subscribe(2, temp.resolve("thief")));
    final SynodClient session = connect(temp.resolve("thief"));
    assertEquals(1, add(session));
    assertContains("revoked certificate " + idOf(stolen.own()), cert(0, "revoke client-app"));
    for (final FeedSubscriber feed : feeds) {
      cluster.await("the feed's end", () -> hasEnded(feed));
    }
    cluster.await("a refusal", () -> session.connectionProblem().contains("revoked"));
    assertTrue(cert(0, "list").lines().anyMatch(row -> row.matches(".* revoked +client-app .*")));
    assertRefusedEverywhere(stolen);

    cert(0, "renew client-app");
    deliver("client-app");
    assertEquals(2, add(connect(host("client-app"))));
    cluster.awaitResult("a snapshot", cluster.runner(3 - cluster.awaitLeader()).takeSnapshot());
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
  void shouldRestartWithAnExpiredCertificateAndTakePartAfterItsRenewal() throws IOException {
    cluster.stop(2);
    new ClusterDirectory(root).renew("node-2", -1);
    deliver("node-2");
    launch(2, false);
    cluster.await(
        "a warning", () -> cluster.runner(2).warnings().toString().contains("expired at"));
    assertEquals(1, add(connect(host("client-app"))));
    assertFalse(cluster.runner(2).notReadyReason().isEmpty());

    cert(0, "renew node-2");
    deliver("node-2");
    cluster.await("node 2", () -> cluster.runner(2).notReadyReason().isEmpty());
  }

  @Test
  void shouldRotateTheAuthorityUnderLoadWithoutARestart() throws Exception {
    final Path former = copy(host("operator"), temp.resolve("former"));
    final long ballot = cluster.metric(cluster.awaitLeader(), Metric.BALLOT);
    final AtomicBoolean isRotating = new AtomicBoolean(true);
    final FutureTask<Long> load = new FutureTask<>(() -> addWhile(isRotating));
    new Thread(load).start();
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
        subscribe(1, host("client-app")).close();
        synod(0, "members list --identity=" + host("operator"));
      }
    }

    isRotating.set(false);
    assertEquals(load.get() + 1, add(connect(host("client-app"))));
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

  private ClientContext client(final Path identity) {
    return cluster.clientContext(1, 2).tls(identity);
  }

  private SynodClient connect(final Path identity) {
    return cluster.connect(client(identity));
  }

  private static long add(final SynodClient client) {
    return client.call(SumMachine.command(1), 0, Long.BYTES, Duration.ofMinutes(1)).getLong(0);
  }

  /** Sends commands in one session, and returns their number. */
  private long addWhile(final AtomicBoolean isRunning) throws InterruptedException {
    long count = 0;
    try (SynodClient client = SynodClient.connect(client(host("client-app")))) {
      while (isRunning.get()) {
        assertEquals(++count, add(client));
        Thread.sleep(1);
      }
    }
    return count;
  }

  private FeedSubscriber subscribe(final int id, final Path identity) {
    final FeedSubscriber feed =
        FeedSubscriber.connect(
            cluster.clientContext(id).tls(identity),
            FeedSubscriber.NOW,
            (number, timeNs, buffer, offset, length) -> {});
    resources.add(feed);
    cluster.await("a subscription", () -> feed.poll() >= 0 && feed.nextEventNumber() > 0);
    return feed;
  }

  private static boolean hasEnded(final FeedSubscriber feed) {
    feed.poll();
    return feed.connectionProblem().contains("revoked");
  }

  private void assertRefusedEverywhere(final TlsContext party) {
    for (final int id : IDS) {
      cluster.await("the change", () -> !cluster.runner(id).knownMembership().revoked().isEmpty());
      assertRefused(id, party);
    }
  }

  private void assertRefused(final int id, final TlsContext party) {
    final SocketStream stream =
        SocketStream.connect(
            Endpoint.parse(cluster.endpoint(id)),
            Greeting.hello(Service.MEMBER, 0, 1),
            party,
            SocketStream.Owner.NONE);
    resources.add(stream);
    cluster.await("a refusal", () -> stream.read(ByteBuffer.allocate(1024)) < 0);
    assertContains("rejects this side's certificate", stream.failure());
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
        TemporaryAuthority.write(target, file.getFileName().toString(), Files.readString(file));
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
