package io.synod.paxos;

import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;

/**
 * One node's part in Multi-Paxos, and the entry point of this package. It is comparable to the
 * election and log replication of Aeron Cluster's consensus module. A replica combines the
 * proposer, acceptor and learner roles (Lamport, "Paxos Made Simple", 3). Its inputs are messages
 * and the current time, and its outputs are calls to {@link PeerSender}, {@link VoteStore} and
 * {@link ReplicaListener}.
 *
 * <p>Call {@link #start} once. Then, in every duty cycle, pass the received messages to the {@link
 * #inbox} and call {@link #doWork}. Only one thread may call it at a time. The replica never
 * blocks, starts a thread or reads a clock.
 */
public final class Replica {
  /** The leader id if no leader is known. */
  public static final int NO_LEADER = -1;

  /**
   * Returned by {@link #propose} if this node is not the leader or has not finished leader
   * recovery.
   */
  public static final long NOT_LEADER = -1;

  /**
   * Returned by {@link #propose} if the in-flight window is full, or the leader is draining it for
   * a leadership transfer or a configuration change.
   */
  public static final long WINDOW_FULL = -2;

  /** Returned by {@link #propose} if the store has no capacity. */
  public static final long REFUSED = -3;

  private final ReplicaState state;
  private final ReplicaStatus status;
  private final ReplicaInbox inbox;
  private final ChosenPrefix prefix;
  private final Log log;
  private final Learner learner;
  private final ConfigurationGossip gossip;
  private final ReadBarrier reads;
  private long heldAtLastCycle;

  /**
   * Creates a replica.
   *
   * @param random the source of election timeouts and catch-up sources. Seed it to make a run
   *     repeatable.
   * @param tracer is told the progress of each instance. It may be {@link ReplicaTracer#IGNORED}.
   */
  public Replica(
      final ReplicaSettings settings,
      final PeerSender peers,
      final VoteStore store,
      final ReplicaListener listener,
      final RandomGenerator random,
      final ReplicaTracer tracer) {
    state = new ReplicaState(settings, peers, store, listener, random, tracer);
    status = new ReplicaStatus(state);
    inbox = new ReplicaInbox(state, status);
    prefix = new ChosenPrefix(state, status);
    log = state.log;
    learner = state.learner;
    gossip = state.gossip;
    reads = state.reads;
  }

  /** Returns the handler for the messages of peers. */
  public PeerHandler inbox() {
    return inbox;
  }

  /** Returns a live, read-only view of this replica. */
  public ReplicaStatus status() {
    return status;
  }

  /** Returns the chosen values, for snapshots and export. */
  public ChosenPrefix prefix() {
    return prefix;
  }

  /** Returns the barrier at which linearizable reads wait. */
  public ReadBarrier reads() {
    return reads;
  }

  /**
   * Recovers the replica's state from the store. Later calls to {@link #doWork} apply the chosen
   * values that follow the snapshot.
   *
   * @param restoredThrough the last instance that the state machine already reflects, or 0 if there
   *     is no snapshot.
   * @param restored the snapshot's configuration, or null if there is no snapshot or it precedes
   *     all changes.
   */
  public void start(final long nowNs, final long restoredThrough, final Configuration restored) {
    state.start(nowNs, restoredThrough, restored);
  }

  /**
   * Performs a bounded amount of work: runs timers, sends acknowledgements, serves catch-up
   * requests and applies chosen values.
   *
   * @param nowNs the monotonic time in nanoseconds, which must not decrease.
   * @return the work count. 0 means that the caller may idle.
   */
  public int doWork(final long nowNs) {
    state.advanceTime(nowNs);
    state.leaseGrant.doWork(nowNs);
    int work = state.isAcceptor ? state.acceptor.doWork() : 0;
    if (reads.areOpen()) {
      work += reads.doWork(nowNs, status.leaderId(), status.ballot());
    }
    work += state.transitions.doWork(nowNs);
    state.enterIfSealed();
    work += state.follower.doWork(nowNs);
    work += state.values.doWork(state.leader);
    expireClaim();
    if (log.chosenThrough() == gossip.latest().instance() && status.leaderId() == NO_LEADER) {
      gossip.announce(nowNs);
    }
    return work + learner.doWork(nowNs);
  }

  /**
   * Tells the peers that this node is alive although its duty cycle is held up, so that they
   * neither campaign nor step down. The messages acknowledge nothing new, so they confirm no read
   * and extend no lease. This changes no state, and may be called during {@link
   * ReplicaListener#onChosen}.
   */
  public void keepAlive() {
    state.leader.keepAlive();
    state.follower.keepAlive();
  }

  /**
   * Returns true if this node takes new values and its window has space for {@code length} more
   * bytes.
   */
  public boolean mayPropose(final int length) {
    return state.leader.isSteady()
        && !state.transitions.isDraining()
        && state.leader.hasCapacity(length);
  }

  /**
   * Proposes a value in the next instance. A proposed value is not necessarily chosen; {@link
   * ReplicaListener#onChosen} reports the outcome.
   *
   * @param value the buffer that holds the value, which is copied before the call returns.
   * @param length the length in bytes, at least 1. Length 0 is reserved for the replica's own
   *     no-ops.
   * @return the instance, or {@link #NOT_LEADER}, {@link #WINDOW_FULL} or {@link #REFUSED}.
   */
  public long propose(final DirectBuffer value, final int offset, final int length) {
    if (!state.leader.isSteady()) {
      return NOT_LEADER;
    }
    if (state.transitions.isDraining() || !state.leader.hasCapacity(length)) {
      return WINDOW_FULL;
    }
    state.tracer.onProposing(state.leader.tail() + 1);
    return state.leader.propose(value, offset, length);
  }

