package io.synod.paxos;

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
 *
 * <p>Until the node's own log confirms a configuration, it is only a peer's claim, which may be
 * false. A claim that brings the node no closer to the change expires. The node then returns to its
 * former peers, and ignores all claims for long enough to elect a leader with them.
 */
final class ConfigurationGossip {
  /** In election timeouts: the first lifetime of a claim, and the pause after it. */
  private static final int CLAIM_TIMEOUTS = 10;

  /** The lifetime doubles with each expiry, because new links may be slow to open. */
  private static final int MAX_DOUBLINGS = 6;

  private final PeerSender sender;
  private final int nodeId;
  private final long intervalNs;
  private final Long2LongHashMap sentNs = new Long2LongHashMap(Long.MIN_VALUE);
  private final long claimNs;
  private Configuration confirmed;
  private Configuration latest;
  private int claimant;
  private boolean isWithdrawn;
  private int expiries;
  private long expiredNs;
  private long progressNs;
  private List<Member> peers;
  private boolean isAnnouncing;
  private long announcedNs;

  ConfigurationGossip(final ReplicaSettings settings, final PeerSender sender) {
    this.sender = sender;
    nodeId = settings.nodeId();
    intervalNs = settings.heartbeatIntervalNs();
    claimNs = CLAIM_TIMEOUTS * settings.electionTimeoutNs();
    confirmed = settings.configuration();
    latest = confirmed;
    peers = latest.peers();
  }

  Configuration confirmed() {
    return confirmed;
  }

  Configuration latest() {
    return latest;
  }

  /** Returns the peers of the latest configuration, which may include this node. */
  List<Member> peers() {
    return peers;
  }

  /**
   * Returns true if the latest configuration is confirmed, or was claimed again after an expiry.
   */
  boolean isCredible() {
    return latest.number() == confirmed.number() || expiries > 0;
  }

  /** Records a configuration that is certainly chosen, and returns true if it is the new latest. */
  boolean onConfirmed(final Configuration configuration) {
    if (configuration.number() <= confirmed.number()) {
      return false;
    }
    confirmed = configuration;
    expiries = 0;
    return configuration.number() >= latest.number()
        && !configuration.equals(latest)
        && follow(configuration);
  }

  /** Records a peer's claim, and returns true if it is the new latest configuration. */
  boolean onClaimed(final int from, final Configuration configuration, final long nowNs) {
    if (configuration.number() <= latest.number()
        || (expiries > 0 && nowNs - expiredNs < claimNs)) {
      return false;
    }
    progressNs = nowNs;
    claimant = from;
    isWithdrawn = false;
    return follow(configuration);
  }

  /**
   * Records the number of a peer's configuration. If the claimant contradicts its claim, the values
   * that it supplies lead to no change, so they no longer postpone the expiry.
   */
  void onReported(final int from, final int number) {
    if (from == claimant) {
      isWithdrawn = number < latest.number();
    }
  }

  /** A leader refutes the expired claims, so the next claim counts as the first one again. */
  void onLeaderKnown() {
    if (latest.number() == confirmed.number()) {
      expiries = 0;
    }
  }

  /**
   * Drops a claim that has expired, and returns true if it did.
   *
   * @param isCatchingUp whether this node has made progress towards the change since the last call.
   */
  boolean expire(final boolean isCatchingUp, final long nowNs) {
    if (latest.number() == confirmed.number() || (isCatchingUp && !isWithdrawn)) {
      progressNs = nowNs;
    }
    if (nowNs - progressNs <= claimNs << Math.min(expiries, MAX_DOUBLINGS)) {
      return false;
    }
    expiries++;
    expiredNs = nowNs;
    return follow(confirmed);
  }

  private boolean follow(final Configuration configuration) {
    latest = configuration;
    peers = configuration.peers();
    sentNs.clear();
    isAnnouncing = false;
    return true;
  }

  /**
   * Sends the confirmed configuration to a peer, so that no false claim spreads. It does so at most
   * once per heartbeat interval. If the message is lost, the peer's next message causes another.
   */
  void inform(final int to, final long nowNs) {
    final boolean isDue = !sentNs.containsKey(to) || nowNs - sentNs.get(to) >= intervalNs;
    if (isDue && to != nodeId && Configuration.indexOf(peers, to) >= 0) {
      sentNs.put(to, nowNs);
      sender.configuration(to, confirmed);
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
