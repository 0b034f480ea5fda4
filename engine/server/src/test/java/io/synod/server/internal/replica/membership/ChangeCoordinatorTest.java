package io.synod.server.internal.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Durability;
import io.synod.codec.peer.Fitness;
import io.synod.paxos.ClockHandler;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.MemoryVoteStore;
import io.synod.paxos.Quorums;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaListener;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.ReplicaTracer;
import io.synod.paxos.SnapshotHandler;
import io.synod.paxos.StateHashHandler;
import io.synod.paxos.ValueView;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.MembershipChangeException.Reason;
import io.synod.server.internal.peers.wire.CountingListener;
import io.synod.server.internal.peers.wire.MemberReport;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.peers.wire.WireConfig;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs three coordinators on real replicas, with a scripted network and clock. Node 1 leads. */
class ChangeCoordinatorTest {
  private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final int ELECTION_TIMEOUT_STEPS = 250;
  private static final int MAX_LENGTH = 65 << 10;
  private static final Configuration ORIGIN =
      new Configuration(
          1,
          IntStream.rangeClosed(1, 3)
              .mapToObj(id -> Member.server(id).withAddress("h" + id + ":1"))
              .toList(),
          Quorums.majority(3));

  private record Packet(int from, int to, MessageKind kind, byte[] bytes) {}

  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Queue<Packet> network = new ArrayDeque<>();
  private Predicate<Packet> isLost = packet -> false;
  private long nowNs = -3 * STEP_NS;
  private int probes;

  /** The number of steps in which node 1 led but took no commands. */
  private int pausedSteps;

  @BeforeEach
  void elect() {
    IntStream.rangeClosed(1, 3).forEach(id -> nodes.put(id, new Node(id)));
    replica(1).campaign();
    run(50);
    assertTrue(replica(1).status().isLeader());
    assertEquals(0, probes);
    pausedSteps = 0;
  }

  @Test
  void shouldReportSettledOnARemovedLeaderAndThenStopProbing() {
    final Membership result = await(submit(1, ChangeRequest.of(7, new Edit.Remove(1))));
    assertEquals(2, result.number());
    assertTrue(result.member(1).isEmpty());
    assertTrue(replica(2).status().isLeader() && replica(2).status().isSettled());
    assertTrue(pausedSteps < 10, "pausedSteps=" + pausedSteps);

    probes = 0;
    run(100);
    assertEquals(0, probes);
  }

  @Test
  void shouldRejectOneOfTwoRequestsOnOneNumberAndRecogniseARepetition() {
    final ChangeRequest first = new ChangeRequest(7, 1, 0, List.of(new Edit.Demote(2)));
    final CompletableFuture<Membership> winner = submit(1, first);
    final CompletableFuture<Membership> loser =
        submit(1, new ChangeRequest(8, 1, 0, List.of(new Edit.Demote(3))));
    assertEquals(2, await(winner).number());
    assertEquals(Reason.INVALID, failure(loser).reason());
    assertEquals(2, await(submit(1, first)).number());
    assertEquals(2, await(submit(3, first)).number());
  }

  @Test
  void shouldContinueAReplacementThatExpectedTheNumberBeforeItsFirstStep() {
    final List<Edit> edits = List.of(new Edit.Replace(3, "d:1"));
    final ChangeRequest request = new ChangeRequest(7, 1, 0, edits);
    // Node 4 is never started, so every attempt ends after the first step.
    assertEquals(Reason.NOT_READY, failure(submit(1, request)).reason());
    assertEquals(2, replica(1).status().configuration().number());

    final MembershipChangeException repeated = failure(submit(1, request));
    assertTrue(repeated.getMessage().contains("node 4 does not answer"), repeated.getMessage());
    assertEquals(Reason.INVALID, failure(submit(1, new ChangeRequest(8, 1, 0, edits))).reason());
  }

  @Test
  void shouldPointToTheLeader() {
    final MembershipChangeException e = failure(submit(2, ChangeRequest.of(7, new Edit.Remove(3))));
    assertEquals(Reason.NOT_LEADER, e.reason());
    assertEquals(1, e.leaderId());
  }

  @Test
  void shouldNotPauseClientsOrTrustOldReportsWhileAVoterIsDown() {
    assertEquals(Set.of(1, 2, 3), await(nodes.get(1).coordinator.list()).statuses().keySet());
    isLost = packet -> packet.from() == 3;
    final ChangeRequest patient =
        new ChangeRequest(7, 0, Long.MAX_VALUE, List.of(new Edit.Remove(2)));
    final CompletableFuture<Membership> waiting = submit(1, patient);
    assertEquals(
        Reason.NOT_READY, failure(submit(1, ChangeRequest.of(8, new Edit.Demote(2)))).reason());
    assertEquals(Set.of(1, 2), await(nodes.get(1).coordinator.list()).statuses().keySet());
    assertEquals(0, pausedSteps);
    assertFalse(waiting.isDone());

    isLost = packet -> false;
    assertEquals(2, await(waiting).number());
  }

