package io.synod.simulator.internal.check;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ConfigurationHistory;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNetwork.Fate;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.SimulatedStore;
import io.synod.simulator.internal.plan.ChangeFeature;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the safety invariants of Paxos throughout a run, and owns the checkers of execution,
 * snapshots, pushes and the feed. It observes the durable records, the messages and the applied
 * values, and does not trust what the code under test reports about itself. It throws {@link
 * SimulationFailure} at the first violation.
 */
public final class SafetyChecker {
  /** The votes of one instance in one ballot that became durable. */
  static final class Votes {
    private final byte[] value;
    private final int phase2;

    /** The bit set of all nodes that ever voted. A value that they chose stays chosen. */
    long voters;

    /** The voters that have since lost the vote in a host crash. */
    long lost;

    Votes(final byte[] value, final int phase2) {
      this.value = value;
      this.phase2 = phase2;
    }

    /** Returns true if the voters are a phase 2 quorum of the ballot's configuration. */
    boolean isQuorum() {
      return Long.bitCount(voters) >= phase2;
    }

    byte[] value() {
      return value;
    }

    long held() {
      return voters & ~lost;
    }
  }

  /** The observations of one node, which are kept across its restarts. */
  private static final class Seen {
    private long ownBallot;
    private long ownBallotIncarnation;
    private long durablePromise;
    private long verifiedBallot;
    private long verifiedIncarnation;
    private long verifiedThrough;
    private long applied;
    private long everApplied;
    private long appliedIncarnation;
  }

  /** The value of an instance, and the lowest ballot in which a quorum voted for it. */
  record Chosen(long ballot, byte[] value) {}

  private final ConfigurationHistory history;
  private final ConfigurationCheck changes;
  private final SimulationPlan plan;
  private final SimulatedCluster cluster;
  private final Map<Integer, Seen> seen = new HashMap<>();
  private final Map<Long, Map<Long, Votes>> votes = new HashMap<>();
  private final Map<Long, Chosen> chosen = new HashMap<>();
  private final Set<Long> resigned = new HashSet<>();
  private final Map<Long, Map<Long, byte[]>> proposed = new HashMap<>();
  private long recordedThrough;

  /** The values that non-voting proposers have stored. */
  private final Map<Long, Map<Long, byte[]>> recorded = new HashMap<>();

  private final Map<Long, Long> bases = new HashMap<>();
  private final Map<Long, Long> promisers = new HashMap<>();
  private final ResponseLedger answers;
  private final ExecutionCheck executions = new ExecutionCheck();
  private final SnapshotCheck snapshots;
  private final PushCheck pushes = new PushCheck();
  private final FeedCheck feed = new FeedCheck();
  private final StateHistory states = new StateHistory();
  private final ClusterTimeCheck clusterTime;
  private final VoteRecoveryCheck voteRecovery;
  private final DurabilityCheck durability;
  private final PromiseCheck promises;
  private final ProposalCheck proposals;
  private final LeaseGrantCheck leaseGrant;
  private long highestVoted;
  private long highestChosen;
  private long chosenPrefix;

  public SafetyChecker(final SimulationPlan plan, final SimulatedCluster cluster) {
    this.plan = plan;
    this.cluster = cluster;
    history = cluster.history();
    snapshots = new SnapshotCheck(plan.hasCustomWorkload());
    changes = new ConfigurationCheck(history, plan.preferredLeader());
    answers = new ResponseLedger(history);
    promises = new PromiseCheck(votes, chosen);
    proposals = new ProposalCheck(cluster, promisers, votes, proposed, recorded, chosen);
    voteRecovery = new VoteRecoveryCheck(votes, chosen);
    clusterTime = new ClusterTimeCheck(cluster);
    durability = new DurabilityCheck(cluster, chosen, plan.fragile());
    leaseGrant = new LeaseGrantCheck(cluster);
    cluster.forEachNode(
        node -> {
          // The replies of a node that was wiped may still be in flight.
          final Seen fresh = new Seen();
          fresh.everApplied = seen.getOrDefault(node.id(), fresh).everApplied;
          seen.put(node.id(), fresh);
          node.disk().observer(new Disk(node));
        });
    cluster.network().observer(this::onSent);
    cluster.network().arrivals(this::onArrived);
    cluster.onApplied(this::onApplied);
  }

