package io.synod.aeron;

import static io.synod.aeron.AuctionHouse.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.simulator.internal.check.ForwardingContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Writes the logs of rare failovers by hand, and applies them to three nodes. */
class FailoverTest {
  private static final long SESSION = 1;
  private static final long SECOND_NS = 1_000_000_000;

  private final Node a = new Node(1);
  private final Node b = new Node(2);
  private final Node c = new Node(3);
  private final List<Node> nodes = Arrays.asList(a, b, c);

  FailoverTest() {
    apply(a.lead());
    nodes.forEach(node -> node.machine.onSessionOpened(node, SESSION, ""));
    nodes.forEach(node -> node.service.calls.clear());
  }

  /** The late part has the next number, because only the new term has been chosen. */
  @Test
  void shouldIgnoreALatePartOfADeposedLeader() {
    final List<DirectBuffer> ofA = new ArrayList<>();
    for (final String message : List.of("1", "2", "3")) {
      command((cluster, sender) -> offer(cluster, message));
      ofA.addAll(a.appendAll());
    }
    apply(b.lead().subList(0, 1));
    apply(ofA.subList(1, 3));
    apply(c.lead());

    assertEquals(List.of("own 1", "own 2", "own 3"), c.calls("own"));
  }

  @Test
  void shouldNotMixThePartsOfTwoLeadershipsOfOneNode() {
    command((cluster, sender) -> offer(cluster, "x".repeat(200)));
    final List<DirectBuffer> first = b.lead();
    command((cluster, sender) -> offer(cluster, "y".repeat(200)));
    final List<DirectBuffer> second = b.lead();
    apply(second.subList(0, 2));
    apply(first.subList(2, 3));
    apply(second.subList(2, second.size()));

    assertEquals(List.of("own " + "x".repeat(200), "own " + "y".repeat(200)), c.calls("own"));
  }

  @Test
  void shouldDiscardAGroupThatIsOnlyPartlyChosen() {
    command(
        (cluster, sender) -> {
          if (cluster.role() == Cluster.Role.LEADER) {
            offer(cluster, "leader");
          }
          offer(cluster, "first");
          offer(cluster, "x".repeat(500));
        });
    apply(a.appendAll().subList(0, 2));
    c.reload();
    apply(b.lead());

    assertEquals(List.of("own first"), c.calls("own f"));
    assertEquals(2, c.calls("own").size());
  }

  @Test
  void shouldFireATimerThatEveryCommandSchedulesAgain() {
    List<DirectBuffer> inFlight = List.of();
    for (int i = 0; i < 5; i++) {
      command((cluster, sender) -> cluster.scheduleTimer(1, 0));
      apply(inFlight);
      inFlight = a.appendAll();
    }

    assertFalse(c.calls("timer").isEmpty());
  }

  @Test
  void shouldNotFireATimerThatOnlyTheFormerLeaderHasCancelled() {
    command((cluster, sender) -> cluster.scheduleTimer(1, 5));
    apply(a.appendAll());
    command(
        (cluster, sender) -> {
          if (cluster.role() == Cluster.Role.LEADER) {
            cluster.cancelTimer(1);
          }
        });
    nodes.forEach(node -> node.machine.onTimer(node, 1));
    apply(a.appendAll());
    apply(b.lead());

    assertEquals(List.of(), c.calls("timer"));
  }

  @Test
  void shouldNotRepeatARequestThatDiffersBetweenTheNodes() {
    command((cluster, sender) -> offer(cluster, "from " + cluster.memberId()));
    apply(a.appendAll());
    apply(b.lead());

    assertEquals(List.of("own from 1"), c.calls("own"));
  }

  @Test
  void shouldFireOnlyTheUncancelledTimersAfterTheNewTerm() {
    command((cluster, sender) -> Stream.of(1, 2).forEach(id -> cluster.scheduleTimer(id, 5)));
    apply(a.appendAll());
    command((cluster, sender) -> cluster.cancelTimer(1));
    // The leader fails, and both deadlines pass during the election.
    nodes.forEach(node -> Stream.of(1, 2).forEach(id -> node.machine.onTimer(node, id)));
    b.reload();
    apply(b.lead());

    assertEquals(List.of("term 1 leader=2 MILLISECONDS", "timer 2"), c.service.calls);
  }

  @Test
  void shouldRememberThatASessionIsClosingUntilTheNextTerm() {
    command((cluster, sender) -> sender.close());
    b.reload();

    assertTrue(b.service.cluster.getClientSession(SESSION).isClosing());
    apply(b.lead().subList(0, 1));
    assertFalse(b.service.cluster.getClientSession(SESSION).isClosing());
  }

  @Test
  void shouldDissentAfterTheLastCommandOfAQuietCluster() {
    answer(node -> node == c ? "540" : "600");

    assertEquals(List.of(false, false, true), dissenters());
  }