  @Test
  void shouldResumeIfAVoterFailsDuringTheDrain() {
    final CompletableFuture<Membership> result = submit(1, ChangeRequest.of(7, new Edit.Remove(2)));
    runUntil(() -> pausedSteps > 0);
    isLost = packet -> packet.from() == 3;
    final MembershipChangeException e = failure(result);
    assertTrue(e.getMessage().contains("node 3 does not answer"), e.getMessage());
    assertTrue(replica(1).mayPropose(1));
    assertTrue(pausedSteps <= ELECTION_TIMEOUT_STEPS + 2, "pausedSteps=" + pausedSteps);
    assertEquals(1, replica(1).status().configuration().number());
  }

  @Test
  void shouldServeClientsMostOfTheTimeIfEveryDrainFails() {
    // Node 3 stays one instance behind, which passes the first check but never the second.
    isLost =
        packet ->
            packet.to() == 3
                && (packet.kind() == MessageKind.ACCEPT || packet.kind() == MessageKind.LEARN);
    replica(1).propose(new UnsafeBuffer(new byte[1]), 0, 1);
    final CompletableFuture<Membership> result =
        submit(1, new ChangeRequest(7, 0, Long.MAX_VALUE, List.of(new Edit.Remove(2))));
    run(10 * ELECTION_TIMEOUT_STEPS);
    assertFalse(result.isDone());
    assertTrue(
        pausedSteps > ELECTION_TIMEOUT_STEPS && pausedSteps < 3 * ELECTION_TIMEOUT_STEPS,
        "pausedSteps=" + pausedSteps);
  }

  @Test
  void shouldReportAnUnknownOutcomeThatARepetitionResolves() {
    final ChangeRequest request = new ChangeRequest(7, 1, 0, List.of(new Edit.Demote(1)));
    final long tail = replica(1).status().tail();
    final CompletableFuture<Membership> result = submit(1, request);
    runUntil(() -> replica(2).status().tail() > tail);
    isLost = packet -> packet.from() == 1 || packet.to() == 1;
    assertEquals(Reason.OUTCOME_UNKNOWN, failure(result).reason());
    assertEquals(2, await(submit(2, request)).number());
  }

  @Test
  void shouldNotReportAChangeAsSettledIfAnotherValueWasChosen() {
    final long tail = replica(1).status().tail();
    final CompletableFuture<Membership> result = submit(1, ChangeRequest.of(7, new Edit.Demote(3)));
    runUntil(() -> replica(1).status().tail() > tail);
    isLost = packet -> packet.from() == 1 || packet.to() == 1;
    runUntil(() -> replica(2).status().isLeader() || replica(3).status().isLeader());
    await(
        submit(
            replica(2).status().isLeader() ? 2 : 3,
            ChangeRequest.of(8, new Edit.QuorumSizes(2, 2), new Edit.Add("d:1", false))));
    isLost = packet -> false;
    assertEquals(Reason.NOT_LEADER, failure(result).reason());
  }

  @Test
  void shouldNotRejectAChosenChangeWhoseSealWaitsForARepair() {
    final long tail = replica(1).status().tail();
    final CompletableFuture<Membership> result = submit(1, ChangeRequest.of(7, new Edit.Remove(1)));
    runUntil(() -> replica(1).status().tail() > tail);
    isLost = packet -> packet.kind() == MessageKind.LEARN;
    nodes.get(1).store.corrupt(tail);
    replica(1).inbox().onFetchChosen(2, tail, tail);

    run(4 * ELECTION_TIMEOUT_STEPS);
    assertEquals(1, replica(1).status().configuration().number());
    isLost = packet -> false;

    assertEquals(2, await(result).number());
  }

  @Test
  void shouldAnswerEveryRequestWhenItIsClosed() {
    final long tail = replica(1).status().tail();
    final CompletableFuture<Membership> proposed =
        submit(1, ChangeRequest.of(7, new Edit.Demote(3)));
    runUntil(() -> replica(1).status().tail() > tail);
    final CompletableFuture<Membership> queued = submit(1, ChangeRequest.of(8, new Edit.Demote(2)));
    nodes.get(1).coordinator.close();
    assertEquals(Reason.OUTCOME_UNKNOWN, failure(proposed).reason());
    assertEquals(Reason.NOT_LEADER, failure(queued).reason());
  }