  /** Returns the number of instances for which a quorum's votes in one ballot became durable. */
  public int chosenCount() {
    return chosen.size();
  }

  /** Returns true if a quorum's votes for an instance in one ballot became durable. */
  public boolean isChosen(final long instance) {
    return chosen.containsKey(instance);
  }

  public long highestChosen() {
    return highestChosen;
  }

  public SimulatedCluster cluster() {
    return cluster;
  }

  public ConfigurationCheck changes() {
    return changes;
  }

  public ExecutionCheck executions() {
    return executions;
  }

  public ClusterTimeCheck clusterTime() {
    return clusterTime;
  }

  /** Returns the state hashes of a user's state machine. */
  public StateHistory states() {
    return states;
  }

  /** Observes a node's disk. */
  private final class Disk implements SimulatedStore.Observer {
    private final SimulatedNode node;

    Disk(final SimulatedNode node) {
      this.node = node;
    }

    @Override
    public void onDurable(
        final SimulatedStore.Kind kind,
        final long instance,
        final long ballot,
        final byte[] value) {
      SafetyChecker.this.onDurable(node, kind, instance, ballot, value);
    }

    @Override
    public void onVoteLost(final long instance, final long ballot) {
      if (isAcceptor(node, ballot)) {
        votes.get(instance).get(ballot).lost |= node.bit();
      }
    }

    @Override
    public void onSealed(final Configuration configuration) {
      changes.onSealed(node, configuration);
      durability.onSealed(node, configuration);
      node.onSealed(configuration);
    }

    @Override
    public void onVotesRecovered() {
      require(
          Ballot.configuration(seen.get(node.id()).durablePromise) < node.sealedNumber()
              || node.sealedNumber() == 1
              || voteRecovery.wasNamed(node),
          () ->
              "ended its recovery without a leader, although it may have voted in this configuration: node="
                  + node.id());
      final long lacking = voteRecovery.lacking(node);
      require(
          lacking == 0,
          () ->
              "ended its recovery without a value that it helped to choose: node="
                  + node.id()
                  + " instance="
                  + lacking);
      final long volatileInstance = voteRecovery.firstNotDurable(node);
      require(
          volatileInstance == 0,
          () ->
              "ended its recovery before its recovered votes were durable: node="
                  + node.id()
                  + " instance="
                  + volatileInstance);
      durability.check(highestChosen);
    }
  }

  private boolean isAcceptor(final SimulatedNode node, final long ballot) {
    return node.memberOf(history.ofBallot(ballot)).isAcceptor();
  }

  private void onDurable(
      final SimulatedNode voter,
      final SimulatedStore.Kind kind,
      final long instance,
      final long ballot,
      final byte[] value) {
    final int node = voter.id();
    final Seen mine = seen.get(node);
    if (kind == SimulatedStore.Kind.PROMISE || kind == SimulatedStore.Kind.VOTE) {
      require(
          ballot > mine.durablePromise
              || (ballot == mine.durablePromise && kind == SimulatedStore.Kind.VOTE),
          () ->
              "wrote a record below its own promise: node="
                  + node
                  + " "
                  + kind
                  + " "
                  + at(instance, ballot));
      mine.durablePromise = ballot;
    }
    if (kind == SimulatedStore.Kind.LEARNED) {
      voteRecovery.onLearned(voter, instance);
    }
    if (kind != SimulatedStore.Kind.VOTE) {
      return;
    }
    changes.onProposed(instance, ballot, value);
    if (!isAcceptor(voter, ballot)) {
      recorded.computeIfAbsent(instance, each -> new HashMap<>()).put(ballot, value);
      return;
    }
    final Votes of =
        votes
            .computeIfAbsent(instance, each -> new HashMap<>())
            .computeIfAbsent(
                ballot, each -> new Votes(value, history.ofBallot(ballot).quorums().phase2()));
    require(
        Arrays.equals(of.value, value),
        () -> "two values in one ballot: " + at(instance, ballot) + " node=" + node);
    highestVoted = Math.max(highestVoted, instance);
    of.voters |= voter.bit();
    of.lost &= ~voter.bit();
    if (of.isQuorum()) {
      onChosen(instance, ballot, value);
    }
  }

