package io.synod.paxos;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Several real replicas on a network that the test controls. Messages are delivered one at a time
 * and in order, unless a filter drops them. Time advances only when no message is in flight.
 *
 * <p>The cluster fails the test as soon as two nodes apply different values in one instance.
 */
final class ScriptedCluster {
  static final long TIMEOUT_NS = ReplicaFixture.TIMEOUT_NS;
  static final int WINDOW = 16;
  static final Set<Role> SERVER = EnumSet.allOf(Role.class);
  static final Set<Role> OBSERVER = Set.of(Role.LEARNER);
  static final Set<Role> WITNESS = Set.of(Role.ACCEPTOR);

  private static final long PATIENCE_NS = 30 * TIMEOUT_NS;
  private static final Set<String> BROADCASTS = Set.of("accept", "heartbeat", "resign");

  /** A message in flight. {@code name} is the method of {@link PeerSender} that sent it. */
  record Message(int from, int to, String name, Consumer<Replica> delivery) {
    boolean is(final String... names) {
      return List.of(names).contains(name);
    }
  }

  /** A snapshot of the log through an instance, and the last change that it covers or null. */
  record Snapshot(long through, Configuration configuration) {
    static final Snapshot NONE = new Snapshot(0, null);
  }

  private final Configuration origin;
  private final IntToLongFunction syncNs;
  private final Map<Integer, Node> nodes = new TreeMap<>();
  private final Deque<Message> network = new ArrayDeque<>();
  private final Map<Long, String> chosen = new TreeMap<>();
  private final Map<Long, Configuration> changes = new HashMap<>();
  private Predicate<Message> isLost = message -> false;
  private long nowNs;
  private long disks = 100;

  ScriptedCluster(final Configuration origin) {
    this(origin, id -> 0);
  }

  /** Creates a cluster in which each fsync of a node takes the given time. */
  ScriptedCluster(final Configuration origin, final IntToLongFunction syncNs) {
    this.origin = origin;
    this.syncNs = syncNs;
    for (final Member member : origin.members()) {
      nodes.put(
          member.id(),
          new Node(
              member.id(),
              member.isLearner(),
              new MemoryVoteStore(syncNs.applyAsLong(member.id()) > 0)));
    }
    nodes.keySet().forEach(this::restart);
  }

  /** Returns a cluster of servers whose first member leads and has chosen instance 1. */
  static ScriptedCluster of(final int... ids) {
    return led(Configuration.servers(ids));
  }

  /** Returns a cluster whose first member leads and has chosen instance 1. */
  static ScriptedCluster led(final Configuration origin) {
    final ScriptedCluster cluster = new ScriptedCluster(origin);
    cluster.pass(origin.agreed().lease().durationNs() + 1);
    cluster.elect(origin.members().get(0).id());
    cluster.pass(ReplicaFixture.HEARTBEAT_NS + 1);
    return cluster;
  }

  Replica replica(final int id) {
    return nodes.get(id).replica;
  }

  MemoryVoteStore store(final int id) {
    return nodes.get(id).store;
  }

  long nowNs() {
    return nowNs;
  }

  /** Returns the values that any node has applied. A change is written as C and its number. */
  List<String> log() {
    return List.copyOf(chosen.values());
  }

  /** Returns the number of times that a node has become the leader. */
  int leaderships(final int id) {
    return nodes.get(id).leaderships;
  }

  /** Drops the matching messages from now on, including those in flight. */
  void lose(final Predicate<Message> filter) {
    isLost = filter;
  }

  /** Drops the messages between the given nodes and all others. */
  void partition(final Integer... side) {
    final Set<Integer> ids = Set.of(side);
    lose(message -> ids.contains(message.from()) != ids.contains(message.to()));
  }

  void heal() {
    lose(message -> false);
  }

  /** Stops nodes. The messages that they have sent are lost with them. */
  void kill(final int... ids) {
    for (final int id : ids) {
      nodes.get(id).isUp = false;
      network.removeIf(message -> message.from() == id);
    }
  }

  boolean isUp(final int id) {
    return nodes.get(id).isUp;
  }

  void restart(final int id) {
    final Node node = nodes.get(id);
    final ReplicaSettings settings =
        new ReplicaSettings(
            id,
            node.applies,
            origin,
            WINDOW,
            1000,
            ReplicaFixture.HEARTBEAT_NS,
            TIMEOUT_NS,
            ReplicaFixture.RETRY_NS,
            64);
    node.store.opened();
    node.replica =
        new Replica(
            settings,
            sender(node),
            node.store,
            node,
            new SplittableRandom(id),
            ReplicaTracer.IGNORED);
    node.isUp = true;
    node.replica.start(nowNs, node.snapshot.through(), node.snapshot.configuration());
  }

