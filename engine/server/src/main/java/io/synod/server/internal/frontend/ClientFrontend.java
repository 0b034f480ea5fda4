package io.synod.server.internal.frontend;

import io.synod.codec.internal.client.Durability;
import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.ClusterTerms;
import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.rsm.CommandApplier;
import io.synod.server.internal.rsm.CommandProposer;
import io.synod.server.internal.rsm.PushSink;
import io.synod.server.internal.rsm.QueryApplier;
import io.synod.server.internal.rsm.ReplySink;
import io.synod.server.internal.rsm.SessionExpiry;
import io.synod.server.internal.rsm.SessionTable;
import io.synod.server.internal.wire.RelayHandler;
import io.synod.server.internal.wire.RelaySender;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.EpochNanoClock;

/**
 * Serves a node's clients: authenticates and admits them, passes on their commands and queries, and
 * sends the replies. Single-threaded and deterministic.
 *
 * <p>A duty cycle calls {@link #tick}, then {@link #beginPoll}, {@link #onMessage} for each message
 * and {@link #flush}, then {@link #pollTunnels}, and finally {@link #doWork}.
 */
public final class ClientFrontend implements AutoCloseable {
  private static final long SWEEP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final CachedNanoClock clock = new CachedNanoClock();
  private final FrontendCounts counts = new FrontendCounts();
  private final ToIntFunction<ClientConnection> server = this::serve;
  private final FrontendSettings settings;
  private final TunnelTransport transport;
  private final AdvertisedEndpoints advertised;
  private final Consumer<String> warnings;
  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final ReplyBatcher batcher;
  private final PushPublisher pushes;
  private CommandApplier applier;
  private SessionAdmission admission;
  private SessionExpiry expiry;
  private IngressAdapter ingress;
  private TunnelTable tunnels;
  private ClientRelay relay;
  private long ballot = Ballot.NONE;
  private int leaderId = -1;
  private long lastSweepNs;

  /** Creates a frontend without clients. {@link #start} must be called before it is used. */
  public ClientFrontend(
      final FrontendSettings settings,
      final ClientTransport transport,
      final CommitTracer tracer,
      final Consumer<String> warnings) {
    this.settings = settings;
    this.transport = new TunnelTransport(transport);
    advertised = new AdvertisedEndpoints(settings);
    this.warnings = warnings;
    connections = new ConnectionTable(settings, this.transport, counts, warnings);
    control = new ControlPublisher(settings, advertised, counts);
    batcher = new ReplyBatcher(settings, connections, clock, tracer, counts);
    pushes = new PushPublisher(settings, connections, batcher, clock, counts);
  }