  private void onChosen(final long instance, final long ballot, final byte[] value) {
    final Chosen before = chosen.get(instance);
    require(
        before == null || Arrays.equals(before.value, value),
        () -> "two values were chosen: " + at(instance, ballot));
    if (before == null || ballot < before.ballot) {
      chosen.put(instance, new Chosen(ballot, value));
    }
    final boolean settles =
        highestChosen <= history.latest().instance() && instance > history.latest().instance();
    highestChosen = Math.max(highestChosen, instance);
    while (chosen.containsKey(chosenPrefix + 1)) {
      chosenPrefix++;
    }
    if (settles) {
      durability.check(instance);
    }
    changes.onChosen(instance, ballot, value);
  }

  private void onSent(final int from, final int to, final Message message, final Fate fate) {
    if (fate == Fate.STRAY) {
      return;
    }
    final SimulatedNode node = cluster.node(from);
    final Seen mine = seen.get(from);
    changes.onSent(node, message);
    if (node.disk().mayHaveLostVotes() && isAcceptor(node, Ballot.floor(node.sealedNumber()))) {
      require(
          voteRecovery.allows(message),
          () ->
              "took part in an election while recovering lost votes: node=" + from + " " + message);
    }
    if (message instanceof Message.Prepare prepare) {
      onPrepareSent(from, node, mine, prepare);
    } else if (message instanceof Message.Promise promise) {
      onPromiseSent(from, node, mine, promise);
    } else if (message instanceof Message.Accepted accepted) {
      onAcceptedSent(from, node, mine, accepted);
    } else if (message instanceof Message.Heartbeat heartbeat) {
      checkLeads(from, mine, heartbeat.ballot(), heartbeat.firstInstanceOfBallot());
      checkAnnounced(from, heartbeat.ballot(), heartbeat.chosenThrough());
    } else if (message instanceof Message.Resign resign) {
      if (!resigned.contains(resign.ballot())) {
        // This may be the leader's first message. It sends one to each peer, so check only the
        // first.
        checkLeads(from, mine, resign.ballot(), resign.base());
      }
      checkAnnounced(from, resign.ballot(), resign.chosenThrough());
      resigned.add(resign.ballot());
    } else if (message instanceof Message.Accept accept) {
      onAcceptSent(from, mine, accept);
    } else if (message instanceof Message.Learn learn) {
      final Chosen decided = chosen.get(learn.instance());
      require(
          decided != null && Arrays.equals(decided.value, learn.value()),
          () -> "served a value that was not chosen: node=" + from + " " + learn);
    }
  }

  private void onArrived(final SimulatedNetwork.Envelope envelope) {
    final int from = envelope.from();
    final long incarnation = envelope.incarnation();
    if (envelope.message() instanceof Message.Promise promise) {
      if (answers.onPromise(from, incarnation, promise)) {
        promised(from, promise.ballot());
      }
    } else if (envelope.message() instanceof Message.Accepted accepted) {
      answers.onAccepted(from, incarnation, accepted);
    } else if (envelope.message() instanceof Message.Resign resign) {
      leaseGrant.onResigned(envelope.to(), resign.ballot());
    } else if (envelope.message() instanceof Message.Heartbeat heartbeat
        && !heartbeat.incarnations().isEmpty()) {
      final SimulatedNode node = cluster.node(envelope.to());
      if (node.replica().status().isRecoveringVotes()
          && Ballot.configuration(heartbeat.ballot()) == node.sealedNumber()
          && heartbeat.incarnations().get(history.ofBallot(heartbeat.ballot()).indexOf(node.id()))
              == node.incarnation()) {
        voteRecovery.onNamed(node, heartbeat);
      }
    }
  }

