package io.synod.simulator.internal.cluster;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.VoteRanges;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The network between simulated nodes. It delivers messages after random delays and, as configured,
 * loses, duplicates, replays, corrupts, holds or back-pressures them. All choices derive from one
 * seed.
 */
public final class SimulatedNetwork {
  /**
   * A message in flight.
   *
   * @param dueNs the time of its arrival.
   * @param order breaks ties in the order of sending.
   * @param message the decoded message for observers, or null if no node sent these bytes.
   * @param incarnation the sender's incarnation when it sent the message.
   * @param bytes the bytes that the receiver decodes.
   * @param flaw the reason why the receiver must drop the message, as a phrase that follows "it
   *     is", or null if the message is intact.
   */
  public record Envelope(
      long dueNs,
      long order,
      int from,
      int to,
      PeerStream stream,
      Message message,
      long incarnation,
      byte[] bytes,
      String flaw)
      implements Comparable<Envelope> {
    @Override
    public int compareTo(final Envelope other) {
      final int byTime = Long.compare(dueNs, other.dueNs);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  /** One incarnation of a sending node. */
  interface Sender {
    int nodeId();

    long incarnation();

    /** Returns the nodes to which the sender has links, with the addresses that it uses. */
    List<Member> peers();

    /**
     * Returns a copy of a message, with a correct checksum, that names another cluster,
     * configuration or node.
     */
    MessageCorruptor.Flawed stray(byte[] bytes, SeededRandom random);
  }

  /** Decides whether a message gets through. */
  @FunctionalInterface
  public interface Filter {
    /** Returns false if the message is to be lost. It is null for the transport's own packets. */
    boolean passes(int from, int to, Message message);
  }

  /** Decides how long a link holds its messages back. */
  @FunctionalInterface
  public interface Clog {
    /**
     * Returns the simulated time before which a message must not arrive, or 0 if it is not held
     * back.
     *
     * @param message the message, or null if it is corrupt or a stray.
     */
    long heldUntilNs(int from, int to, Message message);
  }

  /** The outcome of sending a message. */
  public enum Fate {
    /** The message arrives intact. */
    ARRIVES,
    /** The message never arrives. */
    LOST,
    /** The message arrives corrupted. */
    CORRUPTED,
    /** An extra copy arrives that names another cluster, configuration or node. */
    STRAY;

    /** Returns one word for diagrams, or an empty string if the message arrives intact. */
    public String mark() {
      return this == ARRIVES ? "" : name().toLowerCase(Locale.ROOT);
    }
  }

  /** Observes each message and its fate. */
  @FunctionalInterface
  public interface Observer {
    /** Called when a message is sent. */
    void onSent(int from, int to, Message message, Fate fate);
  }

  private static final int MEMORY = 256;
  private static final int RECENT = 64;

  /**
   * No message is duplicated or replayed while this many are in flight. Otherwise the responses
   * would multiply without bound.
   */
  private static final int MAX_REPEATING = 4096;

  private final SeededRandom random;
  private final List<Envelope> memory = new ArrayList<>();
  private final Deque<Envelope> recent = new ArrayDeque<>();
  private final List<Envelope> resignations = new ArrayList<>();
  private final PriorityQueue<Envelope> inFlight = new PriorityQueue<>();

  private final LongSupplier clock;
  private final IntFunction<SimulatedNode> nodes;
  private final MessageCorruptor corruptor;
  private long order;
  private long minDelayNs = 50_000;
  private long maxDelayNs = 50_000;
  private double loss;
  private double duplication;
  private double refusal;
  private double tail;
  private double replay;
  private boolean remembers;
  private double corruption;
  private double strays;
  private Predicate<Message> replayed = message -> true;
  private int rangesPerPage = VoteRanges.MAX_PER_PAGE;
  private Filter filter = (from, to, message) -> true;
  private Observer observer = (from, to, message, fate) -> {};
  private Clog clog = (from, to, message) -> 0;
  private BiPredicate<Integer, Message> refused = (from, message) -> false;
  private Consumer<Envelope> arrivals = envelope -> {};
  private Runnable boundary = () -> {};
  private Runnable halfAnswered = () -> {};
  private final Map<Integer, Long> lastDueNs = new HashMap<>();
  private boolean ordered;

  /** By sender, receiver and stream: when the last queued byte will have left. */
  private final Map<List<Object>, Long> drainedNs = new HashMap<>();

  private long nsPerByte;
  private int nodeWithoutTcp;
  private boolean filterSparesTcp;

  SimulatedNetwork(
      final LongSupplier clock, final IntFunction<SimulatedNode> nodes, final SeededRandom random) {

    this.clock = clock;
    this.nodes = nodes;
    corruptor = new MessageCorruptor(random);
    this.random = random;
  }

  /** Sets the range, in nanoseconds, from which the delay of each message is drawn uniformly. */
  public SimulatedNetwork delayNs(final long minNs, final long maxNs) {
    minDelayNs = minNs;
    maxDelayNs = maxNs;
    return this;
  }

  /**
   * Sets the probabilities of faults, each from 0 to 1.
   *
   * @param loss the probability that a message is lost.
   * @param duplication the probability that a message arrives twice.
   * @param tail the probability that a message takes up to a hundred times longer.
   * @param refusal the probability that a send is back-pressured.
   */
  public SimulatedNetwork faults(
      final double loss, final double duplication, final double tail, final double refusal) {
    this.loss = loss;
    this.duplication = duplication;
    this.tail = tail;
    this.refusal = refusal;
    return this;
  }

  /**
   * Sets how often an old message arrives again, with its sender's incarnation of that time.
   *
   * @param replay the probability that a send triggers a replay, from 0 to 1.
   * @param replayed selects the messages that may be replayed.
   */
  public SimulatedNetwork replays(final double replay, final Predicate<Message> replayed) {
    this.replay = replay;
    this.replayed = replayed;
    return this;
  }

  /**
   * Sets how often a message arrives that the receiver must drop.
   *
   * @param corruption the probability that a message is corrupted, from 0 to 1.
   * @param strays the probability that a send also delivers a copy that names another cluster,
   *     configuration or node.
   */
  public SimulatedNetwork corrupts(final double corruption, final double strays) {
    this.corruption = corruption;
    this.strays = strays;
    return this;
  }

  /** Makes each stream take this long for a byte, and queue the following ones. 0 ends that. */
  public SimulatedNetwork narrow(final long nanosPerByte) {
    nsPerByte = nanosPerByte;
    drainedNs.clear();
    return this;
  }

  /**
   * Separates TCP from the datagrams.
   *
   * @param node loses all TCP, with clients and with members; 0 for none.
   * @param isSpared whether TCP between the other nodes passes the {@link #filter}.
   */
  public SimulatedNetwork cutTcp(final int node, final boolean isSpared) {
    nodeWithoutTcp = node;
    filterSparesTcp = isSpared;
    return this;
  }

  /** Sets the page size of promises. See {@link io.synod.paxos.PeerSender#rangesPerPage}. */
  public SimulatedNetwork rangesPerPage(final int rangesPerPage) {
    this.rangesPerPage = rangesPerPage;
    return this;
  }

  /**
   * Sets the filter that each message must pass when it is sent, to model partitions or a
   * particular loss.
   */
  public SimulatedNetwork filter(final Filter filter) {
    this.filter = filter;
    return this;
  }

  /** Selects sends that are back-pressured in addition to the random ones. */
  public SimulatedNetwork refuses(final BiPredicate<Integer, Message> refused) {
    this.refused = refused;
    return this;
  }

  /**
   * Sets which links hold their messages back and then release them at once. The clog is consulted
   * when a message is sent.
   */
  public SimulatedNetwork clog(final Clog clog) {
    this.clog = clog;
    return this;
  }

  /**
   * Sets whether each link delivers in the order of sending, as a stream of the real transport
   * does. Otherwise each message has an independent delay.
   */
  public SimulatedNetwork ordered(final boolean ordered) {
    this.ordered = ordered;
    return this;
  }

  /**
   * Adds an observer. It is called before the earlier ones, so a trace records a message before a
   * checker fails on it.
   */
  public SimulatedNetwork observer(final Observer observer) {
    final Observer before = this.observer;
    this.observer =
        (from, to, message, fate) -> {
          observer.onSent(from, to, message, fate);
          before.onSent(from, to, message, fate);
        };
    return this;
  }

  /** Sets whether messages are retained for later replays. */
  public void remembers(final boolean remembers) {
    this.remembers = remembers;
  }

  /** Sets the hook that runs before and after every send, and may crash the process. */
  void boundary(final Runnable boundary) {
    this.boundary = boundary;
  }

  /** Sets the hook that runs after a node has sent a page of a promise other than the last. */
  void halfAnswered(final Runnable halfAnswered) {
    this.halfAnswered = halfAnswered;
  }

  public int rangesPerPage() {
    return rangesPerPage;
  }

  /**
   * Sends a message to one node or to all others, and returns false if the send is back-pressured.
   */
  boolean send(
      final Sender sender,
      final int to,
      final PeerStream stream,
      final Message message,
      final byte[] bytes) {
    if ((to != PeerOutput.ALL && Configuration.indexOf(sender.peers(), to) < 0)
        || random.chance(refusal)
        || refused.test(sender.nodeId(), message)) {
      return false;
    }
    for (final Member peer : sender.peers()) {
      if (peer.id() != sender.nodeId() && (to == PeerOutput.ALL || to == peer.id())) {
        carry(sender, peer, stream, message, bytes);
      }
    }
    return true;
  }

  /** Sets the listener for each valid message that a node is about to decode. */
  public void arrivals(final Consumer<Envelope> listener) {
    arrivals = listener;
  }

  void onArrived(final Envelope envelope) {
    arrivals.accept(envelope);
  }

  /** Returns true if a round trip from a node to a member at the given address succeeds now. */
  public boolean connects(final int from, final Member to) {
    return isListening(to)
        && nodes.apply(to.id()).runs()
        && filter.passes(from, to.id(), null)
        && filter.passes(to.id(), from, null)
        && !random.chance(loss);
  }

  /** Like {@link #connects}, for a TCP connection. */
  public boolean connectsByTcp(final int from, final Member to) {
    return hasTcp(from)
        && hasTcp(to.id())
        && (filterSparesTcp ? isListening(to) && nodes.apply(to.id()).runs() : connects(from, to));
  }

  public boolean hasTcp(final int node) {
    return node != nodeWithoutTcp;
  }

  /** Queues bytes, and returns the time until the last of them leaves. */
  private long enqueue(final int from, final int to, final PeerStream stream, final int length) {
    if (nsPerByte == 0) {
      return 0;
    }
    final List<Object> key = List.of(from, to, stream);
    final long waitNs =
        Math.max(0, drainedNs.getOrDefault(key, 0L) - clock.getAsLong()) + length * nsPerByte;
    drainedNs.put(key, clock.getAsLong() + waitNs);
    return waitNs;
  }

  /** Forgets all messages for a node, because its disk is replaced, which outlasts any delay. */
  void forget(final int to) {
    Stream.of(memory, recent, resignations, inFlight)
        .forEach(all -> all.removeIf(envelope -> envelope.to() == to));
  }

  private boolean isListening(final Member peer) {
    final SimulatedNode node = nodes.apply(peer.id());
    return node != null && node.address().equals(peer.address());
  }

  private void carry(
      final Sender sender,
      final Member peer,
      final PeerStream stream,
      final Message message,
      final byte[] bytes) {
    final int to = peer.id();
    final int from = sender.nodeId();
    boundary.run();
    final boolean lost =
        !isListening(peer) || !filter.passes(from, to, message) || random.chance(loss);
    final boolean isCorrupted = !lost && random.chance(corruption);
    observer.onSent(
        from, to, message, lost ? Fate.LOST : isCorrupted ? Fate.CORRUPTED : Fate.ARRIVES);
    if (isCorrupted) {
      post(from, to, stream, corruptor.corrupt(bytes));
    } else if (!lost) {
      post(sender, to, stream, message, bytes);
      if (random.chance(duplication) && mayRepeat()) {
        post(sender, to, stream, message, bytes);
      }
    }
    if (random.chance(strays) && isListening(peer)) {
      observer.onSent(from, to, message, Fate.STRAY);
      post(from, to, stream, sender.stray(bytes, random));
    }
    if (replay > 0) {
      redeliver();
    }
    boundary.run();
    if (message instanceof Message.Promise promise && promise.page() < promise.pages() - 1) {
      halfAnswered.run();
    }
  }

  /** Returns the time of the next arrival, or {@link Long#MAX_VALUE} if no message is in flight. */
  long nextDueNs() {
    return inFlight.isEmpty() ? Long.MAX_VALUE : inFlight.peek().dueNs();
  }

  Envelope take() {
    return inFlight.remove();
  }

  boolean isQuiet() {
    return inFlight.isEmpty();
  }

  private boolean mayRepeat() {
    return inFlight.size() < MAX_REPEATING;
  }

  private void redeliver() {
    if (!memory.isEmpty() && random.chance(replay) && mayRepeat()) {
      redeliver(memory.get(random.nextInt(memory.size())));
    }
  }

  /**
   * Replays all retained messages for a node, so that it first receives those for its previous
   * incarnations.
   */
  public void bringBackTo(final int to) {
    memory.stream().filter(old -> old.to() == to).forEach(this::redeliver);
  }

  /** Replays the most recent messages for a node. */
  void bringBackRecentTo(final int to) {
    recent.stream().filter(old -> old.to() == to).forEach(this::redeliver);
  }

  /** Delivers the messages that the clog holds back from a node, without further holding. */
  public void release(final int to) {
    final long nowNs = clock.getAsLong();
    final List<Envelope> held =
        inFlight.stream()
            .filter(envelope -> envelope.to() == to && envelope.dueNs() > nowNs + maxDelayNs)
            .sorted(Comparator.comparingLong(Envelope::order))
            .toList();
    inFlight.removeAll(held);
    lastDueNs.keySet().removeIf(link -> (link & 0xFFFF) == to);
    held.forEach(this::redeliver);
  }

  /** Replays every resignation that was ever sent. */
  public void bringBackResignations() {
    List.copyOf(resignations).forEach(this::redeliver);
  }

  private void redeliver(final Envelope old) {
    inFlight.add(
        new Envelope(
            clock.getAsLong() + delayNs(),
            order++,
            old.from(),
            old.to(),
            old.stream(),
            old.message(),
            old.incarnation(),
            old.bytes(),
            old.flaw()));
  }

  private void post(
      final int from, final int to, final PeerStream stream, final MessageCorruptor.Flawed flawed) {
    inFlight.add(
        new Envelope(
            dueNs(from, to, null, 0),
            order++,
            from,
            to,
            stream,
            null,
            0,
            flawed.bytes(),
            flawed.flaw()));
  }

  private void post(
      final Sender sender,
      final int to,
      final PeerStream stream,
      final Message message,
      final byte[] bytes) {
    final int from = sender.nodeId();
    final Envelope envelope =
        new Envelope(
            dueNs(from, to, message, enqueue(from, to, stream, bytes.length)),
            order++,
            from,
            to,
            stream,
            message,
            sender.incarnation(),
            bytes,
            null);
    inFlight.add(envelope);
    if (message instanceof Message.Resign) {
      resignations.add(envelope);
    }
    if ((remembers || replay > 0) && replayed.test(message)) {
      remember(envelope);
    }
  }

  /** Retains a sample of all ages. A new message replaces a random one. */
  private void remember(final Envelope envelope) {
    if (recent.size() == RECENT) {
      recent.removeFirst();
    }
    recent.addLast(envelope);
    if (memory.size() < MEMORY) {
      memory.add(envelope);
    } else if (random.nextInt(4) == 0) {
      memory.set(random.nextInt(MEMORY), envelope);
    }
  }

  private long dueNs(final int from, final int to, final Message message, final long queuedNs) {
    final long dueNs =
        Math.max(clock.getAsLong() + queuedNs + delayNs(), clog.heldUntilNs(from, to, message));
    final int link = from << 16 | to;
    final long orderedNs = ordered ? Math.max(dueNs, lastDueNs.getOrDefault(link, 0L)) : dueNs;
    lastDueNs.put(link, orderedNs);
    return orderedNs;
  }

  private long delayNs() {
    long delayNs = minDelayNs;
    if (maxDelayNs > minDelayNs) {
      delayNs += random.nextLong(maxDelayNs - minDelayNs);
    }
    return random.chance(tail) ? delayNs * (1 + random.nextInt(100)) : delayNs;
  }

  /** Makes the network fast and reliable, so that a script can reach its situation. */
  public SimulatedNetwork calm() {
    return delayNs(10_000, 100_000)
        .faults(0, 0, 0, 0)
        .corrupts(0, 0)
        .narrow(0)
        .cutTcp(0, false)
        .clog((from, to, message) -> 0)
        .filter((from, to, message) -> true);
  }
}
