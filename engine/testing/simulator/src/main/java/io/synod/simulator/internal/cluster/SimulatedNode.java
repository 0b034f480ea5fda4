package io.synod.simulator.internal.cluster;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.Replica;
import io.synod.paxos.ReplicaSettings;
import io.synod.paxos.Role;
import io.synod.paxos.ValueView;
import io.synod.server.internal.replica.group.DeployedCode;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * One node of a simulated cluster. Its disk and clock last for the whole run, and each start
 * creates a new process that runs the production code.
 */
public final class SimulatedNode {
  /** Observes the values that nodes apply. */
  @FunctionalInterface
  public interface AppliedListener {
    /**
     * Called when a node applies a chosen value.
     *
     * @param ballot the ballot of the node's record.
     * @param value the value, which is empty for a no-op.
     */
    void onApplied(SimulatedNode node, long instance, long ballot, byte[] value);
  }

  private final int id;
  private final int serial;
  private final Member self;
  private final Configuration origin;

  /** The configuration that this node received when it joined, or null if it was bootstrapped. */
  private final Configuration joined;

  private final SimulatedDisk disk;
  private final AppliedListener listener;
  private final LongSupplier trueClock;
  private final SeededRandom random;
  private final SimulatedClock clock = new SimulatedClock();
  private Replica replica;
  private PeerEndpoint peers;
  private NodeProcess process;
  private long appliedThrough;
  private boolean up;
  private boolean paused;
  private boolean isInCycle;
  private long cycleStartNs;

  /** The simulated time until which slow callbacks occupy the node's thread. */
  private long busyUntilNs;

  private LongSupplier callbackNs = () -> 0;
  private boolean isFeedStuck;
  private boolean failsToLoad;
  private boolean startsChangedCode;
  private boolean expectsDivergedPeer;
  private int servedBuild;
  private boolean isInService = true;
  private String address;
  private long diskId;
  private int sealedNumber = 1;
  private int release = 1;
  private int newestRelease = 1;

  SimulatedNode(
      final int id,
      final int serial,
      final Configuration origin,
      final Configuration joined,
      final SimulatedDisk disk,
      final AppliedListener listener,
      final LongSupplier trueClock,
      final SeededRandom random) {
    this.trueClock = trueClock;
    this.random = random;
    this.id = id;
    this.serial = serial;
    this.origin = origin;
    this.joined = joined;
    self = (joined == null ? origin : joined).member(id);
    address = self.address();
    disk.enroll(origin, joined, serial);
    this.disk = disk;
    this.listener = listener;
  }

  public int id() {
    return id;
  }

  /** Returns this node's bit in sets of voters. A node that has a new disk has a new bit. */
  public long bit() {
    return 1L << serial;
  }

  /** Returns the member that this node was when it was bootstrapped or joined. */
  public Member self() {
    return self;
  }

  public Configuration origin() {
    return origin;
  }

  /** Returns the latest configuration that the node's data directory knows. */
  public Configuration stored() {
    final Configuration first = joined == null ? origin : joined;
    return disk.sealed() == null || disk.sealed().number() < first.number() ? first : disk.sealed();
  }

  /**
   * Returns this node in a configuration. It neither votes nor leads unless its disk is the
   * member's.
   */
  public Member memberOf(final Configuration configuration) {
    final int index = configuration.indexOf(id);
    if (index < 0) {
      return new Member(id, Set.of());
    }
    final Member member = configuration.members().get(index);
    final boolean isOwn =
        member.diskId() == Member.BOOTSTRAP_DISK ? joined == null : member.diskId() == diskId;
    return isOwn ? member : member.withRoles(member.isLearner() ? Set.of(Role.LEARNER) : Set.of());
  }

  /** Returns the id of the node's disk, or 0 before the node's first start. */
  public long diskId() {
    return diskId;
  }

  /** Returns the number of the configuration that the disk has sealed, or 1 if there is none. */
  public int sealedNumber() {
    return sealedNumber;
  }

  public void onSealed(final Configuration configuration) {
    sealedNumber = configuration.number();
  }

  /** Returns the newest application version that the node's installed code supports. */
  public int release() {
    return release;
  }

  /** Installs other code, which runs from the next start. */
  public void release(final int value) {
    release = value;
    newestRelease = Math.max(newestRelease, value);
  }

  /** Returns the newest release that has ever been installed. */
  public int newestRelease() {
    return newestRelease;
  }

  /** Returns the address at which the node listens. */
  public String address() {
    return address;
  }

  public void address(final String value) {
    address = value;
  }

  /**
   * Returns false if the node has yet to join or has exited after its removal. It cannot start
   * then.
   */
  public boolean isInService() {
    return isInService;
  }

  public void inService(final boolean value) {
    isInService = value;
  }

  /** Takes over the address and the installed code of the node whose disk was wiped. */
  void succeed(final SimulatedNode wiped) {
    address = wiped.address;
    release = wiped.release;
    newestRelease = wiped.newestRelease;
  }

  /** Returns another node's settings with this node's id. */
  public ReplicaSettings settingsLike(final ReplicaSettings other) {
    return new ReplicaSettings(
        id,
        self.isLearner(),
        other.configuration(),
        other.windowInstances(),
        other.windowBytes(),
        other.heartbeatIntervalNs(),
        other.electionTimeoutNs(),
        other.retryIntervalNs(),
        other.applyLimit());
  }

