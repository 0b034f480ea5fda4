package io.synod.paxos;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Detects replicas whose state has diverged, for example because the state machine is not
 * deterministic. It follows the database checksums of "Paxos Made Live" (Chandra, Griesemer and
 * Redstone, 6.2).
 *
 * <p>All learners hash their state at each checkpoint in the log. They send the hashes to each
 * other. Each node then decides about itself:
 *
 * <ul>
 *   <li>If a majority of the nodes that can lead share a hash that differs from its own, the node
 *       has diverged.
 *   <li>If a majority of them share its own hash, the node is correct.
 *   <li>Otherwise the node waits until all learners have reported or a grace period has passed. It
 *       is correct if more than half of the reported hashes equal its own. Without a winner, the
 *       correct state is unknown, and the node must stop.
 * </ul>
 *
 * <p>Clients got their answers from the nodes whose states are in use, so a node that has only
 * replayed loses a tie. It has diverged unless one of them agrees with it, however many other
 * replays do. The exception is a replay with the same code that began before the snapshot of a
 * state in use. That snapshot is then the suspect, so the replay counts in full.
 *
 * <p>The leader is therefore checked like any other node, and observers cannot outvote a majority
 * of the servers. A node decides as soon as it has enough hashes, without waiting for the rest.
 *
 * <p>Each round is judged by the members of the configuration that was applied at its instance. It
 * compares the system hashes, and the state machines' own hashes if those agree. During an upgrade,
 * a machine hash of another version than this node's counts neither for nor against it. A node
 * stops without a majority against it only if the round could have had one: all hashes have its
 * version, the configuration is still the latest, and the node is a member. Otherwise a later round
 * decides.
 */
public final class DivergenceDetector implements StateHashHandler {
  private static final int ROUNDS = 16;

  /** A learner that is heard but lags, as during a snapshot, may take this many grace periods. */
  private static final int MAX_GRACE_PERIODS = 30;

  private final StateHashSender peers;
  private final Listener listener;
  private final int nodeId;
  private final int hashVersion;
  private final long resendNs;
  private final long graceNs;

  /** A new round replaces the one that began first, whatever their instances are. */
  private final Round[] rounds = new Round[ROUNDS];

  private int oldestRound;

  /** The first round that waits for hashes to decide a difference. No new round replaces it. */
  private Round disputed;

  /** The latest configuration, whose members receive this node's hashes. */
  private Configuration latest;

  private List<Member> members;
  private int allMembers;
  private StateOrigin origin;
  private long newest;
  private long newestSystemHash;
  private long newestMachineHash;
  private int unsent;
  private long sentNs;

  /** The newest instance whose hashes this node has tried to send. */
  private long offeredThrough;

  private long agreedThrough;
  private long comparisons;
  private boolean needsComparison;

  /** The newest instance at which a majority shared this node's hashes. */
  private long confirmedThrough;

  private long supportedThrough;

  /** The hashes that a majority of the nodes that can lead share with this node. */
  public enum Agreement {
    /** There is no such majority, or not yet. */
    NONE,
    /** The majority runs different versions, whose machine hashes are not comparable. */
    SYSTEM_HASH,
    /** The majority shares the system hash and the machine hash. */
    BOTH_HASHES
  }

  /** Receives the result of a comparison that found different hashes, at most once per instance. */
  public interface Listener {
    /**
     * Called if this node's state is correct and another node's state differs. The description
     * lists every reported hash.
     */
    void onPeersDiverged(long instance, String description);

    /**
     * Called if this node must stop, because its state has diverged or no majority identifies the
     * correct state. The description lists every reported hash.
     */
    void onDiverged(long instance, String description);

    /**
     * Called if the hashes differ, but an upgrade or a membership change prevents a majority. The
     * node continues.
     */
    void onUndecided(long instance, String description);
  }

  /**
   * The hashes that were reported for one instance. They are kept by node id, because a hash can
   * arrive before this node knows the instance's configuration. A set of reports is a bit mask.
   */
  private static final class Round {
    private final int[] ids = new int[Long.SIZE];
    private final int[] versions = new int[Long.SIZE];
    private final long[] systemHashes = new long[Long.SIZE];
    private final long[] machineHashes = new long[Long.SIZE];
    private final long[] snapshots = new long[Long.SIZE];
    private final int[] builds = new int[Long.SIZE];
    private long instance;
    private int size;

