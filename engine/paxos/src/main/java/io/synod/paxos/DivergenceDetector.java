package io.synod.paxos;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Detects replicas whose state has diverged, for example because the state machine is not
 * deterministic. It follows the database checksums of "Paxos Made Live" (Chandra, Griesemer and
 * Redstone, 6.2).
 *
 * <p>All learners hash their state at the instances of a {@link HashSchedule} and send the hash to
 * each other. Each node then decides about itself:
 *
 * <ul>
 *   <li>If a majority of the nodes that can lead share a hash that differs from its own, the node
 *       has diverged.
 *   <li>If a majority of them share its own hash, the node is correct.
 *   <li>Otherwise the node waits until all learners have reported or a grace period has passed. It
 *       is correct if more than half of the reported hashes equal its own. If not, the correct
 *       state is unknown, and the node must stop.
 * </ul>
 *
 * <p>The leader is therefore checked like any other node, and observers cannot outvote a majority
 * of the servers. A node decides as soon as it has enough hashes, without waiting for the rest.
 *
 * <p>Each round is judged by the members of the configuration that was applied at its instance.
 * During an upgrade, nodes may have different hash functions. A hash of another version than this
 * node's counts neither for nor against it. A node stops without a majority against it only if the
 * round could have had one: all hashes have its version, the configuration is still the latest, the
 * node is a member, and no learner can have missed the request for the round. Otherwise a later
 * round decides.
 */
public final class DivergenceDetector implements StateHashHandler {
  private static final int ROUNDS = 16;

  private final StateHashSender peers;
  private final Listener listener;
  private final int nodeId;
  private final int hashVersion;
  private final HashSchedule schedule;
  private final long resendNs;
  private final long graceNs;

  /** A new round replaces the one that began first, whatever their instances are. */
  private final Round[] rounds = new Round[ROUNDS];

  private int oldestRound;

  /** The latest configuration, whose members receive this node's hashes. */
  private Configuration latest;

  private List<Member> members;
  private int allMembers;
  private boolean hasReceivers;
  private long newest;
  private long newestHash;
  private int unsent;
  private long sentNs;
  private long agreedThrough;
  private long comparisons;
  private boolean needsComparison;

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
     * Called if the hashes differ, but an upgrade, a membership change or a missed request prevents
     * a majority. The node continues.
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
    private final long[] hashes = new long[Long.SIZE];
    private long instance;
    private int size;

    /** The configuration at the instance, or null until this node has reported. */
    private Configuration configuration;

    private long ownHash;
    private long differsSinceNs;
    private boolean differs;
    private boolean isSettled;