  /** Starts a node on a blank disk, and tells it the configuration that its seed knows. */
  void join(final int id, final boolean applies, final int seed) {
    nodes.put(id, new Node(id, applies, new MemoryVoteStore(false, disks++)));
    restart(id);
    discover(id, seed);
  }

  /** Tells a node the latest configuration of another one, as the host's discovery does. */
  void discover(final int id, final int seed) {
    replica(id).inbox().onConfiguration(seed, replica(seed).status().latestConfiguration());
  }

  /** Adds observers with one change, and waits until they have caught up. */
  void add(final int... ids) {
    final int leader = leader();
    final Configuration now = replica(leader).status().configuration();
    final List<Member> members = new ArrayList<>(now.members());
    for (final int id : ids) {
      final int slot =
          IntStream.range(0, Configuration.MAX_MEMBERS)
              .filter(free -> members.stream().noneMatch(member -> member.slot() == free))
              .findFirst()
              .orElseThrow();
      members.add(new Member(id, OBSERVER).withSlot(slot));
    }
    propose(leader, members, now.quorums(), now.agreed());
    until(() -> replica(leader).status().configuration().number() > now.number());
    Arrays.stream(ids).forEach(id -> join(id, true, leader));
    settle();
  }

  /** Lets the leader propose that the given nodes are the servers and the only members. */
  void proposeServers(final int leader, final int... ids) {
    final List<Member> members =
        Arrays.stream(ids).mapToObj(id -> member(leader, id, SERVER)).toList();
    propose(
        leader,
        members,
        Quorums.majority(ids.length),
        replica(leader).status().configuration().agreed());
  }

  /** Lets the leader propose a change that keeps the members. */
  void proposeSame(final int leader) {
    final Configuration now = replica(leader).status().configuration();
    propose(leader, now.members(), now.quorums(), now.agreed());
  }

  /** Returns a member of the leader's configuration with other roles and its present disk. */
  Member member(final int leader, final int id, final Set<Role> roles) {
    final Member member = replica(leader).status().configuration().member(id).withRoles(roles);
    return nodes.get(id).store.isBootstrapped() ? member : member.withDiskId(store(id).diskId());
  }

  /** Proposes a change. The successor is the leader if it may lead, and else the first proposer. */
  void propose(
      final int leader,
      final List<Member> members,
      final Quorums quorums,
      final AgreedSettings agreed) {
    final Replica replica = replica(leader);
    final List<Integer> proposers =
        members.stream().filter(Member::isProposer).map(Member::id).toList();
    final Configuration next =
        replica
            .status()
            .configuration()
            .next(replica.status().appliedThrough() + 1, members, quorums, agreed, nowNs);
    assertTrue(replica.proposeChange(next, proposers.contains(leader) ? leader : proposers.get(0)));
  }

  void propose(final int leader, final String value) {
    assertTrue(replica(leader).propose(ReplicaFixture.bytes(value), 0, value.length()) > 0);
  }

  /** Commits a value through whichever node leads, and waits until all members have applied it. */
  void commit(final String value) {
    settle();
    propose(leader(), value);
    settle();
    assertTrue(chosen.containsValue(value), () -> value + " is not in " + chosen);
  }

  /** Lets a node campaign, and delivers messages without advancing the time. */
  void elect(final int id) {
    replica(id).campaign();
    drain();
  }

  /** Returns the running leader with the highest ballot, or {@link Replica#NO_LEADER}. */
  int leader() {
    int leader = Replica.NO_LEADER;
    for (final Node node : nodes.values()) {
      if (node.isUp
          && node.replica.status().isLeader()
          && (leader < 0 || node.replica.status().ballot() > replica(leader).status().ballot())) {
        leader = node.id;
      }
    }
    return leader;
  }

  /** Runs until a leader is idle and all running members have applied its whole log. */
  void settle() {
    until(
        () -> {
          final Replica leader = leader() < 0 ? null : replica(leader());
          return leader != null
              && leader.mayProposeChange()
              && leader.status().configuration().members().stream()
                  .map(member -> nodes.get(member.id()))
                  .filter(
                      node ->
                          node != null && node.isUp && !node.replica.status().isApplyingPaused())
                  .allMatch(
                      node ->
                          node.replica.status().appliedThrough()
                              == leader.status().appliedThrough());
        });
  }

  /** Takes a snapshot of the chosen log on a node, and truncates its log. */
  void compact(final int id, final long through) {
    nodes.get(id).snapshot = snapshot(through);
    assertTrue(replica(id).prefix().truncate(through));
  }

