package io.synod.paxos.internal;

import java.util.List;
import org.agrona.collections.Long2LongHashMap;

/**
 * Spreads the latest chosen configuration. If a peer's message shows that it knows an older or a
 * newer one, this node sends the latest that it knows. A peer that knows a newer one answers with
 * that, so a node that has missed changes learns whom to ask for the log.
 *
 * <p>Knowing a configuration supplies peers and nothing else. A node keeps serving its effective
 * configuration until its own chosen prefix contains the change. Otherwise all nodes could stop
 * serving while the only node that holds the chosen prefix is down.
 */
final class ConfigurationGossip {
  private final PeerSender sender;
  private final int nodeId;
  private final long intervalNs;
  private final Long2LongHashMap sentNs = new Long2LongHashMap(Long.MIN_VALUE);
  private Configuration latest;
  private List<Member> peers;
  private boolean isAnnouncing;
  private long announcedNs;

  ConfigurationGossip(final ReplicaSettings settings, final PeerSender sender) {
    this.sender = sender;
    nodeId = settings.nodeId();
    intervalNs = settings.heartbeatIntervalNs();
    latest = settings.configuration();
    peers = latest.peers();
  }

  Configuration latest() {
    return latest;
  }

  /** Returns the peers of the latest configuration, which may include this node. */
  List<Member> peers() {
    return peers;
  }

  /** Records a chosen configuration, and returns true if it is the new latest one. */
  boolean onChosen(final Configuration configuration) {
    if (configuration.number() <= latest.number()) {
      return false;
    }
    latest = configuration;
    peers = configuration.peers();
    sentNs.clear();
    isAnnouncing = false;
    return true;
  }

  /**
   * Sends the latest configuration to a peer, at most once per heartbeat interval. If the message
   * is lost, the peer's next message causes another.
   */
  void inform(final int to, final long nowNs) {
    final boolean isDue = !sentNs.containsKey(to) || nowNs - sentNs.get(to) >= intervalNs;
    if (isDue && to != nodeId && Configuration.indexOf(peers, to) >= 0) {
      sentNs.put(to, nowNs);
      sender.configuration(to, latest);
    }
  }

  /**
   * Sends the latest configuration to its members once per heartbeat interval, starting after the
   * first. This is called while the configuration has no leader. Its only proposer may be a
   * promoted observer that has missed the change, and an observer sends nothing that would reveal
   * it.
   */
  void announce(final long nowNs) {
    if (!isAnnouncing) {
      isAnnouncing = true;
      announcedNs = nowNs;
    } else if (latest.number() > 1 && nowNs - announcedNs >= intervalNs) {
      announcedNs = nowNs;
      for (final Member member : latest.members()) {
        inform(member.id(), nowNs);
      }
    }
  }
}