  private void onPrepareSent(
      final int from, final SimulatedNode node, final Seen mine, final Message.Prepare prepare) {
    final long ballot = prepare.ballot();
    require(
        Ballot.nodeId(ballot) == from,
        () -> "campaigned in a ballot of another node: node=" + from + " " + prepare);
    require(
        ballot > mine.ownBallot
            || (ballot == mine.ownBallot && node.incarnation() == mine.ownBallotIncarnation),
        () -> "reused a ballot: node=" + from + " " + prepare);
    require(
        mine.durablePromise >= ballot,
        () -> "campaigned in a ballot before it was durable: node=" + from + " " + prepare);
    mine.ownBallot = ballot;
    mine.ownBallotIncarnation = node.incarnation();
    requireNoLeaseGrant(node, prepare, ballot);
    require(
        prepare.firstInstance() <= chosenPrefix + 1,
        () -> "phase 1 skips instances that are not chosen: node=" + from + " " + prepare);
  }

  private void requireNoLeaseGrant(
      final SimulatedNode node, final Message message, final long ballot) {
    require(
        leaseGrant.allows(node, ballot),
        () ->
            "campaigned or promised while another leader may hold a lease: node="
                + node.id()
                + " ballot="
                + Ballot.format(leaseGrant.owed(node))
                + " "
                + message);
  }

  private void onPromiseSent(
      final int from, final SimulatedNode node, final Seen mine, final Message.Promise promise) {
    requireNoLeaseGrant(node, promise, promise.ballot());
    require(
        mine.durablePromise >= promise.ballot(),
        () -> "promised before it was durable: node=" + from + " " + promise);
    final long skipped = promises.skipped(node.bit(), promise, highestVoted);
    require(
        skipped == 0,
        () -> "a promise omits a vote: node=" + from + " instance=" + skipped + " " + promise);
  }

  private void promised(final int node, final long ballot) {
    promisers.merge(ballot, cluster.node(node).bit(), (one, two) -> one | two);
  }

  private void onAcceptedSent(
      final int from, final SimulatedNode node, final Seen mine, final Message.Accepted accepted) {
    final long ballot = accepted.ballot();
    require(
        ballot >= mine.durablePromise,
        () ->
            "answered a leader after promising a higher ballot: node="
                + from
                + " ballot="
                + Ballot.format(mine.durablePromise)
                + " "
                + accepted);
    leaseGrant.onAnswered(node, ballot, accepted.sequence());
    if (mine.verifiedBallot != ballot || mine.verifiedIncarnation != node.incarnation()) {
      mine.verifiedBallot = ballot;
      mine.verifiedIncarnation = node.incarnation();
      mine.verifiedThrough = 0;
    }
    // An Accepted may also cover chosen instances for which the node has not voted.
    final long first = Math.max(mine.verifiedThrough, bases.getOrDefault(ballot, 1L) - 1) + 1;
    for (long instance = first; instance <= accepted.acceptedThrough(); instance++) {
      final long checked = instance;
      final Votes of = votes.getOrDefault(instance, Map.of()).get(ballot);
      require(
          chosen.containsKey(checked) || (of != null && (of.held() & node.bit()) != 0),
          () -> "voted before it was durable: " + at(checked, ballot) + " node=" + from);
    }
    mine.verifiedThrough = Math.max(mine.verifiedThrough, accepted.acceptedThrough());
  }

