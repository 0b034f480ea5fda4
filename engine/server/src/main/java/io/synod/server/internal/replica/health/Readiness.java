package io.synod.server.internal.replica.health;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.server.internal.replica.ReplicaTimeouts;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent.Kind;
import io.synod.server.internal.runtime.NodeEvent.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Decides whether a node is ready: its thread and its storage work, it is a member of a cluster
 * that has a leader, and its state is recent. Any thread may call {@link #notReadyReason} and
 * {@link #warnings}.
 *
 * <p>A leader steps down if it hears no quorum, so a node that knows a leader has a quorum. An
 * election leaves a node without a leader for a moment, which must not make it unready. The quorum
 * therefore counts as lost only after a grace period.
 *
 * <p>Lag is measured in time, because a number of instances means nothing without the rate. The
 * node notes the newest chosen instance, measures how long it takes to apply it, and repeats that.
 */
public final class Readiness {

  /** The states in the order of precedence. The text follows the node's name. */
  enum State {
    REMOVED("was removed from the cluster"),
    FOREIGN_DISK("does not vote, because the cluster knows it with another data directory"),
    OUT_OF_SPACE("cannot extend its journal: its warnings say why"),
    STORAGE_FAULT("cannot use its storage"),
    FEED_STUCK(
        "applies no commands, because its event feed is stuck: check the feed's disk, and take a thread dump to see where synod-feed is blocked"),
    CERTIFICATE_REFUSED("has a certificate that clients and peers refuse: its warnings say why"),
    PORT_UNREACHABLE(
        "cannot be reached by TCP, although its datagrams get through: check the firewalls"),
    IN_MINORITY(
        "votes but does not lead, because its service's answers differ from the cluster's: correct its configuration or its snapshot, and restart it; if the answers may differ between nodes, set application.role.dependent=true on every node"),
    LOADING("is loading a snapshot"),
    SNAPSHOT_STUCK(
        "is saving a snapshot that makes no progress: take a thread dump to see where it is blocked"),
    NO_QUORUM("has no quorum"),
    STARTING("has not heard a leader since it started"),
    JOINING("is joining: it is fetching the log up to the change that added it"),
    RECOVERING_VOTES("is recovering its votes from the leader"),
    CORRUPT("has an unreadable or corrupt journal, which its peers have yet to repair"),
    LEADER_UNREACHABLE("hears the leader, but the leader does not answer its messages"),
    RESUMING("was out of contact, and does not know yet how far behind it is"),
    BEHIND("is catching up"),
    UNCONFIRMED("is comparing its replayed state with the states of its peers"),
    READY("");

    final String text;

    State(final String text) {
      this.text = text;
    }
  }

  /**
   * Explains the lack of a leader. It is formatted by the thread that reads it.
   *
   * @param down the members that this node has no contact with.
   */
  private record QuorumLoss(Configuration configuration, List<Member> down) {
    @Override
    public String toString() {
      final List<String> voters =
          down.stream().filter(Member::isAcceptor).map(each -> "node " + each.id()).toList();
      final int all = configuration.quorums().acceptors();
      final int needed =
          Math.max(configuration.quorums().phase1(), configuration.quorums().phase2());
      return "has no quorum: it knows no leader"
          + (all - voters.size() < needed ? ", and reaches " : ", although it reaches ")
          + (all - voters.size())
          + " of "
          + all
          + " voters ("
          + needed
          + " are needed)"
          + (voters.isEmpty() ? "" : "; no contact with " + String.join(", ", voters));
    }
  }

  /** The node's condition at one moment. */
  interface Probe {
    /** Returns the id of the leader that the node knows, or {@link Replica#NO_LEADER}. */
    int leaderId();

    /** Returns the newest instance that the node knows to be chosen. */
    long knownChosen();

    /** Returns the last instance that the node has applied or, on a witness, stored. */
    long position();

    /** Returns the first state that holds apart from quorum and lag, or {@link State#READY}. */
    State obstacle();
  }

  private final Probe node;
  private final PeerContact contact;
  private final ErrorLogger logger;
  private final long graceNs;
  private volatile Configuration configuration;
  private volatile State state = State.STARTING;
  private volatile boolean isQuorumLost;
  private volatile long lag;
  private volatile String storageFault = "";
  private boolean hadLeader;
  private long leaderlessNs;

  /** True if this node has a log, and has restarted or lost its quorum since it knew a leader. */
  private boolean isReturning;

  /** For how long a leader is known. One that has just returned has yet to answer a probe. */
  private long leaderNs;

  private boolean isBehind = true;
  private long target = -1;
  private long targetAgeNs;

  /** For how much longer the node may be reading messages that were queued during its absence. */
  private long resumingNs;

  Readiness(
      final Probe node,
      final PeerContact contact,
      final long electionTimeoutNs,
      final ErrorLogger logger) {
    this.node = node;
    this.contact = contact;
    this.logger = logger;
    graceNs = ReplicaTimeouts.failoverNs(electionTimeoutNs);
  }

  /** Returns why the node is not ready, as a phrase that follows its name, or an empty string. */
  public String notReadyReason(final HostState host) {
    if (host.failure() != null) {
      return Liveness.describeFailure(host.failure());
    }
    if (host.phase() != HostState.Phase.RUNNING) {
      return host.phase().text;
    }
    if (HostState.isStale(host.stalledNs())) {
      return Liveness.describeStall(host);
    }
    final State now = state;
    final String fault = storageFault;
    return switch (now) {
      case STORAGE_FAULT -> fault.isEmpty() ? now.text : fault;
      case NO_QUORUM -> quorumLoss().toString();
      case BEHIND -> now.text + ": it is " + lag + " instances behind";
      default -> now.text;
    };
  }

  /**
   * Describes the loss of the quorum, and each member that this node has no contact with. A member
   * gets no warning of its own if the loss of the quorum names it.
   *
   * @param isExplained tells by id whether the transport already warns that a member is down.
   */
  List<String> warnings(final IntPredicate isExplained) {
    final List<String> warnings = new ArrayList<>();
    final boolean namesVoters = isQuorumLost;
    if (namesVoters) {
      warnings.add(quorumLoss().toString());
    }
    if (state == State.IN_MINORITY) {
      warnings.add(State.IN_MINORITY.text);
    }
    for (final Member member : contact.down()) {
      if (!(namesVoters && member.isAcceptor()) && !isExplained.test(member.id())) {
        warnings.add("has no contact with node " + member.id() + " at " + member.address());
      }
    }
    return warnings;
  }

  boolean isReady() {
    return state == State.READY;
  }

  boolean isResuming() {
    return resumingNs > 0;
  }

  String storageFault() {
    return storageFault;
  }

  void storageFault(final String fault) {
    storageFault = fault;
  }

  void reconfigure(final Configuration latest) {
    configuration = latest;
  }

  /**
   * Reports the time since the last update. After a long pause the node may be far behind without
   * knowing it, so it must measure its lag again before it is ready.
   */
  void onGap(final long gapNs) {
    if (gapNs >= ReplicaTimeouts.MAX_LAG_NS) {
      resume();
    }
  }

  /** The first messages were queued long ago, so they announce an old chosen instance. */
  private void resume() {
    resumingNs = ReplicaTimeouts.CAUGHT_UP_NS;
    isBehind = true;
    target = -1;
  }

  /**
   * Reads the node's condition, and logs a change. This allocates nothing if there is none.
   *
   * @param elapsedNs the time since the last call, less any pause of this node.
   */
  void update(final long elapsedNs) {
    final int leaderId = node.leaderId();
    checkQuorum(leaderId, elapsedNs);
    checkLag(leaderId != Replica.NO_LEADER && resumingNs == 0, elapsedNs);
    resumingNs = Math.max(0, resumingNs - elapsedNs);
    final State obstacle = node.obstacle();
    final State replication = replicationState(leaderId);
    final State next = obstacle.compareTo(replication) < 0 ? obstacle : replication;
    if (next == state) {
      return;
    }
    final boolean wasReady = state == State.READY;
    state = next;
    if (next == State.READY) {
      logger.onInfo(Kind.RECOVERY, "became ready at instance {}", node.position());
    } else if (wasReady && next == State.BEHIND) {
      logger.onEvent(
          Level.WARN,
          Kind.RECOVERY,
          "is not ready: it is {} instances and more than {} s behind",
          lag,
          TimeUnit.NANOSECONDS.toSeconds(ReplicaTimeouts.MAX_LAG_NS));
    } else if (wasReady) {
      logger.onInfo(Kind.RECOVERY, "is not ready: it {}", next.text);
    }
  }

  private State replicationState(final int leaderId) {
    if (isQuorumLost) {
      return State.NO_QUORUM;
    }
    if (!hadLeader) {
      return State.STARTING;
    }
    if (contact.isDown(leaderId) && leaderNs >= ReplicaTimeouts.PEER_DOWN_NS) {
      return State.LEADER_UNREACHABLE;
    }
    if (resumingNs > 0) {
      return State.RESUMING;
    }
    return isBehind ? State.BEHIND : State.READY;
  }

  private void checkQuorum(final int leaderId, final long elapsedNs) {
    if (leaderId == Replica.NO_LEADER) {
      leaderNs = 0;
      leaderlessNs += elapsedNs;
      if (!isQuorumLost && leaderlessNs >= graceNs) {
        isQuorumLost = true;
        logger.onEvent(hadLeader ? Level.WARN : Level.INFO, Kind.QUORUM, "{}", quorumLoss());
      }
      isReturning = (!hadLeader || isQuorumLost) && node.position() > 0;
      return;
    }
    if (isReturning) {
      isReturning = false;
      resume();
    }
    if (isQuorumLost) {
      isQuorumLost = false;
      logger.onInfo(
          Kind.QUORUM,
          "has a quorum: node {} is the leader, after {} ms without one",
          leaderId,
          TimeUnit.NANOSECONDS.toMillis(leaderlessNs));
      // The cluster may have moved on without this node.
      isBehind = true;
      target = -1;
    }
    hadLeader = true;
    leaderlessNs = 0;
    leaderNs += elapsedNs;
  }

  private void checkLag(final boolean knowsChosen, final long elapsedNs) {
    final long position = node.position();
    targetAgeNs += elapsedNs;
    // A later leader may show that the target was never chosen.
    target = Math.min(target, node.knownChosen());
    if (target >= 0 && position >= target) {
      if (targetAgeNs <= ReplicaTimeouts.CAUGHT_UP_NS) {
        isBehind = false;
      }
      target = -1;
    }
    if (target < 0 && knowsChosen) {
      target = node.knownChosen();
      targetAgeNs = 0;
    }
    if (target >= 0 && targetAgeNs > ReplicaTimeouts.MAX_LAG_NS) {
      isBehind = true;
    }
    if (isBehind) {
      lag = Math.max(0, node.knownChosen() - position);
    }
  }

  private QuorumLoss quorumLoss() {
    return new QuorumLoss(configuration, contact.down());
  }
}
