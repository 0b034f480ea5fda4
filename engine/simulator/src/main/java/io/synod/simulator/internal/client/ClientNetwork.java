package io.synod.simulator.internal.client;

import io.synod.client.internal.protocol.ClientStreams;
import io.synod.client.internal.protocol.MessageChannel;
import io.synod.client.internal.protocol.SigningChannel;
import io.synod.codec.internal.client.ConnectDecoder;
import io.synod.codec.internal.client.RedirectDecoder;
import io.synod.codec.internal.frame.FrameWriter;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.codec.internal.frame.MessageSigner;
import io.synod.server.internal.frontend.ClientFrontend;
import io.synod.server.internal.frontend.ClientTransport;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.check.IngressStreamCheck;
import io.synod.simulator.internal.check.ReplyCheck;
import io.synod.simulator.internal.cluster.ClientMessages;
import io.synod.simulator.internal.cluster.MessageCorruptor;
import io.synod.simulator.internal.cluster.Scheduler;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.Subject;
import io.synod.simulator.internal.cluster.TraceEvent;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The network between clients and nodes. It carries the bytes that the production encoders write.
 *
 * <p>As with Aeron, a {@link Link} is a pair of ordered streams, and both ends learn after a while
 * that it has lost a message. The network is more hostile than Aeron, however. It duplicates,
 * replays, corrupts and forges messages, it delivers messages after a gap and after the end of a
 * link, and in some runs it does not report losses at all.
 */
public final class ClientNetwork {

  private static final int SIGNING_EPOCH_SHIFT = 40;
  private static final String FOREIGN = "from another cluster";
  private static final int MAX_PAYLOAD_LENGTH = 1376;
  private static final int REPLAY_MEMORY = 256;
  private static final double MIN_DUPLICATION = 0.05;
  private static final double REORDERING = 0.1;

  /** A node closes an unused link within this time, as the Aeron transport does. */
  private static final long SWEEP_INTERVAL_NS = 100 * SimulationPlan.MILLISECOND;

  /** Decides whether a client and a node can reach each other. */
  @FunctionalInterface
  public interface Filter {
    boolean passes(int client, int node);
  }

  /** The client's end of its links. */
  interface Receiver {
    void onParcel(Parcel parcel);

    /** The client has sent a Connect message. */
    default void onConnectSent(final long epoch) {}

    default void onEnded(final Link link) {}

    /** A message was lost or overtaken, and nothing will tell the client. */
    default void onSilentLoss() {}

    /** Returns true if the client does not read, and its receive window is full. */
    default boolean isFull() {
      return false;
    }

    /** Returns the name of a query in traces. */
    default long queryName(final long number) {
      return number;
    }
  }

  /**
   * A message as it arrives.
   *
   * @param index the position of the original message in its stream, from 1.
   * @param flaw describes the defect of the message, or is null if the message is intact.
   */
  record Parcel(Stream stream, long index, byte[] bytes, String flaw) {
    /**
     * Checks that the receiver has dropped the message if, and only if, it must.
     *
     * @param isProcessed true if the receiver acted on it. It must then refuse signed replays.
     */
    void check(final boolean isDropped, final boolean isProcessed) {
      final boolean isReplay =
          flaw == null
              && stream.isSigned()
              && index <= stream.processedThrough.getOrDefault(signingEpoch(), 0L);
      final String reason = isReplay ? "replayed" : flaw;
      if (isDropped == (reason == null)) {
        throw new SimulationFailure(
            (isDropped
                    ? "an intact message was dropped"
                    : "a message was accepted although it is " + reason)
                + ": receiver="
                + (stream.isToNode() ? "node" : "client")
                + " client="
                + stream.link.client
                + " node="
                + stream.link.node);
      }
      if (isProcessed && stream.isSigned()) {
        stream.processedThrough.put(signingEpoch(), index);
      }
    }

    /** Two incarnations of a node may reply on one stream, and their messages have no order. */
    private long signingEpoch() {
      return new UnsafeBuffer(bytes)
              .getLong(MessageSigner.LENGTH - Long.BYTES, ByteOrder.LITTLE_ENDIAN)
          >> SIGNING_EPOCH_SHIFT;
    }
  }

