package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.SynodClient;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.Configuration;
import io.synod.paxos.Introduction;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.node.host.InProcessCluster;
import io.synod.server.internal.node.host.InProcessCluster.Mode;
import io.synod.server.internal.node.host.NodeInternals;
import io.synod.server.internal.node.host.NodeRunner;
import io.synod.server.internal.node.startup.CertificateSigner;
import io.synod.server.internal.node.startup.Founding;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Link;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.peers.control.TestService;
import io.synod.server.internal.replica.membership.Introductions;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.storage.datadir.StoredMembership;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes with TLS and without an HTTP server find their way into and out of a cluster. */
@Tag("slow")
@Timeout(180)
class MemberTlsTest {
  private static final long CLUSTER_ID = 46;

  private final Map<Integer, Path> certificates = new HashMap<>();
  private TemporaryAuthority authority;
  private InProcessCluster cluster;

  @BeforeEach
  void start(@TempDir final Path directory) {
    authority = new TemporaryAuthority(directory.resolve("tls"), CLUSTER_ID);
    cluster =
        new InProcessCluster(
            Mode.OWN_THREADS,
            CLUSTER_ID,
            directory,
            TestPorts.reserve(8),
            2,
            Collections.nCopies(3, "server"));
    for (int id = 1; id <= 3; id++) {
      cluster.launch(
          id,
          settings(id, cluster.settings(id)).set("bootstrap", "true").build(),
          new EchoMachine());
    }
    cluster.awaitLeader();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void shouldAdmitANodeOnlyAfterItIsListed() throws IOException {
    final NodeConfig joiner = settings(4, cluster.joinSettings(4, 4, 1, 2)).build();
    assertEquals(
        new Unlisted(cluster.runner(1).config().fingerprint(), false), ask(4, Describe.ANONYMOUS));
    cluster.stop(3);

    change(new MembershipChange().addObserver(cluster.endpoint(4)));
    cluster.launch(4, joiner, new EchoMachine());
    cluster.await("node 4 is ready", () -> cluster.runner(4).notReadyReason().isEmpty());

    // Node 3 has missed the change, and gives node 4 its keys after it has caught up.
    cluster.launch(3, settings(3, cluster.settings(3)).build(), new EchoMachine());
    cluster.await("all are linked", () -> cluster.metric(3, Metric.CRASH_HINT_CONNECTIONS) == 3);
    assertInstanceOf(Description.class, ask(4, Describe.ANONYMOUS));
  }

  @Test
  void shouldTellARemovedNodeNothingButThat() throws IOException {
    cluster.stop(3);
    change(new MembershipChange().remove(3));
    // A further change drops the node from the peers at once.
    change(new MembershipChange().quorums(1, 2));
    cluster.await("node 1 has followed", () -> cluster.metric(1, Metric.CONFIGURATION) == 3);

    assertTrue(((Unlisted) ask(3, new Describe(3, cluster.endpoint(3), 1))).isRemoved());
    final KeyOffer offer = new KeyOffer(1, new byte[KeyOffer.KEY_LENGTH]);
    assertThrows(ProtocolException.class, () -> ask(3, new Link(3, 1, offer)));
    assertThrows(ProtocolException.class, () -> ask(3, new Link(2, 1, offer)));

    final NodeRunner removed =
        cluster.launch(3, settings(3, cluster.settings(3)).build(), new EchoMachine());
    cluster.awaitResult("the node ends", removed.terminationFuture());
    assertTrue(removed.removal().startsWith("was removed"));
  }

  @Test
  void shouldOpenSessionsOnlyForTheCertificatesOfCurrentMembers() {
    final SynodClient removed = connectAs(3);
    cluster.await("a session", removed::isConnected);
    cluster.stop(3);

    change(new MembershipChange().remove(3));
    cluster.await("a refusal", connectAs(3)::isPermanentlyRejected);
    cluster.await("the end of the open connection", () -> !removed.isConnected());

    change(new MembershipChange().addObserver(cluster.endpoint(4)));
    cluster.await("a session", connectAs(4)::isConnected);
  }

  @Test
  void shouldNotEndBecauseARemovedNodeSaysSo() {
    final int fingerprint = cluster.runner(1).config().fingerprint();
    removeNode3();
    cluster.stop(2);
    final AtomicInteger lies = new AtomicInteger();
    final ControlServer.Handler liar =
        (request, caller) -> {
          lies.addAndGet(request instanceof Describe ? 1 : 0);
          return new Unlisted(fingerprint, true);
        };

    try (TestService removed =
        new TestService(
            Endpoint.parse(cluster.endpoint(3)), CLUSTER_ID, TlsContext.of(certificate(3)), liar)) {
      final CompletableFuture<?> end = cluster.runner(1).terminationFuture();
      cluster.await("questions to " + removed.endpoint(), () -> lies.get() > 5 || end.isDone());
      assertFalse(end.isDone());
    }
  }

  /** Place 3 is a removed member's, and no member has ever had place 4. */
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void shouldNotBelieveTheConfigurationOfAStranger(final int place) throws IOException {
    final NodeConfig config = cluster.runner(1).config();
    removeNode3();
    cluster.stop(2);
    final Configuration first = config.configuration();
    final String address = cluster.endpoint(place);
    final TlsContext tls = TlsContext.of(certificate(place));
    final String signature =
        new CertificateSigner(
                tls,
                () -> Founding.historyId(StoredMembership.read(config.dataDirectory()).origin()))
            .sign(Introductions.statement(3, address));
    final Configuration claimed =
        first
            .next(1_000, first.members(), first.quorums(), first.agreed(), 0)
            .next(2_000, first.members(), first.quorums(), first.agreed(), 0)
            .withIntroductions(List.of(new Introduction(3, address, signature)));
    final AtomicInteger lies = new AtomicInteger();
    final ControlServer.Handler liar =
        (request, caller) -> {
          lies.addAndGet(request instanceof Describe ? 1 : 0);
          return new Description(
              CLUSTER_ID, config.applicationName(), config.configuration(), claimed, true, true);
        };

    try (TestService stranger = new TestService(Endpoint.parse(address), CLUSTER_ID, tls, liar)) {
      while (lies.get() <= 3) {
        ask(place, new Describe(place, stranger.endpoint().toString(), claimed.number()));
        assertEquals(2, cluster.runner(1).knownMembership().number());
      }
    }
    assertTrue(cluster.runner(1).isUnlisted(tls.own()));
    assertFalse(cluster.runner(1).isUnlisted(TlsContext.of(certificate(2)).own()));
  }

  @Test
  void shouldElectWithAVoterAtAnAddressThatWasRemovedAndAddedAgain() {
    replace(3, 4, 4);
    cluster.await("node 2 has followed", () -> cluster.metric(2, Metric.CONFIGURATION) == 3);
    cluster.stop(2);
    replace(1, 5, 3);
    cluster.stop(4);

    cluster.launch(2, settings(2, cluster.settings(2)).build(), new EchoMachine());

    cluster.await("node 2 has caught up", () -> cluster.metric(2, Metric.CONFIGURATION) == 5);
    cluster.awaitLeader();
  }

  @Test
  void shouldGiveARemovedNodeNoKeysAfterARestart() {
    removeNode3();
    cluster.stop(1);
    cluster.stop(2);
    cluster.launch(1, settings(1, cluster.settings(1)).build(), new EchoMachine());

    final KeyOffer offer = new KeyOffer(1, new byte[KeyOffer.KEY_LENGTH]);
    assertThrows(ProtocolException.class, () -> ask(3, new Link(3, 1, offer)));
  }

  @Test
  void shouldCutOffAMemberWhoseCertificateIsRevoked() {
    final int victim = cluster.awaitLeader() % 3 + 1;
    final String id =
        HexFormat.of().toHexDigits(TlsContext.of(certificates.get(victim)).own().certificateId());

    change(new MembershipChange().revoke(id));

    cluster.await("it hears no leader", () -> cluster.metric(victim, Metric.LEADER_ID) < 0);
    cluster.await(
        "a warning says why",
        () -> cluster.runner(victim % 3 + 1).warnings().toString().contains("revoked"));
  }

  @Test
  void shouldRefuseAnExternalDriverUnlessTheNetworkIsEncrypted() {
    final NodeConfig.Builder external =
        settings(1, cluster.settings(1)).set("driver.mode", "external").set("aeron.dir", "driver");

    assertTrue(
        assertThrows(IllegalArgumentException.class, external::build)
            .getMessage()
            .contains("network.encrypted=true"));
    assertFalse(external.set("network.encrypted", "true").build().encryptsDatagrams());
  }

  /** The lengths of the sparse files are the most that they can ever take. */
  @Test
  void shouldFitTheDefaultSharedMemoryOfAContainer() throws IOException {
    final Path driver = cluster.directory().resolve("aeron-1");
    cluster.await(
        "all streams are open", () -> driver.resolve("images").toFile().list().length == 6);

    try (Stream<Path> files = Files.walk(driver)) {
      final long bytes = files.mapToLong(file -> file.toFile().length()).sum();
      assertTrue(bytes < 48 << 20, "bytes=" + bytes);
    }
  }

  private void replace(final int old, final int id, final int place) {
    change(new MembershipChange().addObserver(cluster.endpoint(place)));
    cluster.launch(
        id, settings(place, cluster.joinSettings(id, place, 1)).build(), new EchoMachine());
    change(new MembershipChange().promote(id).remove(old));
    cluster.awaitResult("the old node ends", cluster.runner(old).terminationFuture());
    cluster.stop(old);
  }

  private void removeNode3() {
    cluster.stop(3);
    change(new MembershipChange().remove(3));
    cluster.await(
        "node 1 has released it",
        () -> cluster.runner(1).isUnlisted(TlsContext.of(certificate(3)).own()));
  }

  private void change(final MembershipChange change) {
    cluster.change(NodeInternals.request(change));
  }

  private SynodClient connectAs(final int id) {
    return cluster.connect(cluster.clientContext(1, 2).tls(certificate(id)));
  }

  private Path certificate(final int id) {
    return certificates.computeIfAbsent(
        id, place -> authority.issue(Role.MEMBER, cluster.endpoint(place)));
  }

  private ControlMessage ask(final int caller, final ControlMessage request) throws IOException {
    return TestService.ask(
        Endpoint.parse(cluster.endpoint(1)), TlsContext.of(certificates.get(caller)), request);
  }

  private NodeConfig.Builder settings(final int id, final Map<String, String> required) {
    final NodeConfig.Builder builder =
        NodeConfig.builder().set("profile", "small").set("http.port", "off");
    required.forEach(builder::set);
    builder.set("aeron.dir", cluster.directory().resolve("aeron-" + id).toString());
    TemporaryAuthority.settingsOf(certificate(id)).forEach(builder::set);
    return builder;
  }
}