    void begin(final long ofInstance) {
      instance = ofInstance;
      size = 0;
      configuration = null;
      differs = false;
      isSettled = false;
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

    boolean hasReported(final int id) {
      return reportOf(id) != 0;
    }

    long ofVersion(final int version) {
      long reports = 0;
      for (int i = 0; i < size; i++) {
        reports |= versions[i] == version ? 1L << i : 0;
      }
      return reports;
    }

    /** Returns how many of the reports in {@code among} have the hash. */
    int count(final long hash, final long among) {
      int count = 0;
      for (int i = 0; i < size; i++) {
        count += (among & (1L << i)) != 0 && hashes[i] == hash ? 1 : 0;
      }
      return count;
    }

    /** Returns the size of the largest group in {@code among} whose hash is not this node's. */
    int largestOtherGroup(final long among) {
      int largest = 0;
      for (int i = 0; i < size; i++) {
        if (hashes[i] != ownHash) {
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
   * @param interval the number of instances between state hashes, or 0 to disable them. It must be
   *     the same on every node.
   * @param resendNs the interval at which the newest hash or a request is resent, because messages
   *     may be lost.
   * @param graceNs how long to wait for missing hashes after a difference is found.
   */
  public DivergenceDetector(
      final Configuration configuration,
      final int nodeId,
      final int hashVersion,
      final long interval,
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
    schedule = new HashSchedule(interval, resendNs);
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
    hasReceivers = members.stream().anyMatch(this::isReceiver);
    unsent = newest > 0 ? allMembers : 0;
  }

  /**
   * Returns true if the state must be hashed now. Call this after each applied instance, and also
   * periodically, because a request can name an instance that is already applied.
   *
   * @param instance the last applied instance.
   */
  public boolean isDue(final long instance) {
    return schedule.isDue(instance) && instance > newest;
  }

  /**
   * Records the hash of this node's state at an instance for which {@link #isDue} returned true.
   *
   * @param applied the configuration after that instance has been applied.
   */
  public void record(final long instance, final long hash, final Configuration applied) {
    comparisons++;
    newest = instance;
    newestHash = hash;
    unsent = allMembers;
    final Round round = storeHash(nodeId, instance, hash, hashVersion);
    if (round != null) {
      round.configuration = applied;
      round.ownHash = hash;
    }
  }

  @Override
  public void onStateHash(final int from, final long instance, final long hash, final int version) {
    if (from == nodeId || !schedule.isEnabled()) {
      return;
    }
    final Round round = storeHash(from, instance, hash, version);
    if (round != null && round.configuration != null && round.ownHash != hash) {
      // The sender may need this node's hash of an older instance, which is no longer resent.
      peers.stateHash(from, instance, round.ownHash, hashVersion);
    }
  }

  @Override
  public void onStateHashRequest(final int from, final long instance) {
    schedule.onRequest(instance);
  }

  /**
   * Asks the other learners for a hash, if this node has caught up and its state has not been
   * compared since it started or installed a snapshot. Call this as often as {@link #doWork}.
   *
   * @param chosen the last instance that the leader has announced, or 0 if there is no leader.
   */
  public void requestComparison(final long chosen, final long nowNs) {
    final long instance = schedule.poll(hasReceivers ? chosen : 0, nowNs);
    for (int i = 0; instance != HashSchedule.NONE && i < members.size(); i++) {
      if (isReceiver(members.get(i))) {
        peers.stateHashRequest(members.get(i).id(), instance);
      }
    }
  }

  /**
   * Sends unsent hashes or, if there are none, compares the received hashes. It need not be called
   * in every duty cycle. Returns the work count.
   */
  public int doWork(final long nowNs) {
    int work = 0;
    if (newest > 0 && nowNs - sentNs >= resendNs) {
      unsent = allMembers;
    }
    if (unsent != 0) {
      sentNs = nowNs;
      work = send();
    }
    // A node that stops loses its unsent messages. It therefore sends its hash first and compares
    // in a later call.
    if (needsComparison && work == 0) {
      needsComparison = false;
      for (final Round round : rounds) {
        if (round.configuration != null && !round.isSettled) {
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

  /** Returns how many times this node has hashed its state. */
  public long comparisons() {
    return comparisons;
  }

  /** Stores a member's hash and returns its round. Returns null if the hash is a duplicate. */
  private Round storeHash(final int id, final long instance, final long hash, final int version) {
    final Round round = roundOf(instance);
    if (round.hasReported(id) || round.size == round.ids.length) {
      return null;
    }
    round.ids[round.size] = id;
    round.versions[round.size] = version;
    round.hashes[round.size++] = hash;
    needsComparison = true;
    return round;
  }

  private Round roundOf(final long instance) {
    for (final Round round : rounds) {
      if (round.instance == instance) {
        return round;
      }
    }
    final Round round = rounds[oldestRound];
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
        isComplete &= report != 0;
        ofLeaders |= member.isProposer() ? report : 0;
        leaders += member.isProposer() ? 1 : 0;
      }
    }
    final long comparable = reports & round.ofVersion(hashVersion);
    final int compared = Long.bitCount(comparable);
    final int agreeing = round.count(round.ownHash, comparable);
    if (agreeing == compared) {
      round.isSettled = isComplete;
      agreedThrough = compared > 1 ? Math.max(agreedThrough, round.instance) : agreedThrough;
      if (Long.bitCount(reports) > 1) {
        schedule.onCompared(round.instance);
      }
      return;
    }
    if (!round.differs) {
      round.differs = true;
      round.differsSinceNs = nowNs;
    }
    final boolean mayBeMissed = !isComplete && !schedule.isPeriodic(round.instance);
    final boolean isOver = isComplete || nowNs - round.differsSinceNs >= graceNs;
    round.isSettled = true;
    if (round.largestOtherGroup(ofLeaders & comparable) > leaders / 2) {
      listener.onDiverged(round.instance, describe(round, reports));
    } else if (round.count(round.ownHash, ofLeaders & comparable) > leaders / 2) {
      onPeersDiverged(round, reports);
    } else if (!isOver) {
      round.isSettled = false;
      needsComparison = true;
    } else if (comparable != reports || !isCurrentMember(round) || mayBeMissed) {
      listener.onUndecided(round.instance, describe(round, reports));
    } else if (agreeing * 2 > compared) {
      onPeersDiverged(round, reports);
    } else {
      listener.onDiverged(
          round.instance, describe(round, reports) + "; no majority says which is right");
    }
  }

  private void onPeersDiverged(final Round round, final long reports) {
    schedule.onCompared(round.instance);
    listener.onPeersDiverged(round.instance, describe(round, reports));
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
              || peers.stateHash(members.get(i).id(), newest, newestHash, hashVersion))) {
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
        if (round.versions[i] != hashVersion) {
          description.append(" (version ").append(round.versions[i]).append(", not compared)");
        }
      }
    }
    return description.toString();
  }
}
