package io.synod.acceptance.conformance;

import io.synod.net.tls.Identity.Role;
import io.synod.net.tls.Pem;
import io.synod.net.tls.TlsContext;
import io.synod.pki.CertificateAuthority;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The cases for finding a leader, for noticing its failure, and for TLS. */
final class ConnectionCases {
  private static final long ID = ScriptedCluster.ID;

  /** A client looks at its files again for a connection that comes this much later. */
  private static final long RELOAD_MS = 1_100;

  private ConnectionCases() {}

  static void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put("failover-to-a-standby", ConnectionCases::standby);
    cases.put("failover-from-a-silent-node", ConnectionCases::silent);
    cases.put("failover-to-a-new-member", ConnectionCases::newMember);
    cases.put("failover-behind-a-balancer", ConnectionCases::balancer);
    cases.put("forwarding-if-refused", trial -> forwarding(trial, false));
    cases.put("forwarding-if-hanging", trial -> forwarding(trial, true));
    cases.put("keep-alives", ConnectionCases::keepAlives);
    cases.put("tail-loss-probes", ConnectionCases::probes);
    cases.put("welcome-for-now", ConnectionCases::refusedForNow);
    cases.put("wrong-directory", ConnectionCases::wrongDirectory);
    cases.put("wrong-address", ConnectionCases::wrongAddress);
    cases.put("wrong-server", ConnectionCases::wrongServer);
    cases.put("wrong-cluster", trial -> refused(trial, "cluster", nodes -> nodes.refuse(1, 4, 9)));
    cases.put("wrong-version", trial -> refused(trial, "version", nodes -> nodes.refuse(9, 3, ID)));
    cases.put("wrong-status", trial -> refused(trial, "version", nodes -> nodes.refuse(1, 99, ID)));
    cases.put("tls-split", trial -> SessionCases.split(new ScriptedCluster(trial, 1).withTls()));
    cases.put("tls-resets", trial -> SessionCases.resets(new ScriptedCluster(trial, 3).withTls()));
    cases.put(
        "tls-longest", trial -> SessionCases.longest(new ScriptedCluster(trial, 1).withTls()));
    cases.put("tls-damaged-record", ConnectionCases::damaged);
    cases.put(
        "tls-no-downgrade",
        trial -> refused(trial, "tls", nodes -> nodes.withTls().certificate = null));
    cases.put(
        "tls-required", trial -> refused(trial, "tls", nodes -> nodes.withTls().authority = null));
    cases.put(
        "tls-node-is-a-client",
        trial ->
            impostor(
                trial, nodes -> nodes.certificate = nodes.authority.issue(Role.CLIENT, "eve")));
    cases.put(
        "tls-node-has-expired",
        trial ->
            impostor(
                trial,
                nodes ->
                    nodes.certificate =
                        nodes.authority.issue(Role.MEMBER, "old:1", Duration.ofDays(-1))));
    cases.put("tls-node-of-another-cluster", trial -> foreignNode(trial, ID + 1));
    cases.put("tls-node-of-another-authority", trial -> foreignNode(trial, ID));
    cases.put("tls-restored-cluster", ConnectionCases::restored);
    cases.put("tls-greeting-was-changed", trial -> unconfirmed(trial, name -> name + "0"));
    cases.put("tls-greeting-is-ignored", trial -> unconfirmed(trial, name -> ""));
    cases.put("tls-client-has-expired", ConnectionCases::expiredClient);
    cases.put("tls-client-is-refused", ConnectionCases::refusedClient);
    cases.put("tls-key-is-not-private", ConnectionCases::openKey);
    cases.put("tls-authority-is-not-a-root", trial -> subordinate(trial, "node.example"));
    cases.put("tls-authority-forbids-the-host", trial -> subordinate(trial, "other.example"));
    cases.put("tls-refusal-passes", ConnectionCases::passingRefusal);
    cases.put("tls-refusal-passes-on-the-feed", ConnectionCases::passingRefusalOfTheFeed);
    cases.put("other-history", trial -> otherHistory(trial, false));
    cases.put("other-history-on-the-feed", trial -> otherHistory(trial, true));
    cases.put("tls-renewal", ConnectionCases::renewal);
  }

  /** The old leader still answers keep-alives, so only a standby connection reveals the new one. */
  private static void standby(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 3);
    final TestedClient client = cluster.connect();
    final List<Integer> ids = client.commands(5);
    client.expectEchoes(ids);
    cluster.hold(true);
    ids.addAll(client.commands(5));
    cluster.awaitArrival(10);
    cluster.await(
        "A client must keep a connection to each node that can lead.",
        each -> each.node.id == 3 && each.isAuthenticated);
    cluster.elect(3, 1);
    ids.addAll(client.commands(5));
    trial.await(
        "A client must move to the leader with the higher ballot.",
        () -> cluster.appliedThrough == 15);
    cluster.hold(false);
    SessionCases.expectOnce(cluster, client, ids);
  }

  private static void silent(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final Consumer<ScriptedConnection> stall =
        connection -> {
          connection.write(Frame.replies(0, 1, "cut short").encode().substring(0, 42));
          connection.wire.mute();
        };
    SessionCases.replace(cluster, Frame.REPLIES, List.of(each -> each.wire.mute(), stall));
    final TestedClient client = cluster.connect();
    SessionCases.expectOnce(cluster, client, client.commands(3));
    trial.await(
        "A client must close a silent connection.",
        () ->
            cluster.connections.stream()
                .allMatch(each -> each.wire.isOpen() || each.wire.isClosed()));
  }

  private static void newMember(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect();
    client.roundTrip();
    cluster.add();
    cluster.configuration++;
    cluster.open(ScriptedConnection::isMember).forEach(ScriptedConnection::sendCluster);
    cluster.elect(2);
    client.roundTrip();
    cluster.crash(cluster.node(1));
    cluster.open(each -> true).forEach(each -> each.wire.reset());
    client.roundTrip();
  }

  /** The directory names only a follower, by a host name, and the leader's address is useless. */
  private static void forwarding(final CaseRun trial, final boolean hangs) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2).withTls();
    cluster.node(1).hangs = hangs;
    cluster.node(1).address = hangs ? cluster.node(1).address : cluster.closedAddress();
    final String follower = cluster.node(2).address.replace("127.0.0.1", "localhost");
    final TestedClient client = trial.start("connect " + cluster.directory(follower));
    SessionCases.expectOnce(cluster, client, client.commands(3));
  }

  /** The client reaches only a load balancer, which leads to node 1 until that has no leader. */
  private static void balancer(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    for (final ScriptedCluster.Node node : cluster.nodes) {
      node.address = cluster.closedAddress();
    }
    final AtomicReference<ScriptedCluster.Node> ready = new AtomicReference<>(cluster.node(1));
    final String balancer =
        Wire.listen(trial, wire -> new ScriptedConnection(cluster, ready.get(), wire).run());
    final TestedClient client = trial.start("connect " + cluster.directory(balancer));
    client.roundTrip();
    cluster.elect(0);
    cluster.elect(2, 1);
    ready.set(cluster.node(2));
    final List<Integer> commands = client.commands(3);
    trial.await(
        "After UNAVAILABLE, a client must connect to the load balancer again.",
        () -> {
          cluster
              .open(each -> each.isMember() && each.node.leaderId == 0)
              .forEach(each -> each.sendLast(Frame.rejected(1, 0, "it knows no leader")));
          return cluster.appliedThrough > 1;
        });
    client.expectEchoes(commands);
  }

  private static void keepAlives(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    cluster.sessionTimeoutMs = 600;
    cluster.connect().await("connected");
    for (final ScriptedCluster.Node node : cluster.nodes) {
      cluster.await(
          "An idle client must send keep-alives on every connection.",
          each -> each.node == node && each.keepAlives >= 4);
    }
  }

  private static void probes(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    final TestedClient client = cluster.connect();
    for (int round = 1;
        client.last("probes") == null || client.last("probes").equals("0");
        round++) {
      trial.require(round < 20, "An overdue reply must cause a tail-loss probe.");
      for (int i = 0; i < 10; i++) {
        client.roundTrip();
      }
      cluster.hold(true);
      final List<Integer> ids = client.commands(1);
      trial.pause(100L * round);
      cluster.hold(false);
      client.expectEchoes(ids);
      client.send("probes");
      client.await("probes");
    }
  }

  private static void refusedForNow(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 2);
    final Queue<String> welcomes =
        new ArrayDeque<>(
            List.of(
                "",
                "SYND\1",
                Frame.welcome(1, 5, 1, ID),
                Frame.welcome(1, 6, 0, -1),
                Frame.welcome(1, 7, 1, ID)));
    cluster.welcome = each -> each.node.id == 1 ? welcomes.poll() : Frame.welcome(1, 8, 2, ID);
    cluster.connect().roundTrip();
  }

  private static void wrongDirectory(final CaseRun trial) {
    final TestedClient client = trial.start("connect " + trial.directory.resolve("missing"));
    trial.require(client.await("error").contains("missing"), "The error must name the directory.");
    client.expectFailure(client.command(0, "a"), "not-sent");
  }

  private static void wrongAddress(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.node(1).address = cluster.closedAddress();
    cluster.connect().expectCause(cluster.node(1).address);
  }

  private static void wrongServer(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.welcome = each -> "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n";
    cluster.connect().expectCause(cluster.node(1).address);
  }

  private static void damaged(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final Consumer<ScriptedConnection> damage =
        connection -> {
          connection.wire.damage();
          connection.write(Frame.replies(0, 1, "damaged").encode());
          connection.wire.mute();
        };
    SessionCases.replace(cluster, Frame.REPLIES, List.of(damage, damage));
    final TestedClient client = cluster.connect();
    SessionCases.expectOnce(cluster, client, client.commands(3));
  }

  private static void refused(
      final CaseRun trial, final String cause, final Consumer<ScriptedCluster> fault)
      throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    fault.accept(cluster);
    expectRefusal(cluster, cause);
  }

  private static void expectRefusal(final ScriptedCluster cluster, final String cause) {
    cluster.output =
        (connection, frame) ->
            cluster.trial.require(false, "The client must not send a frame to this node.");
    cluster.connect().expectCause(cause);
  }

  private static void impostor(final CaseRun trial, final Consumer<ScriptedCluster> fault)
      throws IOException {
    refused(trial, "certificate", cluster -> fault.accept(cluster.withTls()));
  }

  /**
   * The node trusts the client. The client trusts the node's authority if it names another cluster.
   */
  private static void foreignNode(final CaseRun trial, final long clusterId) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final TemporaryAuthority other = new TemporaryAuthority(trial.newDirectory(), clusterId);
    cluster.certificate = other.issue(Role.MEMBER, "other:1");
    trust(cluster.certificate, cluster.authority.certificate());
    if (clusterId != ID) {
      trust(cluster.directory(""), cluster.authority.certificate() + other.certificate());
    }
    expectRefusal(cluster, "certificate");
  }

  /** A restored cluster has a new id, but its certificates name the former one. */
  private static void restored(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    cluster.authority = new TemporaryAuthority(trial.newDirectory(), ID + 1);
    cluster.certificate = cluster.authority.issue(Role.MEMBER, "node.example:7000");
    SessionCases.longest(cluster);
  }

  /** A proxy has given a restored cluster the former id, or leads to another kind of server. */
  private static void unconfirmed(final CaseRun trial, final UnaryOperator<String> protocol)
      throws IOException {
    refused(trial, "greeting", cluster -> cluster.withTls().protocol = protocol);
  }

  private static void expiredClient(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    cluster.directory("");
    cluster.authority.issue(Role.CLIENT, "ann", Duration.ofDays(-1));
    expectRefusal(cluster, "certificate");
  }

  private static void refusedClient(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    trust(cluster.certificate, new TemporaryAuthority(trial.newDirectory(), ID).certificate());
    expectRefusal(cluster, "certificate");
  }

  private static void openKey(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    Files.setPosixFilePermissions(
        cluster.directory("").resolve(TlsContext.KEY_FILE),
        PosixFilePermissions.fromString("rw-r--r--"));
    trial.require(cluster.connect().await("error").contains("chmod"), "The key must be refused.");
  }

  /**
   * The client's ca.crt has the node's authority in another form: as an intermediate one whose root
   * is missing, or with name constraints.
   */
  private static void subordinate(final CaseRun trial, final String host) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final TemporaryAuthority nodes = new TemporaryAuthority(trial.newDirectory(), ID);
    cluster.certificate = nodes.issue(Role.MEMBER, "node.example:7000");
    trust(cluster.certificate, cluster.authority.certificate());
    final boolean isPermitted = host.equals("node.example");
    final X509Certificate issuer =
        isPermitted
            ? CertificateAuthority.create(ID).endorse(nodes.issuer())
            : nodes.issuer().restrictedTo(List.of(host));
    trust(cluster.directory(""), cluster.authority.certificate() + Pem.text(issuer));
    if (isPermitted) {
      cluster.connect().roundTrip();
    } else {
      expectRefusal(cluster, "certificate");
    }
  }

  private static void passingRefusal(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final TestedClient client = cluster.connect();
    client.roundTrip();
    refuseForAWhile(cluster);
    client.roundTrip();
  }

  private static void passingRefusalOfTheFeed(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final TestedClient client = cluster.subscribe("1");
    cluster.await("A subscriber must follow a node.", each -> each.isFollowing);
    cluster.publish(1);
    client.awaitStream(1);
    refuseForAWhile(cluster);
    cluster.publish(1);
    client.awaitStream(2);
  }

  /** The cluster is restored under its own id, and a proxy hides the hello's history from it. */
  private static void otherHistory(final CaseRun trial, final boolean isFeed) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1);
    if (isFeed) {
      final TestedClient client = cluster.subscribe("1");
      cluster.await("A subscriber must follow a node.", each -> each.isFollowing);
      cluster.publish(1);
      client.awaitStream(1);
    } else {
      cluster.connect().roundTrip();
    }
    cluster.history++;
    final int before = cluster.connections.size();
    cluster.open(each -> true).forEach(each -> each.wire.reset());
    trial.await("A client must try again.", () -> cluster.connections.size() > before + 2);
  }

  /** First the client refuses the node's certificate, and then the node refuses the client's. */
  private static void refuseForAWhile(final ScriptedCluster cluster) {
    final Path good = cluster.certificate;
    final Path suspicious = cluster.authority.issue(Role.MEMBER, "suspicious:1");
    trust(suspicious, new TemporaryAuthority(cluster.trial.newDirectory(), ID).certificate());
    for (final Path faulty :
        List.of(cluster.authority.issue(Role.MEMBER, "old:1", Duration.ofDays(-1)), suspicious)) {
      cluster.certificate = faulty;
      final int before = cluster.connections.size();
      cluster.open(each -> true).forEach(each -> each.wire.reset());
      cluster.trial.await(
          "A client that was admitted must keep trying after a refusal.",
          () -> cluster.connections.size() > before + 2);
    }
    cluster.certificate = good;
  }

  private static void renewal(final CaseRun trial) throws IOException {
    final ScriptedCluster cluster = new ScriptedCluster(trial, 1).withTls();
    final TestedClient client = cluster.connect();
    client.roundTrip();

    // The client must keep its good files.
    cluster.authority.issue(Role.CLIENT, "ann", Duration.ofDays(-1));
    trial.pause(RELOAD_MS);
    cluster.open(each -> true).forEach(each -> each.wire.reset());
    client.roundTrip();

    // Only the new files work now.
    final TemporaryAuthority next = new TemporaryAuthority(cluster.directory("").getParent(), ID);
    next.issue(Role.CLIENT, "ann");
    cluster.certificate = next.issue(Role.MEMBER, "next:1");
    cluster.open(each -> true).forEach(each -> each.wire.reset());
    client.roundTrip();
  }

  private static void trust(final Path directory, final String authorities) {
    TemporaryAuthority.write(directory, TlsContext.AUTHORITIES_FILE, authorities);
  }
}