  @Test
  void shouldShiftTheDissentToAnOutvotedLeader() {
    answer(node -> node == a ? "540" : "600");
    assertEquals(List.of(false, true, true), dissenters());
    assertEquals(b.dissent, c.dissent);

    apply(b.lead());
    assertEquals(List.of(true, false, false), dissenters());
    apply(c.lead());
    assertEquals(List.of(true, false, false), dissenters());
  }

  @Test
  void shouldTellTwoDifferencesApart() {
    answer(node -> "balance " + node.id);

    assertEquals(3, nodes.stream().map(node -> node.dissent).distinct().count());
  }

  @Test
  void shouldNotDissentAfterARestartIfOnlyTheLeaderBroadcasts() {
    nodes.forEach(node -> node.nowNs += SECOND_NS);
    command(
        (cluster, sender) -> {
          sender.offer(text("reply"), 0, 5);
          if (cluster.role() == Cluster.Role.LEADER) {
            sender.offer(text("push"), 0, 4);
          }
        });
    apply(a.appendAll());
    final Node restarted = new Node(3);
    SnapshotBytes.load(restarted.machine, 1, SnapshotBytes.save(c.machine, 1));
    nodes.set(2, restarted);
    restarted.nowNs = c.nowNs;

    nodes.forEach(node -> node.nowNs += SECOND_NS);
    command((cluster, sender) -> {});
    apply(a.appendAll());

    assertEquals(List.of(false, false, false), dissenters());
  }

  /** Answers one command in a new second, after which the cluster is quiet. */
  private void answer(final Function<Node, String> answers) {
    for (final Node node : nodes) {
      final String answer = answers.apply(node);
      node.nowNs += SECOND_NS;
      node.service.onMessage = sender -> sender.offer(text(answer), 0, answer.length());
      node.machine.onCommand(node, text(""), 0, 0);
    }
    apply(a.appendAll());
    a.nowNs += SECOND_NS;
    apply(a.appendAll());
    assertEquals(List.of(), a.appendAll());
  }

  private List<Boolean> dissenters() {
    return nodes.stream().map(node -> node.dissent != 0).toList();
  }

  private void command(final BiConsumer<Cluster, ClientSession> action) {
    for (final Node node : nodes) {
      node.service.onMessage = sender -> action.accept(node.service.cluster, sender);
      node.machine.onCommand(node, text(""), 0, 0);
    }
  }

  private void apply(final List<DirectBuffer> messages) {
    for (final DirectBuffer message : messages) {
      nodes.forEach(node -> node.machine.onLeaderMessage(node, message, 0, message.capacity()));
    }
  }

  private static void offer(final Cluster cluster, final String message) {
    cluster.offer(text(message), 0, message.length());
  }

  private static final class Node extends ForwardingContext implements LocalNode {
    final ScriptedService service = new ScriptedService();
    final ClusteredServiceMachine<ScriptedService> machine =
        ClusteredServiceMachine.of(() -> service);
    private final Lifecycle lifecycle = machine.lifecycle().orElseThrow();
    private final int id;
    private int leaderships;
    private long nowNs;
    private long dissent;
    private List<DirectBuffer> appended;

    Node(final int id) {
      this.id = id;
      lifecycle.onStart(this);
    }

    List<DirectBuffer> lead() {
      leaderships++;
      lifecycle.onRoleChange(true);
      return appendAll();
    }

    List<DirectBuffer> appendAll() {
      appended = new ArrayList<>();
      lifecycle.doWork(nowNs);
      return appended;
    }

    void reload() {
      SnapshotBytes.load(machine, 1, SnapshotBytes.save(machine, 1));
    }

    List<String> calls(final String prefix) {
      return service.calls.stream().filter(call -> call.startsWith(prefix)).toList();
    }

    @Override
    public boolean append(final DirectBuffer buffer, final int offset, final int length) {
      final byte[] copy = new byte[length];
      buffer.getBytes(offset, copy);
      return appended.add(new UnsafeBuffer(copy));
    }

    @Override
    public int nodeId() {
      return id;
    }

    @Override
    public long ballot() {
      return leaderships * 10L + id;
    }

    @Override
    public int maxMessageLength() {
      return 256;
    }

    @Override
    public long sessionId() {
      return SESSION;
    }

    @Override
    public long clusterTimeNs() {
      return nowNs;
    }

    @Override
    public void dissent(final long difference) {
      dissent = difference;
    }

    @Override
    public void reply(final DirectBuffer buffer, final int offset, final int length) {}

    @Override
    public void commitReply() {}

    @Override
    public void push(
        final long sessionId, final DirectBuffer buffer, final int offset, final int length) {}

    @Override
    public boolean schedule(final long timerId, final long deadlineNs, final long intervalNs) {
      return true;
    }

    @Override
    public void cancel(final long timerId) {}
  }
}