  /** Returns the replica of the current incarnation. */
  public Replica replica() {
    return replica;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /** Returns the node's disk, which must be an in-memory one. */
  public SimulatedStore store() {
    return (SimulatedStore) disk;
  }

  /** Returns false between a crash and the next start. */
  public boolean isUp() {
    return up;
  }

  /**
   * Queues a value, which the node proposes as soon as it leads. The value is lost if the node
   * crashes or stops leading.
   *
   * @param value at least one byte.
   * @throws IllegalStateException if the simulation has clients, which supply the values.
   */
  public void request(final byte[] value) {
    if (!up) {
      return;
    }
    if (!(process instanceof CoreProcess core)) {
      throw new IllegalStateException("this simulation takes its values from its clients");
    }
    core.request(value);
  }

  /** Records that the state machine was restored through an instance. */
  public void restored(final long through) {
    appliedThrough = Math.max(appliedThrough, through);
  }

  /** Returns the last instance that was applied or is covered by a loaded snapshot. */
  public long appliedThrough() {
    return appliedThrough;
  }

  /** The running process; null while the node is down. */
  public NodeProcess process() {
    return process;
  }

  public PeerEndpoint peers() {
    return peers;
  }

  public long monotonicNs() {
    return clock.monotonicNs(trueClock.getAsLong());
  }

  public long wallNs() {
    return clock.wallNs(trueClock.getAsLong());
  }

  public SimulatedClock clock() {
    return clock;
  }

  void paused(final boolean paused) {
    this.paused = paused;
  }

  public boolean runs() {
    return up && !paused;
  }

  /** Returns true if the node may start an election now, even if it already leads. */
  public boolean mayCampaign() {
    return up
        && memberOf(replica.status().configuration()).isProposer()
        && Ballot.configuration(replica.status().ballot())
            == replica.status().configuration().number()
        && !replica.status().isRecoveringVotes()
        && !replica.status().isLeaseGranted()
        && !replica.status().isApplyingPaused()
        && disk.hasCapacity();
  }

  public long incarnation() {
    return disk.incarnation();
  }

  void start(final NodeProcess.Factory processes, final SimulatedNetwork network) {
    disk.opened();

    appliedThrough = 0;
    diskId = disk.diskId();
    peers = new PeerEndpoint(network, this);
    process = processes.create(this, random.split());
    replica = process.replica();
    up = true;
    process.start(monotonicNs());
  }

  void crash(final boolean outOfOrder) {
    stop();
    disk.crash(random, outOfOrder);
  }

  /** Crashes the host as well as the process, so votes that counted may be lost. */
  void crashHost(final boolean outOfOrder) {
    stop();
    disk.crashHost(random, outOfOrder);
  }

  /** Runs a duty cycle, unless a slow callback holds up the previous one. */
  int doWork() {
    if (isInCycle) {
      return 0;
    }
    if (owedNs() > 0) {
      process.whileBusy();
      return 0;
    }
    isInCycle = true;
    cycleStartNs = monotonicNs();
    try {
      return process.doWork(cycleStartNs);
    } finally {
      isInCycle = false;
    }
  }

  /** Sets the source of each callback's duration in nanoseconds. It outlasts a restart. */
  public void callbackNs(final LongSupplier durations) {
    callbackNs = durations;
  }

  /** Sets whether the event feed has no room, so that nothing is applied. It outlasts a restart. */
  public void feedStuck(final boolean isStuck) {
    isFeedStuck = isStuck;
  }

  public boolean isFeedStuck() {
    return isFeedStuck;
  }

  public void onCallback() {
    spend(callbackNs.getAsLong());
  }

  /**
   * Makes the current callback take time. The duty cycle is completed at once, and the next one
   * waits for that time, so any other fault can strike meanwhile.
   */
  public void spend(final long durationNs) {
    busyUntilNs = trueClock.getAsLong() + owedNs() + durationNs;
  }

  /** Returns the time that callbacks have {@linkplain #spend spent} and that has yet to pass. */
  public long owedNs() {
    return Math.max(0, busyUntilNs - trueClock.getAsLong());
  }

  /** Returns the monotonic time at which the last duty cycle began. */
  public long cycleStartNs() {
    return cycleStartNs;
  }

  /** Returns true while the node's state machine throws at every snapshot that it loads. */
  public boolean failsToLoad() {
    return failsToLoad;
  }

  public void failsToLoad(final boolean value) {
    failsToLoad = value;
  }

  /** Returns true while a start of the node runs code that contradicts the recorded hashes. */
  public boolean startsChangedCode() {
    return startsChangedCode;
  }

  public void startsChangedCode(final boolean value) {
    startsChangedCode = value;
  }

  /** Allows this node to report that a peer has diverged, also after a restart. */
  public void expectDivergedPeer() {
    expectsDivergedPeer = true;
  }

  public boolean expectsDivergedPeer() {
    return expectsDivergedPeer;
  }

  /** Deploys a build on this node, which remembers the last one that served. */
  public DeployedCode deploy(final int build) {
    return new DeployedCode() {
      @Override
      public int build() {
        return build;
      }

      @Override
      public boolean isChanged() {
        return build != servedBuild;
      }

      @Override
      public void onLive() {
        servedBuild = build;
      }
    };
  }

  /** Lets the disk and the background workers catch up with the simulated time. */
  public int advanceDisk() {
    return disk.advance(trueClock.getAsLong(), random);
  }

  /** Called by the process before it applies a value. */
  public void onChosen(final long instance, final long ballot, final ValueView value) {
    if (instance != appliedThrough + 1) {
      throw new IllegalStateException(
          "applied out of order: instance=" + instance + " after=" + appliedThrough);
    }
    appliedThrough = instance;
    final byte[] bytes = new byte[value.length()];
    value.buffer().getBytes(value.offset(), bytes);

    listener.onApplied(this, instance, ballot, bytes);
  }

  private void stop() {
    up = false;
    busyUntilNs = 0;
    if (process != null) {
      process.onCrash();
      process = null;
    }
  }
}
