package io.synod.server.internal.group;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.Replica;
import io.synod.server.internal.metrics.Metric;
import io.synod.server.internal.metrics.Metrics;
import io.synod.server.internal.rsm.PeerClocks;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps one series of each per-peer metric for the other members of the latest configuration. It
 * only observes existing traffic. Contact is measured with the clock probes, which every node
 * exchanges with every voter, and lag with the acknowledgements that voters send to the leader.
 */
final class PeerMetrics {
  private static final List<Metric> METRICS =
      List.of(Metric.PEER_IS_UP, Metric.PEER_SILENCE_NANOSECONDS, Metric.PEER_LAG_INSTANCES);

  private final int nodeId;
  private final Metrics metrics;
  private final Replica replica;
  private final List<Peer> peers = new ArrayList<>();
  private long nowNs;

  PeerMetrics(final int nodeId, final Metrics metrics, final Replica replica) {
    this.nodeId = nodeId;
    this.metrics = metrics;
    this.replica = replica;
  }

  /** Sets the time. Its resolution may be as coarse as a millisecond. */
  void tick(final long nowNs) {
    this.nowNs = nowNs;
  }

  /**
   * Adds and removes series. Two nodes that do not vote never hear each other, so they get none.
   */
  void reconfigure(final Configuration latest) {
    final boolean isVoter = latest.indexOf(nodeId) >= 0 && latest.member(nodeId).isAcceptor();
    final List<Integer> ids =
        latest.members().stream()
            .filter(member -> member.id() != nodeId && (isVoter || member.isAcceptor()))
            .map(Member::id)
            .toList();
    for (final Peer peer : List.copyOf(peers)) {
      if (!ids.contains(peer.id)) {
        peers.remove(peer);
        METRICS.forEach(metric -> metrics.unregister(metric.key(peer.id)));
      }
    }
    for (final int id : ids) {
      if (find(id) == null) {
        add(new Peer(id));
      }
    }
  }

  void onHeard(final int from) {
    final Peer peer = find(from);
    if (peer != null) {
      peer.wasHeard = true;
      peer.heardNs = nowNs;
    }
  }

  private void add(final Peer peer) {
    peers.add(peer);
    metrics.register(Metric.PEER_IS_UP.key(peer.id), peer::isUp);
    metrics.register(Metric.PEER_SILENCE_NANOSECONDS.key(peer.id), peer::silenceNs);
    metrics.register(Metric.PEER_LAG_INSTANCES.key(peer.id), peer::lag);
  }

  private Peer find(final int id) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).id == id) {
        return peers.get(i);
      }
    }
    return null;
  }

  private final class Peer {
    private final int id;
    private boolean wasHeard;
    private long heardNs = nowNs;

    Peer(final int id) {
      this.id = id;
    }

    long isUp() {
      return wasHeard && silenceNs() < PeerClocks.MAX_SAMPLE_AGE_NS ? 1 : 0;
    }

    long silenceNs() {
      return nowNs - heardNs;
    }

    long lag() {
      final long lag = replica.lagOf(id);
      return lag < 0 ? Metrics.ABSENT : lag;
    }
  }
}
