package io.synod.paxos;

import static io.synod.paxos.Invariant.APPLIED_CHOSEN;
import static io.synod.paxos.Invariant.APPLIED_GROWS;
import static io.synod.paxos.Invariant.COMPACTED_APPLIED;

import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;

/**
 * The learner role (Lamport, "Paxos Made Simple", 2.3): tracks the chosen prefix of the log,
 * fetches the chosen values that this node lacks, and delivers them to the listener in order.
 *
 * <p>The leader announces only the last chosen instance, not the values. A local record is known to
 * hold the chosen value only if it has the leader's ballot and is at or after the ballot's first
 * instance. Any other record may be a vote for a value that lost, so the value is fetched.
 */
final class Learner {
  /** A gap of this many instances is not fetched from the leader, if another node has it. */
  private static final int LONG_GAP = 256;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaListener listener;
  private final ReplicaCounts counts;
  private final RandomGenerator random;
  private final boolean applies;
  private final ValueView view = new ValueView();
  private final FetchWindow window;

  /** The ids of the nodes that can be asked for values, and of this node. */
  private int[] ids;

  private int ownIndex;

  /** The instance of the latest known change. It and all earlier instances are chosen. */
  private long latestChange;

  private long ballot;
  private long base;
  private long announced;
  private long applied;
  private boolean isPaused;
  private boolean reachesQuorum = true;
  private boolean isBarred;

  private boolean isFetchSuspended;
  private long missing;
  private long waitingSinceNs;

  /** Index of the member that was last asked for a value, or that last delivered one. */
  private int source;

  /** Index of the member that was asked for the range in flight. */
  private int rangeSource;

