package io.synod.simulator.internal.plan;

import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.Role;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.ReplyCache;
import io.synod.server.internal.storage.journal.JournalSettings;
import io.synod.server.internal.storage.snapshot.SnapshotSettings;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The parameters of a simulated run, all drawn from its seed: the cluster, its settings, its
 * clients and the faults. A modified plan is still valid, but gives a different run. All times are
 * in nanoseconds.
 *
 * @param seed the seed of all random choices during the run.
 * @param workload the state machine and the requests, or null if the caller supplies its own.
 * @param window the maximum number of instances that a leader has in flight.
 * @param windowBytes the maximum number of bytes that a leader has in flight.
 * @param batchLength the length in bytes up to which commands are batched into one value.
 * @param electionNs the minimum election timeout.
 * @param retryNs the interval at which nodes repeat a request.
 * @param isDurable true if a vote counts only after an fsync (DURABLE). Otherwise it counts at
 *     once, and a process crash loses nothing (REPLICATED).
 * @param fragile the id of the acceptor whose disk may be corrupted or lost, or 0 for none.
 * @param clientWindow the maximum number of commands that a client has in flight.
 * @param commandsPerClient the number of commands that a client sends during the faults.
 * @param thinkNs the mean time between a client's duty cycles.
 * @param clientRetryNs the timeout after which a client retries.
 * @param clientDelayNs the maximum normal delay between a client and a node.
 * @param checkpointInterval the number of instances between comparisons of the nodes' states.
 * @param rounds the number of times that the fault conditions change.
 * @param roundNs the maximum duration of a round.
 * @param faults the faults that may be injected.
 * @param length the number of events after which the run stops and its history is checked, or
 *     {@link #UNLIMITED}.
 */
public record SimulationPlan(
    long seed,
    Workload workload,
    Configuration configuration,
    int window,
    int windowBytes,
    int batchLength,
    long heartbeatNs,
    long electionNs,
    long retryNs,
    boolean isDurable,
    int fragile,
    int clients,
    int clientWindow,
    int commandsPerClient,
    long thinkNs,
    long clientRetryNs,
    long clientDelayNs,
    int checkpointInterval,
    int rounds,
    long roundNs,
    Set<Fault> faults,
    long length) {
  /** The length of a run that ends by itself. */
  public static final long UNLIMITED = Long.MAX_VALUE;

  public static final int MAX_CLIENTS = 16;
  public static final int MAX_COMMAND_LENGTH = 4096;
  public static final int MAX_QUERY_LENGTH = 256;

  /** The reply limit of a {@link Workload}. It is low, so that replies overflow their buffer. */
  public static final int MAX_WORKLOAD_REPLY_LENGTH = 8000;

  private static final int MAX_CUSTOM_REPLY_LENGTH = 64 * 1024;
  private static final int MAX_SNAPSHOT_INTERVAL = 40;
  private static final int MIN_SNAPSHOT_PART = 256;
  private static final int WHOLE_SNAPSHOT = 16 * 1024;

  public static final long MILLISECOND = 1_000_000;
  public static final long MAX_CLOCK_SKEW_NS = 100 * MILLISECOND;

  private static final int MAX_STATE_HASH_INTERVAL_MS = 200;
  private static final int DEFAULT_STATE_HASH_INTERVAL_MS = 1000;
  private static final int SESSION_RETRIES = 6;

  /** The mean number of instances between premature proposals to expire sessions. */
  private static final int EARLY_EXPIRY_INTERVAL = 50;

  private static final int APPLY_LIMIT = 16;
  private static final int MAX_DRAWS = 1000;

  /** One in this many runs is long. */
  private static final int RUNS_PER_LONG_RUN = 128;

  private static final int LONG_RUN_ROUNDS = 12;
  private static final int LONG_RUN_COMMANDS = 6000;
  private static final int LONG_RUN_WINDOW = 1 << 10;
  private static final int LONG_RUN_WINDOW_BYTES = 1 << 17;
  private static final int LONG_RUN_RARITY = 32;
  private static final int MIN_BATCH_LENGTH = 64;
  private static final int MAX_COMMANDS = 70;

  /** The choices for the maximum padding of values, in bytes. Half of the runs use 200. */
  private static final int[] VALUE_PADDINGS = {200, 200, 200, 1, 1000, 3900};

  /** Returns the principal of a client in a run with authentication. */
  public static String principal(final int client) {
    return "client-" + client;
  }

  public static SimulationPlan draw(final long seed) {
    return draw(seed, Set.of());
  }

  /**
   * Draws a plan that has the required faults, and a cluster in which they can occur.
   *
   * @throws IllegalArgumentException if the faults exclude each other.
   */
  public static SimulationPlan draw(final long seed, final Set<Fault> required) {
    final SeededRandom random = random(seed, "plan");
    for (int i = 0; i < MAX_DRAWS; i++) {
      final SimulationPlan plan = draw(seed, Fault.draw(random, required), random);
      if (plan.faults.containsAll(required)) {
        return plan;
      }
    }
    throw new IllegalArgumentException(
        "these faults cannot occur in one run: " + required + "; leave one of them out");
  }

  private static SimulationPlan draw(
      final long seed, final Set<Fault> faults, final SeededRandom random) {
    if (faults.contains(Fault.RECONFIGURATION)) {
      // This script assumes that the members stay the same.
      faults.remove(Fault.TORN_TAIL);
    }
    final boolean isTorn = faults.contains(Fault.TORN_TAIL);
    final Configuration configuration =
        isTorn ? Configuration.servers(1, 2, 3, 4, 5) : drawConfiguration(random);
    final long heartbeatNs = (5 + random.nextInt(26)) * MILLISECOND;
    final int clients = 1 + random.nextInt(random.nextInt(4) == 0 ? MAX_CLIENTS : 5);
    final boolean isDurable = random.nextInt(3) > 0;
    final int fragile = isTorn ? 0 : drawFragile(configuration, random);
    removeImpossible(faults, configuration.quorums(), isDurable, fragile);
    // Long replies make snapshots large, so these runs are short and have few clients.
    final boolean isSlow = faults.contains(Fault.SLOW_CLIENT);
    final boolean isLong = random.nextInt(RUNS_PER_LONG_RUN) == 0 && !isSlow;
    final boolean isBusy = faults.contains(Fault.LAGGING_SUCCESSOR);
    final int window = 1 << (isBusy ? 6 + random.nextInt(3) : random.nextInt(9));
    final int windowBytes =
        MIN_BATCH_LENGTH << (isBusy ? 8 + random.nextInt(2) : random.nextInt(10));
    final int batchLength = MIN_BATCH_LENGTH << random.nextInt(isBusy ? 2 : 6);
    // Long runs use the shortest batches, so that each in-flight command has its own instance.
    return new SimulationPlan(
        seed,
        null,
        configuration,
        isLong ? LONG_RUN_WINDOW : window,
        isLong ? LONG_RUN_WINDOW_BYTES : windowBytes,
        isLong ? MIN_BATCH_LENGTH : batchLength,
        heartbeatNs,
        heartbeatNs * (4 + random.nextInt(7)),
        (2 + random.nextInt(7)) * MILLISECOND,
        isDurable,
        fragile,
        isLong
            ? MAX_CLIENTS
            : isBusy ? Math.max(clients, 5) : isSlow ? Math.min(clients, 2) : clients,
        isLong ? LONG_RUN_WINDOW / MAX_CLIENTS : isSlow ? 8 : 1 + random.nextInt(8),
        (10 + random.nextInt(MAX_COMMANDS - 10)) + (isLong ? LONG_RUN_COMMANDS / MAX_CLIENTS : 0),
        (1 + random.nextInt(isLong ? 3 : 20)) * MILLISECOND,
        (50 + random.nextInt(400)) * MILLISECOND,
        (1 + random.nextInt(5)) * MILLISECOND,
        1 + random.nextInt(32),
        (5 + random.nextInt(25)) * (isLong ? LONG_RUN_ROUNDS : 1),
        (10 + random.nextInt(290)) * MILLISECOND,
        faults,
        UNLIMITED);
  }

  /** Removes the faults that cannot occur in a cluster, so that the plan does not list them. */
  private static void removeImpossible(
      final Set<Fault> faults, final Quorums quorums, final boolean isDurable, final int fragile) {
    if (!isDurable) {
      faults.removeAll(Set.of(Fault.SLOW_SYNC, Fault.FAILED_SYNC));
    }
    if (Math.max(quorums.phase1(), quorums.phase2()) == quorums.acceptors()) {
      faults.removeAll(Set.of(Fault.CRASH_HOST, Fault.LAGGING_SUCCESSOR));
    }
    if (fragile == 0 && (isDurable || !faults.contains(Fault.CRASH_HOST))) {
      faults.remove(Fault.HOLES_BEFORE_CHANGE);
    }
    if (fragile == 0) {
      faults.removeAll(
          Set.of(
              Fault.DISK_CORRUPTION,
              Fault.LOST_DISK,
              Fault.LATENT_SECTOR_ERROR,
              Fault.CORRUPT_VOTE));
    }
  }

  /** Returns the random numbers for one purpose. They depend only on the seed and the purpose. */
  public SeededRandom random(final String purpose) {
    return random(seed, purpose);
  }

  private static SeededRandom random(final long seed, final String purpose) {
    return new SeededRandom(SeededRandom.mix(SeededRandom.mix(seed) + purpose.hashCode()));
  }

  /** Returns true in one run of {@code runs}, and always the same for the same run and purpose. */
  public boolean oneIn(final int runs, final String purpose) {
    return random(purpose).nextInt(runs) == 0;
  }

  public ReplicaSettings replica(final int id) {
    return new ReplicaSettings(
        id,
        configuration.member(id).isLearner(),
        origin(),
        window,
        windowBytes,
        heartbeatNs,
        electionNs,
        retryNs,
        APPLY_LIMIT);
  }

  /** Returns the first configuration with its addresses and settings. */
  public Configuration origin() {
    final List<Member> members =
        configuration.members().stream()
            .map(member -> member.withAddress(Addresses.of(member.slot())))
            .toList();
    return new Configuration(1, members, configuration.quorums())
        .withAgreedSettings(
            AgreedSettings.DEFAULT
                .withFormatVersion(AgreedSettings.HIGHEST_FORMAT_VERSION)
                .withLengths(MAX_COMMAND_LENGTH, BatchBuilder.lengthOf(MAX_COMMAND_LENGTH))
                .withLease(lease())
                .withApplicationVersion(configuration.agreed().applicationVersion()));
  }

  /** Returns a copy whose cluster starts at an application version. */
  public SimulationPlan withApplicationVersion(final int version) {
    return with(
        seed,
        workload,
        configuration.withAgreedSettings(configuration.agreed().withApplicationVersion(version)),
        clients,
        clientWindow,
        commandsPerClient,
        rounds,
        faults);
  }

  /** Returns the lease settings. A third of the runs use no leases. */
  public LeaseSettings lease() {
    return oneIn(3, "no lease")
        ? LeaseSettings.NONE
        : new LeaseSettings(
            electionNs - random("lease").nextLong(electionNs / 2),
            has(Fault.CLOCK_DRIFT) || has(Fault.CLOCK_JUMP) ? LeaseSettings.MAX_DRIFT_PERCENT : 0);
  }

  /** Returns a copy with another seed for the random choices during the run. */
  public SimulationPlan withSeed(final long other) {
    return with(
        other, workload, configuration, clients, clientWindow, commandsPerClient, rounds, faults);
  }

  /** Returns a copy with another set of faults. */
  public SimulationPlan withFaults(final Set<Fault> fewer) {
    return with(
        seed, workload, configuration, clients, clientWindow, commandsPerClient, rounds, fewer);
  }

  /** Returns a copy with another number of rounds. */
  public SimulationPlan withRounds(final int fewer) {
    return with(
        seed, workload, configuration, clients, clientWindow, commandsPerClient, fewer, faults);
  }

  /** Returns a copy with other numbers of clients, in-flight commands and commands per client. */
  public SimulationPlan withLoad(
      final int fewerClients, final int smallerWindow, final int fewerCommands) {
    return with(
        seed, workload, configuration, fewerClients, smallerWindow, fewerCommands, rounds, faults);
  }

  /** Returns a copy whose cluster consists of this many servers. */
  public SimulationPlan withServers(final int count) {
    return withMembers(Configuration.servers(IntStream.rangeClosed(1, count).toArray()));
  }

  /** Returns a copy with another first configuration. */
  public SimulationPlan withMembers(final Configuration first) {
    return with(seed, workload, first, clients, clientWindow, commandsPerClient, rounds, faults);
  }

  /**
   * Returns a copy that stops after this many events, or that runs to its end if given {@link
   * #UNLIMITED}.
   */
  public SimulationPlan withLength(final long events) {
    return new SimulationPlan(
        seed,
        workload,
        configuration,
        window,
        windowBytes,
        batchLength,
        heartbeatNs,
        electionNs,
        retryNs,
        isDurable,
        fragile,
        clients,
        clientWindow,
        commandsPerClient,
        thinkNs,
        clientRetryNs,
        clientDelayNs,
        checkpointInterval,
        rounds,
        roundNs,
        faults,
        events);
  }

  /** Whether the state machine and the requests come from the caller of {@code Simulation}. */
  public boolean hasCustomWorkload() {
    return workload == null;
  }

  /** Returns a copy with another workload. */
  public SimulationPlan withWorkload(final Workload other) {
    return with(
        seed, other, configuration, clients, clientWindow, commandsPerClient, rounds, faults);
  }

  /** Limits the number of commands that a client still sends after the faults have stopped. */
  public static int afterFaults(final int left) {
    return Math.min(left, MAX_COMMANDS);
  }

  /** Returns the cluster time without activity after which a session may expire. */
  public long sessionTimeoutNs() {
    return SESSION_RETRIES * clientRetryNs;
  }

  /** Returns the time after which a callback counts as hung. It exceeds all other timeouts. */
  public long callbackTimeoutNs() {
    return sessionTimeoutNs() + 4 * electionNs;
  }

  /**
   * Returns the session limit. It allows a spare session, because that of a crashed client lingers
   * until it expires, and another for a greedy client.
   */
  public int sessionLimit() {
    return clients + (has(Fault.GREEDY_CLIENT) ? 2 : 1);
  }

  /** Returns the session limit of each authenticated principal, or 0 for none. */
  public int sessionLimitPerPrincipal() {
    return has(Fault.GREEDY_CLIENT) ? 1 + random("principal limit").nextInt(2) : 0;
  }

  /** Whether the nodes treat the standard workload as they treat a service of Aeron Cluster. */
  public boolean savesOnRequest() {
    return !hasCustomWorkload() && has(Fault.CRASH) && oneIn(8, "snapshots on request");
  }

  /** Returns the maximum length of a reply, in bytes. */
  public int maxReplyLength() {
    return hasCustomWorkload() ? MAX_CUSTOM_REPLY_LENGTH : MAX_WORKLOAD_REPLY_LENGTH;
  }

  /** In some runs, every node has a different limit, small enough to evict replies. */
  public long replyCacheBytes(final int node) {
    return hasSmallReplyCache()
        ? ReplyCache.MIN_LIMIT + random("reply cache " + node).nextLong(128L * clients)
        : ReplyCache.DEFAULT_LIMIT;
  }

  /** Flows and other runs without faults never lose a reply. */
  private boolean hasSmallReplyCache() {
    return !faults.isEmpty() && oneIn(has(Fault.SLOW_CLIENT) ? 2 : 8, "small reply cache");
  }

  public boolean has(final Fault fault) {
    return faults.contains(fault);
  }

  /**
   * Returns true if a node replaces its state machine at this checkpoint with one loaded from a
   * snapshot.
   */
  public boolean reloads(final int node, final long instance) {
    return (SeededRandom.mix(seed * 31 + node * 1009L + instance) & 3) == 0;
  }

  /**
   * Returns a node's snapshot triggers and transfer settings. A third of the runs take no automatic
   * snapshots.
   */
  public SnapshotSettings snapshots(final int node) {
    if (has(Fault.LAGGING_SUCCESSOR)) {
      // Only some nodes take snapshots, so they compact instances that the others still have in
      // their logs.
      final long entries = oneIn(2, "snapshots of " + node) ? rarity() : 0;
      return new SnapshotSettings(
          Addresses.CLUSTER_ID,
          origin(),
          node,
          entries * instanceBytes(),
          0,
          WHOLE_SNAPSHOT,
          WHOLE_SNAPSHOT,
          2 * retryNs,
          0,
          lagBytes(),
          "",
          false);
    }
    final SeededRandom drawn = random("snapshots");
    final boolean takesNone = drawn.nextInt(3) == 0;
    final long entries = takesNone ? 0 : (2 + drawn.nextInt(MAX_SNAPSHOT_INTERVAL)) * rarity();
    final int trigger = drawn.nextInt(8);
    // Large values make a large state, which would take too many events to transfer in small
    // chunks.
    final int partLength =
        MIN_SNAPSHOT_PART
            << (drawn.nextInt(5) + (valuePadding() > 200 || has(Fault.SLOW_CLIENT) ? 4 : 1));
    return new SnapshotSettings(
        Addresses.CLUSTER_ID,
        origin(),
        node,
        trigger == 1 ? 0 : entries * instanceBytes(),
        trigger == 1 ? entries * 20 * MILLISECOND : 0,
        partLength,
        partLength >> drawn.nextInt(3),
        2 * retryNs,
        has(Fault.SNAPSHOT_ERROR) ? 1 : 0,
        lagBytes(),
        "",
        false);
  }

  /** The approximate length of an instance in the log. Many carry no command. */
  private int instanceBytes() {
    return 192 + valuePadding() / 2;
  }

  /** The number of snapshots that each node retains. */
  public int keptSnapshots() {
    return has(Fault.LAGGING_SUCCESSOR) || oneIn(2, "kept snapshots") ? 1 : 2;
  }

  /** The budget of the history. In most runs a lagging node still needs a snapshot. */
  public long historyBytes() {
    if (keptSnapshots() == 1) {
      return 0;
    }
    return oneIn(3, "unlimited history") ? Long.MAX_VALUE : 1L << random("history").nextInt(18);
  }

  private long lagBytes() {
    return historyBytes() < JournalSettings.TINY_SEGMENT_LENGTH_BYTES ? 0 : historyBytes();
  }

  /** Returns the server that should lead, or 0 if there is no preference. */
  public int preferredLeader() {
    final List<Member> servers = configuration.members().stream().filter(Member::isServer).toList();
    return !has(Fault.PREFERRED_LEADER) || servers.isEmpty()
        ? 0
        : servers.get(servers.size() - 1).id();
  }

  /**
   * Returns the factor by which a long run spaces out expensive work, so that it can get through
   * thousands of instances.
   */
  private long rarity() {
    return window == LONG_RUN_WINDOW ? LONG_RUN_RARITY : 1;
  }

  /** Returns the milliseconds between the nodes' own comparisons of hashes, or 0 for none. */
  public long stateHashIntervalMs() {
    final SeededRandom drawn = random("state hashes");
    return switch (drawn.nextInt(4)) {
      case 0 -> 0;
      case 1 -> DEFAULT_STATE_HASH_INTERVAL_MS;
      default -> 1 + drawn.nextInt(MAX_STATE_HASH_INTERVAL_MS);
    };
  }

  /** In half of the runs, the workload's state machine gives the nodes no hash of its own. */
  public boolean hidesMachineHash() {
    return !hasCustomWorkload() && oneIn(2, "no machine hash");
  }

  /** In a third of the runs, nodes may receive several messages before their next duty cycle. */
  public boolean gathersArrivals() {
    return oneIn(3, "gathered arrivals");
  }

  /** In every second run, members know each other by their certificates. */
  public boolean membersUseTls() {
    return oneIn(2, "tls between members");
  }

  /**
   * Returns the probability that a client's process restarts in a duty cycle. It is high in one run
   * of four.
   */
  public double clientRestartRate() {
    return oneIn(4, "client restarts") ? 0.03 : 0.004;
  }

  /** Returns the maximum number of bytes with which clients pad some of their values. */
  public int valuePadding() {
    return VALUE_PADDINGS[random("padding").nextInt(VALUE_PADDINGS.length)];
  }

  /** In about half of the runs, the state machine also uses timers, pushes and events. */
  public boolean isEventful() {
    return oneIn(3, "events") || has(Fault.THROWING_CALLBACK);
  }

  /** Whether an eventful state machine also closes sessions. */
  public boolean closesSessions() {
    return oneIn(3, "closed sessions");
  }

  /** Whether an eventful state machine appends messages as the leader, in one run of three. */
  public boolean appendsMessages() {
    return oneIn(3, "leader messages");
  }

  /**
   * Returns true if the leader is to propose the expiry of every session after this instance,
   * whether or not it is active. That would end sessions after a slow callback.
   */
  public boolean expiresEarly(final long instance) {
    return !has(Fault.SLOW_CALLBACK)
        && SeededRandom.mix(seed * 47 + instance) % (EARLY_EXPIRY_INTERVAL * rarity()) == 0;
  }

  @Override
  public String toString() {
    return "machine="
        + (hasCustomWorkload() ? "CUSTOM" : workload)
        + " members="
        + configuration.members().size()
        + " acceptors="
        + configuration.quorums().acceptors()
        + " Q1="
        + configuration.quorums().phase1()
        + " Q2="
        + configuration.quorums().phase2()
        + " window="
        + window
        + " windowBytes="
        + windowBytes
        + " batch="
        + batchLength
        + " durability="
        + (isDurable ? "DURABLE" : "REPLICATED")
        + " leaseMs="
        + lease().durationNs() / MILLISECOND
        + " fragile="
        + fragile
        + " clients="
        + clients
        + " inFlightPerClient="
        + clientWindow
        + " commandsPerClient="
        + commandsPerClient
        + " valuePadding="
        + valuePadding()
        + " rounds="
        + rounds
        + " faults="
        + faults
        + (length == UNLIMITED ? "" : " length=" + length);
  }

  private SimulationPlan with(
      final long seed,
      final Workload workload,
      final Configuration configuration,
      final int clients,
      final int clientWindow,
      final int commandsPerClient,
      final int rounds,
      final Set<Fault> faults) {
    return new SimulationPlan(
        seed,
        workload,
        configuration,
        window,
        windowBytes,
        batchLength,
        heartbeatNs,
        electionNs,
        retryNs,
        isDurable,
        configuration.indexOf(fragile) < 0 ? 0 : fragile,
        clients,
        clientWindow,
        commandsPerClient,
        thinkNs,
        clientRetryNs,
        clientDelayNs,
        checkpointInterval,
        rounds,
        roundNs,
        faults,
        length);
  }

  private static Configuration drawConfiguration(final SeededRandom random) {
    final int acceptors = random.nextInt(3) == 0 ? 3 : 1 + random.nextInt(7);
    final boolean apart = random.nextInt(8) == 0;
    final List<Member> members = new ArrayList<>();
    for (int i = 0; i < acceptors; i++) {
      final boolean witness = apart || (i > 0 && random.nextInt(6) == 0);
      members.add(witness ? new Member(i + 1, Set.of(Role.ACCEPTOR)) : Member.server(i + 1));
    }
    if (apart) {
      members.add(new Member(90, EnumSet.of(Role.PROPOSER, Role.LEARNER)));
      members.add(new Member(91, EnumSet.of(Role.PROPOSER, Role.LEARNER)));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      members.add(new Member(99 + i, Set.of(Role.LEARNER)));
    }
    Quorums quorums = Quorums.majority(acceptors);
    if (random.nextInt(3) == 0) {
      final int phase2 = 1 + random.nextInt(acceptors);
      quorums = new Quorums(acceptors, acceptors - phase2 + 1, phase2);
    }
    return new Configuration(1, members, quorums);
  }

  /**
   * Returns an acceptor that the quorums do not need and that is not the only server, or 0 for
   * none.
   */
  private static int drawFragile(final Configuration configuration, final SeededRandom random) {
    final Quorums quorums = configuration.quorums();
    final int drawn = draw(configuration, Member::isAcceptor, random);
    return quorums.phase1() < quorums.acceptors()
            && quorums.phase2() < quorums.acceptors()
            && quorums.phase2() > 1
            && configuration.members().stream()
                .anyMatch(member -> member.id() != drawn && serves(member))
            && random.nextBoolean()
        ? drawn
        : 0;
  }

  /** Whether clients may send their commands to a member. */
  public static boolean serves(final Member member) {
    return member.isProposer() && member.isLearner();
  }

  public static int draw(
      final Configuration configuration, final Predicate<Member> which, final SeededRandom random) {
    final List<Member> found = configuration.members().stream().filter(which).toList();
    return found.get(random.nextInt(found.size())).id();
  }
}