  /**
   * Stops or resumes taking new values, so that the in-flight window empties before a change. This
   * has no effect on a follower, and ends if the leader steps down.
   */
  public void drain(final boolean isDraining) {
    state.transitions.drain(isDraining);
  }

  /**
   * Sets whether this node's leadership is provisional, because a promise may have omitted votes. A
   * provisional leader takes values, but confirms no read and ends no vote recovery. The setting
   * lasts until the next configuration.
   */
  public void isProvisional(final boolean value) {
    state.leader.isProvisional(value);
  }

  /**
   * Returns true if this node is a leader that may propose a change now: its configuration is
   * settled, and all its proposals are chosen and applied.
   */
  public boolean mayProposeChange() {
    return status.isLeader()
        && status.isSettled()
        && !state.transitions.isTransferringLeadership()
        && !state.leader.hasProposedChange()
        && learner.appliedThrough() == state.leader.tail()
        && state.leader.inFlightInstances() == 0;
  }

  /**
   * Proposes the next configuration. This leader proposes nothing afterwards. If the change is
   * chosen, it resigns, and the next configuration elects a leader. Any configuration is safe, but
   * the caller must check that its quorums are available.
   *
   * @param next the result of {@link Configuration#next} for the instance after {@link
   *     ReplicaStatus#appliedThrough}.
   * @param successor the proposer of the next configuration that should campaign at once.
   * @return false if {@link #mayProposeChange} is false or the store has no capacity.
   * @throws IllegalArgumentException if {@code next} has another number or instance.
   */
  public boolean proposeChange(final Configuration next, final int successor) {
    if (!mayProposeChange()) {
      return false;
    }
    if (next.number() != state.configuration().number() + 1
        || next.instance() != state.leader.tail() + 1) {
      throw new IllegalArgumentException(
          "a change must follow the effective configuration and the log: number="
              + next.number()
              + " instance="
              + next.instance()
              + " tail="
              + state.leader.tail());
    }
    state.tracer.onProposing(next.instance());
    return state.leader.proposeChange(next, successor);
  }

  /**
   * Sets a check that sees each chosen configuration before it is sealed. If the check throws, the
   * node must stop, and meets the same configuration again after a restart.
   */
  public void sealCheck(final Consumer<Configuration> check) {
    log.sealCheck(check);
  }

  /** Adopts the configuration that the data directory records, which may not be in effect yet. */
  public void enrolled(final Configuration stored) {
    state.adopt(stored);
  }

  /**
   * Starts phase 1 now, without a pre-vote. The simulator and the benchmarks use this.
   *
   * @throws IllegalStateException if this node may not campaign. The message gives the reason.
   */
  public void campaign() {
    final String blockingReason = state.blockingReason();
    if (!blockingReason.isEmpty()) {
      throw new IllegalStateException("node " + state.settings.nodeId() + " " + blockingReason);
    }
    state.transitions.campaign(TransitionCause.REQUEST, state.nowNs);
  }

  /**
   * Starts a leadership transfer. This node takes no new values until the transfer ends. It either
   * resigns, which {@link ReplicaListener#onFollowing} reports, or continues to lead if the
   * successor has not caught up within an election timeout.
   *
   * <p>The caller must first make sure that the successor can win an election. A leader needs only
   * a phase-2 quorum, which may include acceptors that are recovering their votes and do not
   * promise.
   *
   * @param successor the id of another server.
   * @throws IllegalStateException if this node is not the leader or has not finished leader
   *     recovery.
   * @throws IllegalArgumentException if the successor cannot lead.
   */
  public void transferLeadership(final int successor) {
    state.transitions.transferLeadership(successor, state.nowNs);
  }

  /** Gives up this node's leadership or campaign, and postpones its next election. */
  public void stepDown() {
    state.transitions.abandonLeadership(TransitionCause.SNAPSHOT, state.nowNs);
  }

  /**
   * Ends the election timeout early, because the leader that this node follows seems to have
   * crashed. The leader's next message reverses this. A wrong call can cause a needless election,
   * but it affects neither safety nor a lease.
   */
  public void onLeaderCrashed() {
    if (!status.isLeader() && status.leaderId() != NO_LEADER) {
      state.election.onLeaderCrashed(status.leaderId(), state.nowNs);
    }
  }

  /**
   * Sets whether this node can exchange messages with enough acceptors to lead. A leader does not
   * transfer leadership to a node that cannot, because a transfer skips the pre-vote.
   *
   * @param reachesQuorum true initially.
   */
  public void reachesQuorum(final boolean reachesQuorum) {
    learner.reachesQuorum(reachesQuorum);
  }

  /**
   * Sets whether this node must not lead, because its state machine would give wrong answers. A
   * barred node steps down and does not campaign, but it still votes and learns.
   */
  public void isBarredFromLeading(final boolean isBarred) {
    learner.isBarred(isBarred);
    if (isBarred) {
      state.transitions.abandonLeadership(TransitionCause.BARRED, state.nowNs);
    }
  }

  private void expireClaim() {
    final long held = log.heldThrough();
    final boolean isCatchingUp =
        (held != heldAtLastCycle || learner.isFetchSuspended()) && status.leaderId() == NO_LEADER;
    heldAtLastCycle = held;
    if (status.leaderId() != NO_LEADER) {
      gossip.onLeaderKnown();
    }
    if (gossip.expire(isCatchingUp, state.nowNs)) {
      state.followLatest();
      state.listener.onReconfigured();
    }
  }
}