    /** The configuration at the instance, or null until this node has reported. */
    private Configuration configuration;

    /** The reports of nodes that have not used their states yet. */
    private long fromReplay;

    /** The index of this node's report. */
    private int own;

    /** The hashes that decide the round: either the system hashes or the machine hashes. */
    private long[] hashes;

    private boolean hasHeardLaggard;
    private long graceStartNs;
    private long differsSinceNs;
    private boolean differs;
    private boolean isSettled;

    void begin(final long ofInstance) {
      instance = ofInstance;
      size = 0;
      fromReplay = 0;
      configuration = null;
      differs = false;
      isSettled = false;
    }

    /** Selects the deciding {@link #hashes}, and returns the reports that are comparable. */
    long selectHashes(final long reports) {
      hashes = systemHashes;
      if (agreeing(reports) < Long.bitCount(reports)) {
        return reports;
      }
      hashes = machineHashes;
      return reports & ofOwnVersion();
    }

    /** Returns how many of the reports in {@code among} have this node's hash. */
    int agreeing(final long among) {
      return count(hashes[own], among);
    }

    /** Returns the reports in {@code among} whose states are in use. */
    long inUse(final long among) {
      return among & ~fromReplay;
    }

    /**
     * Returns the reports in {@code among} that may overrule a state in use: those states, and the
     * replays that have applied more of the log than one of them, with the same code.
     */
    long established(final long among) {
      long reports = inUse(among);
      for (long rest = inUse(among); rest != 0; rest &= rest - 1) {
        final int used = Long.numberOfTrailingZeros(rest);
        for (int i = 0; i < size; i++) {
          if (builds[i] == builds[used]
              && versions[i] == versions[used]
              && snapshots[i] < snapshots[used]) {
            reports |= 1L << i;
          }
        }
      }
      return reports & among;
    }

    /** Whether more than half of the given reports have this node's hash. */
    boolean winsAmong(final long reports) {
      return agreeing(reports) * 2 > Long.bitCount(reports);
    }

    /** Returns the set that holds a node's report, which is empty if it has not reported. */
    long reportOf(final int id) {
      for (int i = 0; i < size; i++) {
        if (ids[i] == id) {
          return 1L << i;
        }
      }
      return 0;
    }

    StateOrigin origin(final int report) {
      return new StateOrigin(snapshots[report], builds[report]);
    }

    /** Returns the origin with the oldest snapshot on this node's side, or on the other side. */
    StateOrigin oldestOrigin(final long among, final boolean isOwnSide) {
      return IntStream.range(0, size)
          .filter(i -> (among & (1L << i)) != 0 && (hashes[i] == hashes[own]) == isOwnSide)
          .mapToObj(this::origin)
          .min(Comparator.comparingLong(StateOrigin::snapshot))
          .orElseThrow();
    }

    /** Counts the members that can lead and have this node's hashes. */
    Agreement agreement() {
      final List<Member> judges = configuration.members();
      int leaders = 0;
      int identical = 0;
      int ofOtherVersion = 0;
      for (int i = 0; i < judges.size(); i++) {
        final Member member = judges.get(i);
        if (member.isLearner() && member.isProposer()) {
          leaders++;
          final int report = Long.numberOfTrailingZeros(reportOf(member.id()));
          if (report >= size || systemHashes[report] != systemHashes[own]) {
            continue;
          }
          if (versions[report] != versions[own]) {
            ofOtherVersion++;
          } else if (machineHashes[report] == machineHashes[own]) {
            identical++;
          }
        }
      }
      if (identical > leaders / 2) {
        return Agreement.BOTH_HASHES;
      }
      return identical + ofOtherVersion > leaders / 2 ? Agreement.SYSTEM_HASH : Agreement.NONE;
    }

    boolean hasReported(final int id) {
      return reportOf(id) != 0;
    }

    long ofOwnVersion() {
      long reports = 0;
      for (int i = 0; i < size; i++) {
        if (versions[i] == versions[own]) {
          reports |= 1L << i;
        }
      }
      return reports;
    }

