package io.synod.simulator.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.ReadConsistency;
import io.synod.client.internal.core.ConnectResponse;
import io.synod.client.internal.core.EgressHandler;
import io.synod.client.internal.core.Redirect;
import io.synod.codec.internal.client.RedirectDecoder;
import io.synod.codec.internal.client.RejectCode;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.server.internal.frontend.ClientFrontend;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.QueryApplier;
import io.synod.server.internal.startup.PackageSettings;
import io.synod.simulator.internal.cluster.ClientMessages;
import io.synod.simulator.internal.cluster.MessageCorruptor;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.node.GroupProcess;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import io.synod.simulator.internal.run.CounterMachine;
import io.synod.simulator.internal.run.SimulationRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Sends malformed messages to both ends of a client connection. For a longer run, set {@code
 * -Dsynod.test.fuzzMessages=10000000}.
 */
class ClientFuzzTest {
  private static final int MESSAGES = Integer.getInteger("synod.test.fuzzMessages", 100_000);
  private static final int HEAD_LENGTH = 24;
  private static final int ANY_CLIENT = 0;
  private static final int NODE = 1;

  private final SimulationPlan plan = IngressFuzzTarget.planWithoutAuthentication();
  private final SimulationRun run = new SimulationRun(plan);
  private final SimulatedCluster cluster = run.cluster();
  private final ClientNetwork network = run.clients().network();
  private final SimulatedNode node = cluster.node(NODE);
  private final SeededRandom random = new SeededRandom(7);
  private final MessageCorruptor corruptor = new MessageCorruptor(random);
  private final Calls calls = new Calls();
  private final HostileClient port = new HostileClient(network, ANY_CLIENT, 77, 78, 8, calls);
  private final List<ClientNetwork.Parcel> toNode = new ArrayList<>();
  private final List<ClientNetwork.Parcel> toClients = new ArrayList<>();

  /** Records every kind of message that clients and their leader exchange. */
  @BeforeEach
  void setUp() {
    cluster.startAll();
    cluster.runUntil(() -> run.clients().isConnected(NODE), Long.MAX_VALUE / 2);
    toNode.addAll(
        network.collect(
            () -> {
              cluster.runFor(10 * plan.thinkNs());
              port.open(NODE);
              port.connect(new Principals(plan).credentials(ANY_CLIENT));
              port.keepAlive();
              port.commands(1, 0, List.of(new byte[20], new byte[0], new byte[100]));
              port.query(1, ReadConsistency.LINEARIZABLE, new byte[10]);
              port.disconnect();
            }));
    toClients.addAll(
        network.collect(
            () -> {
              cluster.act(node, () -> toNode.forEach(network::enqueue));
              cluster.runFor(SimulationPlan.MILLISECOND);
            }));
    toClients.removeIf(each -> each.stream().isToNode());
    final ClientMessages reader = network.newReader();
    port.sessionId(
        toClients.stream()
            .map(each -> reader.read(each.bytes()).replies())
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow()
            .sessionId());
  }

  @Test
  void shouldDropCorruptMessagesAtANode() {
    // The recorded messages may have left an entry to propose.
    cluster.runFor(plan.electionNs());
    final long tail = node.replica().tail();
    final long state = GroupProcess.of(node).group().applier().stateHash();
    final List<ClientNetwork.Parcel> answers =
        network.collect(
            () -> {
              for (int i = 0; i < MESSAGES; i++) {
                // The simulator fails if the message is accepted.
                cluster.act(node, () -> network.enqueue(corrupt(toNode)));
              }
            });
    // A corrupt message ends its stream, and the node then tells the client to reconnect.
    for (final ClientNetwork.Parcel answer : answers) {
      assertEquals(
          RedirectDecoder.TEMPLATE_ID, network.newReader().read(answer.bytes()).templateId());
    }
    assertEquals(tail, node.replica().tail());
    assertEquals(state, GroupProcess.of(node).group().applier().stateHash());
  }

  @Test
  void shouldDropCorruptMessagesAtAClient() {
    for (int i = 0; i < MESSAGES; i++) {
      port.onParcel(corrupt(toClients));
    }
    assertEquals(0, calls.count);
  }

  /** A peer that computes valid checksums may still be hostile or buggy. */
  @Test
  void shouldSurviveMalformedMessagesWithValidChecksums() {
    final CounterMachine machine = new CounterMachine();
    final ClientFrontend frontend =
        new ClientFrontend(
            PackageSettings.frontend(new NodeContexts(plan).of(NODE)),
            network.channels(NODE),
            CommitTracer.UNTIMED,
            warning -> {});
    final CommandApplier applier = new CommandApplier(machine, frontend.replies(), 1024);
    final CommandProposer proposer = new CommandProposer(node.replica(), () -> 1, 256, 4096);
    final QueryApplier queries =
        new QueryApplier(
            machine, frontend.answers(), applier, node.replica(), () -> 1, () -> false, 256, 1024);
    frontend.start(applier, proposer, queries, () -> 1, (to, segment) -> false, new Random(1));
    frontend.onLeading(node.replica().ballot());
    final FrameWriter seal = new FrameWriter();
    network.collect(
        () -> {
          for (int i = 0; i < MESSAGES; i++) {
            final boolean isToNode = random.nextBoolean();
            final ClientNetwork.Parcel parcel = corrupt(isToNode ? toNode : toClients);
            final UnsafeBuffer message = new UnsafeBuffer(parcel.bytes());
            if (message.capacity() >= HEAD_LENGTH) {
              seal.put(Addresses.CLUSTER_ID, message, 0, message.capacity());
            }
            if (isToNode) {
              frontend.beginPoll();
              frontend.onMessage(parcel.stream().id(), message, 0, message.capacity());
              frontend.flush();
              frontend.doWork();
            } else {
              port.decode(parcel);
            }
          }
        });
    assertTrue(
        frontend.counts().corrupt() > MESSAGES / 10,
        () -> "corrupt=" + frontend.counts().corrupt());
    assertTrue(calls.count > 0);
  }

  private ClientNetwork.Parcel corrupt(final List<ClientNetwork.Parcel> from) {
    final ClientNetwork.Parcel whole = from.get(random.nextInt(from.size()));
    final MessageCorruptor.Flawed flawed = corruptor.corrupt(whole.bytes());
    return new ClientNetwork.Parcel(whole.stream(), whole.index(), flawed.bytes(), flawed.flaw());
  }

  static final class Calls implements EgressHandler {
    long count;

    @Override
    public void onConnected(final ConnectResponse welcome, final int streamId) {
      count++;
    }

    @Override
    public void onRedirect(final Redirect redirection, final int streamId) {
      count++;
    }

    @Override
    public void onReply(
        final long sequence,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      buffer.boundsCheck(offset, length);
      count++;
    }

    @Override
    public void onQueryResult(
        final long number,
        final boolean isAnswered,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      buffer.boundsCheck(offset, length);
      count++;
    }

    @Override
    public void onRejected(
        final int streamId, final long attempt, final RejectCode reason, final String text) {
      count++;
    }

    @Override
    public void onCommandRejected(final long sequence, final RejectCode reason, final String text) {
      count++;
    }

    @Override
    public void onChallenged(final long attempt, final int challengeId, final byte[] challenge) {
      count++;
    }

    @Override
    public void onPush(
        final int streamId,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      buffer.checkLimit(offset + length);
      count++;
    }

    @Override
    public void onAlive(final long attempt, final long pushedThrough) {
      count++;
    }

    @Override
    public void onStreamEnded(final int streamId) {
      // A corrupt message counts as lost, so the client reconnects and resends its in-flight
      // commands.
    }
  }
}
