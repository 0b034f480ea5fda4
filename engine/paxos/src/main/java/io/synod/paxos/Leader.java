package io.synod.paxos;

import static io.synod.paxos.Invariant.BALLOT_PROMISED;
import static io.synod.paxos.Invariant.BYTES_RELEASED;
import static io.synod.paxos.Invariant.CHANGE_IS_LAST;
import static io.synod.paxos.Invariant.ELECTED;
import static io.synod.paxos.Invariant.PROPOSAL_HELD;
import static io.synod.paxos.Invariant.SENT_IN_ORDER;
import static io.synod.paxos.Invariant.WITHIN_WINDOW;

import io.synod.codec.loss.ProbeTimer;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Phase 2a of Paxos: proposes values in this node's ballot, and determines which of them are
 * chosen.
 *
 * <p>A new leader first re-proposes the values that phase 1 found, and fills the gaps with no-ops.
 * It then pipelines new values, up to a window of in-flight instances (Lamport, "Paxos Made
 * Simple", 3). An instance is chosen once a phase-2 quorum has acknowledged it. The leader also
 * sends the heartbeats that confirm reads and renew its lease.
 *
 * <p>A configuration change is the last value that a leader proposes in its ballot, whether the
 * change is new or re-proposed (Lamport, Malkhi and Zhou, "Stoppable Paxos").
 */
final class Leader {
  private static final int UNSENT_PER_CYCLE = 64;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private final Learner learner;
  private final ReplicaTracer tracer;
  private final Progress progress;
  private final ReproposalPlan reproposals = new ReproposalPlan();
  private final DurableProgress ownVotes;
  private final Lease lease;
  private final FetchWindow reproposalWindow;
  private final ProbeTimer probeTimer = new ProbeTimer();
  private final ValueView view = new ValueView();
  private final ExpandableArrayBuffer reproposed = new ExpandableArrayBuffer();
  private final int[] lengths;
  private final int ownIndex;
  private final boolean ownCounts;
  private final int[] observers;

  /** False if this node is a phase-2 quorum by itself, so that no loss can delay a value. */
  private final boolean sendsProbes;

  private boolean active;
  private long ballot;
  private long firstInstanceOfBallot;
  private long next;
  private long chosenThrough;
  private long sentThrough;
  private int inFlightBytes;
  private boolean isReproposing;
  private boolean isProvisional;
  private boolean proposedOwn;
  private long wantedThrough;

  /** The instance of the change that this leader has proposed, or 0 if there is none. */
  private long changeInstance;

  /** The node that should campaign first in the next configuration. */
  private int successor;

  /** A bit mask of the {@link #observers} that have not been told the latest chosen instance. */
  private int unannounced;

  private long heartbeatNs;
  private long sequence;
  private long awaited;
  private long progressNs;
  private long syncAllowanceNs;
  private long voteAllowanceNs;
  private long heldAtLastProgress;
  private int reproposalSource;

  Leader(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts,
      final Learner learner,
      final ReplicaTracer tracer) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
    this.learner = learner;
    this.tracer = tracer;
    final Configuration configuration = settings.configuration();
    progress = new Progress(configuration);
    lease = new Lease(settings.lease());
    reproposalWindow = new FetchWindow(settings);
    lengths = new int[settings.windowInstances()];
    ownVotes = new DurableProgress(settings.windowInstances());
    ownIndex = configuration.indexOf(settings.nodeId());
    ownCounts = ownIndex >= 0 && configuration.members().get(ownIndex).isAcceptor();
    sendsProbes = !(ownCounts && configuration.quorums().phase2() == 1);
    observers =
        configuration.members().stream()
            .filter(member -> member.isLearner() && !member.isAcceptor())
            .mapToInt(Member::id)
            .filter(id -> id != settings.nodeId())
            .toArray();
  }

  boolean isActive() {
    return active;
  }

  /** Returns true if leader recovery is complete, so that new values can be proposed. */
  boolean isSteady() {
    return active && !isReproposing;
  }

  /** Returns true if this leader may give out a read index. */
  boolean vouchesForLog() {
    return isSteady() && !isProvisional;
  }

  /** See {@link Replica#isProvisional}. */
  void isProvisional(final boolean value) {
    isProvisional = value;
  }

  long ballot() {
    return ballot;
  }

  long firstInstanceOfBallot() {
    return firstInstanceOfBallot;
  }

  /** Returns the last proposed instance. */
  long tail() {
    return next - 1;
  }

  long chosenThrough() {
    return chosenThrough;
  }

  /**
   * Returns true if the local record of an instance, whose ballot is {@code held}, contains the
   * value that this leader proposed. The record is either the leader's own vote, or a chosen value
   * that was learned since and must be the same.
   */
  boolean isProposed(final long instance, final long held) {
    return held == ballot || (held > VoteStore.NOT_HELD && instance <= log.chosenThrough());
  }

  /** Returns the instance through which a member has acknowledged votes in this ballot. */
  long heldThrough(final int index) {
    return progress.acceptedThrough(index);
  }

  /**
   * Returns true if a member has stored and applied nearly all chosen values, so that it could take
   * over.
   */
  boolean isCaughtUp(final int index) {
    final int window = settings.windowInstances();
    // A follower learns that an instance is chosen only from the next message. By then another
    // window may be chosen, so allow two windows.
    return progress.acceptedThrough(index) >= chosenThrough - window
        && progress.appliedThrough(index) >= Math.max(0, chosenThrough - 2L * window);
  }

  /**
   * See {@link ReplicaStatus#lagOf}. An acceptor that cannot lead reports only what it has stored.
   */
  long lag(final int index) {
    final long applied = progress.appliedThrough(index);
    final long through = applied == PeerSender.CANNOT_LEAD ? heldThrough(index) : applied;
    return Math.max(0, chosenThrough - through);
  }

  boolean hasHeard(final int index, final long nowNs, final long withinNs) {
    return progress.wasHeard(index, nowNs, withinNs);
  }

  int inFlightInstances() {
    return active ? (int) (next - 1 - chosenThrough) : 0;
  }

  int inFlightBytes() {
    return active ? inFlightBytes : 0;
  }

  boolean hasProposedChange() {
    return changeInstance != 0;
  }

  boolean hasCapacity(final int length) {
    final int open = inFlightInstances();
    return !hasProposedChange()
        && open < settings.windowInstances()
        && next <= log.lastInstance() + Log.MAX_GAP
        && (open == 0 || length <= settings.windowBytes() - inFlightBytes);
  }

  /**
   * Starts leader recovery in a ballot that a phase-1 quorum has promised.
   *
   * @return false if corrupt records make more promises necessary.
   */
  boolean start(final long ballot, final Promises promises, final long nowNs) {
    final int quorum = settings.configuration().quorums().phase1();
    ELECTED.check(promises.completeCount() >= quorum, promises.completeCount(), quorum);
    log.checkPromised(ballot);
    // Instances covered by the local snapshot are chosen, even if the acceptors that promised do
    // not know it yet. So are the instances of earlier configurations.
    final long chosen =
        Math.max(
            Math.max(promises.chosenThrough(), log.compactedThrough()),
            settings.configuration().instance());
    if (!promises.plan(chosen + 1, reproposals)) {
      return false;
    }
    if (chosen > chosenThrough) {
      // The votes for which the previous ballot waited have arrived, so that wait is out of date.
      voteAllowanceNs = 0;
    }
    this.ballot = ballot;
    firstInstanceOfBallot = chosen + 1;
    next = firstInstanceOfBallot;
    chosenThrough = chosen;
    sentThrough = chosen;
    inFlightBytes = 0;
    active = true;
    isReproposing = true;
    proposedOwn = false;
    wantedThrough = chosen;
    changeInstance = 0;
    unannounced = 0;
    heartbeatNs = nowNs;
    sequence = 0;
    awaited = 0;
    lease.reset();
    reproposalSource = ownIndex;
    progressNs = nowNs;
    heldAtLastProgress = log.heldThrough();
    reproposalWindow.reset();
    progress.reset(chosen, nowNs);
    ownVotes.reset(chosen);
    probeTimer.restart(chosen);
    return true;
  }

  void stop() {
    active = false;
    inFlightBytes = 0;
  }

  /** Extends the time that this leader may spend without progress, because fsyncs are slow. */
  void allowForSyncs(final long allowanceNs) {
    syncAllowanceNs = allowanceNs;
  }

  /**
   * Doubles the time that the next ballot waits for votes, if this one has timed out without them.
   * The acceptors' disks may be slower than this node's, and each ballot needs new votes.
   */
  void onNoProgress() {
    if (awaitsVotes()) {
      voteAllowanceNs = 2 * voteAllowanceNs + settings.electionTimeoutNs();
    }
  }

  /** Returns true if the re-proposals lack only votes. Waiting cannot repair a corrupt one. */
  private boolean awaitsVotes() {
    return isReproposing
        && chosenThrough < tail()
        && log.hasCapacity()
        && log.firstFaultyAbove(chosenThrough) > tail();
  }

  void onStall(final long lengthNs) {
    progress.onStall(lengthNs);
    progressNs += lengthNs;
  }

  /**
   * Returns the read index. If this ballot is confirmed afterwards, every reply that any leader has
   * sent so far is for an instance at or below the index. The index includes the instances to
   * re-propose, even before they are chosen again, because earlier leaders may have replied for
   * them.
   */
  long readIndex() {
    return Math.max(chosenThrough, reproposals.through());
  }

  /** Requests a new heartbeat and returns its sequence number, for {@link #isConfirmed}. */
  long requestConfirmation() {
    awaited = sequence + 1;
    return awaited;
  }

  /** Returns true if no later leader can have been elected before the given heartbeat was sent. */
  boolean isConfirmed(final long sequence) {
    return progress.isConfirmed(sequence);
  }

  /**
   * Returns true if the lease guarantees that no later leader has been elected by {@code nowNs}.
   */
  boolean holdsLease(final long nowNs) {
    return active && lease.holds(nowNs);
  }

  /**
   * Returns true if the leader must step down: for an election timeout, it has heard no phase-2
   * quorum or has made no progress in obtaining the values that it needs (Ongaro's thesis, 6.2, has
   * the first rule).
   */
  boolean isOverdue(final long nowNs) {
    final long allowanceNs = Math.max(syncAllowanceNs, awaitsVotes() ? voteAllowanceNs : 0);
    return !progress.quorumHeard(nowNs, settings.electionTimeoutNs())
        || nowNs - progressNs > settings.electionTimeoutNs() + allowanceNs;
  }

  /** Tells the two causes of {@link #isOverdue} apart. */
  boolean hearsQuorum(final long nowNs) {
    return progress.quorumHeard(nowNs, settings.electionTimeoutNs());
  }

  /**
   * Proposes a value in the next instance. The leader appends its own vote before it sends the
   * Accept, because nothing may be sent if the store refuses the vote.
   *
   * @return the instance, or {@link Replica#REFUSED}.
   */
  long propose(final DirectBuffer value, final int offset, final int length) {
    final long instance = next;
    if (!append(value, offset, length)) {
      return Replica.REFUSED;
    }
    if (sentThrough == instance - 1) {
      send(instance, value, offset, length);
    }
    return instance;
  }

  /** Proposes a change in the next instance, and returns false if the store refuses it. */
  boolean proposeChange(final Configuration change, final int firstCandidate) {
    final byte[] value = ConfigurationCodec.encode(change);
    if (propose(new UnsafeBuffer(value), 0, value.length) == Replica.REFUSED) {
      return false;
    }
    successor = firstCandidate;
    return true;
  }

  /** Returns true if this leader's change is chosen. It has then given up its lease. */
  boolean hasResigned() {
    return hasProposedChange() && chosenThrough == changeInstance;
  }

  /** Returns the node to which this leader has resigned, or {@link Replica#NO_LEADER}. */
  int successor() {
    return hasResigned() ? successor : Replica.NO_LEADER;
  }

  private boolean append(final DirectBuffer value, final int offset, final int length) {
    final long instance = next;
    WITHIN_WINDOW.check(inFlightInstances() < lengths.length, inFlightInstances(), lengths.length);
    CHANGE_IS_LAST.check(changeInstance == 0, instance, changeInstance);
    if (!log.vote(instance, ballot, value, offset, length)) {
      counts.increment(ReplicaCounter.JOURNAL_BACK_PRESSURE);
      return false;
    }
    tracer.onWritten(instance);
    next++;
    lengths[(int) (instance & settings.windowInstances() - 1)] = length;
    inFlightBytes += length;
    counts.increment(ReplicaCounter.PROPOSALS);
    counts.add(ReplicaCounter.PROPOSED_BYTES, length);
    if (!isReproposing) {
      proposedOwn = true;
    }
    if (ConfigurationCodec.isChange(value, offset, length)) {
      changeInstance = instance;
      successor = defaultSuccessor(ConfigurationCodec.decode(value, offset, length));
    }
    return true;
  }

  /** Returns this node if it may lead in a configuration, and otherwise the first node that may. */
  private int defaultSuccessor(final Configuration change) {
    final List<Integer> proposers =
        change.members().stream().filter(Member::isProposer).map(Member::id).toList();
    return proposers.contains(settings.nodeId()) ? settings.nodeId() : proposers.get(0);
  }

  void onAccepted(
      final int index,
      final long incarnation,
      final long ballot,
      final long through,
      final long appliedThrough,
      final long sequence,
      final long nowNs) {
    // The acknowledged instance may be above the tail, if the acceptor knows of chosen values that
    // this leader has not re-proposed yet.
    if (!active || ballot != this.ballot || through < firstInstanceOfBallot - 1) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    // Neither number may vouch for messages that this leader has yet to send.
    final long voted = Math.min(through, Math.max(tail(), reproposals.through()));
    final long heard = sequence <= this.sequence ? sequence : 0;
    if (!progress.onAccepted(index, incarnation, voted, heard, firstInstanceOfBallot, nowNs)) {
      counts.increment(ReplicaCounter.STALE_MESSAGES);
      return;
    }
    progress.onApplied(index, appliedThrough);
    tracer.onAccepted(through);
  }

  void onVotedValue(
      final int index,
      final long ballot,
      final long instance,
      final long voted,
      final DirectBuffer value,
      final int offset,
      final int length,
      final long nowNs) {
    reproposalWindow.onValue(instance, nowNs);
    if (!active
        || !isReproposing
        || ballot != this.ballot
        || next > reproposals.through()
        || instance != next
        || !hasCapacity(length)) {
      return;
    }
    reproposals.seek(next);
    if (!mayRepropose(voted)
        || propose(value, offset, isVoid(voted, value, offset, length) ? 0 : length)
            == Replica.REFUSED) {
      return;
    }
    counts.increment(ReplicaCounter.REPROPOSALS);
    progressNs = nowNs;
    reproposalSource = index;
  }

  /**
   * Handles a follower's request for instances above the tail, which means that its records there
   * are corrupt. No value of a lower ballot can be chosen in those instances any more, but only a
   * new vote proves that. The leader therefore fills them with no-ops, unless client commands fill
   * them first.
   */
  void onWanted(final long through) {
    wantedThrough = Math.max(wantedThrough, Math.min(through, tail() + settings.windowInstances()));
  }

  int doWork(final long nowNs) {
    BALLOT_PROMISED.check(ballot == log.promised(), ballot, log.promised());
    int work = 0;
    recordProgress(nowNs);
    if (isReproposing) {
      work += repropose(nowNs);
    } else if ((!proposedOwn || next <= wantedThrough) && hasCapacity(0) && proposeNoOp()) {
      work++;
    }
    work += sendUnsent();
    work += findChosen(nowNs);
    lease.doWork(progress);
    // A heartbeat after the Resign would make the followers grant a lease again.
    return hasResigned() ? work : work + heartbeat(nowNs);
  }

  /**
   * Sends a heartbeat without a sequence number. It announces the chosen instances, so the
   * followers apply a slow command at the same time as the leader, and not afterwards.
   */
  void keepAlive() {
    if (active && !hasResigned()) {
      peers.heartbeat(
          ballot, firstInstanceOfBallot, chosenThrough, tail(), 0, PeerSender.NO_INCARNATIONS);
    }
  }

  /**
   * Restarts the progress timer if the leader is healthy or has obtained a missing value. A leader
   * is healthy if it has finished re-proposing, holds all values chosen before its ballot, has no
   * corrupt record up to its tail, and can append. Other nodes can repair the instances before the
   * first of its ballot, but only a new phase 1 can repair its own proposals.
   */
  private void recordProgress(final long nowNs) {
    final long held = log.heldThrough();
    final boolean isHealthy =
        !isReproposing
            && held >= firstInstanceOfBallot - 1
            && log.firstFaulty() > tail()
            && log.hasCapacity();
    if (isHealthy || held != heldAtLastProgress) {
      progressNs = nowNs;
      heldAtLastProgress = held;
    }
  }

  private boolean proposeNoOp() {
    if (propose(view.wrapEmpty().buffer(), 0, 0) == Replica.REFUSED) {
      return false;
    }
    counts.increment(ReplicaCounter.NO_OPS);
    return true;
  }

  private int repropose(final long nowNs) {
    int work = 0;
    while (next <= reproposals.through() && !hasProposedChange()) {
      reproposals.seek(next);
      final long held =
          reproposals.ballot() == Ballot.NONE ? VoteStore.NOT_HELD : log.read(next, view);
      if (reproposals.ballot() == Ballot.NONE) {
        if (!hasCapacity(0) || !proposeNoOp()) {
          return work;
        }
      } else if (mayRepropose(held)) {
        if (!hasCapacity(view.length()) || !reproposeOwn(held)) {
          return work;
        }
        counts.increment(ReplicaCounter.REPROPOSALS);
      } else {
        return work + fetchVotes(nowNs);
      }
      progressNs = nowNs;
      work++;
    }
    if (hasProposedChange()) {
      // The change may be chosen already, and the next configuration may be far ahead. This leader
      // therefore never becomes steady, so it serves no reads and no clients.
      return work;
    }
    isReproposing = false;
    voteAllowanceNs = 0;
    return work + 1;
  }

  /**
   * Re-proposes a value from the local store. The value is copied first, because the next append
   * invalidates the view.
   */
  private boolean reproposeOwn(final long held) {
    final int length =
        isVoid(held, view.buffer(), view.offset(), view.length()) ? 0 : view.length();
    reproposed.putBytes(0, view.buffer(), view.offset(), length);
    return append(reproposed, 0, length);
  }

  /**
   * Returns true if a record in ballot {@code held} may be re-proposed at the plan's cursor.
   * Normally that is the highest ballot that the promises reported (rule P2c of "Paxos Made
   * Simple").
   *
   * <p>A record whose ballot is between that ballot and the leader's own is also safe. A node that
   * promised the leader's ballot does not vote in lower ones, so the record was learned after the
   * promise and is chosen. Alternatively, this node is not an acceptor and proposed the value
   * itself in that ballot. The value was safe then, and the promises show no later vote.
   */
  private boolean mayRepropose(final long held) {
    return held == reproposals.ballot() || (held > reproposals.ballot() && held < ballot);
  }

  /**
   * Returns true if the vote to re-propose is a change that must become a no-op. That is so if a
   * later instance has a vote in a higher ballot. The leader of that ballot completed phase 1 and
   * went past the change, so the change was not chosen, and the later vote may have been.
   */
  private boolean isVoid(
      final long voted, final DirectBuffer value, final int offset, final int length) {
    return ConfigurationCodec.isChange(value, offset, length)
        && reproposals.hasHigherVoteAfter(next, voted);
  }

  private int fetchVotes(final long nowNs) {
    final int remaining = settings.windowInstances() - inFlightInstances();
    final int holders = reproposals.holders() & ~(1 << ownIndex);
    if (remaining == 0 || holders == 0) {
      return 0;
    }
    final FetchWindow.Request request =
        reproposalWindow.poll(next, Math.min(reproposals.last(), next + remaining - 1), nowNs);
    if (request == FetchWindow.Request.NONE) {
      return 0;
    }
    if (request == FetchWindow.Request.PROBE || (holders & 1 << reproposalSource) == 0) {
      nextReproposalSource(holders);
    }
    final int to = settings.configuration().members().get(reproposalSource).id();
    if (!peers.fetchVotes(to, ballot, reproposalWindow.first(), reproposalWindow.last())) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      if (request != FetchWindow.Request.PROBE) {
        nextReproposalSource(holders);
      }
      return 0;
    }
    reproposalWindow.onSent(request, nowNs);
    return 1;
  }

  private void nextReproposalSource(final int holders) {
    do {
      reproposalSource = (reproposalSource + 1) % settings.configuration().members().size();
    } while ((holders & 1 << reproposalSource) == 0);
  }

  private boolean send(
      final long instance, final DirectBuffer value, final int offset, final int length) {
    SENT_IN_ORDER.check(instance == sentThrough + 1, instance, sentThrough);
    if (!peers.accept(
        ballot, firstInstanceOfBallot, instance, chosenThrough, value, offset, length)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return false;
    }
    tracer.onSent(instance);
    sentThrough = instance;
    unannounced = 0;
    return true;
  }

  private int sendUnsent() {
    int sent = 0;
    // Compacted instances are chosen and need no Accept. The other nodes fetch the values or the
    // snapshot.
    sentThrough = Math.max(sentThrough, Math.min(log.compactedThrough(), tail()));
    while (sentThrough < tail() && sent < UNSENT_PER_CYCLE) {
      final long instance = sentThrough + 1;
      final long held = log.read(instance, view);
      if (held == VoteStore.FAULTY) {
        break;
      }
      PROPOSAL_HELD.check(isProposed(instance, held), instance, ballot, held);
      if (!send(instance, view.buffer(), view.offset(), view.length())) {
        break;
      }
      sent++;
    }
    return sent;
  }

  private int findChosen(final long nowNs) {
    if (ownCounts) {
      ownVotes.written(log.lastPosition(), log.acceptedThrough(firstInstanceOfBallot, ballot));
      final long durable = ownVotes.durableThrough(log.durablePosition());
      progress.own(ownIndex, durable, nowNs);
      tracer.onDurable(durable);
    }
    final long through = Math.min(progress.quorumThrough(), tail());
    if (through <= chosenThrough) {
      return 0;
    }
    for (long i = chosenThrough + 1; i <= through; i++) {
      inFlightBytes -= lengths[(int) (i & settings.windowInstances() - 1)];
    }
    chosenThrough = through;
    if (isReproposing) {
      progressNs = nowNs;
    }
    BYTES_RELEASED.check(through < tail() || inFlightBytes == 0, through, inFlightBytes);
    unannounced = (1 << observers.length) - 1;
    tracer.onQuorum(through);
    if (through == changeInstance) {
      // Tell the other nodes before this one waits for its seal, so that their fsyncs overlap. If
      // the message is lost, they learn of the change from the next configuration's messages.
      peers.resign(ballot, firstInstanceOfBallot, through, successor);
      peers.flush();
    }
    learner.onAnnounced(ballot, firstInstanceOfBallot, chosenThrough);
    return 1;
  }

  /**
   * Sends a heartbeat if one is due. Heartbeats are sent under load too, because vote recovery
   * depends on them. They list no incarnations until all values or a change are re-proposed: before
   * that, the tail does not cover every instance that a recovering acceptor must obtain.
   *
   * <p>A heartbeat also serves as a tail-loss probe. It follows the Accepts in their stream, and
   * every acceptor acknowledges it in the stream of its votes.
   */
  private int heartbeat(final long nowNs) {
    final long silenceNs = nowNs - heartbeatNs;
    final boolean isProbe = sendsProbes && probeTimer.isDue(sentThrough, chosenThrough, nowNs);
    if (!isProbe && silenceNs < settings.heartbeatIntervalNs() && !isConfirmationDue(silenceNs)) {
      return unannounced != 0 ? announce() : 0;
    }
    final long[] named =
        (isReproposing || isProvisional) && !hasProposedChange()
            ? PeerSender.NO_INCARNATIONS
            : progress.incarnations();
    if (!peers.heartbeat(
        ballot, firstInstanceOfBallot, chosenThrough, tail(), sequence + 1, named)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return 0;
    }
    sequence++;
    unannounced = 0;
    heartbeatNs = nowNs;
    lease.onSent(sequence, nowNs);
    if (isProbe) {
      probeTimer.onProbe(nowNs);
      counts.increment(ReplicaCounter.TAIL_LOSS_PROBES);
    }
    return 1;
  }

  /**
   * Returns true if a read is waiting for a new heartbeat, or for acknowledgements of one that may
   * have been lost.
   */
  private boolean isConfirmationDue(final long silenceNs) {
    return awaited > sequence
        || (awaited > 0
            && silenceNs >= settings.retryIntervalNs()
            && !progress.isConfirmed(awaited));
  }

  /**
   * Tells observers at once which instances are chosen, because a client may be waiting. Other
   * nodes learn it from the next Accept or heartbeat.
   */
  private int announce() {
    int told = 0;
    for (int i = 0; i < observers.length; i++) {
      if ((unannounced & 1 << i) != 0) {
        if (peers.announce(observers[i], ballot, firstInstanceOfBallot, chosenThrough, tail())) {
          unannounced &= ~(1 << i);
          told++;
        } else {
          counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
        }
      }
    }
    return told;
  }
}