    /** Returns how many of the reports in {@code among} have the hash. */
    int count(final long hash, final long among) {
      int count = 0;
      for (int i = 0; i < size; i++) {
        if ((among & (1L << i)) != 0 && hashes[i] == hash) {
          count++;
        }
      }
      return count;
    }

    /** Returns the size of the largest group in {@code among} whose hash is not this node's. */
    int largestOtherGroup(final long among) {
      int largest = 0;
      for (int i = 0; i < size; i++) {
        if (hashes[i] != hashes[own]) {
          largest = Math.max(largest, count(hashes[i], among));
        }
      }
      return largest;
    }
  }

  /**
   * Creates the detector of a learner.
   *
   * @param configuration the latest configuration, of which the node need not be a member.
   * @param hashVersion identifies this node's hash function.
   * @param resendNs the interval at which the newest hash is resent, because messages may be lost.
   * @param graceNs how long to wait for missing hashes after a difference is found.
   */
  public DivergenceDetector(
      final Configuration configuration,
      final int nodeId,
      final int hashVersion,
      final long resendNs,
      final long graceNs,
      final StateHashSender peers,
      final Listener listener) {
    this.peers = peers;
    this.listener = listener;
    this.resendNs = resendNs;
    this.graceNs = graceNs;
    this.nodeId = nodeId;
    this.hashVersion = hashVersion;
    for (int i = 0; i < ROUNDS; i++) {
      rounds[i] = new Round();
    }
    reconfigure(configuration);
  }

  /** Sends this node's hashes to the members of a new latest configuration from now on. */
  public void reconfigure(final Configuration configuration) {
    latest = configuration;
    members = configuration.members();
    allMembers = (int) ((1L << members.size()) - 1);
    resend();
  }

  /** Sends the newest hashes again without waiting for the interval. */
  public void resend() {
    unsent = newest > 0 ? allMembers : 0;
  }

  /**
   * Records this node's hashes, which {@link StateHashSender#stateHash} describes.
   *
   * @param applied the configuration after the instance has been applied.
   */
  public void record(
      final long instance,
      final long systemHash,
      final long machineHash,
      final Configuration applied,
      final StateOrigin ownOrigin) {
    comparisons++;
    origin = ownOrigin;
    newest = instance;
    newestSystemHash = systemHash;
    newestMachineHash = machineHash;
    unsent = allMembers;
    final Round round =
        storeHash(
            nodeId,
            instance,
            systemHash,
            machineHash,
            hashVersion,
            origin.snapshot(),
            origin.build(),
            origin.isFromReplay());
    if (round != null) {
      round.configuration = applied;
      round.own = round.size - 1;
    }
  }

  @Override
  public void onStateHash(
      final int from,
      final long instance,
      final long systemHash,
      final long machineHash,
      final int version,
      final long snapshot,
      final int build,
      final boolean isFromReplay) {
    if (from == nodeId) {
      return;
    }
    boolean isUseful = instance > newest;
    for (final Round round : rounds) {
      if (round.instance == instance) {
        isUseful = true;
      }
    }
    // The hashes of a peer that replays an old log must not displace the current rounds.
    final Round round =
        isUseful
            ? storeHash(
                from, instance, systemHash, machineHash, version, snapshot, build, isFromReplay)
            : null;
    if (round == null || round.configuration == null) {
      return;
    }
    final long ownSystemHash = round.systemHashes[round.own];
    final long ownMachineHash = round.machineHashes[round.own];
    if (ownSystemHash != systemHash || ownMachineHash != machineHash) {
      // The sender may need this node's hash of an older instance, which is no longer resent.
      peers.stateHash(from, instance, ownSystemHash, ownMachineHash, hashVersion, origin);
    }
  }

  /**
   * Notes that a peer is alive. If it is a learner, its hashes are worth waiting for, because it
   * may only be saving or loading a snapshot.
   */
  public void onHeard(final int from) {
    final int index = latest.indexOf(from);
    if (index >= 0 && members.get(index).isLearner()) {
      for (final Round round : rounds) {
        if (!round.hasReported(from)) {
          round.hasHeardLaggard = true;
        }
      }
    }
  }