  private void onAcceptSent(final int from, final Seen mine, final Message.Accept accept) {
    final long ballot = accept.ballot();
    checkLeads(from, mine, ballot, accept.firstInstanceOfBallot());
    checkAnnounced(from, ballot, accept.chosenThrough());
    final Map<Long, byte[]> before =
        proposed.computeIfAbsent(accept.instance(), each -> new HashMap<>());
    final byte[] first = before.putIfAbsent(ballot, accept.value());
    require(
        first == null || Arrays.equals(first, accept.value()),
        () -> "proposed two values in one ballot: node=" + from + " " + accept);
    if (first == null) {
      changes.onProposed(accept.instance(), ballot, accept.value());
      checkWindow(from, accept);
      require(
          proposals.allows(accept),
          () ->
              "proposed a value that its promises do not allow: node="
                  + from
                  + " "
                  + accept
                  + ": "
                  + proposals.describe(accept));
    }
    final Chosen decided = chosen.get(accept.instance());
    require(
        decided == null || ballot < decided.ballot || Arrays.equals(decided.value, accept.value()),
        () -> "proposed a value that differs from the chosen one: node=" + from + " " + accept);
  }

  /**
   * A node that acts as a leader must have promises from a phase 1 quorum, and its own ballot must
   * be durable.
   */
  private void checkLeads(final int from, final Seen mine, final long ballot, final long base) {
    require(
        !resigned.contains(ballot),
        () ->
            "acted as a leader after resigning: node=" + from + " ballot=" + Ballot.format(ballot));
    require(
        Ballot.nodeId(ballot) == from && mine.durablePromise >= ballot,
        () -> "leads in a ballot that is not durably its own: node=" + from + at(base, ballot));
    final Configuration configuration = history.ofBallot(ballot);
    require(
        base > configuration.instance(),
        () ->
            "leads in instances of an earlier configuration: node="
                + from
                + " "
                + at(base, ballot));
    if (isAcceptor(cluster.node(from), ballot)) {
      promised(from, ballot);
    }
    final Long before = bases.putIfAbsent(ballot, base);
    require(
        before == null || before == base,
        () -> "one ballot has two first instances: node=" + from + " " + at(base, ballot));
    require(
        before != null
            || Long.bitCount(promisers.getOrDefault(ballot, 0L))
                >= configuration.quorums().phase1(),
        () -> "leads without the promises of a quorum: node=" + from + " " + at(base, ballot));
  }

  private void checkWindow(final int from, final Message.Accept accept) {
    final long open = accept.instance() - accept.chosenThrough();
    require(
        open <= plan.window(),
        () -> "too many instances are in flight: node=" + from + " " + accept);
    long bytes = 0;
    for (long i = accept.chosenThrough() + 1; i <= accept.instance(); i++) {
      final byte[] value = proposed.getOrDefault(i, Map.of()).get(accept.ballot());
      if (value != null) {
        bytes += value.length;
      }
    }
    final long sum = bytes;
    require(
        open <= 1 || bytes - accept.value().length == 0 || bytes <= plan.windowBytes(),
        () -> "too many bytes are in flight: node=" + from + " bytes=" + sum + " " + accept);
  }

  /**
   * An instance that a leader announces as chosen must have durable votes from a quorum. If the
   * leader proposed the instance, it must also have received a quorum's acknowledgements in its
   * ballot.
   */
  private void checkAnnounced(final int from, final long ballot, final long chosenThrough) {
    require(
        chosenThrough <= chosenPrefix,
        () ->
            "announced an instance that is not chosen: node="
                + from
                + " instance="
                + chosenThrough);
    require(
        chosenThrough < bases.get(ballot) || answers.mayCount(from, ballot, chosenThrough),
        () ->
            "announced as chosen without a quorum's answers in its ballot: node="
                + from
                + " "
                + at(chosenThrough, ballot));
  }

