package io.synod.server.internal.replica.health;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which other members this node has contact with, and logs the changes. It sends nothing,
 * but observes the clock probes that every node exchanges with every voter. Two nodes that do not
 * vote therefore never hear each other, and are not tracked. The protocol does not use the result.
 */
public final class PeerContact {

  /** Another member of the latest configuration. */
  static final class Peer {
    private final int id;
    private Member member;
    private boolean wasHeard;
    private boolean isDown;
    private long silenceNs;

    private Peer(final int id) {
      this.id = id;
    }

    int id() {
      return id;
    }

    /** Returns true if the peer was heard within the timeout. */
    boolean isUp() {
      return wasHeard && !isDown;
    }

    /** Returns for how long this node has run without hearing the peer. */
    long silenceNs() {
      return silenceNs;
    }
  }

  private final int nodeId;
  private final ErrorLogger logger;
  private Peer[] peers = {};
  private volatile List<Member> down = List.of();

  PeerContact(final int nodeId, final ErrorLogger logger) {
    this.nodeId = nodeId;
    this.logger = logger;
  }

  void reconfigure(final Configuration latest) {
    final boolean isVoter = latest.indexOf(nodeId) >= 0 && latest.member(nodeId).isAcceptor();
    final List<Peer> next = new ArrayList<>();
    for (final Member member : latest.members()) {
      if (member.id() != nodeId && (isVoter || member.isAcceptor())) {
        final Peer known = find(member.id());
        final Peer peer = known == null ? new Peer(member.id()) : known;
        peer.member = member;
        next.add(peer);
      }
    }
    peers = next.toArray(new Peer[0]);
    publish();
  }

  /** Only a voter's reply counts, because its own probe does not show that it hears this node. */
  public void onClockProbe(final int from, final boolean isReply) {
    final Peer peer = find(from);
    if (peer == null || (!isReply && peer.member.isAcceptor())) {
      return;
    }
    if (peer.isDown) {
      peer.isDown = false;
      publish();
      logger.onInfo(Kind.QUORUM, "has contact with node {} after {} ms", from, ms(peer.silenceNs));
    }
    peer.wasHeard = true;
    peer.silenceNs = 0;
  }

  /**
   * Advances the time.
   *
   * @param elapsedNs the time since the last call, less any pause of this node.
   */
  void update(final long elapsedNs) {
    for (final Peer peer : peers) {
      peer.silenceNs += elapsedNs;
      if (!peer.isDown && peer.silenceNs >= ReplicaTimeouts.PEER_DOWN_NS) {
        peer.isDown = true;
        publish();
        // The nodes of a cluster rarely start at the same time.
        logger.onEvent(
            peer.wasHeard ? Level.WARN : Level.INFO,
            Kind.QUORUM,
            "has had no contact with node {} at {} for {} ms",
            peer.id,
            peer.member.address(),
            ms(peer.silenceNs));
      }
    }
  }

  List<Peer> peers() {
    return List.of(peers);
  }

  private Peer find(final int id) {
    for (final Peer peer : peers) {
      if (peer.id == id) {
        return peer;
      }
    }
    return null;
  }

  int votersUpBesides(final int id) {
    int count = 0;
    for (final Peer peer : peers) {
      if (peer.id != id && peer.isUp() && peer.member.isAcceptor()) {
        count++;
      }
    }
    return count;
  }

  /** Returns true if a tracked peer has been silent for the timeout. */
  public boolean isDown(final int id) {
    final Peer peer = find(id);
    return peer != null && peer.isDown;
  }

  /** Returns the members that are down. Any thread may call this. */
  public List<Member> down() {
    return down;
  }

  private void publish() {
    final List<Member> members = new ArrayList<>();
    for (final Peer peer : peers) {
      if (peer.isDown) {
        members.add(peer.member);
      }
    }
    down = List.copyOf(members);
  }

  private static long ms(final long ns) {
    return TimeUnit.NANOSECONDS.toMillis(ns);
  }
}