  /**
   * Sends the newest hashes if that is due, and returns the work count. It replaces {@link #doWork}
   * while the node cannot stop.
   */
  public int sendHashes(final long nowNs) {
    if (newest > 0 && nowNs - sentNs >= resendNs) {
      unsent = allMembers;
    }
    if (unsent != 0) {
      sentNs = nowNs;
    }
    offeredThrough = newest;
    return send();
  }

  /**
   * Sends unsent hashes, and compares the received hashes. It need not be called in every duty
   * cycle. Returns the work count.
   */
  public int doWork(final long nowNs) {
    final long offeredBefore = offeredThrough;
    final int work = sendHashes(nowNs);
    // A node that stops loses its unsent messages. It therefore sends its hash first and compares
    // in a later call.
    final long comparable = work == 0 ? newest : offeredBefore;
    if (needsComparison) {
      needsComparison = comparable < newest;
      for (final Round round : rounds) {
        if (round.configuration != null && !round.isSettled && round.instance <= comparable) {
          compare(round, nowNs);
        }
      }
    }
    return work;
  }

  /**
   * Returns the newest instance at which all reporting nodes with the same hash version agreed with
   * this node, or 0 if there is none.
   */
  public long agreedThrough() {
    return agreedThrough;
  }

  /**
   * Returns the newest instance at which a majority shared this node's hashes, and no missing
   * report can overrule them, or 0 if there is none. A majority of replays is not enough while a
   * silent learner may have kept running.
   */
  public long supportedThrough() {
    return supportedThrough;
  }

  /** Whether this node's hashes differ from a peer's, and it waits for others to decide that. */
  public boolean isInDispute() {
    return disputed != null && !disputed.isSettled;
  }

  /** Returns the agreement about a checkpoint, which is known only for the recent ones. */
  public Agreement agreementAt(final long instance) {
    for (final Round round : rounds) {
      if (round.instance == instance && round.configuration != null) {
        return round.agreement();
      }
    }
    return Agreement.NONE;
  }

  /** Returns how many times this node has hashed its state. */
  public long comparisons() {
    return comparisons;
  }

  /** Stores a member's hash and returns its round. Returns null if the hash is a duplicate. */
  private Round storeHash(
      final int id,
      final long instance,
      final long systemHash,
      final long machineHash,
      final int version,
      final long snapshot,
      final int build,
      final boolean isFromReplay) {
    final Round round = roundOf(instance);
    if (round.hasReported(id) || round.size == round.ids.length) {
      return null;
    }
    round.ids[round.size] = id;
    round.versions[round.size] = version;
    round.snapshots[round.size] = snapshot;
    round.builds[round.size] = build;
    if (isFromReplay) {
      round.fromReplay |= 1L << round.size;
    }
    round.systemHashes[round.size] = systemHash;
    round.machineHashes[round.size++] = machineHash;
    needsComparison = true;
    return round;
  }

  private Round roundOf(final long instance) {
    for (final Round round : rounds) {
      if (round.instance == instance) {
        return round;
      }
    }
    if (rounds[oldestRound] == disputed && !disputed.isSettled) {
      oldestRound = (oldestRound + 1) % ROUNDS;
    }
    final Round round = rounds[oldestRound];
    if (round == disputed) {
      disputed = null;
    }
    oldestRound = (oldestRound + 1) % ROUNDS;
    round.begin(instance);
    return round;
  }