  private void onApplied(
      final SimulatedNode node, final long instance, final long ballot, final byte[] value) {
    final Seen mine = seen.get(node.id());
    if (mine.appliedIncarnation != node.incarnation()) {
      mine.appliedIncarnation = node.incarnation();
      mine.applied = 0;
    }
    require(
        instance == mine.applied + 1,
        () -> "applied out of order: node=" + node.id() + " instance=" + instance);
    mine.applied = instance;
    final Chosen decided = chosen.get(instance);
    require(
        decided != null,
        () -> "applied a value without a quorum's durable votes: " + at(instance, ballot));
    require(
        Arrays.equals(decided.value, value),
        () -> "applied another value than the chosen one: " + at(instance, ballot));
    require(
        history.governing(instance + 1).number() <= node.sealedNumber(),
        () -> "applied a change before its seal: node=" + node.id() + " instance=" + instance);
    executions.onApplied(node.id(), instance, value);
    clusterTime.onApplied(instance, value, executions.timeNs(instance));
    mine.everApplied = Math.max(mine.everApplied, instance);
  }

  /** Called when a reader of a node's log receives a value. */
  public void onExported(final int node, final long instance, final byte[] value) {
    final Chosen decided = chosen.get(instance);
    require(
        decided != null && Arrays.equals(decided.value, value),
        () -> "a reader got a value that is not chosen: node=" + node + " instance=" + instance);
  }

  /**
   * A leader may have to resend its proposals, so it must keep them until a quorum has answered.
   */
  public void onLeaderTruncated(final int node, final long ballot, final long through) {
    require(
        through < bases.getOrDefault(ballot, Long.MAX_VALUE)
            || answers.mayCount(node, ballot, through),
        () ->
            "a leader truncated proposals that no quorum has answered: node="
                + node
                + " "
                + at(through, ballot));
  }

  public PushCheck pushes() {
    return pushes;
  }

  public FeedCheck feed() {
    return feed;
  }

  /** Returns the newest checkpoint whose hashes some node has applied as an entry of the log. */
  public long recordedThrough() {
    return recordedThrough;
  }

  public void onRecorded(final long checkpoint) {
    recordedThrough = Math.max(recordedThrough, checkpoint);
  }

  public SnapshotCheck snapshots() {
    return snapshots;
  }

  /**
   * Called after a node has loaded a snapshot: its own, at start-up or after saving it, or one from
   * another node.
   */
  public void onRestored(
      final SimulatedNode node,
      final long instance,
      final ServiceState state,
      final byte[] snapshot) {
    snapshots.onRestored(node.id(), instance, state, snapshot);
    history.note(ChangeFeature.SNAPSHOT_BEFORE_CHANGE, history.isChange(instance + 1));
    history.note(ChangeFeature.SNAPSHOT_AT_CHANGE, history.isChange(instance));
    history.note(ChangeFeature.SNAPSHOT_AFTER_CHANGE, history.isChange(instance - 1));
    final Seen mine = seen.get(node.id());
    require(
        mine.appliedIncarnation != node.incarnation() || instance >= mine.applied,
        () ->
            "a snapshot rolled back applied instances: node="
                + node.id()
                + " snapshot="
                + instance);
    mine.appliedIncarnation = node.incarnation();
    mine.applied = instance;
    mine.everApplied = Math.max(mine.everApplied, instance);
  }

  /**
   * Called when a client gets a reply. The instance must be chosen, and the replying node must have
   * applied it.
   */
  public void onReply(final int node, final long instance) {
    require(
        chosen.containsKey(instance),
        () -> "replied before the command was chosen: node=" + node + " instance=" + instance);
    require(
        node == 0
            ? seen.values().stream().anyMatch(each -> instance <= each.everApplied)
            : instance <= seen.get(node).everApplied,
        () -> "replied before the command was applied: node=" + node + " instance=" + instance);
  }

  private static String at(final long instance, final long ballot) {
    return "instance=" + instance + " ballot=" + Ballot.format(ballot);
  }

  private static void require(
      final boolean holds, final java.util.function.Supplier<String> violation) {
    if (!holds) {
      throw new SimulationFailure(violation.get());
    }
  }
}
