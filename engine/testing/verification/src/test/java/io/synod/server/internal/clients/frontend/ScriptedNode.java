package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.api.StateMachine;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressHandler;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.ReplyKind;
import io.synod.examples.echo.EchoMachine;
import io.synod.net.protocol.MemoryStream;
import io.synod.net.protocol.NodeAddress;
import io.synod.paxos.Ballot;
import io.synod.paxos.MemoryVoteStore;
import io.synod.paxos.PeerSender;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.ValueView;
import io.synod.paxos.VoteRanges;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.node.startup.PackageSettings;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.simulator.internal.client.HostileClient;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;

/**
 * Node 1 of three with its production frontend. A test plays node 2 and the clients step by step.
 * Time passes only for the frontend and the sessions.
 */
public final class ScriptedNode implements ReplicaListener {
  static final int LENGTH = 1024;
  static final int WINDOW = 16;

  final List<String> warnings = new ArrayList<>();
  public final Replica replica;
  public final ClientFrontend frontend;
  final CommandApplier applier;
  public long nowNs = 1;
  private long cycleStartNs;
  boolean hasRoom = true;
  boolean isSnapshotInProgress;

  private final List<Client> clients = new ArrayList<>();
  private final CommandProposer proposer;
  private final QueryApplier queries;
  private long heartbeatSequence;

  private final class Room implements ProposalRoom {
    @Override
    public boolean hasRoom() {
      return hasRoom;
    }

    @Override
    public int turnBytes() {
      return LENGTH;
    }
  }

  /** Starts the node as the leader. */
  public ScriptedNode(final UnaryOperator<NodeConfig.Builder> settings) {
    this(new EchoMachine(), settings);
  }

