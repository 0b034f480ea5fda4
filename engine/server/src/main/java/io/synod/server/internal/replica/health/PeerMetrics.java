package io.synod.server.internal.replica.health;

import io.synod.paxos.ReplicaStatus;
import io.synod.server.internal.replica.health.PeerContact.Peer;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import java.util.List;

/**
 * Keeps one series of each per-peer metric for the members that {@link PeerContact} tracks. Lag is
 * measured with the acknowledgements that voters send to the leader.
 */
public final class PeerMetrics {
  private static final List<Metric> METRICS =
      List.of(Metric.PEER_IS_UP, Metric.PEER_SILENCE_NANOSECONDS, Metric.PEER_LAG_INSTANCES);

  private final PeerContact contact;
  private final Metrics metrics;
  private final ReplicaStatus replica;
  private List<Peer> peers = List.of();

  public PeerMetrics(
      final PeerContact contact, final Metrics metrics, final ReplicaStatus replica) {
    this.contact = contact;
    this.metrics = metrics;
    this.replica = replica;
  }

  /** Adds and removes series. This must follow {@link PeerContact#reconfigure}. */
  public void reconfigure() {
    final List<Peer> next = contact.peers();
    for (final Peer peer : peers) {
      if (!next.contains(peer)) {
        METRICS.forEach(metric -> metrics.unregister(metric.key(peer.id())));
      }
    }
    for (final Peer peer : next) {
      if (!peers.contains(peer)) {
        metrics.register(Metric.PEER_IS_UP.key(peer.id()), () -> peer.isUp() ? 1 : 0);
        metrics.register(Metric.PEER_SILENCE_NANOSECONDS.key(peer.id()), peer::silenceNs);
        metrics.register(Metric.PEER_LAG_INSTANCES.key(peer.id()), () -> lag(peer));
      }
    }
    peers = next;
  }

  private long lag(final Peer peer) {
    final long lag = replica.lagOf(peer.id());
    return lag < 0 ? Metrics.ABSENT : lag;
  }
}