  private void compare(final Round round, final long nowNs) {
    final List<Member> judges = round.configuration.members();
    long reports = round.reportOf(nodeId);
    long ofLeaders = 0;
    int leaders = 0;
    boolean isComplete = true;
    for (int i = 0; i < judges.size(); i++) {
      final Member member = judges.get(i);
      if (member.isLearner()) {
        final long report = round.reportOf(member.id());
        reports |= report;
        if (report == 0) {
          isComplete = false;
        }
        if (member.isProposer()) {
          ofLeaders |= report;
          leaders++;
        }
      }
    }
    final long comparable = round.selectHashes(reports);
    final int compared = Long.bitCount(comparable);
    final long established = round.established(comparable);
    final int supporters = round.agreeing(established);
    final int opponents = Long.bitCount(established) - supporters;
    if (supporters > 0 && round.agreeing(ofLeaders & comparable) > leaders / 2) {
      confirmedThrough = Math.max(confirmedThrough, round.instance);
    }
    final boolean isUnopposed = opponents == 0 && (isComplete || round.inUse(reports) != 0);
    if ((isUnopposed || supporters > 0) && round.agreement() != Agreement.NONE) {
      supportedThrough = Math.max(supportedThrough, round.instance);
    }
    round.isSettled = true;
    if (round.agreeing(comparable) == compared) {
      round.isSettled = isComplete;
      if (compared > 1) {
        agreedThrough = Math.max(agreedThrough, round.instance);
      }
    } else if (opponents > 0 && round.largestOtherGroup(ofLeaders & comparable) > leaders / 2) {
      listener.onDiverged(round.instance, describe(round, reports));
    } else if (confirmedThrough >= round.instance) {
      listener.onPeersDiverged(round.instance, describe(round, reports));
    } else if (isComplete || isGraceOver(round, nowNs)) {
      if (supporters == 0 && opponents > 0) {
        listener.onDiverged(round.instance, describe(round, reports));
      } else {
        decideWithoutMajority(round, reports);
      }
    } else {
      round.isSettled = false;
      if (disputed == null || disputed.isSettled) {
        disputed = round;
      }
      needsComparison = true;
    }
  }

  private boolean isGraceOver(final Round round, final long nowNs) {
    if (!round.differs || round.hasHeardLaggard) {
      round.graceStartNs = nowNs;
    }
    if (!round.differs) {
      round.differsSinceNs = nowNs;
    }
    round.differs = true;
    round.hasHeardLaggard = false;
    return nowNs - round.graceStartNs >= graceNs
        || nowNs - round.differsSinceNs >= MAX_GRACE_PERIODS * graceNs;
  }

  private void decideWithoutMajority(final Round round, final long reports) {
    final boolean isUpgrading = (reports & ~round.ofOwnVersion()) != 0;
    if (isUpgrading || !isCurrentMember(round)) {
      listener.onUndecided(round.instance, describe(round, reports));
    } else if (round.winsAmong(reports) || round.winsAmong(round.inUse(reports))) {
      listener.onPeersDiverged(round.instance, describe(round, reports));
    } else {
      listener.onDiverged(
          round.instance,
          describe(round, reports) + ". There is no majority that says which is right");
    }
  }

  private boolean isCurrentMember(final Round round) {
    return round.configuration.number() >= latest.number()
        && round.configuration.indexOf(nodeId) >= 0;
  }

  private int send() {
    int work = 0;
    for (int i = 0; i < members.size(); i++) {
      if ((unsent & (1 << i)) != 0
          && (!isReceiver(members.get(i))
              || peers.stateHash(
                  members.get(i).id(),
                  newest,
                  newestSystemHash,
                  newestMachineHash,
                  hashVersion,
                  origin))) {
        unsent &= ~(1 << i);
        work++;
      }
    }
    return work;
  }

  private boolean isReceiver(final Member member) {
    return member.id() != nodeId && member.isLearner();
  }

  private String describe(final Round round, final long reports) {
    final StringBuilder description = new StringBuilder();
    description.append("the state differs at instance=").append(round.instance).append(':');
    final int[] ids = Arrays.copyOf(round.ids, round.size);
    Arrays.sort(ids);
    for (final int id : ids) {
      if ((round.reportOf(id) & reports) != 0) {
        final int i = Long.numberOfTrailingZeros(round.reportOf(id));
        description.append(id == nodeId ? " this node " : " node ").append(id);
        description.append('=').append(String.format(Locale.ROOT, "%016x", round.hashes[i]));
        description.append(" (").append(round.origin(i)).append(')');
        if (round.versions[i] != hashVersion) {
          description.append(" (version ").append(round.versions[i]);
          description.append(round.hashes == round.machineHashes ? ", not compared)" : ")");
        }
      }
    }
    final StateOrigin others = round.oldestOrigin(reports, false);
    return description
        + ". The likely causes are "
        + round.oldestOrigin(reports, true).suspects(others);
  }
}