  ScriptedNode(final StateMachine machine, final UnaryOperator<NodeConfig.Builder> settings) {
    final NodeConfig config =
        settings
            .apply(
                NodeConfig.builder()
                    .set(NodeSettings.CLUSTER_ID, 1)
                    .set(NodeSettings.NODE_ID, 1)
                    .set(
                        NodeSettings.MEMBERS,
                        "1=127.0.0.1:20000,2=127.0.0.1:20010,3=127.0.0.1:20020")
                    .set(NodeSettings.MAX_COMMAND_LENGTH, LENGTH)
                    .set(NodeSettings.DATA_DIR, "unused"))
            .build();
    final PeerSender acceptAll =
        (PeerSender)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PeerSender.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("heartbeat")) {
                    heartbeatSequence = (long) arguments[4];
                  }
                  return true;
                });

    replica =
        new Replica(
            config.replicaSettings(),
            acceptAll,
            new MemoryVoteStore(false),
            this,
            new Random(1),
            ReplicaTracer.IGNORED);
    frontend =
        new ClientFrontend(
            PackageSettings.frontend(config), this::poll, CommitTracer.UNTIMED, warnings::add);
    proposer = new CommandProposer(replica, () -> nowNs, 64, LENGTH, LENGTH);
    applier = new CommandApplier(machine, frontend.replies());
    queries =
        new QueryApplier(
            frontend.answers(), applier, replica, () -> nowNs, () -> isSnapshotInProgress, LENGTH);
    frontend.start(applier, proposer, new Room(), queries, () -> nowNs, () -> isSnapshotInProgress);
    applier.code().time().clock(() -> nowNs);
    replica.start(0, 0, null);
    lead();
    choose();
  }

  /** Accepts a connection that has sent nothing. The name is null without a certificate. */
  Client accept(final String certifiedName) {
    final Client client = new Client(certifiedName);
    clients.add(client);
    return client;
  }

  /** Returns an authenticated client that has no responses yet. */
  Client client(final String certifiedName) {
    final Client client = accept(certifiedName).authenticate("");
    client.responses.clear();
    return client;
  }

  /** Returns a client that has been admitted to a new session. */
  public Client admitted(final String certifiedName, final long clientId) {
    final Client client = client(certifiedName).connect(clientId, 0, 1);
    choose();
    assertEquals(List.of("connected"), client.take());
    return client;
  }

  long successor() {
    return Ballot.of(Ballot.round(replica.status().ballot()) + 1, 2);
  }

  void lead() {
    replica.campaign();
    run();
    replica.inbox().onPromise(2, 1, replica.status().ballot(), 0, 0, 0, 1, new VoteRanges());
    run();
  }

  /** Has node 2 accept all proposals. */
  void choose() {
    replica.inbox().onAccepted(2, 1, replica.status().ballot(), replica.status().tail(), 0, 0);
    run();
  }

  /** Has node 2 confirm the leadership. */
  void confirm() {
    replica
        .inbox()
        .onAccepted(2, 1, replica.status().ballot(), replica.status().tail(), 0, heartbeatSequence);
    run();
  }

  /** Lets time pass in steps of 100 ms, and runs an action before each. */
  public void pass(final long ms, final Runnable action) {
    for (long i = 0; i < ms; i += 100) {
      action.run();
      nowNs += TimeUnit.MILLISECONDS.toNanos(100);
      run();
    }
  }

  void run() {
    for (int i = 0; i < 4 + clients.size() / 16; i++) {
      applier.code().time().onCycle(nowNs - cycleStartNs, true, false);
      cycleStartNs = nowNs;
      frontend.tick(nowNs, replica.status().leaderId());
      frontend.poll();
      proposer.propose();
      replica.doWork(0);
      queries.doWork();
      frontend.doWork();
    }
    clients.forEach(client -> client.wire.onReadable());
  }

  @Override
  public void onChosen(final long instance, final long ballot, final ValueView value) {
    applier.apply(instance, value.buffer(), value.offset(), value.length());
  }

  @Override
  public void onLeading(final long ballot) {
    frontend.onLeading(ballot);
  }

  @Override
  public void onFollowing(final int leader, final long ballot) {
    proposer.drop();
    frontend.onFollowing();
  }

  @Override
  public void onSnapshotNeeded(final int node) {}

  private void poll(final ClientFrontend target, final long timeNs) {
    for (final Client client : clients) {
      if (client.stream.other().unread() > 0 || client.stream.isClosed()) {
        target.onReadable(client.connection);
      }
    }
  }

  /** One connection, which records the responses as text. */
  public final class Client implements EgressHandler {
    public final MemoryStream stream = new MemoryStream();
    public final HostileClient wire = new HostileClient(stream, this);
    final List<String> responses = new ArrayList<>();
    final List<Long> instances = new ArrayList<>();
    final ClientConnection connection;
    ConnectResponse admission;
    String rejection;
    String payload;
    int keepAlives;

    Client(final String certifiedName) {
      connection = frontend.accept(stream.other(), certifiedName, "host");
    }

    Client authenticate(final String name) {
      wire.authenticate(name);
      run();
      return this;
    }

    Client connect(final long clientId, final long sessionId, final long epoch) {
      wire.connect(clientId, sessionId, epoch, WINDOW);
      run();
      return this;
    }

    Client connectReadOnly() {
      wire.connect(1, 0, 1, 0);
      run();
      return this;
    }

    /** Sends one command, and has all proposals chosen. */
    Client commit(final long sequence, final int length) {
      wire.commands(sequence, 0, List.of(new byte[length]));
      run();
      choose();
      return this;
    }

    long sessionId() {
      return admission.sessionId();
    }

    boolean isClosedByNode() {
      return stream.other().isClosed();
    }

    /** Returns the responses since the last call. */
    List<String> take() {
      final List<String> taken = List.copyOf(responses);
      responses.clear();
      return taken;
    }

    @Override
    public void onCluster(
        final int nodeId,
        final int timeoutMs,
        final int configuration,
        final List<NodeAddress> members) {
      responses.add("cluster " + configuration);
    }

    @Override
    public void onLeader(final int leaderId, final long ballot) {
      responses.add("leader " + leaderId);
    }

    @Override
    public void onConnected(final ConnectResponse response) {
      admission = response;
      responses.add("connected");
    }

    @Override
    public void onRejected(final RejectCode code, final long latestEpoch, final String text) {
      rejection = text;
      responses.add(code.name());
    }

    @Override
    public void onReply(
        final ReplyKind kind,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      payload = buffer.getStringWithoutLengthAscii(offset, length);
      responses.add(kind + " " + number);
      instances.add(instance);
    }

    @Override
    public void onAlive(final long pushedThrough) {
      keepAlives++;
    }
  }
}
