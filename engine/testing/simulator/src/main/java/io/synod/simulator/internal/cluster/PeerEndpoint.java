package io.synod.simulator.internal.cluster;

import io.synod.codec.frame.DropReason;
import io.synod.codec.frame.WireChecksum;
import io.synod.codec.peer.Durability;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.codec.peer.SenderEncoder;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.peers.wire.DecoderListener;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerDecoder;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.PeerNetwork;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.peers.wire.WireConfig;
import io.synod.server.internal.runtime.metrics.Metric;
import io.synod.server.internal.runtime.metrics.Metrics;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.SeededRandom;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects one incarnation of a node to the simulated network. It also checks the node's decoder,
 * which must accept every message that arrives as a peer sent it, and no other.
 */
public final class PeerEndpoint extends MessageOutput
    implements PeerNetwork, DecoderListener, SimulatedNetwork.Sender {
  /** Watches the messages of one incarnation. It must not change the state of the simulation. */
  public interface Observer {
    /**
     * Called after each attempt to send.
     *
     * @param to a node id, or {@link io.synod.server.internal.peers.wire.PeerOutput#ALL}.
     * @param isSent false if the network refused the message.
     */
    void onSend(int to, Message message, boolean isSent);

    /** Called before the node handles a valid message. */
    default void beforeReceive(final Message message) {}

    /** Called after the node has handled a valid message. */
    void afterReceive(int from, Message message);
  }

  private record Falsehood(String flaw, Runnable write) {}

  /** Aeron's default time without a status message after which a publication is disconnected. */
  public static final long CONNECTION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  /** Shorter than Aeron's interval, because the rounds of a simulation are short. */
  private static final long STATUS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int MAX_VALUE_BYTES = 1 << 20;
  private static final int MAX_STRAY_DISTANCE = 100;

  private final SimulatedNetwork network;
  private final SimulatedNode node;
  private final WireConfig config;
  private final long incarnation;
  private final Queue<SimulatedNetwork.Envelope> inbox = new ArrayDeque<>();
  private final UnsafeBuffer arrived = new UnsafeBuffer(0, 0);

  /** The time of the last status message from each peer's address. */
  private final Map<String, Long> lastStatusNs = new HashMap<>();

  private final long[] dropped = new long[DropReason.COUNT];
  private Observer[] observers = {};
  private DropReason dropReason;
  private boolean hasUnflushed;
  private boolean isPolling;
  private List<Member> connected;
  private long statusRoundNs;
  private int crashHint = NO_HINT;

  PeerEndpoint(final SimulatedNetwork network, final SimulatedNode node) {
    this.network = network;
    this.node = node;
    incarnation = node.incarnation();
    connected = node.origin().members();
    statusRoundNs = node.monotonicNs();
    config =
        new WireConfig(
            Addresses.CLUSTER_ID, node.origin(), node.id(), Durability.REPLICATED, MAX_VALUE_BYTES);
  }

  public WireConfig config() {
    return config;
  }

  /** Creates an encoder that sends as this node. */
  public PeerEncoder newEncoder() {
    return new PeerEncoder(config, incarnation, this);
  }

  public void registerMetrics(final Metrics metrics) {
    for (final DropReason reason : DropReason.values()) {
      metrics.register(Metric.PEER_MESSAGES_DROPPED, reason, () -> dropped[reason.ordinal()]);
    }
  }

  public void observers(final Observer... observers) {
    this.observers = observers;
  }

  /** Queues a message for the next {@link #poll}. */
  void add(final SimulatedNetwork.Envelope envelope) {
    inbox.add(envelope);
  }

  @Override
  public int nodeId() {
    return config.nodeId();
  }

  @Override
  public long incarnation() {
    return incarnation;
  }

  @Override
  public MessageCorruptor.Flawed stray(final byte[] original, final SeededRandom random) {
    final UnsafeBuffer copy = new UnsafeBuffer(original.clone());
    final String flaw = falsify(copy, random);
    new WireChecksum().write(copy, 0, original.length, null, 0, 0);
    return new MessageCorruptor.Flawed(copy.byteArray(), flaw);
  }

  /** Changes one field of a message's headers, and describes the result. */
  private String falsify(final UnsafeBuffer message, final SeededRandom random) {
    final MessageHeaderEncoder header = new MessageHeaderEncoder().wrap(message, 0);
    final SenderEncoder sender = new SenderEncoder().wrap(message, header.encodedLength());
    final int distance = 1 + random.nextInt(MAX_STRAY_DISTANCE);
    final List<Falsehood> all =
        List.of(
            new Falsehood(
                "from another cluster", () -> sender.clusterId(Addresses.CLUSTER_ID + distance)),
            new Falsehood(
                "from another configuration",
                () -> sender.fingerprint(config.fingerprint() + distance)),
            new Falsehood(
                "from a node that does not own the stream",
                () -> sender.nodeId(nodeId() + distance)),
            new Falsehood("from another group", () -> sender.groupId((short) distance)),
            new Falsehood("from a negative incarnation", () -> sender.incarnation(-distance)),
            new Falsehood(
                "of another schema",
                () -> header.schemaId(MessageHeaderEncoder.SCHEMA_ID + distance)),
            new Falsehood("of an unknown type", () -> header.templateId(Short.MAX_VALUE)),
            new Falsehood("without its fields", () -> header.blockLength(0)));
    final Falsehood drawn = all.get(random.nextInt(all.size()));
    drawn.write.run();
    return drawn.flaw;
  }

  @Override
  protected boolean send(
      final int to, final PeerStream stream, final Message message, final byte[] bytes) {
    hasUnflushed = true;
    final boolean isSent = network.send(this, to, stream, message, bytes);
    for (final Observer observer : observers) {
      observer.onSend(to, message, isSent);
    }
    return isSent;
  }

  @Override
  public int rangesPerPage() {
    return network.rangesPerPage();
  }

  @Override
  public int poll(final PeerDecoder decoder) {
    int count = 0;
    isPolling = true;
    while (!inbox.isEmpty()) {
      final SimulatedNetwork.Envelope envelope = inbox.remove();
      final int index = Configuration.indexOf(connected, envelope.from());
      if (index >= 0) {
        receive(envelope, connected.get(index).slot(), decoder);
      }
      count++;
    }
    isPolling = false;
    return count;
  }

  @Override
  public void connect(final List<Member> peers) {
    if (isPolling
        || peers.stream().map(Member::slot).distinct().count() < peers.size()
        || Configuration.indexOf(peers, nodeId()) >= 0) {
      throw new SimulationFailure(
          "the network is connected wrongly: node=" + nodeId() + " " + peers);
    }
    connected = peers;
    lastStatusNs.keySet().retainAll(peers.stream().map(Member::address).toList());
  }

  @Override
  public List<Member> peers() {
    return connected;
  }

  @Override
  public DecoderListener decoderListener() {
    return this;
  }

  /** Messages leave at once. A crash before the flush would be the same as their loss. */
  @Override
  public void flush() {
    hasUnflushed = false;
  }

  /** Whether a real transport would still hold back a message. */
  public boolean hasUnflushed() {
    return hasUnflushed;
  }

  /** Receives a status message on each link that works in both directions. */
  @Override
  public int doWork(final long nowNs) {
    if (nowNs - statusRoundNs >= STATUS_INTERVAL_NS) {
      statusRoundNs = nowNs;
      for (final Member peer : connected) {
        if (network.connects(nodeId(), peer)) {
          lastStatusNs.put(peer.address(), nowNs);
        }
      }
    }
    return 0;
  }

  @Override
  public boolean isConnected(final int nodeId) {
    final int index = Configuration.indexOf(connected, nodeId);
    final Long statusNs = index < 0 ? null : lastStatusNs.get(connected.get(index).address());
    return statusNs != null && node.monotonicNs() - statusNs < CONNECTION_TIMEOUT_NS;
  }

  /** Tells the node that a peer's process has died, whether or not it has. */
  public void hintCrashOf(final int nodeId) {
    crashHint = nodeId == nodeId() ? NO_HINT : nodeId;
  }

  @Override
  public int takeCrashHint() {
    final int hint = crashHint;
    crashHint = NO_HINT;
    return hint;
  }

  @Override
  public void onReceived(final MessageKind kind, final int length) {}

  @Override
  public void onDropped(final int senderIndex, final DropReason reason, final long found) {
    dropReason = reason;
    dropped[reason.ordinal()]++;
  }

  /** The decoder's buffer ends with the message, so that a read beyond it fails. */
  private void receive(
      final SimulatedNetwork.Envelope envelope, final int slot, final PeerDecoder decoder) {
    arrived.wrap(envelope.bytes());
    final String flaw = !isPeer(envelope.from()) ? "from a former peer" : envelope.flaw();
    if (flaw == null) {
      network.onArrived(envelope);
      for (final Observer observer : observers) {
        observer.beforeReceive(envelope.message());
      }
    }
    dropReason = null;
    decoder.onMessage(slot, arrived, 0, envelope.bytes().length);
    if ((dropReason == null) == (flaw != null)) {
      throw new SimulationFailure(
          (dropReason == null
                  ? "a message was accepted although it is " + flaw
                  : "an intact message was dropped: reason=" + dropReason)
              + ": node="
              + nodeId()
              + " from="
              + envelope.from()
              + " "
              + envelope.message());
    }
    if (flaw == null) {
      for (final Observer observer : observers) {
        observer.afterReceive(envelope.from(), envelope.message());
      }
    }
  }

  /** The links follow a new configuration only after the poll in which the node has learned it. */
  private boolean isPeer(final int id) {
    final Configuration latest = node.replica().status().latestConfiguration();
    return latest.indexOf(id) >= 0 || Configuration.indexOf(latest.removed(), id) >= 0;
  }
}
