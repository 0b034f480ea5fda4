package io.synod.server.internal.peers.transport;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Service;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Ballot;
import io.synod.paxos.ClockHandler;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.PeerHandler;
import io.synod.paxos.PeerSender;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlServer;
import io.synod.server.internal.peers.control.TestService;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.test.TestPorts;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * The transports of several nodes on loopback, all driven by the test's thread. Node ids start at
 * 1.
 */
final class TestCluster implements AutoCloseable {
  static final long CLUSTER_ID = 77;
  static final long BALLOT = Ballot.of(1, 1);

  private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);

  private final Configuration configuration;
  private final int basePort;
  private final Consumer<TestSettings> tuning;
  private final List<Node> nodes = new ArrayList<>();

  TestCluster(final int size, final Consumer<TestSettings> tuning) {
    final int[] ids = new int[size];
    for (int i = 0; i < size; i++) {
      ids[i] = i + 1;
    }
    this.configuration = Configuration.servers(ids);
    this.basePort = TestPorts.reserve(size);
    this.tuning = tuning;
    for (int i = 0; i < size; i++) {
      nodes.add(null);
    }
  }

  static TestCluster started(final int size) {
    return new TestCluster(size, settings -> {}).startAll();
  }

  /** Returns settings with small buffers. A test that needs long values overrides them. */
  TransportSettings settings(final int id) {
    return tuned(id).build();
  }

  private TestSettings tuned(final int id) {
    final TestSettings settings = new TestSettings(id, configuration);
    for (final Member member : configuration.members()) {
      final int port = basePort + member.id() - 1;
      settings.address(member.id(), new Endpoint("127.0.0.1", port));
    }
    tuning.accept(settings);
    return settings;
  }

  TestCluster startAll() {
    for (int id = 1; id <= nodes.size(); id++) {
      start(id, 1, new RecordingHandler());
    }
    await("all are connected", () -> nodes.stream().allMatch(Node::isConnected));
    nodes.forEach(node -> awaitBroadcast(node));
    nodes.forEach(node -> node.events().clear());
    return this;
  }

  /**
   * Waits until every receiver has joined the sender's broadcast, because it misses earlier
   * messages.
   */
  private void awaitBroadcast(final Node sender) {
    final int id = sender.settings.nodeId();
    final long ballot = Ballot.of(1, id);
    await("all hear node " + id, () -> hears(sender, ballot, 0));
    send(() -> sender.peers().heartbeat(ballot, 1, 0, 0, 1, PeerSender.NO_INCARNATIONS));
    nodes.stream()
        .filter(node -> node != sender)
        .forEach(node -> awaitEvent(node.settings.nodeId(), heartbeat(ballot, 1)));
  }

  private boolean hears(final Node sender, final long ballot, final int sequence) {
    sender.peers().heartbeat(ballot, 1, 0, 0, sequence, PeerSender.NO_INCARNATIONS);
    work();
    return nodes.stream()
        .allMatch(node -> node == sender || node.events().contains(heartbeat(ballot, sequence)));
  }

  static String heartbeat(final long ballot, final int sequence) {
    return "heartbeat " + Ballot.nodeId(ballot) + " " + ballot + " 1 0 0 " + sequence;
  }

  Node start(final int id, final long incarnation, final PeerHandler handler) {
    final Node node = new Node(tuned(id), incarnation, handler);
    nodes.set(id - 1, node);
    return node;
  }

  /** Starts a node with the slot and the address that a later configuration gives it. */
  Node join(final int id, final long incarnation, final Configuration latest) {
    final TestSettings settings = new TestSettings(id, latest);
    latest
        .members()
        .forEach(member -> settings.address(member.id(), Endpoint.parse(member.address())));
    tuning.accept(settings);
    while (nodes.size() < id) {
      nodes.add(null);
    }
    nodes.set(id - 1, new Node(settings, incarnation, new RecordingHandler()));
    return node(id);
  }

  /** Stops a node without notifying its peers, as if its process were killed. */
  void stop(final int id) {
    nodes.get(id - 1).close();
    nodes.set(id - 1, null);
  }

  Node node(final int id) {
    return nodes.get(id - 1);
  }

  int work() {
    int workCount = 0;
    for (final Node node : nodes) {
      if (node != null) {
        workCount += node.work();
      }
    }
    return workCount;
  }

  void await(final String what, final BooleanSupplier condition) {
    final long deadlineNs = System.nanoTime() + DEADLINE_NS;
    while (!condition.getAsBoolean()) {
      work();
      if (System.nanoTime() - deadlineNs > 0) {
        throw new AssertionError(
            "timed out waiting until " + what + ": " + nodes.stream().map(Node::describe).toList());
      }
      Thread.onSpinWait();
    }
  }

  /** Retries a send until the transport accepts it. */
  void send(final BooleanSupplier message) {
    await("a message is taken", message);
  }

  void awaitEvent(final int id, final String event) {
    await("node " + id + " hears " + event, () -> node(id).events().contains(event));
  }

  @Override
  public void close() {
    CloseHelper.closeAll(nodes);
  }

  /** One node's transport and the messages that it has received. */
  static final class Node implements AutoCloseable, MemberAccess, ControlServer.Handler {
    /** The serial numbers that this node refuses. */
    final Set<BigInteger> revoked = ConcurrentHashMap.newKeySet();

    /** False while a firewall refuses the TCP connections that this node opens. */
    volatile boolean canCall = true;

    /** The number of calls that this node may still make. Further calls wait. */
    final Semaphore calls = new Semaphore(Integer.MAX_VALUE);

    private final TestService service;
    private final RecordingListener listener = new RecordingListener();
    private final TransportSettings settings;
    private final PeerHandler handler;
    private final AeronRuntime runtime;
    private final PeerTransport transport;
    private final PeerEncoder encoder;
    private final PeerDecoder decoder;
    private boolean isPaused;
    private boolean isDeaf;

    Node(final TestSettings tuned, final long incarnation, final PeerHandler handler) {
      settings = tuned.build();
      this.handler = handler;
      runtime = AeronRuntime.launch(settings, listener);
      transport = new PeerTransport(runtime, this, listener);
      service = new TestService(settings.bindAddress(), CLUSTER_ID, tuned.tls(), this);
      encoder = new PeerEncoder(settings.wireConfig(), incarnation, transport);
      decoder =
          new PeerDecoder(
              settings.wireConfig(),
              handler,
              SnapshotHandler.NONE,
              StateHashHandler.NONE,
              ClockHandler.NONE,
              transport.decoderListener());
      reconfigure(settings.configuration());
    }

    @Override
    public SocketStream connect(final Endpoint address) {
      try {
        calls.acquire();
      } catch (final InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return service
          .listener()
          .connect(canCall ? address : new Endpoint(address.host(), 1), Service.MEMBER);
    }

    @Override
    public boolean isCertificateOf(final Member peer, final Identity identity) {
      return identity.role() == Identity.Role.MEMBER
          && identity.name().equals(peer.address())
          && !revoked.contains(identity.serial());
    }

    @Override
    public ControlMessage answer(final ControlMessage request, final Identity caller) {
      return transport.answer((ControlMessage.Link) request, caller);
    }

    @Override
    public void keep(final int peerId, final SocketStream stream) {
      transport.keep(peerId, stream);
    }

    /** Follows a configuration, as a node's group does. */
    void reconfigure(final Configuration latest) {
      encoder.reconfigure(latest);
      decoder.reconfigure(latest);
      transport.connect(
          latest.members().stream().filter(member -> member.id() != settings.nodeId()).toList());
    }

    int work() {
      if (isPaused) {
        return 0;
      }
      final int workCount =
          runtime.doWork(System.nanoTime(), true) + transport.doWork(System.nanoTime());
      return workCount + (isDeaf ? 0 : poll());
    }

    /** Pauses or resumes the whole node, including its media driver. */
    void paused(final boolean paused) {
      isPaused = paused;
    }

    /** Stops or resumes polling. The media driver keeps running. */
    void deaf(final boolean deaf) {
      isDeaf = deaf;
    }

    boolean isConnected() {
      return settings.configuration().members().stream()
          .allMatch(
              member -> member.id() == settings.nodeId() || transport.isConnected(member.id()));
    }

    PeerSender peers() {
      return encoder;
    }

    int poll() {
      return transport.poll(decoder);
    }

    TransportCounts counts() {
      return transport.counts();
    }

    PeerTransport transport() {
      return transport;
    }

    AeronRuntime runtime() {
      return runtime;
    }

    RecordingListener listener() {
      return listener;
    }

    List<String> events() {
      return ((RecordingHandler) handler).events();
    }

    static String describe(final Node node) {
      return node == null
          ? "stopped"
          : "node "
              + node.settings.nodeId()
              + " "
              + node.listener.warnings()
              + node.listener.errors();
    }

    @Override
    public void close() {
      service.close();
      transport.close();
      runtime.close();
    }
  }
}