  private final SimulatedCluster cluster;
  private final SimulationPlan plan;
  private final Scheduler scheduler;
  private final SeededRandom random;
  private final MessageCorruptor corruptor;
  private final MessageKeys keys;
  private final FrameWriter frameWriter = new FrameWriter();
  private final ClientMessages reader;
  private final Map<String, Link> links = new HashMap<>();
  private final Map<Integer, NodeTransport> transports = new HashMap<>();
  private final List<Parcel> memory = new ArrayList<>();
  private Filter filter = (client, node) -> true;
  private Filter restriction = (client, node) -> true;
  private double loss;
  private double duplication;
  private double tail;
  private double refusal;
  private double replay;
  private double corruption;
  private double strays;
  private boolean isOrdered = true;
  private Consumer<TraceEvent> observer;
  private List<Parcel> collected;
  private int lastId;

  ClientNetwork(
      final SimulatedCluster cluster,
      final SimulationPlan plan,
      final Scheduler scheduler,
      final SeededRandom random) {
    this.cluster = cluster;
    this.plan = plan;
    this.scheduler = scheduler;
    this.random = random;
    corruptor = new MessageCorruptor(random);
    keys = plan.keys();
    reader = newReader();
  }

  /** Returns the keys that sign the messages of this run, or null. */
  MessageKeys keys() {
    return keys;
  }

  /** Returns a parser for the messages of this network. */
  ClientMessages newReader() {
    return new ClientMessages(keys == null ? 0 : MessageSigner.LENGTH);
  }

  /** Sets the observer that sees commands, queries and their answers when they are sent. */
  void observer(final Consumer<TraceEvent> newObserver) {
    observer = newObserver;
  }

  /** Sets the probability of a loss, and which clients can reach which nodes. */
  public void cut(final double newLoss, final Filter newFilter) {
    loss = newLoss;
    filter = newFilter;
  }

  /** Sets a second filter, which {@link #cut} does not replace. */
  public void restrict(final Filter newRestriction) {
    restriction = newRestriction;
  }

  private boolean passes(final int client, final int node) {
    return filter.passes(client, node) && restriction.passes(client, node);
  }

  /** Sets the probabilities of a duplicate, a long delay, back pressure and a replay. */
  public ClientNetwork faults(
      final double duplication, final double tail, final double refusal, final double replay) {
    this.duplication = duplication;
    this.tail = tail;
    this.refusal = refusal;
    this.replay = replay;
    return this;
  }

  /** Sets the probabilities of corruption, and of an additional foreign or forged message. */
  public ClientNetwork corrupts(final double corruption, final double strays) {
    this.corruption = corruption;
    this.strays = strays;
    return this;
  }

  /** Sets whether the messages of a stream keep their order. */
  public ClientNetwork ordered(final boolean ordered) {
    isOrdered = ordered;
    return this;
  }

  /** Returns a positive number that is unique in this run. */
  int newId() {
    return ++lastId;
  }

  /** Returns true if an operation is to fail for now, as a busy media driver would make it. */
  boolean isBusy() {
    return collected == null && random.chance(refusal);
  }

  /** Opens a link to a node at its current address. */
  Link open(final int client, final int node, final String endpoint, final Receiver receiver) {
    return open(client, node, cluster.node(node).address(), endpoint, receiver);
  }

  /**
   * Opens a link.
   *
   * @param target the address at which the client expects the node.
   * @param endpoint the name by which the client's Connect messages ask for replies on this link.
   */
  Link open(
      final int client,
      final int node,
      final String target,
      final String endpoint,
      final Receiver receiver) {
    final Link link = new Link(client, node, target, endpoint, receiver);
    links.put(endpoint, link);
    return link;
  }

  /**
   * Creates the transport of a starting node. Messages that its predecessor had not taken are lost.
   */
  public NodeTransport channels(final int node) {
    final NodeTransport transport = new NodeTransport();
    transports.put(node, transport);
    return transport;
  }

  /** Queues a message for the next duty cycle of its node, which must be up. */
  void enqueue(final Parcel parcel) {
    transports.get(parcel.stream().link.node).inbox.add(parcel);
  }

  /** Notes that a node has stopped leading, and so no longer owes its clients replies. */
  public void onFollowing(final int node) {
    transports.get(node).term++;
  }

  /** Returns the messages that an action sends, instead of carrying them. */
  List<Parcel> collect(final Runnable action) {
    final List<Parcel> parcels = new ArrayList<>();
    collected = parcels;
    action.run();
    collected = null;
    return parcels;
  }

