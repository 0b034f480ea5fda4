package io.synod.server.internal.replica.group;

import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.PermitHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;

/**
 * Lets only one voter at a time start queries, so that two of them cannot hang before either query
 * is announced. This is the mutual exclusion of Ricart and Agrawala (1981), in the variant of
 * Carvalho and Roucairol (1983). A node needs the consent of each peer, and keeps it until that
 * peer asks for it back. No message is therefore sent while only one voter has queries.
 *
 * <p>Reads must go on without a peer that has failed, so its consent is presumed if it does not
 * answer. If a query is the reason, the peer has announced it by then, and the {@link
 * QuorumReserve} decides. A node whose duty cycle was late asks again before it starts a query,
 * because its own consent may have been presumed.
 */
final class QueryPermit implements PermitHandler {
  /** Sends the message that {@link PermitHandler} receives. It may be lost. */
  @FunctionalInterface
  interface Sender {
    void send(int to, boolean isConsent, long ticket);
  }

  /** A node that has the permit and is busy with queries lets its peers wait for this long. */
  private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long LATE_CYCLE_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long RESEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

  /**
   * These requests outlast a cycle that is almost late, the time until its query is announced, and
   * a round trip. Counting requests instead of time leaves out this node's own pauses.
   */
  private static final int REQUESTS_BEFORE_PRESUMING = 10;

  private static final long NO_TICKET = 0;

  /** Another member that takes part in the protocol and answers queries. */
  private static final class Peer {
    final int id;
    boolean hasConsented;

    /** The ticket of this node's unanswered request, if there is one. */
    long asked;

    int unansweredRequests;

    /** The start of the interval after which the peer must hear from this node again. */
    long resendFromNs;

    /** The ticket of the peer's request that waits for the end of this node's turn, if any. */
    long deferred;

    Peer(final int id) {
      this.id = id;
    }

    boolean allowsQueries() {
      return hasConsented || unansweredRequests > REQUESTS_BEFORE_PRESUMING;
    }
  }

  private final int nodeId;
  private final Supplier<Configuration> configurations;
  private final NanoClock clock;
  private final Sender sender;
  private Configuration configuration;
  private Peer[] peers = {};
  private long highestTicket;

  /** The ticket with which this node waits for its turn or has it, if it has queries. */
  private long ticket;

  private boolean hasTurnBegun;
  private long turnStartNs;
  private long cycleStartNs;
  private boolean isWantedInCycle;
  private boolean isHeldInCycle;

  QueryPermit(
      final int nodeId,
      final Supplier<Configuration> configurations,
      final NanoClock clock,
      final Sender sender) {
    this.nodeId = nodeId;
    this.configurations = configurations;
    this.clock = clock;
    this.sender = sender;
    cycleStartNs = clock.nanoTime();
  }

  /** Starts a duty cycle. Call this before the peers' messages are handled. */
  void onCycle(final long nowNs) {
    if (ticket != NO_TICKET
        && (!isWantedInCycle || (hasTurnBegun && nowNs - turnStartNs >= TURN_NS))) {
      endTurn();
    }
    final boolean wasLate = nowNs - cycleStartNs >= LATE_CYCLE_NS;
    cycleStartNs = nowNs;
    isWantedInCycle = false;
    for (final Peer peer : peers) {
      peer.hasConsented &= !wasLate;
    }
  }

  /**
   * Repeats the unanswered requests. This continues after a consent has been presumed, because the
   * two sides of a partition both have the permit until one of them hears a request.
   */
  void doSlowWork(final long nowNs) {
    updatePeers();
    for (final Peer peer : peers) {
      final boolean isDue = nowNs - peer.resendFromNs >= RESEND_INTERVAL_NS;
      if (isDue && peer.asked != NO_TICKET) {
        peer.unansweredRequests += peer.allowsQueries() ? 0 : 1;
        sendRequest(peer, peer.asked);
      } else if (isDue && peer.deferred != NO_TICKET) {
        // The earlier ticket shows the peer that this node is alive and comes first.
        sendRequest(peer, ticket);
      }
    }
  }

  /**
   * Asks for the permit, and returns true if this node has it for the rest of the duty cycle. The
   * node keeps its place for as long as it calls this in every cycle.
   */
  boolean tryAcquire() {
    if (!isWantedInCycle) {
      isWantedInCycle = true;
      isHeldInCycle = collectConsents() && clock.nanoTime() - cycleStartNs < LATE_CYCLE_NS;
    }
    return isHeldInCycle;
  }

  /** Reports that a query may start, so that the peers get their turn soon. */
  void onUsed() {
    if (!hasTurnBegun) {
      hasTurnBegun = true;
      turnStartNs = cycleStartNs;
    }
  }

  @Override
  public void onQueryPermit(final int from, final boolean isConsent, final long number) {
    final Peer peer = peerOf(from);
    if (!isConsent) {
      onRequest(peer, number);
    } else if (peer.asked == number) {
      peer.hasConsented = true;
      peer.asked = NO_TICKET;
      peer.unansweredRequests = 0;
    }
  }

  private void onRequest(final Peer peer, final long number) {
    highestTicket = Math.max(highestTicket, number);
    peer.unansweredRequests = 0;
    final boolean comesFirst = ticket < number || (ticket == number && nodeId < peer.id);
    if (ticket == NO_TICKET || !comesFirst) {
      consent(peer, number);
      return;
    }
    if (peer.deferred == NO_TICKET && peer.asked == NO_TICKET) {
      peer.resendFromNs = cycleStartNs;
    }
    peer.deferred = Math.max(peer.deferred, number);
  }

  private boolean collectConsents() {
    updatePeers();
    if (ticket == NO_TICKET) {
      ticket = ++highestTicket;
    }
    boolean hasAll = true;
    for (final Peer peer : peers) {
      if (!peer.hasConsented && peer.asked == NO_TICKET) {
        peer.asked = ticket;
        sendRequest(peer, ticket);
      }
      hasAll &= peer.allowsQueries();
    }
    return hasAll;
  }

  private void endTurn() {
    ticket = NO_TICKET;
    hasTurnBegun = false;
    for (final Peer peer : peers) {
      if (peer.deferred != NO_TICKET) {
        consent(peer, peer.deferred);
      }
    }
  }

  /** This also withdraws the own request, or else two consents could cross and both count. */
  private void consent(final Peer peer, final long number) {
    peer.hasConsented = false;
    peer.asked = NO_TICKET;
    peer.unansweredRequests = 0;
    peer.deferred = NO_TICKET;
    sender.send(peer.id, true, number);
  }

  private void sendRequest(final Peer peer, final long number) {
    peer.resendFromNs = cycleStartNs;
    sender.send(peer.id, false, number);
  }

  private void updatePeers() {
    if (configuration != configurations.get()) {
      configuration = configurations.get();
      peers =
          configuration.members().stream()
              .filter(member -> member.id() != nodeId && member.takesPart() && member.isLearner())
              .map(member -> peerOf(member.id()))
              .toArray(Peer[]::new);
    }
  }

  /** A node that this one does not know as a peer yet gets a record that is not kept. */
  private Peer peerOf(final int id) {
    for (final Peer peer : peers) {
      if (peer.id == id) {
        return peer;
      }
    }
    return new Peer(id);
  }
}