  Learner(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaListener listener,
      final ReplicaCounts counts,
      final RandomGenerator random) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.listener = listener;
    this.counts = counts;
    this.random = random;
    applies = settings.applies();
    window = new FetchWindow(settings);
    onLatest(settings.configuration());
  }

  /**
   * Fetches from the peers of the latest configuration from now on, at least up to its instance.
   */
  void onLatest(final Configuration latest) {
    ids =
        IntStream.concat(
                latest.peers().stream().mapToInt(Member::id), IntStream.of(settings.nodeId()))
            .distinct()
            .toArray();
    ownIndex = indexOf(settings.nodeId());
    source = ownIndex;
    latestChange = latest.instance();
    stopFetching();
  }

  /** Returns the highest instance that this node knows to be chosen, whether or not it holds it. */
  long knownChosen() {
    return Math.max(Math.max(announced, latestChange), log.chosenThrough());
  }

  long appliedThrough() {
    return applies ? applied : log.chosenThrough();
  }

  /**
   * Returns the applied instance to report to the leader, or {@link PeerSender#CANNOT_LEAD} if this
   * node could not serve clients after a leadership transfer.
   */
  long readyThrough() {
    return isPaused || isBarred || !reachesQuorum || !log.hasCapacity()
        ? PeerSender.CANNOT_LEAD
        : appliedThrough();
  }

  boolean reachesQuorum() {
    return reachesQuorum;
  }

  /** See {@link Replica#reachesQuorum(boolean)}. */
  void reachesQuorum(final boolean reachesQuorum) {
    this.reachesQuorum = reachesQuorum;
  }

  /** See {@link Replica#isBarredFromLeading(boolean)}. */
  boolean isBarred() {
    return isBarred;
  }

  void isBarred(final boolean value) {
    isBarred = value;
  }

  /** Pauses or resumes delivery. Chosen values wait in the store while it is paused. */
  void pause(final boolean isPaused) {
    this.isPaused = isPaused;
  }

  boolean isPaused() {
    return isPaused;
  }

  boolean isFetchSuspended() {
    return isFetchSuspended;
  }

  /** See {@link ChosenPrefix#suspendFetching}. */
  void suspendFetching(final boolean isSuspended) {
    isFetchSuspended = isSuspended;
  }

  /**
   * An Accept arrived. If it is not beyond the first missing instance, the leader's stream is still
   * delivering the gap, and a fetch would duplicate it.
   */
  void onAccept(final long instance, final long nowNs) {
    if (instance <= missing) {
      waitingSinceNs = nowNs;
    }
  }

  /** Handles a leader's announcement that all instances up to {@code through} are chosen. */
  void onAnnounced(final long ballot, final long base, final long through) {
    if (ballot != this.ballot) {
      this.ballot = ballot;
      this.base = base;
      announced = through;
    } else {
      announced = Math.max(announced, through);
    }
    trustOwnRecords();
  }

  /** Forgets the leader's announcements, because one of them may have been false. */
  void forgetAnnounced() {
    announced = 0;
  }

  /**
   * Marks announced instances as chosen if the local records are votes in the leader's ballot, at
   * or after its first instance.
   */
  void trustOwnRecords() {
    final long chosen = log.chosenThrough();
    if (announced > chosen && chosen + 1 >= base) {
      final long through = Math.min(announced, log.records().votedThrough(chosen + 1, ballot));
      if (through > chosen && log.isReadableIfChange(through)) {
        log.chosen(through);
      }
    }
  }

  void onLearn(
      final int from,
      final long instance,
      final long ballot,
      final DirectBuffer value,
      final int offset,
      final int length,
      final long nowNs) {
    window.onValue(instance, nowNs);
    if (instance != log.chosenThrough() + 1 && instance != log.heldThrough() + 1) {
      return;
    }
    if (Ballot.configuration(ballot) > log.configuration().number()) {
      // A corrupt record delays the seal that precedes this value, and must be repaired first.
      return;
    }
    if (log.learn(instance, ballot, value, offset, length)) {
      counts.increment(ReplicaCounter.CATCH_UP_VALUES);
      source = indexOf(from);
      trustOwnRecords();
    } else {
      counts.increment(ReplicaCounter.JOURNAL_BACK_PRESSURE);
    }
  }

  int doWork(final long nowNs) {
    return apply() + fetch(nowNs);
  }

  /**
   * Returns true if this node lacks any value that a snapshot through the given instance covers.
   */
  boolean isMissing(final long through) {
    final long first = firstCorrupt();
    return through > log.chosenThrough() || (first > 0 && first <= through);
  }

  /**
   * Continues delivery after the state machine has been restored to the state at {@code through}.
   */
  void restored(final long through) {
    APPLIED_GROWS.check(through >= applied, through, applied);
    APPLIED_CHOSEN.check(through <= log.chosenThrough(), through, log.chosenThrough());
    applied = through;
    stopFetching();
    trustOwnRecords();
  }

  private void stopFetching() {
    missing = 0;
    window.reset();
  }

  private int fetch(final long nowNs) {
    final long first = firstMissing();
    if (first == 0 || !log.hasCapacity() || ids.length == 1) {
      stopFetching();
      return 0;
    }
    if (missing == 0) {
      waitingSinceNs = nowNs;
      source = ownIndex;
    }
    missing = first;
    // Wait one retry interval before fetching, because the value may still be in flight.
    if (isFetchSuspended || nowNs - waitingSinceNs < settings.retryIntervalNs()) {
      return 0;
    }
    final long last = lastMissing();
    final FetchWindow.Request request = window.poll(missing, last, nowNs);
    if (request == FetchWindow.Request.NONE) {
      return 0;
    }
    if (source == ownIndex) {
      source = firstSource(last - missing);
    } else if (request == FetchWindow.Request.PROBE) {
      source = probeSource();
    }
    return send(request, nowNs);
  }

  private int send(final FetchWindow.Request request, final long nowNs) {
    final int to = request == FetchWindow.Request.EXTEND ? rangeSource : source;
    if (!peers.fetchChosen(id(to), window.first(), window.last())) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      if (request != FetchWindow.Request.PROBE) {
        source = nextMember(source);
      }
      return 0;
    }
    if (request == FetchWindow.Request.RESTART) {
      cancelRange();
    }
    if (request != FetchWindow.Request.PROBE) {
      rangeSource = to;
    }
    counts.increment(ReplicaCounter.CATCH_UP_REQUESTS);
    window.onSent(request, nowNs);
    return 1;
  }

  /** A request replaces the previous one, so a source that was only stalled sends no more of it. */
  private void cancelRange() {
    if (rangeSource != source && window.inFlight() > FetchWindow.MIN_INSTANCES) {
      peers.fetchChosen(id(rangeSource), missing, missing);
    }
  }

  /**
   * The end of the gap. Votes in the leader's ballot hold the chosen values and are not fetched.
   */
  private long lastMissing() {
    if (missing <= log.chosenThrough()) {
      final VoteRanges records = log.records();
      return Math.min(log.chosenThrough(), records.last(records.indexOf(missing)));
    }
    if (missing > announced) {
      return latestChange;
    }
    return Math.min(announced, log.firstVoteFrom(Math.max(base, missing + 1), ballot) - 1);
  }

  /**
   * The leader surely has a short gap. A long one is asked of another node, to spare the leader.
   */
  private int firstSource(final long gap) {
    final int size = ids.length;
    final int leader = leaderIndex();
    if (gap < LONG_GAP && leader != ownIndex) {
      return leader;
    }
    final int spared = size > 2 ? leader : ownIndex;
    int candidate = random.nextInt(size);
    while (candidate == ownIndex || candidate == spared) {
      candidate = random.nextInt(size);
    }
    return candidate;
  }

  /** Tries the leader, which may be the only reachable node, and then every member in turn. */
  private int probeSource() {
    final int leader = leaderIndex();
    return window.isProbing() || leader == ownIndex || leader == source
        ? nextMember(source)
        : leader;
  }

  /** The index of the last leader that was heard, or this node's own if there was none. */
  private int leaderIndex() {
    return ballot == Ballot.NONE ? ownIndex : indexOf(Ballot.nodeId(ballot));
  }

  private int nextMember(final int index) {
    final int size = ids.length;
    final int next = (index + 1) % size;
    return next == ownIndex ? (next + 1) % size : next;
  }

  private int id(final int index) {
    return ids[index];
  }

  /** Returns the index of a node, or this node's own index if it is not a peer. */
  private int indexOf(final int id) {
    for (int i = 0; i < ids.length; i++) {
      if (ids[i] == id) {
        return i;
      }
    }
    return ownIndex;
  }

  private long firstMissing() {
    if (knownChosen() > log.chosenThrough() && !awaitsRepairToSeal()) {
      return log.chosenThrough() + 1;
    }
    return firstCorrupt();
  }

  private long firstCorrupt() {
    return log.heldThrough() < log.chosenThrough() ? log.heldThrough() + 1 : 0;
  }

  /** Returns true if a corrupt chosen record keeps a known change from taking effect. */
  private boolean awaitsRepairToSeal() {
    return latestChange > log.configuration().instance() && log.heldThrough() < log.chosenThrough();
  }

  private boolean mayApplyAfter(final int count) {
    return count < settings.applyLimit() && listener.hasTimeAfter(count);
  }

  private int apply() {
    if (!applies) {
      return 0;
    }
    COMPACTED_APPLIED.check(log.compactedThrough() <= applied, log.compactedThrough(), applied);
    int count = 0;
    while (!isPaused && applied < log.chosenThrough() && mayApplyAfter(count)) {
      final long held = log.read(applied + 1, view);
      if (held <= VoteStore.NOT_HELD || log.isSealDelayed(applied + 1, view)) {
        break;
      }
      applied++;
      count++;
      APPLIED_CHOSEN.check(applied <= log.chosenThrough(), applied, log.chosenThrough());
      listener.onChosen(applied, held, view);
    }
    return count;
  }
}