  private Replica replica(final int id) {
    return nodes.get(id).replica;
  }

  private CompletableFuture<Membership> submit(final int id, final ChangeRequest request) {
    return nodes.get(id).coordinator.submit(request);
  }

  private Membership await(final CompletableFuture<Membership> result) {
    runUntil(result::isDone);
    return result.join();
  }

  private MembershipChangeException failure(final CompletableFuture<Membership> result) {
    return (MembershipChangeException)
        assertThrows(CompletionException.class, () -> await(result)).getCause();
  }

  private void runUntil(final BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertTrue(i < 40 * ELECTION_TIMEOUT_STEPS, "the condition was not reached");
      run(1);
    }
  }

  private void run(final int steps) {
    for (int i = 0; i < steps; i++) {
      nowNs += STEP_NS;
      for (int due = network.size(); due > 0; due--) {
        final Packet packet = network.remove();
        if (!isLost.test(packet)) {
          nodes
              .get(packet.to())
              .decoder
              .onMessage(
                  packet.from() - 1, new UnsafeBuffer(packet.bytes()), 0, packet.bytes().length);
        }
      }
      for (final Node node : nodes.values()) {
        node.replica.doWork(nowNs);
        node.coordinator.doWork(nowNs);
        node.coordinator.doSlowWork(nowNs);
      }
      if (replica(1).status().isLeader() && !replica(1).mayPropose(1)) {
        pausedSteps++;
      }
    }
  }

  private final class Node implements PeerOutput, ReplicaListener {
    private final UnsafeBuffer claimed = new UnsafeBuffer(0, 0);
    private final MemoryVoteStore store = new MemoryVoteStore(false);
    private final int id;
    private final PeerEncoder encoder;
    private final PeerDecoder decoder;
    private final Replica replica;
    private final ChangeCoordinator coordinator;
    private int receiver;

    Node(final int id) {
      this.id = id;
      final ReplicaSettings settings = ReplicaSettings.defaults(id, ORIGIN);
      final WireConfig wire = new WireConfig(1, ORIGIN, id, Durability.REPLICATED, MAX_LENGTH);
      encoder = new PeerEncoder(wire, 0, this);
      replica = new Replica(settings, encoder, store, this, new Random(id), ReplicaTracer.IGNORED);
      decoder =
          new PeerDecoder(
              wire,
              replica.inbox(),
              SnapshotHandler.NONE,
              StateHashHandler.NONE,
              ClockHandler.NONE,
              new CountingListener());
      final MemberSurvey survey =
          new MemberSurvey(settings, 1, replica.status(), encoder, this::report);
      decoder.memberHandler(survey);
      coordinator =
          new ChangeCoordinator(
              settings,
              List.of(),
              member -> member,
              new Introductions(null, member -> member),
              replica,
              survey);
      replica.start(nowNs, 0, null);
    }

    private MemberReport report() {
      return new MemberReport(
          id,
          replica.status().configuration().number(),
          replica.status().storedThrough(),
          replica.status().appliedThrough(),
          false,
          Fitness.READY,
          false,
          true,
          1,
          1,
          1,
          Durability.REPLICATED,
          MAX_LENGTH,
          MAX_LENGTH,
          ELECTION_TIMEOUT_STEPS * STEP_NS,
          0,
          0,
          0);
    }

    @Override
    public int tryClaim(
        final int to, final PeerStream stream, final int headLength, final int valueLength) {
      receiver = to;
      claimed.wrap(new byte[headLength + valueLength]);
      return 0;
    }

    @Override
    public MutableDirectBuffer claimedBuffer() {
      return claimed;
    }

    @Override
    public boolean commit(
        final MessageKind kind, final DirectBuffer value, final int offset, final int length) {
      if (length > 0) {
        claimed.putBytes(claimed.capacity() - length, value, offset, length);
      }
      if (kind == MessageKind.MEMBER_PROBE) {
        probes++;
      }
      for (int to = 1; to <= 3; to++) {
        if (to == receiver || (to != id && receiver == PeerOutput.ALL)) {
          network.add(new Packet(id, to, kind, claimed.byteArray()));
        }
      }
      return true;
    }

    @Override
    public void onReconfigured() {
      encoder.reconfigure(replica.status().latestConfiguration());
      decoder.reconfigure(replica.status().latestConfiguration());
    }

    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {}

    @Override
    public void onLeading(final long ballot) {}

    @Override
    public void onFollowing(final int leader, final long ballot) {}
  }
}
