package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.PeerSender;
import io.synod.paxos.Quorums;
import io.synod.test.TestPorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The links of real transports follow the configuration. */
@Tag("slow")
class ChangingPeersTest {
  private static final int PORTS = 6;

  private final int basePort = TestPorts.reserve(4 * PORTS);
  private Configuration latest =
      new Configuration(1, List.of(server(1, 0, 0)), Quorums.majority(1));
  private int sequence;

  @Test
  void shouldFollowAddedMovedAndReplacedPeersAndLeaveTheOthersAlone() {
    try (TestCluster cluster = new TestCluster(1, s -> s.termBytes(8 << 20))) {
      final TestCluster.Node first = cluster.join(1, 1, latest);
      first.reconfigure(next(server(1, 0, 0), server(2, 1, 1)));
      final TestCluster.Node second = cluster.join(2, 1, latest);
      exchange(cluster, 1, 2);

      // The new link gets a shorter broadcast term than the one that exists.
      next(server(1, 0, 0), server(2, 1, 1), server(3, 2, 2));
      List.of(first, second).forEach(node -> node.reconfigure(latest));
      cluster.join(3, 5, latest);
      exchange(cluster, 1, 3);
      exchange(cluster, 2, 3);

      cluster.stop(3);
      next(server(1, 0, 0), server(2, 1, 1), server(3, 2, 3));
      List.of(first, second).forEach(node -> node.reconfigure(latest));
      cluster.join(3, 6, latest);
      exchange(cluster, 1, 3);

      // Node 4 replaces a dead node at its address, before the previous link has finished opening.
      cluster.stop(3);
      first.reconfigure(next(server(1, 0, 0), server(2, 1, 1), server(3, 2, 2)));
      cluster.work();
      first.reconfigure(next(server(1, 0, 0), server(2, 1, 1), server(4, 3, 2)));
      assertFalse(first.peers().reject(3, TestCluster.BALLOT, TestCluster.BALLOT));
      cluster.join(4, 9, latest);
      exchange(cluster, 1, 4);

      // Node 5 takes over the slot of node 4, which keeps running and sending.
      next(server(1, 0, 0), server(2, 1, 1));
      first.reconfigure(next(server(1, 0, 0), server(2, 1, 1), server(5, 3, 3)));
      cluster.join(5, 1, latest);
      exchange(cluster, 1, 5);
      final long unknown = first.runtime().dropped(DatagramDrop.UNKNOWN_SOURCE);
      cluster.await(
          "the previous owner is dropped",
          () -> {
            cluster.node(4).peers().reject(1, TestCluster.BALLOT, TestCluster.BALLOT);
            return first.runtime().dropped(DatagramDrop.UNKNOWN_SOURCE) > unknown;
          });
      assertTrue(first.events().stream().noneMatch(event -> event.startsWith("reject")));

      exchange(cluster, 1, 2);
      assertEquals(0, first.counts().reopened());
    }
  }

  @Test
  void shouldWarnAboutAPeerWhosePortIsOutOfRange() {
    try (TestCluster cluster = new TestCluster(1, s -> {})) {
      final TestCluster.Node node = cluster.join(1, 1, latest);
      node.reconfigure(next(server(1, 0, 0), server(2, 1, 1).withAddress("127.0.0.1:65536")));

      assertTrue(node.transport().warnings().get(0).startsWith("cannot connect to node 2"));
      assertFalse(node.peers().reject(2, TestCluster.BALLOT, TestCluster.BALLOT));
      node.reconfigure(next(server(1, 0, 0)));
      assertEquals(List.of(), node.transport().warnings());
    }
  }

  private Member server(final int id, final int slot, final int host) {
    return Member.server(id).withSlot(slot).withAddress("127.0.0.1:" + (basePort + host * PORTS));
  }

  private Configuration next(final Member... members) {
    final List<Member> list = List.of(members);
    final Quorums quorums =
        Quorums.majority((int) list.stream().filter(Member::isAcceptor).count());
    latest = latest.next(latest.instance() + 1, list, quorums, AgreedSettings.DEFAULT, 0);
    return latest;
  }

  /** Waits until two nodes hear each other on the broadcast and the control stream. */
  private void exchange(final TestCluster cluster, final int one, final int other) {
    hear(cluster, one, other);
    hear(cluster, other, one);
  }

  private void hear(final TestCluster cluster, final int from, final int to) {
    final PeerSender sender = cluster.node(from).peers();
    final long ballot = Ballot.of(1, from);
    final int number = ++sequence;
    final List<String> expected =
        List.of(TestCluster.heartbeat(ballot, number), "fetchChosen " + from + " 1 " + number);
    cluster.await(
        "node " + to + " hears node " + from,
        () -> {
          sender.heartbeat(ballot, 1, 0, 0, number, PeerSender.NO_INCARNATIONS);
          sender.fetchChosen(to, 1, number);
          return cluster.node(to).events().containsAll(expected);
        });
    cluster.node(to).events().removeAll(expected);
  }
}