  private void carry(final Stream stream, final byte[] bytes) {
    final Link link = stream.link;
    link.onSent(stream, reader.read(bytes));
    final Parcel parcel =
        new Parcel(
            stream,
            ++stream.sent,
            bytes,
            reader.clusterId() == Addresses.CLUSTER_ID ? null : FOREIGN);
    if (collected != null) {
      trace(stream, false);
      collected.add(parcel);
      return;
    }
    final boolean isLost = !link.isPassable() || random.chance(loss);
    final boolean isCorrupted = !isLost && random.chance(corruption);
    trace(stream, isLost || isCorrupted);
    if (isCorrupted) {
      final MessageCorruptor.Flawed flawed = corruptor.corrupt(bytes);
      send(new Parcel(stream, parcel.index(), flawed.bytes(), flawed.flaw()));
    }
    if (isLost || isCorrupted) {
      link.onLoss();
    } else {
      send(parcel);
      remember(parcel);
      // A signed duplicate ends its stream, so it must not occur after the faults have stopped.
      if (random.chance(keys == null ? Math.max(MIN_DUPLICATION, duplication) : duplication)) {
        send(parcel);
      }
    }
    if (random.chance(strays)) {
      send(stray(parcel));
    }
    if (random.chance(replay) && !memory.isEmpty()) {
      send(memory.get(random.nextInt(memory.size())));
    }
  }

  private void remember(final Parcel parcel) {
    if (replay > 0) {
      if (memory.size() < REPLAY_MEMORY) {
        memory.add(parcel);
      } else {
        memory.set(random.nextInt(REPLAY_MEMORY), parcel);
      }
    }
  }

  /** Returns a well-formed copy of a message that has a wrong signature or cluster id. */
  private Parcel stray(final Parcel parcel) {
    final byte[] copy = parcel.bytes().clone();
    if (keys == null) {
      frameWriter.put(
          Addresses.CLUSTER_ID ^ (random.nextLong() | 2), new UnsafeBuffer(copy), 0, copy.length);
    } else {
      copy[random.nextInt(MessageSigner.LENGTH)] ^= 1;
    }
    return new Parcel(parcel.stream(), parcel.index(), copy, keys == null ? FOREIGN : "forged");
  }

  private void send(final Parcel parcel) {
    final Stream stream = parcel.stream();
    final long nowNs = cluster.nowNs();
    final long drawnNs = 10_000 + random.nextLong(plan.clientDelayNs());
    long dueNs = nowNs + (random.chance(tail) ? drawnNs * (1 + random.nextInt(100)) : drawnNs);
    if (dueNs < stream.lastDueNs && !isOrdered && random.chance(REORDERING)) {
      stream.link.onLoss();
    } else {
      dueNs = Math.max(dueNs, stream.lastDueNs);
      stream.lastDueNs = dueNs;
    }
    scheduler.schedule(
        dueNs - nowNs, () -> cluster.datagramLoss().onArrival(stream, () -> arrive(parcel)));
  }

  private void arrive(final Parcel parcel) {
    final Link link = parcel.stream().link;
    if (!parcel.stream().isToNode()) {
      if (!link.isClosed) {
        link.receiver.onParcel(parcel);
      }
    } else if (!link.isNodeUp()) {
      link.fail();
    } else if (cluster.node(link.node).runs()) {
      cluster.arrive(cluster.node(link.node), () -> enqueue(parcel));
    } else {
      enqueue(parcel);
    }
  }

  /** Shows the observer the requests or replies of the message that the reader holds. */
  private void trace(final Stream stream, final boolean isLost) {
    if (observer == null) {
      return;
    }
    final Link link = stream.link;
    final long nowNs = cluster.nowNs();
    if (stream.isToNode()) {
      final long session = reader.asker();
      reader.forEachRequest(
          (sequence, offset, length) ->
              observer.accept(
                  new TraceEvent.Asked(
                      nowNs,
                      link.client,
                      link.node,
                      link.name(session, sequence),
                      reader.bytes(offset, length),
                      isLost)));
    } else if (reader.replies() != null) {
      final long instance = reader.replies().instance();
      final long session = reader.subject();
      reader.forEachReply(
          (sequence, offset, length) ->
              observer.accept(
                  new TraceEvent.Answered(
                      nowNs,
                      link.node,
                      link.client,
                      link.name(session, sequence),
                      instance,
                      reader.bytes(offset, length),
                      isLost)));
    }
  }

