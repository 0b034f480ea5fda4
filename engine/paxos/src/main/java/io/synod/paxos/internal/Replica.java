package io.synod.paxos.internal;

import java.util.List;
import java.util.Set;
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
 * <p>Call {@link #start} once. Then, in every duty cycle, deliver the received messages and call
 * {@link #doWork}. All calls must come from one thread. The replica never blocks, starts a thread
 * or reads a clock.
 */
public final class Replica implements PeerHandler {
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

  /**
   * A pause between duty cycles consumes at most this fraction of the election timeout, so that the
   * node first reads the messages that arrived meanwhile. Pauses must count for something, or a
   * node that is always slow would never campaign.
   */
  private static final int STALL_DIVISOR = 4;

  private final ReplicaListener listener;
  private final ReplicaTracer tracer;
  private final ReplicaCounts counts = new ReplicaCounts();
  private final Log log;
  private final VoteRecovery voteRecovery;

  private final Learner learner;

  private final CatchUpServer values;
  private final LeaseGrant leaseGrant;
  private final ReadBarrier reads;

  private final PeerSender peers;
  private final RandomGenerator random;
  private final ElectionTimes times = new ElectionTimes();
  private final ConfigurationGossip gossip;
  private long nowNs;
  private long heldAtLastCycle;

  // The roles, which are rebuilt for each configuration.
  private ReplicaSettings settings;
  private Member own;
  private boolean isAcceptor;
  private Acceptor acceptor;
  private Follower follower;
  private Leader leader;
  private Election election;
  private RoleTransitions transitions;

  // A Prepare of the next configuration that has overtaken the news of the change.
  private long earlyBallot;
  private int earlyAttempt;

  /** The last instance of the last leader that named this node as its successor. */
  private long successorAfter;

  /**
   * Creates a replica without a tracer.
   *
   * @param random the source of election timeouts and catch-up sources. Seed it to make a run
   *     repeatable.
   */
  public Replica(
      final ReplicaSettings settings,
      final PeerSender peers,
      final VoteStore store,
      final ReplicaListener listener,
      final RandomGenerator random) {
    this(settings, peers, store, listener, random, ReplicaTracer.IGNORED);
  }

  /** Creates a replica that reports the progress of each instance to a tracer. */
  public Replica(
      final ReplicaSettings settings,
      final PeerSender peers,
      final VoteStore store,
      final ReplicaListener listener,
      final RandomGenerator random,
      final ReplicaTracer tracer) {
    this.settings = settings;
    this.tracer = tracer;
    this.listener = listener;
    this.peers = peers;
    this.random = random;
    log = new Log(store, settings.configuration());
    gossip = new ConfigurationGossip(settings, peers);
    voteRecovery = new VoteRecovery(log);
    leaseGrant = new LeaseGrant(settings.lease());
    learner = new Learner(settings, log, peers, listener, counts, random);
    values = new CatchUpServer(settings, log, peers, listener, counts);
    reads = new ReadBarrier(settings, log, peers, counts, learner);
    buildRoles();
    adopt(log.configuration());
  }

  /**
   * Recovers the replica's state from the store. Later calls to {@link #doWork} apply the chosen
   * values, starting at instance 1.
   */
  public void start(final long nowNs) {
    start(nowNs, 0, null);
  }

  /**
   * Recovers like {@link #start(long)}, but continues after a durable snapshot.
   *
   * @param restoredThrough the last instance that the state machine already reflects, or 0 if there
   *     is no snapshot.
   * @param restored the snapshot's configuration, or null if there is no snapshot or it precedes
   *     all changes.
   */
  public void start(final long nowNs, final long restoredThrough, final Configuration restored) {
    this.nowNs = nowNs;
    log.recover();
    if (restored != null) {
      log.seal(restored);
    }
    final long voted = Math.min(restoredThrough, log.records().tail());
    if (ownMember().isAcceptor()
        && log.configuration().quorums().acceptors() == 1
        && voted > log.chosenThrough()
        && log.chosenThrough() >= log.configuration().instance()) {
      // This node is the only acceptor, so its votes are chosen, and no other node could supply the
      // values.
      log.chosen(voted);
    }
    log.startAfter(restoredThrough);
    log.markUnheldAsFaulty();
    log.sealHeldChanges();
    final boolean hasEntered = hasSealed();
    buildRoles();

    learner.restored(restoredThrough);
    voteRecovery.start(isAcceptor);
    if (isAcceptor) {
      leaseGrant.start(nowNs);
    }
    election.onSeen(log.highestRecorded());
    election.start(nowNs);
    if (hasEntered) {
      adopt(configuration());
      listener.onReconfigured();
    }
    enterIfSealed();
  }

  /**
   * Performs a bounded amount of work: runs timers, sends acknowledgements, serves catch-up
   * requests and applies chosen values.
   *
   * @param nowNs the monotonic time in nanoseconds, which must not decrease.
   * @return the work count. 0 means that the caller may idle.
   */
  public int doWork(final long nowNs) {
    final long stallNs = nowNs - this.nowNs - settings.electionTimeoutNs() / STALL_DIVISOR;
    this.nowNs = nowNs;
    if (stallNs > 0) {
      counts.increment(ReplicaCounter.DUTY_CYCLE_STALLS);
      election.onStall(stallNs);
      leader.onStall(stallNs);
    }
    leaseGrant.doWork(nowNs);
    int work = isAcceptor ? acceptor.doWork() : 0;
    work += reads.areOpen() ? reads.doWork(nowNs, leaderId(), ballot()) : 0;
    work += transitions.doWork(nowNs);
    enterIfSealed();
    work += follower.doWork(nowNs);
    work += values.doWork(leader);
    expireClaim();
    if (log.chosenThrough() == gossip.latest().instance() && leaderId() == NO_LEADER) {
      gossip.announce(nowNs);
    }
    return work + learner.doWork(nowNs);
  }

  /**
   * Starts phase 1 now, without a pre-vote. This is meant for planned leader changes and tests.
   *
   * @throws IllegalStateException if this node may not campaign. The message gives the reason.
   */
  public void campaign() {
    final String blockingReason = blockingReason();
    if (!blockingReason.isEmpty()) {
      throw new IllegalStateException("node " + settings.nodeId() + " " + blockingReason);
    }
    transitions.campaign(TransitionCause.REQUEST, nowNs);
  }

  /**
   * Starts a leadership transfer. This node takes no new values until the transfer ends. It either
   * resigns, which {@link ReplicaListener#onFollowing} reports, or continues to lead if the
   * successor has not caught up within an election timeout.
   *
   * @param successor the id of another server.
   * @throws IllegalStateException if this node is not the leader or has not finished leader
   *     recovery.
   * @throws IllegalArgumentException if the successor cannot lead.
   */
  public void transferLeadership(final int successor) {
    transitions.transferLeadership(successor, nowNs);
  }

  /**
   * Returns true from {@link #transferLeadership} until this node resigns or aborts the transfer.
   */
  public boolean isTransferringLeadership() {
    return transitions.isTransferringLeadership();
  }

  /**
   * Returns the instance through which an acceptor has acknowledged this leader's proposals, or 0
   * if this node is not the leader.
   */
  public long heldThrough(final int nodeId) {
    return leads(nodeId) ? leader.heldThrough(settings.configuration().indexOf(nodeId)) : 0;
  }

  /**
   * Returns true if this node is the leader and the given server has stored and applied nearly all
   * values, so that it could take over and reply to clients at once.
   */
  public boolean isCaughtUp(final int nodeId) {
    return leads(nodeId) && leader.isCaughtUp(settings.configuration().indexOf(nodeId));
  }

  /**
   * Returns true if this node is the leader and has heard the given server within the last {@code
   * withinNs} nanoseconds. An idle follower is heard once per heartbeat.
   */
  public boolean hasHeard(final int nodeId, final long nowNs, final long withinNs) {
    return leads(nodeId)
        && leader.hasHeard(settings.configuration().indexOf(nodeId), nowNs, withinNs);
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
    if (!leader.isSteady()) {
      return NOT_LEADER;
    }
    if (transitions.isDraining() || !leader.hasCapacity(length)) {
      return WINDOW_FULL;
    }
    tracer.onProposing(leader.tail() + 1);
    return leader.propose(value, offset, length);
  }

  /**
   * Returns true if this node takes new values and its window has space for {@code length} more
   * bytes.
   */
  public boolean mayPropose(final int length) {
    return leader.isSteady() && !transitions.isDraining() && leader.hasCapacity(length);
  }

  /**
   * Stops or resumes taking new values, so that the in-flight window empties before a change. This
   * has no effect on a follower, and ends if the leader steps down.
   */
  public void drain(final boolean isDraining) {
    transitions.drain(isDraining);
  }

  /**
   * Returns true if this node is a leader that may propose a change now: its configuration is
   * settled, and all its proposals are chosen and applied.
   */
  public boolean mayProposeChange() {
    return isLeader()
        && isSettled()
        && !transitions.isTransferringLeadership()
        && !leader.hasProposedChange()
        && learner.appliedThrough() == leader.tail()
        && leader.inFlightInstances() == 0;
  }

  /**
   * Proposes the next configuration. This leader proposes nothing afterwards. If the change is
   * chosen, it resigns, and the next configuration elects a leader. Any configuration is safe, but
   * the caller must check that its quorums are available.
   *
   * @param next the result of {@link Configuration#next} for the instance after {@link
   *     #appliedThrough}.
   * @param successor the proposer of the next configuration that should campaign at once.
   * @return false if {@link #mayProposeChange} is false or the store has no capacity.
   * @throws IllegalArgumentException if {@code next} has another number or instance.
   */
  public boolean proposeChange(final Configuration next, final int successor) {
    if (!mayProposeChange()) {
      return false;
    }
    if (next.number() != configuration().number() + 1 || next.instance() != leader.tail() + 1) {
      throw new IllegalArgumentException(
          "a change must follow the effective configuration and the log: number="
              + next.number()
              + " instance="
              + next.instance()
              + " tail="
              + leader.tail());
    }
    tracer.onProposing(next.instance());
    return leader.proposeChange(next, successor);
  }

  /**
   * Sets a check that sees each chosen configuration before it is sealed. If the check throws, the
   * node must stop, and meets the same configuration again after a restart.
   */
  public void sealCheck(final Consumer<Configuration> check) {
    log.sealCheck(check);
  }

  /** Returns true if this node has a state machine, whether or not it is a member. */
  public boolean applies() {
    return settings.applies();
  }

  /** Returns the effective configuration, which is the newest one that this node has sealed. */
  public Configuration configuration() {
    return settings.configuration();
  }

  /**
   * Returns the newest configuration that this node believes to be chosen. Its peers are this
   * node's. If it rests on a peer's claim, an earlier one may replace it.
   */
  public Configuration latestConfiguration() {
    return gossip.latest();
  }

  /** Returns the newest configuration that this node's own log or data directory records. */
  public Configuration confirmedConfiguration() {
    return gossip.confirmed();
  }

  /** Adopts the configuration that the data directory records, which may not be in effect yet. */
  public void enrolled(final Configuration stored) {
    adopt(stored);
  }

  /**
   * Returns true if this node's own log or data directory confirms the latest configuration, or if
   * peers have claimed one again after the node has failed to find a leader without it.
   */
  public boolean isLatestCredible() {
    return gossip.isCredible();
  }

  /**
   * Returns true if the latest configuration has chosen a value. From then on the cluster no longer
   * needs the nodes that it has removed.
   */
  public boolean isSettled() {
    return log.chosenThrough() > gossip.latest().instance();
  }

  /**
   * Returns true if the effective configuration lets this node vote or lead, but only with another
   * data directory. The node then only learns, because it lacks the member's promises and votes.
   */
  public boolean hasForeignDisk() {
    final int index = configuration().indexOf(settings.nodeId());
    final Member member = index < 0 ? own : configuration().members().get(index);
    return (member.isAcceptor() || member.isProposer()) && !log.isDiskOf(member);
  }

  /**
   * Returns the instance through which this node holds the log without a gap, as chosen values
   * followed by the proposals of the leader that it follows.
   */
  public long storedThrough() {
    return follower.storedThrough();
  }

  /** Returns the highest instance that this node knows to be chosen, whether or not it holds it. */
  public long knownChosen() {
    return learner.knownChosen();
  }

  /**
   * Returns the nanoseconds since this node last heard a leader or, if it has heard none, since it
   * started or entered its configuration. The result is 0 on the leader.
   */
  public long leaderSilenceNs() {
    return isLeader() ? 0 : election.silenceNs(nowNs);
  }

  /**
   * Returns the number of chosen instances that another acceptor has not reported as applied, or as
   * stored if it applies nothing at present. Until the acceptor answers this leader, only the
   * instances of this ballot count. The result is -1 on a follower, and for any other node.
   */
  public long lagOf(final int nodeId) {
    final int index = isLeader() ? acceptorIndex(nodeId) : -1;
    return index < 0 ? -1 : leader.lag(index);
  }

  /**
   * Registers a linearizable read. All reads that arrive before the next confirmation starts share
   * that confirmation.
   *
   * @return the read's round. Once {@link #readableRound} reaches it, the read may be served from
   *     the current state.
   */
  public long joinRead() {
    return reads.join();
  }

  /** Returns the last round of reads that may be served. It starts at 0 and never decreases. */
  public long readableRound() {
    return reads.readable();
  }

  /**
   * Returns true if a read that was just executed is linearizable because this node holds a leader
   * lease. If not, the read must wait for a round.
   *
   * @param nowNs the monotonic time, which must be read after the state was read.
   */
  public boolean isReadByLease(final long nowNs) {
    return isLeader() && appliedThrough() >= leader.readIndex() && leader.holdsLease(nowNs);
  }

  /**
   * Returns true if this acceptor refuses to help elect another leader because a lease may be in
   * force. Always false if leases are disabled.
   */
  public boolean isLeaseGranted() {
    return leaseGrant.isGranted();
  }

  /**
   * Returns true if this node is the leader, from {@link ReplicaListener#onLeading} until {@link
   * ReplicaListener#onFollowing}.
   */
  public boolean isLeader() {
    return transitions.isLeading();
  }

  /** Returns true if the effective configuration lets this node lead. */
  public boolean isProposer() {
    return own.isProposer();
  }

  /** Returns the id of the leader as far as this node knows, or {@link #NO_LEADER}. */
  public int leaderId() {
    if (isLeader()) {
      return settings.nodeId();
    }
    return follower.ballot() != Ballot.NONE && election.hearsLeader(nowNs)
        ? Ballot.nodeId(follower.ballot())
        : NO_LEADER;
  }

  /** Returns true if this node cannot campaign again before the next configuration. */
  public boolean isOutOfRounds() {
    return election.isOutOfRounds();
  }

  /** Returns the highest ballot that this node has promised or follows. */
  public long ballot() {
    return Math.max(log.promised(), follower.ballot());
  }

  /**
   * Returns the first instance whose record is corrupt and not yet repaired, or {@link
   * Long#MAX_VALUE} if there is none.
   */
  public long firstFaulty() {
    return log.firstFaulty();
  }

  /**
   * Returns true if this acceptor may have lost votes and has not recovered them yet. Until it has,
   * its votes do not count, and it neither promises nor campaigns. See {@link VoteRecovery}.
   */
  public boolean isRecoveringVotes() {
    return voteRecovery.isActive();
  }

  /**
   * Returns the end of the chosen prefix on this node, or 0 if it is empty. This corresponds to
   * Raft's commit index.
   */
  public long chosenThrough() {
    return log.chosenThrough();
  }

  /**
   * Returns the last instance delivered to the state machine, which is never above {@link
   * #chosenThrough}.
   */
  public long appliedThrough() {
    return learner.appliedThrough();
  }

  /**
   * Returns the last instance that has a record or is chosen on this node, or 0 if there is none.
   */
  public long tail() {
    return log.lastInstance();
  }

  /**
   * Returns the instance after which the leader proposes its next value. Unlike {@link #tail}, this
   * is also right for a leader that is not an acceptor, and so lacks the votes of earlier ballots.
   */
  public long proposedThrough() {
    return leader.tail();
  }

  /**
   * Reads the value of an applied instance. The view is valid until the next call to this replica.
   *
   * @return false if the value is compacted or corrupt.
   */
  public boolean export(final long instance, final ValueView view) {
    return log.export(instance, view);
  }

  /**
   * Returns the instance after which {@link #export} finds the values. After a restart, it may be
   * below {@link #compactedThrough}.
   */
  public long exportableAfter() {
    return log.exportableAfter();
  }

  /** Returns the last instance that is held only in a snapshot, or 0 if the log is complete. */
  public long compactedThrough() {
    return log.compactedThrough();
  }

  /**
   * Discards the log up to an instance. Every later start must find a durable snapshot of that
   * instance or a later one.
   *
   * @param through an instance at or below {@link #appliedThrough}.
   * @return false if the caller must retry later, because this node may still have to re-propose or
   *     retransmit those instances. A leader can learn from others that an instance is chosen
   *     before its own quorum has acknowledged it. A witness must first repair its corrupt records
   *     or install the snapshot, or it could discard a change that it has not sealed.
   */
  public boolean truncate(final long through) {
    if (through > appliedThrough()) {
      throw new SafetyViolationException(
          "cannot truncate the log beyond the applied instance: through="
              + through
              + " applied="
              + appliedThrough());
    }
    if (isRecoveringLeader() || (leader.isActive() && through > leader.chosenThrough())) {
      return false;
    }
    if (!applies() && through > log.heldThrough()) {
      return false;
    }
    log.raiseCompactedThrough(through);
    enterIfSealed();
    return true;
  }

  /**
   * Returns true from the start of phase 1 until this node has finished leader recovery or given
   * up.
   */
  public boolean isRecoveringLeader() {
    return transitions.isRecoveringLeader();
  }

  /**
   * Stops delivering chosen values until {@link #resumeApplying}, because another thread is using
   * the state machine. The node continues to vote, and chosen values wait in the store. It does not
   * campaign, because it could not reply to clients as the leader.
   *
   * @throws IllegalStateException if {@link #isRecoveringLeader} is true.
   */
  public void pauseApplying() {
    if (isRecoveringLeader()) {
      throw new IllegalStateException(
          "node " + settings.nodeId() + " cannot pause applying during leader recovery");
    }
    learner.pause(true);
  }

  /** Returns true from {@link #pauseApplying} until {@link #resumeApplying}. */
  public boolean isApplyingPaused() {
    return learner.isPaused();
  }

  /** Resumes delivery, starting with the values that were chosen during the pause. */
  public void resumeApplying() {
    learner.pause(false);
  }

  /**
   * Stops or resumes requests for chosen values. They are suspended while a snapshot that replaces
   * those values is being fetched or loaded.
   *
   * @param isSuspended true to stop them.
   */
  public void suspendFetching(final boolean isSuspended) {
    learner.suspendFetching(isSuspended);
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

  public boolean reachesQuorum() {
    return learner.reachesQuorum();
  }

  /**
   * Ends the election timeout early, because the leader that this node follows seems to have
   * crashed. The leader's next message reverses this. A wrong call can cause a needless election,
   * but it affects neither safety nor a lease.
   */
  public void onLeaderCrashed() {
    if (!isLeader() && leaderId() != NO_LEADER) {
      election.onLeaderCrashed(leaderId(), nowNs);
    }
  }

  /** Gives up this node's leadership or campaign, and postpones its next election. */
  public void stepDown() {
    transitions.abandonLeadership(TransitionCause.SNAPSHOT, nowNs);
  }

  /**
   * Returns true if the store can append votes. If it cannot, this node neither promises nor
   * campaigns.
   */
  public boolean hasCapacity() {
    return log.hasCapacity();
  }

  /**
   * Returns true if this node's log lacks any value that a snapshot through the given instance
   * covers.
   */
  public boolean lacks(final long through) {
    return learner.isMissing(through);
  }

  /**
   * Continues after another node's snapshot through the given instance was stored durably and, if
   * the state machine lagged, loaded. Neither the applied instance nor the promise decreases.
   *
   * @param restored the snapshot's configuration, or null if it precedes all changes.
   */
  public void installed(final long through, final Configuration restored) {
    // The snapshot may cover instances that this node is proposing or re-proposing.
    stepDown();
    if (restored != null) {
      log.seal(restored);
    }
    log.raiseCompactedThrough(through);
    learner.restored(Math.max(through, learner.appliedThrough()));
    enterIfSealed();
  }

  /**
   * Returns the number of instances that are proposed but not yet chosen, or 0 if this node is not
   * the leader.
   */
  public int inFlightInstances() {
    return leader.inFlightInstances();
  }

  /**
   * Returns the total length of the values that are proposed but not yet chosen, or 0 if this node
   * is not the leader.
   */
  public int inFlightBytes() {
    return leader.inFlightBytes();
  }

  /** Returns a live view of the times of this node's last election steps. */
  public ElectionTimes electionTimes() {
    return times;
  }

  /** Returns a live view of the replica's counters. */
  public ReplicaCounts counts() {
    return counts;
  }

  @Override
  public void onPreVote(final int from, final long ballot, final long appliedThrough) {
    if (isEffective(from, ballot)) {
      election.onPreVote(from, ballot, appliedThrough, leader.isActive(), nowNs);
    }
  }

  @Override
  public void onPreVoteReply(final int from, final long ballot, final boolean granted) {
    final int index = acceptorIndex(from);
    if (index >= 0) {
      election.onPreVoteReply(index, ballot, granted);
    }
  }

  @Override
  public void onPrepare(
      final int from, final long ballot, final long firstInstance, final int attempt) {
    if (Ballot.nodeId(ballot) != from) {
      return;
    }
    if (Ballot.configuration(ballot) == configuration().number() + 1) {
      earlyBallot = ballot;
      earlyAttempt = attempt;
    }
    if (!isEffective(from, ballot) || !isAcceptor) {
      return;
    }
    election.onSeen(ballot);
    if (acceptor.onPrepare(from, ballot, attempt)) {
      transitions.stepDownIfBelow(ballot);
      election.postpone(nowNs);
    }
  }

  @Override
  public void onPromise(
      final int from,
      final long incarnation,
      final long ballot,
      final int attempt,
      final long chosenThrough,
      final int page,
      final int pages,
      final VoteRanges ranges) {
    final int index = acceptorIndex(from);
    if (index >= 0) {
      transitions.onPromise(
          index, incarnation, ballot, attempt, chosenThrough, page, pages, ranges, nowNs);
    }
  }

  @Override
  public void onReject(final int from, final long ballot, final long promised) {
    counts.increment(ReplicaCounter.REJECTS_RECEIVED);
    if (!election.isBelievable(promised, nowNs)) {
      return;
    }
    election.onSeen(promised);
    election.onReject(ballot, nowNs);
    if (promised > ballot && transitions.isOwn(ballot)) {
      transitions.abandonLeadership(TransitionCause.HIGHER_BALLOT, nowNs);
    }
  }

  @Override
  public void onAccept(
      final int from,
      final long ballot,
      final long base,
      final long instance,
      final long chosenThrough,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (hears(from, ballot, base) && follower.isPlausible(Math.max(instance, chosenThrough))) {
      follower.onAccept(instance, chosenThrough, value, offset, length, nowNs);
      learner.onAccept(instance, nowNs);
      learner.onAnnounced(ballot, base, chosenThrough);
      enterIfSealed();
    }
  }

  @Override
  public void onAccepted(
      final int from,
      final long incarnation,
      final long ballot,
      final long acceptedThrough,
      final long appliedThrough,
      final long sequence) {
    final int index = acceptorIndex(from);
    if (index >= 0) {
      leader.onAccepted(
          index, incarnation, ballot, acceptedThrough, appliedThrough, sequence, nowNs);
    }
  }

  @Override
  public void onResend(final int from, final long ballot, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0 && leader.isActive() && ballot == leader.ballot()) {
      values.onResend(index, first, last);
      leader.onWanted(last);
    }
  }

  @Override
  public void onHeartbeat(
      final int from,
      final long ballot,
      final long base,
      final long chosenThrough,
      final long tail,
      final long sequence,
      final long[] incarnations) {
    if (hears(from, ballot, base)) {
      if (follower.isRefutedBy(tail, sequence)) {
        follower.forget();
      }
      follower.onHeartbeat(chosenThrough, tail, sequence, incarnations);
      learner.onAnnounced(ballot, base, chosenThrough);
      enterIfSealed();
    }
  }

  @Override
  public void onResign(
      final int from,
      final long ballot,
      final long base,
      final long chosenThrough,
      final int successor) {
    // Only the current leader may resign. A late Resign from an older leader must not release the
    // lease granted to the current one.
    if (Ballot.nodeId(ballot) != from || ballot != follower.ballot()) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    if (follower.isPlausible(chosenThrough)) {
      learner.onAnnounced(ballot, base, chosenThrough);
    }
    leaseGrant.release();
    election.onLeaderLost();
    election.postpone(nowNs);
    if (successor == settings.nodeId()) {
      successorAfter = chosenThrough;
    }
    if (!enterIfSealed() && successor == settings.nodeId() && blockingReason().isEmpty()) {
      transitions.campaign(TransitionCause.TRANSFER, nowNs);
    }
  }

  @Override
  public void onReadIndexRequest(final int from, final long incarnation, final long request) {
    reads.onAsked(settings.configuration().indexOf(from), incarnation, request);
  }

  @Override
  public void onReadIndex(
      final int from, final long incarnation, final long request, final long index) {
    reads.onReadIndex(incarnation, request, index);
  }

  @Override
  public void onFetchChosen(final int from, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0) {
      values.onFetchChosen(index, first, last);
    }
  }

  @Override
  public void onLearn(
      final int from,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length) {
    if (!election.isBelievable(ballot, nowNs)) {
      return;
    }
    election.onSeen(ballot);
    // A value chosen in a higher ballot means that this node has been deposed without noticing.
    transitions.stepDownFor(ballot, nowNs);
    learner.onLearn(from, instance, ballot, value, offset, length, nowNs);
    enterIfSealed();
  }

  @Override
  public void onFetchVotes(final int from, final long ballot, final long first, final long last) {
    final int index = Configuration.indexOf(gossip.peers(), from);
    if (index >= 0 && isEffective(from, ballot)) {
      values.onFetchVotes(index, ballot, first, last);
    }
  }

  @Override
  public void onVotedValue(
      final int from,
      final long ballot,
      final long instance,
      final long voted,
      final DirectBuffer value,
      final int offset,
      final int length) {
    final int index = settings.configuration().indexOf(from);
    if (index >= 0) {
      leader.onVotedValue(index, ballot, instance, voted, value, offset, length, nowNs);
      enterIfSealed();
    }
  }

  @Override
  public void onConfiguration(final int from, final Configuration latest) {
    gossip.onReported(from, latest.number());
    if (isPlausible(latest) && gossip.onClaimed(from, latest, nowNs)) {
      followLatest();
      listener.onReconfigured();
    } else if (latest.number() < gossip.confirmed().number()) {
      gossip.inform(from, nowNs);
    }
  }

  @Override
  public void onOtherConfiguration(final int from) {
    gossip.inform(from, nowNs);
  }

  /**
   * The held log refutes a later configuration in one of its instances. So does a working leader,
   * unless it has proposed that configuration.
   */
  private boolean isPlausible(final Configuration claim) {
    return claim.instance() > log.heldThrough()
        && (leaderId() == NO_LEADER || log.holdsChange(claim.instance()));
  }

  private void expireClaim() {
    final long held = log.heldThrough();
    final boolean isCatchingUp =
        (held != heldAtLastCycle || learner.isFetchSuspended()) && leaderId() == NO_LEADER;
    heldAtLastCycle = held;
    if (leaderId() != NO_LEADER) {
      gossip.onLeaderKnown();
    }
    if (gossip.expire(isCatchingUp, nowNs)) {
      followLatest();
      listener.onReconfigured();
    }
  }

  /** Records a configuration that is certainly chosen. */
  private void adopt(final Configuration chosen) {
    if (gossip.onConfirmed(chosen)) {
      followLatest();
    }
  }

  private void followLatest() {
    learner.onLatest(gossip.latest());
    values.serve(gossip.peers());
  }

  /**
   * Seals and enters the next configuration if that is due, and returns true if it did. This must
   * follow every step that can extend the held prefix, before another message is handled.
   */
  private boolean enterIfSealed() {
    log.sealHeldChanges();
    if (!hasSealed()) {
      return false;
    }
    enter();
    return true;
  }

  private boolean hasSealed() {
    return log.configuration().number() != configuration().number();
  }

  /** Leaves the previous configuration, and takes this node's roles in the effective one. */
  private void enter() {
    if (leader.successor() == settings.nodeId()) {
      successorAfter = leader.chosenThrough();
    }
    transitions.abandonLeadership(TransitionCause.CONFIGURATION, nowNs);
    buildRoles();
    voteRecovery.start(isAcceptor);
    election.onSeen(log.highestRecorded());
    election.start(nowNs);
    adopt(settings.configuration());
    listener.onReconfigured();
    if (Ballot.configuration(earlyBallot) == configuration().number()) {
      onPrepare(
          Ballot.nodeId(earlyBallot), earlyBallot, configuration().instance() + 1, earlyAttempt);
    } else if (successorAfter == configuration().instance() && blockingReason().isEmpty()) {
      transitions.campaign(TransitionCause.CONFIGURATION, nowNs);
    }
  }

  /** Returns this node with the roles that the log's configuration gives to its disk. */
  private Member ownMember() {
    final List<Member> members = log.configuration().members();
    final int index = Configuration.indexOf(members, settings.nodeId());
    return index >= 0 && log.isDiskOf(members.get(index)) && !log.isSealLost()
        ? members.get(index)
        : new Member(settings.nodeId(), Set.of());
  }

  private void buildRoles() {
    final Configuration configuration = log.configuration();
    settings = settings.with(configuration);
    own = ownMember();
    isAcceptor = own.isAcceptor();
    leaseGrant.enter(settings.lease());
    acceptor = new Acceptor(log, peers, counts, voteRecovery, leaseGrant);
    follower =
        new Follower(
            settings, isAcceptor, log, peers, counts, learner, voteRecovery, leaseGrant, tracer);
    leader = new Leader(settings, log, peers, counts, learner, tracer);
    election =
        new Election(
            settings, own, log, peers, counts, learner, random, voteRecovery, leaseGrant, times);
    transitions =
        new RoleTransitions(
            settings,
            log,
            listener,
            counts,
            times,
            election,
            leader,
            learner,
            follower,
            values,
            new Candidate(settings, log, peers, counts),
            new LeadershipTransfer(settings, peers, counts, leader, learner));
    reads.enter(configuration, leader);
  }

  /**
   * Returns true if a ballot belongs to the effective configuration and is believable. A node takes
   * part in no other ballot. It tells the sender the latest configuration, unless the ballot
   * belongs to that.
   */
  private boolean isEffective(final int from, final long ballot) {
    final int number = Ballot.configuration(ballot);
    if (number != gossip.latest().number()) {
      gossip.inform(from, nowNs);
    }
    return number == configuration().number() && election.isBelievable(ballot, nowNs);
  }

  /**
   * Checks the ballot of an Accept or heartbeat, and starts following its leader if the ballot is
   * new. Returns false if the sender does not own the ballot or a higher ballot is known.
   */
  private boolean hears(final int from, final long ballot, final long base) {
    if (Ballot.nodeId(ballot) != from || from == settings.nodeId() || !isEffective(from, ballot)) {
      return false;
    }
    election.onSeen(ballot);
    final long highest = ballot();
    if (ballot < highest) {
      acceptor.reject(from, ballot, highest);
      return false;
    }
    if (ballot != follower.ballot()) {
      transitions.stepDownIfBelow(ballot);
    }
    election.onLeaderHeard(nowNs);
    if (ballot != follower.ballot()) {
      follower.follow(ballot, base);
      listener.onFollowing(from, ballot);
    }
    return true;
  }

  /** Returns the reason why this node may not campaign now, or an empty string if it may. */
  private String blockingReason() {
    if (!own.isProposer()) {
      return "is not a proposer";
    }
    if (!election.hasEffectivePromise()) {
      return "has promised a ballot of a later configuration";
    }
    if (isOutOfRounds()) {
      return "has seen the highest round of its configuration";
    }
    if (isRecoveringVotes()) {
      return "is recovering its votes";
    }
    if (learner.isPaused()) {
      return "has paused applying";
    }
    if (isLeaseGranted()) {
      return "has granted a lease to the leader";
    }
    return log.hasCapacity() ? "" : "cannot store more votes";
  }

  private boolean leads(final int id) {
    return isLeader() && configuration().indexOf(id) >= 0;
  }

  private int acceptorIndex(final int id) {
    final int index = settings.configuration().indexOf(id);
    return index >= 0
            && id != settings.nodeId()
            && settings.configuration().members().get(index).isAcceptor()
        ? index
        : -1;
  }
}