  /** Installs a snapshot of the chosen log on a node that lacks it. */
  void install(final int id, final long through) {
    final Node node = nodes.get(id);
    node.snapshot = snapshot(through);
    node.replica.prefix().installed(through, node.snapshot.configuration());
  }

  void until(final BooleanSupplier condition) {
    final long endNs = nowNs + PATIENCE_NS;
    while (!condition.getAsBoolean()) {
      if (!step()) {
        assertTrue(++nowNs < endNs, this::toString);
      }
    }
  }

  void pass(final long durationNs) {
    final long endNs = nowNs + durationNs;
    while (step() || ++nowNs < endNs) {
      // The loop condition does the work.
    }
  }

  /** Runs until no message is in flight, without advancing the time. */
  void drain() {
    while (step()) {
      // The loop condition does the work.
    }
  }

  /** Runs each node's duty cycle and delivers one message. Returns false if all was idle. */
  boolean step() {
    int work = 0;
    for (final Node node : nodes.values()) {
      node.sync();
      try {
        if (node.isUp) {
          work += node.replica.doWork(nowNs);
        }
      } catch (final MemoryVoteStore.Crash e) {
        kill(node.id);
      }
    }
    final Message message = network.poll();
    final Node receiver = message == null ? null : nodes.get(message.to());
    if (receiver != null && receiver.isUp && isPeer(receiver, message.from())) {
      try {
        if (!isLost.test(message)) {
          message.delivery().accept(receiver.replica);
        }
      } catch (final MemoryVoteStore.Crash e) {
        kill(receiver.id);
      }
    }
    return work > 0 || message != null;
  }

  @Override
  public String toString() {
    final StringBuilder text = new StringBuilder("log " + chosen);
    for (final Node node : nodes.values()) {
      text.append(
          "%nnode %d up=%b configuration=%d latest=%d ballot=%s chosen=%d tail=%d"
              .formatted(
                  node.id,
                  node.isUp,
                  node.replica.status().configuration().number(),
                  node.replica.status().latestConfiguration().number(),
                  Ballot.format(node.replica.status().ballot()),
                  node.replica.status().chosenThrough(),
                  node.replica.status().tail()));
    }
    return text.toString();
  }

  private Snapshot snapshot(final long through) {
    return new Snapshot(
        through,
        changes.keySet().stream()
            .filter(instance -> instance <= through)
            .max(Long::compare)
            .map(changes::get)
            .orElse(null));
  }

  /** Like the transport, a node has links only to the peers of its latest configuration. */
  private static boolean isPeer(final Node node, final int id) {
    final Configuration latest = node.replica.status().latestConfiguration();
    return latest.indexOf(id) >= 0 || Configuration.indexOf(latest.removed(), id) >= 0;
  }

  private PeerSender sender(final Node node) {
    return (PeerSender)
        Proxy.newProxyInstance(
            PeerSender.class.getClassLoader(),
            new Class<?>[] {PeerSender.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "rangesPerPage" -> VoteRanges.MAX_PER_PAGE;
                  case "flush" -> null;
                  default -> send(node, method.getName(), arguments);
                });
  }

  private boolean send(final Node node, final String name, final Object[] arguments) {
    if (BROADCASTS.contains(name)) {
      final Consumer<Replica> delivery = delivery(node, name, arguments);
      node.replica.status().latestConfiguration().peers().stream()
          .filter(peer -> peer.id() != node.id)
          .forEach(peer -> network.add(new Message(node.id, peer.id(), name, delivery)));
      return true;
    }
    final int to = (int) arguments[0];
    final Object[] fields = Arrays.copyOfRange(arguments, 1, arguments.length);
    return isPeer(node, to)
        && network.add(new Message(node.id, to, name, delivery(node, name, fields)));
  }

