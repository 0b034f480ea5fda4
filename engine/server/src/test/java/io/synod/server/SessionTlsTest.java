package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.codec.client.MessageHeaderDecoder;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.RejectedDecoder;
import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.TlsContext;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.internal.clients.frontend.ConnectionLimits;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what certificates allow in the sessions of a real node, and that others are not harmed. */
@Timeout(120)
@Tag("slow")
@Tag("essential")
class SessionTlsTest {
  private static final int BASE_PORT = TestPorts.reserve();
  private static final int SESSION_LIMIT = 4;
  private static final int REPLY_LENGTH = 64 << 10;

  /** The replies to this many commands do not fit the buffers of the sockets and of the node. */
  private static final int UNREAD = 160;

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[8]);

  @TempDir private Path directory;
  private TestCluster cluster;

  /** A client that must not be disturbed, whatever the others do. */
  private SynodClient ann;

  private long admissions = 1;

  @BeforeEach
  void start() {
    cluster =
        new TestCluster(
            directory,
            BASE_PORT,
            node -> node.sessionTimeoutMs(12_000).set("session.limit", SESSION_LIMIT),
            "server");
    cluster.useTls();
    cluster.start(1, true, new EchoMachine().replyLength(REPLY_LENGTH));
    ann = cluster.connect(context("ann").leaderTimeoutMs(60_000));
    call(ann);
  }

  @AfterEach
  void stop() {
    try {
      call(ann);
      assertEquals(admissions, ann.connectionCount());
    } finally {
      cluster.close();
    }
  }

  @Test
  void shouldOpenNoSessionForAnOperatorAStrangerOrAnotherCluster() throws IOException {
    // Synod's own client does not even try this certificate.
    for (final Role role : List.of(Role.OPERATOR, Role.ARCHIVER)) {
      try (RawClient operator =
          new RawClient(cluster, 1, TlsContext.of(cluster.certificate(role, "ann")))) {
        final RejectedDecoder rejected =
            new RejectedDecoder()
                .wrapAndApplyHeader(
                    operator.take(RejectedDecoder.TEMPLATE_ID), 0, new MessageHeaderDecoder());
        assertEquals(RejectCode.NOT_AUTHENTICATED, rejected.reason());
        assertTrue(rejected.text().contains("opens no session"));
      }
    }
    assertRefused(
        new ClientContext().clusterId(cluster.clusterId()).ingressEndpoints(cluster.endpoint(1)),
        "TLS");

    final Path foreign =
        new TemporaryAuthority(directory.resolve("foreign"), 1).issue(Role.CLIENT, "ann");
    assertRefused(cluster.clientContext(1).clusterId(1).tls(foreign), "cluster");

    // This client trusts the node, and its own authority has copied the cluster's id.
    final TemporaryAuthority forger =
        new TemporaryAuthority(directory.resolve("forged"), cluster.clusterId());
    final Path forged = forger.issue(Role.CLIENT, "ann");
    final Path trusted =
        cluster.certificate(Role.CLIENT, "ann").resolve(TlsContext.AUTHORITIES_FILE);
    TemporaryAuthority.write(
        forged, TlsContext.AUTHORITIES_FILE, forger.certificate() + Files.readString(trusted));
    assertRefused(cluster.clientContext(1).tls(forged), "certificate");

    assertEquals(1, cluster.metric(1, Metric.CLIENT_CONNECT_REQUESTS));
  }

  @Test
  void shouldEndTheOpenConnectionOfARevokedCertificateAndRefuseItsNext() {
    final SynodClient bob = cluster.connect(context("bob"));
    call(bob);
    final long id = TlsContext.of(cluster.certificate(Role.CLIENT, "bob")).own().certificateId();

    cluster.change(new MembershipChange().revoke(HexFormat.of().toHexDigits(id)));
    // Every change of the configuration ends a leadership.
    admissions++;

    cluster.await("a refusal", () -> bob.connectionProblem().contains("revoked"));
    assertRefused(context("bob"), "certificate");
    assertFalse(bob.isConnected() || bob.isPermanentlyRejected());
  }

  @Test
  void shouldAdmitAClientWhileAnotherHoldsAllConnectionsThatItCan() {
    final TlsContext eve = TlsContext.of(cluster.certificate(Role.CLIENT, "eve"));
    final List<RawClient> flood = new ArrayList<>();
    try {
      for (int i = 0; i <= ConnectionLimits.maxConnections(SESSION_LIMIT); i++) {
        flood.add(RawClient.authenticated(cluster, 1, eve));
        ann.poll();
      }
      call(cluster.connect(context("bob")));
    } finally {
      flood.forEach(RawClient::close);
    }
  }

  @Test
  void shouldNotLetAnotherPrincipalUseAStolenToken() {
    assertRefused(context("bob").resume(ann.sessionToken()), "another principal");
  }

  @Test
  void shouldEvictAClientThatNeverReadsAndGiveItEveryReplyLater() {
    final List<Long> replies = new ArrayList<>();
    final ClientContext context =
        context("bob")
            .replyListener((sequence, instance, buffer, offset, length) -> replies.add(sequence));
    try (SynodClient deaf = SynodClient.connect(context)) {
      cluster.await("a connection", () -> deaf.poll() >= 0 && deaf.isConnected());
      for (int i = 0; i < UNREAD; i++) {
        assertTrue(deaf.offer(command, 0, 8) > 0);
      }
      deaf.poll();

      cluster.awaitUnderLoad(
          "an eviction",
          () -> call(ann),
          () -> cluster.metric(1, Metric.SLOW_CLIENTS_EVICTED) == 1);

      cluster.await("the replies", () -> deaf.poll() >= 0 && !deaf.hasInFlightCommands());
      assertEquals(LongStream.rangeClosed(1, UNREAD).boxed().toList(), replies);
      assertEquals(UNREAD + ann.nextSequence() - 1, cluster.machine(1).commands());
    }
  }

  private void assertRefused(final ClientContext context, final String reason) {
    final SynodClient client = cluster.connect(context);
    cluster.await("a refusal", client::isPermanentlyRejected);
    assertTrue(client.connectionProblem().contains(reason), client::connectionProblem);
    assertEquals(0, client.connectionCount());
  }

  private ClientContext context(final String name) {
    return cluster.clientContext(1).tls(cluster.certificate(Role.CLIENT, name));
  }

  private void call(final SynodClient client) {
    cluster.await("an accepted offer", () -> client.offer(command, 0, 8) > 0);
    cluster.await("the reply", () -> !client.hasInFlightCommands());
  }
}