  /** Connects one incarnation of a node to its clients. */
  public final class NodeTransport implements ClientTransport {
    private final Inbox inbox = new Inbox(this::take);
    private final UnsafeBuffer arrived = new UnsafeBuffer(0, 0);
    private final Map<Long, Link> opening = new HashMap<>();
    private final Deque<Link> ended = new ArrayDeque<>();
    private final IngressStreamCheck streamCheck = new IngressStreamCheck();
    private final MessageSigner signer =
        keys == null ? null : MessageSigner.withRandomEpoch(keys, Addresses.CLUSTER_ID, random);
    private ClientFrontend frontend;
    private int term;
    private long corrupted;

    public void start(final ClientFrontend newFrontend) {
      frontend = newFrontend;
    }

    @Override
    public int poll(final long nowNs) {
      if (frontend.counts().corrupted != corrupted) {
        throw new SimulationFailure("a tunnel delivered a message that was never sent");
      }
      while (!ended.isEmpty()) {
        frontend.onStreamEnded(ended.remove().ingress.id);
      }
      frontend.beginPoll();
      final int count = inbox.poll();
      corrupted = frontend.counts().corrupted;
      frontend.flush();
      return count;
    }

    @Override
    public long open(final String endpoint) {
      final Link link = links.get(endpoint);
      final long id = newId();
      if (link != null) {
        link.replyChannels++;
        opening.put(id, link);
      }
      return id;
    }

    @Override
    public MessageChannel find(final long registrationId) {
      if (!opening.containsKey(registrationId)) {
        throw new OpenFailedException(new IllegalArgumentException("unknown endpoint"));
      }
      if (isBusy()) {
        return null;
      }
      final Stream egress = opening.remove(registrationId).egress;
      return signer == null
          ? egress
          : new SigningChannel(
              egress, signer, SigningChannel.stream(ClientStreams.EGRESS, egress.id));
    }

    @Override
    public void cancel(final long registrationId) {
      final Link link = opening.remove(registrationId);
      if (link != null) {
        link.egress.close();
      }
    }

    private boolean take(final Parcel parcel) {
      final int stream = parcel.stream().id;
      if (parcel.flaw() == null
          && reader.read(parcel.bytes()).templateId() == ConnectDecoder.TEMPLATE_ID) {
        streamCheck.onConnect(stream);
      }
      final long corruptBefore = frontend.counts().corrupt();
      final long commandsBefore = frontend.counts().commands;
      arrived.wrap(parcel.bytes());
      final boolean isTaken = frontend.onMessage(stream, arrived, 0, parcel.bytes().length);
      final boolean isDropped = frontend.counts().corrupt() != corruptBefore;
      // A relay does not look at a message while its tunnel is full.
      if (isTaken || !parcel.stream().link.hasAskedForRelay) {
        parcel.check(isDropped, isTaken && !isDropped);
      }
      if (frontend.counts().commands != commandsBefore) {
        streamCheck.onAccepted(
            parcel.stream().link.node, reader.read(parcel.bytes()).asker(), stream);
      }
      return isTaken;
    }
  }

  /** The streams between a client and one incarnation of a node. */
  final class Link {
    private final int client;
    private final int node;
    private final String targetPort;
    private final String endpoint;
    private final Receiver receiver;
    private final Stream ingress = new Stream(this);
    private final Stream egress = new Stream(this);
    private final ReplyCheck replyCheck;

    /** The incarnation that was the latest when the client sent its first message. */
    private NodeTransport transport;

    private int term;
    private int replyChannels;
    private boolean hasFailed;
    private boolean hasAskedForRelay;
    private boolean isClosed;
    private boolean isEndedAtNode;

    private Link(
        final int client,
        final int node,
        final String target,
        final String endpoint,
        final Receiver receiver) {
      targetPort = target.substring(target.indexOf(':'));
      this.client = client;
      this.node = node;
      this.endpoint = endpoint;
      this.receiver = receiver;
      replyCheck = new ReplyCheck(node);
    }

    int node() {
      return node;
    }

    String endpoint() {
      return endpoint;
    }

    boolean hasAskedForRelay() {
      return hasAskedForRelay;
    }

    Stream ingress() {
      return ingress;
    }

    Stream egress() {
      return egress;
    }

    /** Returns true if the link has reached its node, or could do so now. */
    boolean isEstablished() {
      return transport != null || (cluster.node(node).isUp() && isPassable());
    }

    /** A node that has moved no longer listens at its old port. */
    private boolean isPassable() {
      return cluster.node(node).address().endsWith(targetPort) && passes(client, node);
    }

    /** Closes the client's end. The node notices after the messages in flight have arrived. */
    void close() {
      if (!isClosed) {
        isClosed = true;
        scheduler.schedule(noticeDelayNs(ingress), this::endAtNode);
      }
    }