  /**
   * Connects the frontend to the replicated state machine.
   *
   * @param applier an applier that sends its output to {@link #replies} and {@link #pushes}.
   * @param queries a query applier that sends its output to {@link #answers}.
   * @param clusterClock the source of cluster time.
   * @param peers carries the connections of relayed clients.
   * @param random draws the ids of relayed connections.
   */
  public void start(
      final CommandApplier applier,
      final CommandProposer proposer,
      final QueryApplier queries,
      final EpochNanoClock clusterClock,
      final RelaySender peers,
      final RandomGenerator random) {
    this.applier = applier;
    final SessionTable sessions = applier.sessions();
    admission =
        new SessionAdmission(
            settings, connections, transport, sessions, proposer, clock, counts, warnings);
    applier.sessionListener(admission);
    pushes.start(sessions);
    final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs());
    expiry = new SessionExpiry(applier, proposer, clusterClock, admission::lastHeardNs, timeoutNs);
    tunnels =
        new TunnelTable(
            ConnectionLimits.maxConnections(settings.sessionLimit()) / 2,
            settings.maxValueLength(),
            peers,
            random,
            clock,
            counts,
            tunnel -> transport.accept(tunnel, ingress));
    relay = new ClientRelay(settings, connections, tunnels, clock, counts);
    ingress =
        new IngressAdapter(
            settings,
            transport,
            connections,
            admission,
            control,
            relay,
            proposer,
            queries,
            clock,
            counts,
            warnings);
  }

  /** Returns the sink for the replies to commands. */
  public ReplySink replies() {
    return batcher;
  }

  /** Returns the sink for the messages that the state machine pushes to clients. */
  public PushSink pushes() {
    return pushes;
  }

  /** Returns the sink for the answers to queries. */
  public QueryApplier.Sink answers() {
    return batcher;
  }

  /** Returns the handler for the connections that other nodes relay, and that this one relays. */
  public RelayHandler relayHandler() {
    return tunnels;
  }

  public FrontendCounts counts() {
    return counts;
  }

  /** Returns the number of clients whose commands this node accepts. */
  public int admittedCount() {
    return connections.admittedCount();
  }

  /**
   * Starts a duty cycle.
   *
   * @param nowNs the monotonic time in nanoseconds.
   * @param leaderId the node to which clients are redirected, or negative if no leader is known.
   */
  public void tick(final long nowNs, final int leaderId) {
    clock.update(nowNs);
    this.leaderId = leaderId;
    relay.onLeader(leaderId);
  }

  /** Follows the latest configuration, and tells the clients its endpoints. */
  public void reconfigure(final Configuration latest) {
    if (advertised.update(latest)) {
      admission.onConfiguration(latest.number(), latest.hasRemoved(settings.nodeId()));
    }
  }

  /** Sets whether this node has joined and is still catching up. It then admits no reader. */
  public void isCatchingUp(final boolean value) {
    admission.isCatchingUp(value);
  }

  /** Handles the messages that have arrived in tunnels. Returns the work count. */
  public int pollTunnels() {
    if (tunnels.isEmpty()) {
      return 0;
    }
    beginPoll();
    final int work = tunnels.poll();
    flush();
    return work;
  }

  /** Renews the budgets that limit the time that a group of {@link #onMessage} calls can take. */
  public void beginPoll() {
    ingress.beginPoll();
  }

  /**
   * Handles one complete message from a client. An invalid message is counted and dropped.
   *
   * @param stream identifies the ordered stream on which the message arrived.
   * @return false on back pressure. The caller must offer the same message again later, before any
   *     other message of that stream.
   */
  public boolean onMessage(
      final int stream, final DirectBuffer buffer, final int offset, final int length) {
    if (transport.owns(stream)) {
      counts.unknownSession++;
      return true;
    }
    return ingress.onMessage(stream, buffer, offset, length);
  }

  /** Handles a request that {@link ClientTransport#route} kept. */
  public void onConnect(final ConnectRequest request) {
    admission.onConnect(request);
  }

  /** Reports that a stream has ended or has lost a message. Its client must connect again. */
  public void onStreamEnded(final int stream) {
    if (!transport.owns(stream)) {
      ingress.onStreamEnded(stream);
    }
  }

  /** Sends the answers that have been batched. */
  public void flush() {
    batcher.send();
  }

  /** Sends pending messages and checks timeouts. Returns the work count. */
  public int doWork() {
    flush();
    int work = connections.serveScheduled(server);
    final long nowNs = clock.nanoTime();
    if (nowNs - lastSweepNs >= SWEEP_INTERVAL_NS) {
      // The time for which this node was paused does not count against its clients.
      final long stallNs = Math.max(0, nowNs - lastSweepNs - 2 * SWEEP_INTERVAL_NS);
      lastSweepNs = nowNs;
      expiry.onStall(nowNs, stallNs);
      work += connections.sweep(nowNs, stallNs) + expiry.doWork(nowNs);
      releaseReadersWithoutLeader(nowNs);
    }
    return work + tunnels.send();
  }

  /**
   * Adopts the terms of the effective configuration. A change ends the leadership, so clients with
   * a session connect again and learn the new terms.
   */
  public void onTerms(final ClusterTerms terms) {
    final Durability level = Durability.valueOf(terms.durability().name());
    control.onTerms(terms.maxCommandLength(), level);
    batcher.durability(level);
    ingress.maxCommandLength(terms.maxCommandLength());
  }

  /** Starts to admit clients with sessions. */
  public void onLeading(final long ballot) {
    this.ballot = ballot;
    expiry.onLeading(clock.nanoTime());
    admission.onLeading();
  }

  /**
   * Stops accepting commands and redirects the clients that have a session.
   *
   * @param leaderId the current leader, or negative if none is known.
   */
  public void onFollowing(final int leaderId) {
    this.leaderId = leaderId;
    ballot = Ballot.NONE;
    expiry.onFollowing();
    admission.onFollowing();
  }

  /** Closes all connections. Sessions are replicated state and stay open. */
  @Override
  public void close() {
    connections.close();
  }

  /**
   * An election ends within about one timeout, so after that this node is probably cut off. A new
   * reader is also given that long, which paces its search while the whole cluster has no leader.
   */
  private void releaseReadersWithoutLeader(final long nowNs) {
    final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.electionTimeoutMs());
    for (int i = 0; i < connections.all().size(); i++) {
      connections.all().get(i).checkLeader(leaderId >= 0, nowNs, timeoutNs);
    }
  }

  /** Does a connection's pending work, in the order in which the client must see the messages. */
  private int serve(final ClientConnection connection) {
    if (connection.state() == ClientConnection.State.PROPOSING) {
      return admission.propose(connection);
    }
    final ReplyChannel replies = connection.replies();
    try {
      if (!replies.pollOpen()) {
        return 0;
      }
    } catch (final ClientTransport.OpenFailedException e) {
      counts.malformed += TunnelTransport.isTunnel(connection.sender().endpoint()) ? 0 : 1;
      connections.remove(connection);
      return 0;
    }
    // The first Connected overtakes the queue, because the client ignores an unknown session id.
    if (connection.response() == ClientConnection.Response.CONNECTED
        && !connection.isSessionAnnounced()
        && !control.sendResponse(connection, ballot, leaderId)) {
      return 0;
    }
    int work = replies.drain(clock.nanoTime());
    if (replies.queuedBytes() == 0) {
      work += batcher.resend(connection, applier);
      work += control.sendEndpoints(connection) ? 1 : 0;
      work += control.sendResponse(connection, ballot, leaderId) ? 1 : 0;
      work += control.sendKeepAliveAck(connection) ? 1 : 0;
    }
    return work;
  }
}
