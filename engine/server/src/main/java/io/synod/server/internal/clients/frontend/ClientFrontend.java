package io.synod.server.internal.clients.frontend;

import io.synod.codec.client.Durability;
import io.synod.codec.client.RejectCode;
import io.synod.net.protocol.ByteStream;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.clients.frontend.ClientConnection.Notice;
import io.synod.server.internal.latency.CommitTracer;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandProposer;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.SessionExpiry;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.EpochNanoClock;

/**
 * Serves a node's clients: authenticates and admits them, passes on their commands and queries, and
 * sends the replies. Single-threaded and deterministic.
 *
 * <p>A duty cycle calls {@link #tick}, then {@link #poll}, and finally {@link #doWork}.
 */
public final class ClientFrontend implements AutoCloseable {

  /** Each write is a system call, and a message to all clients must not delay the heartbeats. */
  private static final int MAX_WRITES_PER_CYCLE = 32;

  private static final int READ_AHEAD_LENGTH = 256 << 10;

  private final CachedNanoClock clock = new CachedNanoClock();
  private final FrontendCounts counts = new FrontendCounts();
  private final FrontendSettings settings;
  private final ClientTransport transport;
  private final CommitTracer tracer;

  private final ConnectionTable connections;
  private final ControlPublisher control;
  private final ConnectionLimiter limiter;
  private final ReplyBatcher batcher;
  private final PushPublisher pushes;
  private final ReaderDiversion diversion;
  private SessionAdmission admission;
  private SessionExpiry expiry;
  private IngressAdapter ingress;
  private long ballot;
  private boolean hasLeader;
  private boolean isRemoved;
  private boolean hasOtherLearner;
  private long lastSweepNs;

  /** Creates a frontend without clients. {@link #start} must be called before it is used. */
  public ClientFrontend(
      final FrontendSettings settings,
      final ClientTransport transport,
      final CommitTracer tracer,
      final Consumer<String> warnings) {
    this.settings = settings;
    this.transport = transport;
    this.tracer = tracer;
    connections = new ConnectionTable(settings, clock);
    control = new ControlPublisher(settings, connections, counts);
    limiter = new ConnectionLimiter(settings, connections, control, counts, warnings);
    batcher = new ReplyBatcher(settings, connections, clock, tracer, counts);
    pushes = new PushPublisher(connections, batcher, clock, counts);
    diversion = new ReaderDiversion(settings, connections, control, clock);
    hasOtherLearner = hasOtherLearner(settings.members());
  }