    private boolean isNodeUp() {
      return cluster.node(node).isUp() && transport == transports.get(node);
    }

    private void onSent(final Stream stream, final ClientMessages message) {
      if (transport == null) {
        transport = transports.get(node);
      }
      if (stream == egress) {
        if (term != transport.term) {
          term = transport.term;
          replyCheck.onFollowing();
        }
        if (hasAskedForRelay && message.templateId() == RedirectDecoder.TEMPLATE_ID) {
          // The tunnel has ended, and the replies in it are lost.
          replyCheck.onFollowing();
        }
        replyCheck.onSent(message);
        if (message.connected() != null) {
          transport.streamCheck.onAdmitted(message.connected().sessionId(), ingress.id);
        }
      } else if (message.templateId() == ConnectDecoder.TEMPLATE_ID) {
        receiver.onConnectSent(message.connectEpoch());
        hasAskedForRelay |= message.asksForRelay();
      }
    }

    /** The end of a node's process is always noticed, because its status messages cease. */
    private void onLoss() {
      if (plan.hasSilentClientLosses() && (transport == null || isNodeUp())) {
        receiver.onSilentLoss();
      } else {
        fail();
      }
    }

    /** Ends the link. Each end notices after its own delay. */
    private void fail() {
      if (!hasFailed && !isClosed) {
        hasFailed = true;
        scheduler.schedule(noticeDelayNs(egress), () -> receiver.onEnded(this));
        scheduler.schedule(noticeDelayNs(ingress), this::endAtNode);
      }
    }

    private long noticeDelayNs(final Stream stream) {
      final long maxNs = random.nextInt(4) == 0 ? plan.clientRetryNs() : plan.clientDelayNs();
      return Math.max(0, stream.lastDueNs - cluster.nowNs()) + random.nextLong(maxNs);
    }

    private void endAtNode() {
      if (!isEndedAtNode) {
        isEndedAtNode = true;
        if (transport != null && isNodeUp()) {
          transport.ended.add(this);
        }
      }
    }

    private void onReplyChannelClosed() {
      if (--replyChannels == 0) {
        scheduler.schedule(random.nextLong(SWEEP_INTERVAL_NS), this::failIfUnused);
      }
    }

    private void failIfUnused() {
      if (replyChannels == 0) {
        fail();
      }
    }

    private Subject.Command name(final long session, final long sequence) {
      return new Subject.Command(
          session, session == Subject.QUERY ? receiver.queryName(sequence) : sequence);
    }
  }

  /** One direction of a link. */
  public final class Stream implements MessageChannel {
    private final int id = newId();
    private final Link link;
    private final UnsafeBuffer claimed = new UnsafeBuffer(0, 0);
    private long lastDueNs;
    private long sent;
    private final Map<Long, Long> processedThrough = new HashMap<>();

    private Stream(final Link link) {
      this.link = link;
    }

    int id() {
      return id;
    }

    Link link() {
      return link;
    }

    public boolean isToNode() {
      return this == link.ingress;
    }

    @Override
    public int maxPayloadLength() {
      return MAX_PAYLOAD_LENGTH;
    }

    @Override
    public long tryClaim(final int length) {
      if (isClosed()) {
        return NOT_CONNECTED;
      }
      if (isBusy() || (!isToNode() && link.receiver.isFull())) {
        return BACK_PRESSURED;
      }
      claimed.wrap(new byte[length]);
      return length;
    }

    @Override
    public MutableDirectBuffer buffer() {
      return claimed;
    }

    @Override
    public int offset() {
      return 0;
    }

    @Override
    public void commit() {
      carry(this, claimed.byteArray());
    }

    @Override
    public long offer(final DirectBuffer buffer, final int offset, final int length) {
      return offer(buffer, 0, buffer, offset, length);
    }

    @Override
    public long offer(
        final DirectBuffer head,
        final int headLength,
        final DirectBuffer body,
        final int offset,
        final int length) {
      final long result = tryClaim(headLength + length);
      if (result > 0) {
        claimed.putBytes(0, head, 0, headLength);
        claimed.putBytes(headLength, body, offset, length);
        commit();
      }
      return result;
    }

    /** A client's publication also disconnects if the node has dropped its end. */
    @Override
    public boolean isClosed() {
      return link.isEndedAtNode;
    }

    @Override
    public void close() {
      if (isToNode()) {
        link.close();
      } else {
        link.onReplyChannelClosed();
      }
    }

    private boolean isSigned() {
      return keys != null;
    }
  }
}
