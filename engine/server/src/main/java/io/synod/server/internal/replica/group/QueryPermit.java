package io.synod.server.internal.replica.group;

import io.synod.codec.peer.PermitStep;
import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.PermitHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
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
 * QuorumReserve} decides. Otherwise the peer finds an ultimatum when it wakes up, and yields.
 */
final class QueryPermit implements PermitHandler {
  /** Sends the message that {@link PermitHandler} receives. It may be lost. */
  @FunctionalInterface
  interface Sender {
    void send(int to, PermitStep step, long ticket);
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

  /** A peer that has seen no ultimatum can still answer before its consent is presumed. */
  private static final int REQUESTS_BEFORE_ULTIMATUM = REQUESTS_BEFORE_PRESUMING / 2;

  private static final long NO_TICKET = 0;

  /** Another member that takes part in the protocol and answers queries. */
  private static final class Peer {
    final int id;
    boolean hasConsented;
    boolean hasRefused;

    /** The ticket of this node's unanswered request, if there is one. */
    long asked;

    long askedNs;
    int unansweredRequests;

    /** The ticket of the last request to which this node has consented. */
    long granted;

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
  private int configurationNumber = -1;
  private Peer[] peers = {};
  private long highestTicket;

  /** The ticket with which this node waits for its turn or has it, if it has queries. */
  private long ticket;

  private boolean hasTurnBegun;
  private long turnStartNs;
  private long cycleStartNs;

  /** Whether messages from the time of a late cycle may still wait, such as an ultimatum. */
  private boolean hasBacklog;

  private long backlogSinceNs;
  private boolean isWantedInCycle;
  private boolean isHeldInCycle;
  private PermitStep consentStep = PermitStep.CONSENT;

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
    if (nowNs - cycleStartNs >= LATE_CYCLE_NS) {
      hasBacklog = true;
      backlogSinceNs = nowNs;
    }
    cycleStartNs = nowNs;
    isWantedInCycle = false;
  }

  /** Reports how many messages the cycle has handled. A saturated node may always find some. */
  void onPolled(final int messages) {
    hasBacklog &= messages > 0 && cycleStartNs - backlogSinceNs < LATE_CYCLE_NS;
  }

  /**
   * Repeats the unanswered requests. This continues after a consent has been presumed, because the
   * two sides of a partition both have the permit until one of them hears a request.
   */
  void doSlowWork(final long nowNs) {
    updatePeers();
    for (final Peer peer : peers) {
      if (peer.asked != NO_TICKET && nowNs - peer.askedNs >= RESEND_INTERVAL_NS) {
        peer.unansweredRequests += peer.allowsQueries() ? 0 : 1;
        sendRequest(peer);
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
      isHeldInCycle =
          collectConsents() && !hasBacklog && clock.nanoTime() - cycleStartNs < LATE_CYCLE_NS;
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

  /**
   * Sets what this node sends in place of a consent. Any other answer has the effect of a lost
   * consent, except that the peer cannot presume it, so the peer repeats its request.
   */
  void consentWith(final PermitStep step) {
    consentStep = step;
  }

  /** Returns true if a peer's latest answer is a refusal, and that peer is not down. */
  boolean isRefused(final IntPredicate isDown) {
    boolean isRefused = false;
    for (final Peer peer : peers) {
      isRefused |= peer.hasRefused && !isDown.test(peer.id);
    }
    return isRefused;
  }

  @Override
  public void onQueryPermit(final int from, final PermitStep step, final long number) {
    updatePeers();
    final Peer peer = peerOf(from);
    if (step == PermitStep.REQUEST || step == PermitStep.ULTIMATUM) {
      onRequest(peer, number, step == PermitStep.ULTIMATUM);
    } else if (peer.asked == number) {
      peer.unansweredRequests = 0;
      peer.hasRefused = step == PermitStep.REFUSAL;
      if (step == PermitStep.CONSENT) {
        peer.hasConsented = true;
        peer.asked = NO_TICKET;
      }
    }
  }

  private void onRequest(final Peer peer, final long number, final boolean isUltimatum) {
    highestTicket = Math.max(highestTicket, number);
    if (isUltimatum && number == peer.granted && !peer.hasConsented) {
      // A peer that hears nothing repeats its request for ever, which must not stop the queries.
      sender.send(peer.id, consentStep, number);
    } else if (!comesBefore(peer, number)) {
      consent(peer, number);
    } else if (isUltimatum && hasBacklog) {
      peer.deferred = number;
      endTurn();
    } else {
      peer.deferred = number;
      sender.send(peer.id, PermitStep.DEFERRAL, number);
    }
  }

  private boolean comesBefore(final Peer peer, final long number) {
    return ticket != NO_TICKET && (ticket < number || (ticket == number && nodeId < peer.id));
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
        sendRequest(peer);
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
    peer.hasRefused = false;
    peer.asked = NO_TICKET;
    peer.unansweredRequests = 0;
    peer.deferred = NO_TICKET;
    peer.granted = number;
    sender.send(peer.id, consentStep, number);
  }

  private void sendRequest(final Peer peer) {
    final boolean isUltimatum = peer.unansweredRequests >= REQUESTS_BEFORE_ULTIMATUM;
    peer.askedNs = cycleStartNs;
    sender.send(peer.id, isUltimatum ? PermitStep.ULTIMATUM : PermitStep.REQUEST, peer.asked);
  }

  /** A change voids all consents, because a peer forgets those that it gave to a demoted node. */
  private void updatePeers() {
    final Configuration configuration = configurations.get();
    if (configuration.number() != configurationNumber) {
      configurationNumber = configuration.number();
      peers =
          configuration.members().stream()
              .filter(member -> member.id() != nodeId && member.takesPart() && member.isLearner())
              .map(member -> new Peer(member.id()))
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