  /**
   * Connects the frontend to the replicated state machine.
   *
   * @param applier an applier that sends its output to {@link #replies} and {@link #pushes}.
   * @param queries a query applier that sends its output to {@link #answers}.
   * @param room limits the commands that are passed to the proposer.
   * @param clusterClock the source of cluster time.
   * @param isSnapshotInProgress tells whether another thread owns the state machine.
   */
  public void start(
      final CommandApplier applier,
      final CommandProposer proposer,
      final ProposalRoom room,
      final QueryApplier queries,
      final EpochNanoClock clusterClock,
      final BooleanSupplier isSnapshotInProgress) {
    admission =
        new SessionAdmission(settings, connections, control, batcher, diversion, applier, proposer);
    applier.sessionListener(admission);
    proposer.onBatched(tracer::onBatched);
    pushes.start(applier.sessions());
    final long timeoutNs = TimeUnit.MILLISECONDS.toNanos(settings.sessionTimeoutMs());
    expiry = new SessionExpiry(applier, proposer, clusterClock, admission::lastHeardNs, timeoutNs);
    ingress =
        new IngressAdapter(
            settings,
            connections,
            limiter,
            admission,
            control,
            proposer,
            room,
            queries,
            clock,
            counts,
            tracer,
            new RequestChecks(settings, applier.code(), isSnapshotInProgress, clock, counts),
            applier.code().time().checks());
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

  public FrontendCounts counts() {
    return counts;
  }

  /** Returns the number of clients whose commands this node accepts. */
  public int admittedCount() {
    return connections.admittedCount();
  }

  /** Returns true if a client may send a request at any moment, or this node leads. */
  public boolean isServing() {
    return connections.connectedCount() > 0 || ballot != 0;
  }

  /**
   * Returns true if no client on another host has sent anything for longer than a connected one
   * stays silent.
   */
  public boolean hearsNoClient() {
    return limiter.hearsNoClient();
  }

  /**
   * Takes over a stream whose handshake is complete, and closes it in the end.
   *
   * @param name the name in the client's certificate, or null if it has none.
   * @param host the client's address, for warnings.
   */
  public ClientConnection accept(final ByteStream stream, final String name, final String host) {
    final ClientConnection connection = connections.add(stream, name, host);
    limiter.enforceLimits(connection);
    connections.reads.addReadable(connection);
    return connection;
  }

  /**
   * Has a connection read once, like {@link #onReadable(ClientConnection)}.
   *
   * @param lookedNs when the transport last looked for input, which bounds how long it has waited.
   */
  public void onReadable(final ClientConnection connection, final long lookedNs) {
    if (connection.readState == ClientConnection.ReadState.UNQUEUED) {
      connection.arrival.onEmpty(lookedNs);
    }
    onReadable(connection);
  }

  /** Has a connection read once. The transport must repeat this for as long as input remains. */
  public void onReadable(final ClientConnection connection) {
    connections.reads.addReadable(connection);
  }

  /** Has a connection read ahead of the others. The transport may do this for only a few. */
  public void onBusy(final ClientConnection connection) {
    if (connection.isFlooding) {
      connections.reads.addReadable(connection);
    } else {
      connections.reads.addReadableFirst(connection);
    }
  }

  /** Ends a connection whose certificate is not acceptable, and tells the client why. */
  public void deny(final ClientConnection connection, final String reason) {
    control.deny(connection, reason);
  }

  /**
   * Starts a duty cycle.
   *
   * @param nowNs the monotonic time in nanoseconds.
   * @param leaderId the leader that clients are told, or negative if none is known.
   */
  public void tick(final long nowNs, final int leaderId) {
    clock.update(nowNs);
    hasLeader = leaderId >= 0;
    announce(leaderId);
  }

  /** Reads a bounded amount of input, and returns the work count. */
  public int poll() {
    transport.poll(this, clock.nanoTime());
    if (connections.reads.isEmpty()) {
      return 0;
    }
    final int work = ingress.poll();
    batcher.send();
    return work;
  }

  /** Follows the latest configuration, and tells the clients its members. */
  public void reconfigure(final Configuration latest) {
    if (control.onConfiguration(latest)) {
      isRemoved = latest.hasRemoved(settings.nodeId());
      hasOtherLearner = hasOtherLearner(latest.members());
    }
  }

  /** Sets whether this node has joined and is still catching up. It then admits no reader. */
  public void isCatchingUp(final boolean value) {
    admission.isCatchingUp(value);
  }

  /** Reports whether queries must wait for a snapshot or a replay. Call this regularly. */
  public void isStateBusy(final boolean value) {
    diversion.update(value && hasOtherLearner);
  }

  /**
   * Writes pending messages, checks timeouts and proposes session entries. Returns the work count.
   * Call this after the replica has made room in the window, so that commands cannot take it all.
   */
  public int doWork() {
    batcher.send();
    int work = ingress.closeAbandoned();
    for (int i = Math.min(MAX_WRITES_PER_CYCLE, connections.scheduled.size()); i > 0; i--) {
      final ClientConnection connection = connections.scheduled.remove();
      if (connection.state != ClientConnection.State.CLOSED) {
        work += serve(connection);
      }
      connection.isScheduled = false;
      if (connection.hasWork()) {
        connections.schedule(connection);
      }
    }
    final long nowNs = clock.nanoTime();
    if (nowNs - lastSweepNs >= ClientTimeouts.SWEEP_INTERVAL_NS) {
      // A pause counts against the clients only in part, so that they are read before they time
      // out.
      final long countedNs = Math.max(2 * ClientTimeouts.SWEEP_INTERVAL_NS, expiry.intervalNs());
      final long stallNs = Math.max(0, nowNs - lastSweepNs - countedNs);
      expiry.onStall(nowNs, stallNs);
      limiter.sweep(nowNs, nowNs - lastSweepNs, stallNs, hasLeader);
      lastSweepNs = nowNs;
      work += expiry.doWork(nowNs);
    } else if (expiry.isBackPressured()) {
      work += expiry.doWork(nowNs);
    }
    return work;
  }

  /**
   * Tells all clients that the node is alive although a callback holds up its duty cycle. This also
   * writes the replies that precede the callback. It changes the state of no connection.
   */
  public void keepAlive(final long nowNs) {
    for (int i = 0; i < connections.all().size(); i++) {
      final ClientConnection connection = connections.all().get(i);
      if (connection.isAuthenticated() && !connection.replies.isBlocked()) {
        connection.due.add(Notice.KEEP_ALIVE_ACK);
        control.sendDue(connection);
      }
      if (!connection.replies.hasEnded()) {
        connection.replies.flush(nowNs);
      }
    }
  }

  /** Returns true if the clients' backlogs have used more than half of their memory. */
  public boolean isBacklogged() {
    return connections.backlogs().isHalfFull();
  }

  /** Writes to the clients that are behind, and returns how many of them have taken some bytes. */
  public int flushBlocked(final long nowNs) {
    int work = 0;
    for (int i = 0; i < connections.all().size(); i++) {
      final ReplyChannel replies = connections.all().get(i).replies;
      if (replies.isBlocked() && !replies.hasEnded()) {
        work += replies.flush(nowNs);
      }
    }
    return work;
  }

  /**
   * Adopts the settings of the effective configuration. A change ends the leadership, so clients
   * with a session are admitted again and learn the new settings.
   */
  public void onAgreedSettings(final AgreedSettings agreed) {
    control.onAgreedSettings(
        agreed.maxCommandLength(), Durability.valueOf(agreed.durability().name()));
    ingress.maxCommandLength(agreed.maxCommandLength());
  }

  /** Starts to admit clients with sessions. */
  public void onLeading(final long leaderBallot) {
    ballot = leaderBallot;
    expiry.onLeading(clock.nanoTime());
    admission.onLeading();
    announce(settings.nodeId());
  }

  /** Stops accepting commands, and tells the clients that have a session. */
  public void onFollowing() {
    batcher.send();
    ballot = 0;
    connections.abandoned.clear();
    expiry.onFollowing();
    admission.onFollowing();
    announce(-1);
  }

  /** Closes all connections. Sessions are replicated state and stay open. */
  @Override
  public void close() {
    while (!connections.all().isEmpty()) {
      connections.close(connections.all().get(0));
    }
  }

  private boolean hasOtherLearner(final List<Member> members) {
    return members.stream().anyMatch(each -> each.isLearner() && each.id() != settings.nodeId());
  }

  /** This node names itself only while it admits clients. */
  private void announce(final int leaderId) {
    final boolean isOther = leaderId >= 0 && leaderId != settings.nodeId();
    control.onLeader(ballot != 0 ? settings.nodeId() : isOther ? leaderId : 0, ballot);
  }

  /** Does a connection's pending work, in the order in which the client must see the messages. */
  private int serve(final ClientConnection connection) {
    if (isRemoved && connection.isAuthenticated()) {
      // The node's state will never be current again. The client learns the members first.
      control.reject(connection, RejectCode.UNAVAILABLE, "it has been removed from the cluster");
    }
    int work =
        connection.state == ClientConnection.State.PROPOSING ? admission.propose(connection) : 0;
    if (!connection.replies.isBlocked()) {
      control.sendDue(connection);
    }
    if (connection.isPaced && connection.quota.input.isAmpleFor(READ_AHEAD_LENGTH)) {
      // The client may have sent its last commands and left, and a write would then lose them.
      connection.channel.readAhead(READ_AHEAD_LENGTH);
    }
    work += connection.replies.flush(clock.nanoTime());
    if (connection.replies.hasEnded() && !connection.isPaced) {
      connections.close(connection);
    } else if (connection.replies.hasOverflowed()) {
      limiter.evict(
          connection, "is further behind than reply.buffer.length allows", clock.nanoTime());
    }
    return work;
  }
}
