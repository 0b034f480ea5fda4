package io.synod.simulator.internal.client;

import io.synod.api.ReadConsistency;
import io.synod.client.Credentials;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.PeerSender;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.ReplicaListener;
import io.synod.paxos.internal.ValueView;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.frontend.ClientFrontend;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.QueryApplier;
import io.synod.server.internal.rsm.SessionTable;
import io.synod.server.internal.startup.PackageSettings;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.CounterMachine;
import io.synod.simulator.internal.run.SimulationRun;
import io.synod.test.FuzzInput;
import io.synod.test.FuzzTarget;
import io.synod.verification.workload.StandardWorkload;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sequences of client messages, given to a fresh leader that commits and applies what it accepts.
 */
public final class IngressFuzzTarget implements FuzzTarget {
  static final long CLIENT_ID = 77;
  static final int WINDOW = 8;

  private static final int NODE = 1;
  private static final int CYCLES = 3;
  private static final int MAX_LENGTH = 1024;

  private static final PeerSender NO_PEERS =
      (PeerSender)
          Proxy.newProxyInstance(
              PeerSender.class.getClassLoader(),
              new Class<?>[] {PeerSender.class},
              (proxy, method, arguments) -> true);

  private final SimulationPlan plan = planWithoutAuthentication();
  private final ClientNetwork network = new SimulationRun(plan).clients().network();
  private final NodeConfig config = new NodeContexts(plan).of(NODE);
  private final List<byte[]> requests = new ArrayList<>();
  private final List<ClientNetwork.Parcel> responses = new ArrayList<>();
  private final int streamId;
  private final long sessionId;

  /** Records a valid conversation. */
  public IngressFuzzTarget() {
    final HostileClient port =
        new HostileClient(network, 0, CLIENT_ID, 0, WINDOW, new ClientFuzzTest.Calls());
    final Server server = new Server();
    port.open(NODE);
    streamId = record(server, () -> port.connect(Credentials.NONE));
    sessionId = SessionTable.idOf(server.replica.tail(), 0);
    port.sessionId(sessionId);
    record(server, port::keepAlive);
    record(server, () -> port.commands(1, 0, List.of(new byte[20], new byte[0])));
    record(server, () -> port.query(1, ReadConsistency.LINEARIZABLE, new byte[10]));
    record(server, () -> port.commands(3, 2, List.of(new byte[5])));
    record(server, port::disconnect);
  }

  @Override
  public List<byte[]> seeds() {
    return List.of(FuzzInput.join(requests), FuzzInput.join(requests.subList(0, 3)));
  }

  @Override
  public boolean run(final byte[] input) {
    final Server server = new Server();
    for (final byte[] message : FuzzInput.split(input)) {
      server.receive(FuzzInput.seal(Addresses.CLUSTER_ID, message), streamId);
    }
    return server.applier.commands() > 0;
  }

  /** The session of the recorded conversation. */
  long sessionId() {
    return sessionId;
  }

  /** Returns the messages that the leader sent in the recorded conversation. */
  List<byte[]> responses() {
    return responses.stream().map(ClientNetwork.Parcel::bytes).toList();
  }

  private int record(final Server server, final Runnable sending) {
    final ClientNetwork.Parcel parcel = network.collect(sending).get(0);
    requests.add(parcel.bytes());
    responses.addAll(server.receive(parcel.bytes(), parcel.stream().id()));
    return parcel.stream().id();
  }

  static SimulationPlan planWithoutAuthentication() {
    long seed = 1;
    while (!new Principals(StandardWorkload.plan(seed)).name(0).isEmpty()
        || StandardWorkload.plan(seed).keys() != null) {
      seed++;
    }
    return StandardWorkload.plan(seed)
        .withFaults(Set.of())
        .withConfiguration(Configuration.servers(NODE));
  }

  /** The leader of a cluster of one. */
  private final class Server implements ReplicaListener {
    private final ClientFrontend frontend =
        new ClientFrontend(
            PackageSettings.frontend(config),
            network.channels(NODE),
            CommitTracer.UNTIMED,
            warning -> {});
    private final CounterMachine machine = new CounterMachine();
    private final CommandApplier applier =
        new CommandApplier(machine, frontend.replies(), MAX_LENGTH);
    private final Replica replica;
    private final CommandProposer proposer;
    private final QueryApplier queries;
    private long nowNs;

    Server() {
      final SimulatedStore store = new SimulatedStore(false);
      store.opened();
      replica = new Replica(plan.replica(NODE), NO_PEERS, store, this, new SeededRandom(1));
      proposer =
          new CommandProposer(replica, () -> nowNs, MAX_LENGTH, SimulationPlan.MAX_COMMAND_LENGTH);
      queries =
          new QueryApplier(
              machine,
              frontend.answers(),
              applier,
              replica,
              () -> nowNs,
              () -> false,
              SimulationPlan.MAX_QUERY_LENGTH,
              MAX_LENGTH);
      frontend.start(
          applier, proposer, queries, () -> nowNs, (to, segment) -> false, new Random(1));
      replica.start(nowNs, 0, null);
      queries.start();
      while (!replica.isLeader()) {
        nowNs += 100 * SimulationPlan.MILLISECOND;
        replica.doWork(nowNs);
      }
    }

    List<ClientNetwork.Parcel> receive(final byte[] message, final int stream) {
      return network.collect(
          () -> {
            frontend.tick(nowNs, replica.leaderId());
            frontend.beginPoll();
            frontend.onMessage(stream, new UnsafeBuffer(message), 0, message.length);
            frontend.flush();
            for (int i = 0; i < CYCLES; i++) {
              frontend.doWork();
              proposer.propose();
              replica.doWork(++nowNs);
              queries.doWork();
            }
          });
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
      frontend.onFollowing(leader);
    }
  }
}