  /** Returns the call of {@link PeerHandler} that receives a message with the given fields. */
  private static Consumer<Replica> delivery(final Node node, final String name, final Object[] f) {
    final int from = node.id;
    final long incarnation = node.store.incarnation();
    final long[] n =
        Arrays.stream(f).filter(Long.class::isInstance).mapToLong(Long.class::cast).toArray();
    final DirectBuffer value = value(f);
    final int length = value.capacity();
    return switch (name) {
      case "preVote" -> to -> to.inbox().onPreVote(from, n[0], n[1]);
      case "preVoteReply" -> to -> to.inbox().onPreVoteReply(from, n[0], (boolean) f[1]);
      case "prepare" -> to -> to.inbox().onPrepare(from, n[0], n[1], (int) f[2]);
      case "promise" -> {
        final VoteRanges ranges = copy((VoteRanges) f[5]);
        yield to -> to.inbox().onPromise(from, incarnation, n[0], (int) f[1], n[1], 0, 1, ranges);
      }
      case "reject" -> to -> to.inbox().onReject(from, n[0], n[1]);
      case "accept", "retransmitAccept" ->
          to -> to.inbox().onAccept(from, n[0], n[1], n[2], n[3], value, 0, length);
      case "accepted" -> to -> to.inbox().onAccepted(from, incarnation, n[0], n[1], n[2], n[3]);
      case "resend" -> to -> to.inbox().onResend(from, n[0], n[1], n[2]);
      case "heartbeat" -> {
        final long[] named = ((long[]) f[5]).clone();
        yield to -> to.inbox().onHeartbeat(from, n[0], n[1], n[2], n[3], n[4], named);
      }
      case "announce" ->
          to -> to.inbox().onHeartbeat(from, n[0], n[1], n[2], n[3], 0, PeerSender.NO_INCARNATIONS);
      case "resign" -> to -> to.inbox().onResign(from, n[0], n[1], n[2], (int) f[3]);
      case "requestReadIndex" -> to -> to.inbox().onReadIndexRequest(from, incarnation, n[0]);
      case "readIndex" -> to -> to.inbox().onReadIndex(from, n[0], n[1], n[2]);
      case "fetchChosen" -> to -> to.inbox().onFetchChosen(from, n[0], n[1]);
      case "learn" -> to -> to.inbox().onLearn(from, n[0], n[1], value, 0, length);
      case "fetchVotes" -> to -> to.inbox().onFetchVotes(from, n[0], n[1], n[2]);
      case "votedValue" -> to -> to.inbox().onVotedValue(from, n[0], n[1], n[2], value, 0, length);
      case "configuration" -> to -> to.inbox().onConfiguration(from, (Configuration) f[0]);
      default -> throw new IllegalArgumentException("unknown message: " + name);
    };
  }

  /** Copies the value that a message ends with, if it has one. */
  private static DirectBuffer value(final Object[] fields) {
    final int at = fields.length - 3;
    if (at < 0 || !(fields[at] instanceof DirectBuffer buffer)) {
      return new UnsafeBuffer(new byte[0]);
    }
    final byte[] bytes = new byte[(int) fields[at + 2]];
    buffer.getBytes((int) fields[at + 1], bytes);
    return new UnsafeBuffer(bytes);
  }

  private static VoteRanges copy(final VoteRanges ranges) {
    final VoteRanges copy = new VoteRanges();
    for (int i = 0; i < ranges.size(); i++) {
      copy.record(ranges.first(i), ranges.last(i), ranges.ballot(i), ranges.state(i));
    }
    return copy;
  }

  private final class Node implements ReplicaListener {
    private final int id;
    private final boolean applies;
    private final MemoryVoteStore store;
    private Snapshot snapshot = Snapshot.NONE;
    private Replica replica;
    private boolean isUp;
    private int leaderships;
    private long syncEndNs = -1;

    Node(final int id, final boolean applies, final MemoryVoteStore store) {
      this.id = id;
      this.applies = applies;
      this.store = store;
    }

    /** Starts an fsync if a record waits for one, and ends it when its time has passed. */
    void sync() {
      if (store.isSynced()) {
        syncEndNs = -1;
      } else if (syncEndNs < 0) {
        syncEndNs = nowNs + syncNs.applyAsLong(id);
      } else if (nowNs >= syncEndNs && syncNs.applyAsLong(id) > 0) {
        store.sync();
        syncEndNs = -1;
      }
    }

    @Override
    public void onChosen(final long instance, final long ballot, final ValueView value) {
      final byte[] bytes = new byte[value.length()];
      value.buffer().getBytes(value.offset(), bytes);
      String text = new String(bytes, US_ASCII);
      if (ConfigurationCodec.isChange(value.buffer(), value.offset(), value.length())) {
        final Configuration change = ConfigurationCodec.decode(bytes);
        assertEquals(instance, change.instance());
        assertEquals(changes.computeIfAbsent(instance, key -> change), change);
        text = "C" + change.number();
      }
      chosen.putIfAbsent(instance, text);
      assertEquals(chosen.get(instance), text, "two values were chosen in instance " + instance);
    }

    @Override
    public void onLeading(final long ballot) {
      leaderships++;
    }

    @Override
    public void onFollowing(final int leader, final long ballot) {}

    @Override
    public void onSnapshotNeeded(final int node) {
      final long through = snapshot.through();
      final Consumer<Replica> delivery =
          to -> {
            if (to.prefix().lacks(through)) {
              install(node, through);
            }
          };
      network.add(new Message(id, node, "snapshot", delivery));
    }
  }
}
