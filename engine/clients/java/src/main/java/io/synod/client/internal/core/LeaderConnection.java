package io.synod.client.internal.core;

import io.synod.codec.client.RejectCode;
import io.synod.codec.client.ReplyKind;
import io.synod.net.protocol.BufferBudget;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.FrameChannel;
import io.synod.net.protocol.NodeAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Finds the leader and keeps the connection to it. For a read-only client, the first node that
 * admits it takes the place of the leader.
 *
 * <p>The client keeps an authenticated standby connection to each server. A node announces that it
 * has become the leader, and the client asks it for admission, so a failover takes no handshake and
 * no timeout. If a node names a leader that the client cannot reach, the client connects through
 * that node. It keeps trying the direct path, which takes over as soon as it works.
 */
final class LeaderConnection {
  /** Receives the changes of the connection, and the replies and pushes that arrive on it. */
  interface Listener extends EgressHandler {
    /** Must queue a Connect message. */
    void requestAdmission(FrameChannel channel);

    /** Returns true if the client already has a session, and that session has a different id. */
    boolean isOtherSession(long sessionId);

    /** A node has admitted the client. It may replace a leader without an earlier disconnection. */
    void onAdmitted(int nodeId, ConnectResponse response);

    /** A client with a higher epoch has resumed the session. */
    void onFenced(long latestEpoch);

    /**
     * The node that had admitted the client has failed or been replaced, and has not said so.
     *
     * @param repliedNs when the node last replied to a request.
     * @param heardNs when the node was last audible.
     */
    void onNodeLost(long repliedNs, long heardNs);

    void onDisconnected(String reason);

    /** The session has either gone from the cluster, or is still open but cannot continue. */
    void onSessionEnded(String reason, boolean isGone);

    void onEndpointsChanged(List<String> endpoints);
  }

  /** While a leader is connected, the other links are served at this interval. */
  private static final long STANDBY_POLL_NS = TimeUnit.MICROSECONDS.toNanos(500);

  /**
   * A longer gap between two polls counts as a pause of the client, not as silence of the nodes.
   */
  private static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** One poll reads this often if replies keep arriving, so that a late poll delivers them all. */
  private static final int MAX_READS = 16;

  /** For this long, a rejection is reported in preference to less informative problems. */
  private static final long REJECTION_TTL_NS = TimeUnit.SECONDS.toNanos(2);

  /** A clock costs more than a reply, so a fast listener gets this many between two readings. */
  private static final int REPLIES_PER_CLOCK = 8;

  /** While the listeners are behind, up to this many bytes are read to see if the node is alive. */
  private static final int MAX_BACKLOG_LENGTH = 8 << 20;

  private static final int MIN_READ_LENGTH = 4 << 10;
  private static final int MAX_READ_LENGTH = 64 << 10;

  /** The protocol lets a node send this many bytes after a frame's length field. */
  private static final int MAX_FRAME_LENGTH = 1_052_668;

  private final BufferBudget budget = BufferBudget.unlimited();
  private final EgressAdapter adapter = new EgressAdapter();
  private final Frames frames = new Frames();
  private final ClientConfig config;
  private final Connector connector;
  private final IngressPublisher publisher;
  private final Listener listener;
  private final NanoClock clock;
  private final NodeLinks links;
  private final FrameChannel.Scratch scratch;
  private final int readLength;
  private final long idleIntervalNs;

  /** One of the links, or null if no leader is connected. */
  private NodeLink leader;

  private String problem = "no node has answered yet; check that the nodes are running";
  private boolean isPermanentlyRejected;
  private boolean isClosed;
  private long nowNs;
  private long standbyPolledNs;
  private long nextOpenNs;
  private long leaderLostNs;
  private long rejectedNs;
  private long connectionCount;
  private long malformed;

  LeaderConnection(
      final ClientConfig config,
      final Connector connector,
      final IngressPublisher publisher,
      final Listener listener,
      final NanoClock clock) {
    this.config = config;
    this.connector = connector;
    this.publisher = publisher;
    this.listener = listener;
    this.clock = clock;
    nowNs = clock.nanoTime();
    links = new NodeLinks(config);
    readLength = Math.min(MAX_READ_LENGTH, Math.max(MIN_READ_LENGTH, config.maxInFlightBytes()));
    scratch = new FrameChannel.Scratch(ByteBuffer.allocateDirect(readLength));
    idleIntervalNs = Math.max(config.idleKeepAliveIntervalNs(), config.keepAliveIntervalNs());
    nextOpenNs = nowNs;
    leaderLostNs = nowNs;
    standbyPolledNs = nowNs;
    rejectedNs = nowNs - REJECTION_TTL_NS;
  }

  /** Returns the time of the latest duty cycle. */
  long polledNs() {
    return nowNs;
  }

  boolean isConnected() {
    return leader != null;
  }

  boolean isRelayed() {
    return leader != null && leader.isRelay;
  }

  List<String> endpoints() {
    return links.endpoints();
  }

  long connectionCount() {
    return connectionCount;
  }

  /** Returns the number of connections that were closed because of a malformed frame. */
  long malformed() {
    return malformed;
  }

  /** Describes why there is no connection. */
  String problem() {
    return problem;
  }

  /**
   * Returns true if the session has ended, or if the nodes refuse a client that they have never
   * admitted. After an admission, a refusal may pass, as when a certificate is renewed.
   */
  boolean isPermanentlyRejected() {
    return isPermanentlyRejected;
  }

  /** Returns the connection to the leader. The client must be connected. */
  FrameChannel channel() {
    return leader.channel();
  }

  /** Writes the requests that have been queued for the leader. */
  void flush() {
    if (leader != null && !leader.channel().isFlushed() && leader.channel().flush() > 0) {
      leader.onSent(nowNs);
    }
  }

  /**
   * Runs one duty cycle.
   *
   * @param isWaiting true if the client expects a message from the leader.
   */
  int doWork(final long timeNs, final boolean isWaiting) {
    // Part of a pause still counts, so that timeouts expire even if the client is polled rarely.
    for (int i = 0; timeNs - nowNs > STALL_NS && i < links.size(); i++) {
      links.get(i).onStall(timeNs - nowNs - STALL_NS);
    }
    nowNs = timeNs;
    int work = leader == null ? 0 : poll(leader, isWaiting, idleIntervalNs);
    if (leader != null && nowNs - standbyPolledNs < STANDBY_POLL_NS) {
      return work;
    }
    standbyPolledNs = nowNs;
    for (int i = 0; i < links.size(); i++) {
      final NodeLink link = links.get(i);
      if (link != leader && link.isOpen()) {
        work += poll(link, leader == null || link.awaitsAdmission(), Long.MAX_VALUE);
      }
    }
    return isClosed ? work : work + followLeader() + openNext();
  }

  /** Closes all connections, so that no answer to an earlier Connect can admit the client. */
  void reset() {
    leader = null;
    for (int i = 0; i < links.size(); i++) {
      links.get(i).close(nowNs);
    }
  }

  /** Stops permanently, because the session has ended. */
  void end(final String reason) {
    close();
    problem = reason;
    isPermanentlyRejected = true;
  }

  void close() {
    isClosed = true;
    reset();
  }

  private int poll(final NodeLink link, final boolean isWaiting, final long maxSendIntervalNs) {
    final FrameChannel channel = link.channel();
    final long receivedBytes = channel.receivedBytes();
    final int result = receive(link, channel);
    int work = result < 0 ? 1 : result;
    if (link.channel() == channel) {
      // A node cannot be blamed for its silence if the client has no room for its bytes.
      final boolean isFull = channel.isBackPressured() && !channel.readAhead(MAX_BACKLOG_LENGTH);
      if (isFull || channel.receivedBytes() > receivedBytes) {
        link.onHeard(nowNs);
      }
      work += maintain(link, result, isWaiting, maxSendIntervalNs);
    }
    if (frames.failure != null) {
      throw frames.failure;
    }
    return work;
  }

  /** Returns the work count, or the negative result of the last read. */
  private int receive(final NodeLink link, final FrameChannel channel) {
    int work = 0;
    int result;
    int reads = 0;
    frames.begin(link);
    do {
      frames.length = 0;
      result = channel.receive(frames);
      work += result;
      if (channel.isBackPressured()) {
        return work + 1;
      }
    } while (result > 0
        && ++reads < MAX_READS
        && (frames.length > readLength / 2
            || !channel.input().isEmpty()
            || channel.stream().hasBufferedInput()));
    return result < 0 ? result : work;
  }

  /** Closes a link that has failed, or keeps it alive. Returns the work count. */
  private int maintain(
      final NodeLink link,
      final int result,
      final boolean isWaiting,
      final long maxSendIntervalNs) {
    final FrameChannel channel = link.channel();
    final boolean isLost =
        channel.isBackPressured() ? link.pollLinger(nowNs) : link.hasTimedOut(nowNs);
    if (result < 0 || isLost || isStale(link)) {
      onFailure(link, result);
      return 1;
    }
    // While the listeners are behind, the keep-alives show whether the connection still works.
    final long intervalNs =
        channel.isBackPressured() ? config.keepAliveIntervalNs() : maxSendIntervalNs;
    final boolean isKeepAliveDue = link.pollKeepAlive(isWaiting, intervalNs, nowNs);
    if (isKeepAliveDue) {
      publisher.keepAlive(channel);
    }
    if (channel.flush() == FrameChannel.END) {
      link.onWriteFailed();
    }
    return isKeepAliveDue ? 1 : 0;
  }

  /**
   * A handshake that an earlier partition has stalled would keep the client from its only relay.
   * Later handshakes get their full time, because all clients connect at once after a failover.
   */
  private boolean isStale(final NodeLink link) {
    return leader == null && link.hangs(nowNs) && link.ageNs(nowNs) > nowNs - leaderLostNs;
  }

  private void onFailure(final NodeLink link, final int result) {
    final ByteStream stream = link.channel().stream();
    if (result == FrameChannel.TOO_LONG) {
      onMalformed(link);
    } else if (result == FrameChannel.END || link.isBroken()) {
      link.isRefused = stream.isRefused();
      final String reason = "the connection to " + link.endpoint + " failed: " + stream.failure();
      if (link.isRefused && !isPermanentlyRejected) {
        noteRejection(reason, areAllRefused());
      }
      closeFailed(link, reason);
    } else if (link.isAuthenticated()) {
      closeFailed(
          link,
          "the " + (link == leader ? "leader" : "node") + " at " + link.endpoint + " is silent");
    } else {
      close(
          link,
          "the node at "
              + link.endpoint
              + " does not answer; check that it is running, that its name resolves, and that"
              + " this TCP port is open");
    }
  }

  private void onMalformed(final NodeLink link) {
    malformed++;
    closeFailed(link, "the node at " + link.endpoint + " sent a malformed frame");
  }

  private void closeFailed(final NodeLink link, final String reason) {
    if (link == leader) {
      listener.onNodeLost(link.repliedNs(), link.heardNs());
    }
    close(link, reason);
  }

  /**
   * One node's address may have been reused, or its certificate may have expired, which says
   * nothing about the cluster.
   */
  private boolean areAllRefused() {
    for (int i = 0; i < links.size(); i++) {
      if (!links.get(i).isRefused && !links.get(i).isRelay) {
        return false;
      }
    }
    return true;
  }

  /** Asks a node that leads for admission, or connects to the leader that another node names. */
  private int followLeader() {
    int work = 0;
    for (int i = 0; i < links.size(); i++) {
      final NodeLink link = links.get(i);
      if (!link.isAuthenticated() || link == leader || link.awaitsAdmission()) {
        continue;
      }
      final NodeLink next =
          leader == null && !config.readOnly() && link.leaderId != 0 && link.ballot == 0
              ? links.toLeader(link, nowNs)
              : null;
      if (next != null && connector.mayOpen(false)) {
        return work + open(next);
      }
      if (config.readOnly() ? leader == null : link.ballot > (leader == null ? 0 : leader.ballot)) {
        link.onAdmissionRequested();
        listener.requestAdmission(link.channel());
        link.channel().flush();
        work++;
      } else if (isUseless(link)) {
        link.close(nowNs);
      }
    }
    return work;
  }

  private boolean isUseless(final NodeLink link) {
    if (leader != null) {
      return link.isRelay || !links.isStandby(link);
    }
    // Without a relay, only another choice of a load balancer can lead to the leader.
    final boolean isDeadEnd = !config.relay() && link.leaderId != 0 && links.isAlias(link);
    return (link.isRelay || isDeadEnd)
        && Math.min(link.ageNs(nowNs), nowNs - leaderLostNs) > config.leaderTimeoutNs();
  }

  /** Opens one link at a time, because every handshake is work for a node. */
  private int openNext() {
    if (nowNs - nextOpenNs < 0) {
      return 0;
    }
    for (int i = 0; i < links.size(); i++) {
      if (links.get(i).isHandshaking(nowNs)) {
        return 0;
      }
    }
    final NodeLink next = links.next(leader == null, nowNs);
    return next != null && connector.mayOpen(leader != null) ? open(next) : 0;
  }

  private int open(final NodeLink link) {
    links.onOpening(link);
    final FrameChannel channel =
        new FrameChannel(
            connector.open(link.endpoint, link.isRelay ? link.nodeId : 0),
            scratch,
            MAX_FRAME_LENGTH,
            budget,
            budget);
    link.onOpened(channel, nowNs);
    // A read-only client prefers the nodes in the configured order, so it is more patient.
    nextOpenNs = nowNs + (config.readOnly() ? config.leaderTimeoutNs() : config.paceNs() / 4);
    publisher.authenticate(channel, config.name());
    channel.flush();
    return 1;
  }

  private void close(final NodeLink link, final String reason) {
    link.close(nowNs);
    if (link == leader) {
      loseLeader(reason);
    } else if (leader == null) {
      nextOpenNs = nowNs;
      noteProblem(reason);
    }
  }

  private void loseLeader(final String reason) {
    leader = null;
    leaderLostNs = nowNs;
    nextOpenNs = nowNs;
    problem = reason;
    listener.onDisconnected(reason);
  }

  private void noteProblem(final String reason) {
    if (leader == null && !isPermanentlyRejected && nowNs - rejectedNs >= REJECTION_TTL_NS) {
      problem = reason;
    }
  }

  private void noteRejection(final String reason, final boolean isRefusal) {
    if (leader == null) {
      problem = reason;
      rejectedNs = nowNs;
      isPermanentlyRejected = isRefusal && connectionCount == 0;
    }
  }

  /** Handles the frames of the link that is being polled. */
  private final class Frames implements FrameChannel.Handler, EgressHandler {
    private NodeLink link;

    /** The bytes that the current read has delivered. */
    private int length;

    /** A listener's exception. The channel would drop the rest of a frame if it saw that. */
    private RuntimeException failure;

    private boolean hasDelivered;
    private boolean isSliceOver;

    /** The replies of the current frame that an earlier poll has delivered. */
    private int skippedReplies;

    /** The replies of the current frame that have been skipped or delivered. */
    private int passedReplies;

    void begin(final NodeLink polled) {
      link = polled;
      failure = null;
      hasDelivered = false;
      isSliceOver = false;
    }

    @Override
    public boolean onFrame(final DirectBuffer buffer, final int offset, final int frameLength) {
      if (failure != null || (hasDelivered && link == leader && isOutOfTime())) {
        return false;
      }
      hasDelivered = true;
      length += frameLength;
      passedReplies = 0;
      skippedReplies = link.deliveredReplies;
      link.deliveredReplies = 0;
      try {
        if (!adapter.onFrame(buffer, offset, frameLength, this)) {
          onMalformed(link);
        }
      } catch (final RuntimeException e) {
        failure = e;
      }
      return !isSliceOver;
    }

    /** Returns false if a reply of the current frame belongs to an earlier or a later poll. */
    private boolean takesReply() {
      final int delivered = passedReplies - skippedReplies;
      if (!isSliceOver && delivered > 0 && (delivered == 1 || delivered % REPLIES_PER_CLOCK == 0)) {
        isSliceOver = isOutOfTime();
      }
      if (isSliceOver) {
        link.deliveredReplies = passedReplies;
        return false;
      }
      return passedReplies++ >= skippedReplies;
    }

    private boolean isOutOfTime() {
      return clock.nanoTime() - nowNs >= ClientConfig.SLICE_NS;
    }

    @Override
    public void onCluster(
        final int nodeId,
        final int sessionTimeoutMs,
        final int configuration,
        final List<NodeAddress> members) {
      final NodeLink sender = link;
      sender.onAuthenticated(nodeId, TimeUnit.MILLISECONDS.toNanos(sessionTimeoutMs), nowNs);
      final boolean haveEndpointsChanged = links.onMembers(sender, configuration, members);
      final NodeLink twin = links.twinOf(sender);
      if (twin != null && sender.isBetterThan(twin)) {
        close(twin, "the client is moving to a more direct connection to node " + nodeId);
      } else if (twin != null) {
        close(sender, problem);
      }
      if (haveEndpointsChanged) {
        listener.onEndpointsChanged(links.endpoints());
      }
    }

    @Override
    public void onLeader(final int leaderId, final long ballot) {
      if (config.readOnly()) {
        return;
      }
      link.onLeader(leaderId, ballot);
      final String reason =
          "the node at "
              + link.endpoint
              + (leaderId == 0 ? " knows no leader" : " names node " + leaderId + " as the leader");
      if (link == leader) {
        loseLeader(reason);
      } else {
        noteProblem(reason);
      }
    }

    /**
     * If the client has asked two leaders to open its session, they may have opened one each. Their
     * answers arrive in any order, so an answer for another session does not show that the client's
     * own session has ended. The next Connect names that session, and the leader then decides.
     */
    @Override
    public void onConnected(final ConnectResponse response) {
      if (listener.isOtherSession(response.sessionId())) {
        close(link, "the node at " + link.endpoint + " answered for another session");
        return;
      }
      link.onAdmitted(response.ballot());
      if (leader != null && leader != link && (config.readOnly() || link.ballot < leader.ballot)) {
        link.close(nowNs);
        return;
      }
      if (leader != null && leader.nodeId != link.nodeId) {
        // The other nodes may replace a hung leader before this client has noticed its silence.
        listener.onNodeLost(leader.repliedNs(), leader.heardNs());
      }
      leader = link;
      connectionCount++;
      isPermanentlyRejected = false;
      // Standby connections wait, so that they do not delay the first connections of other clients.
      nextOpenNs = nowNs + config.paceNs();
      listener.onAdmitted(link.nodeId, response);
    }

    @Override
    public void onRejected(final RejectCode code, final long latestEpoch, final String text) {
      final String reason = "the node at " + link.endpoint + " rejected the client: " + text;
      // Before Connect, a denial may be due to this node's configuration alone.
      link.isRefused = code == RejectCode.NOT_AUTHENTICATED;
      final boolean isRefusal = link.isRefused && (link.awaitsAdmission() || areAllRefused());
      close(link, reason);
      if (code == RejectCode.FENCED) {
        listener.onFenced(latestEpoch);
      } else if (code == RejectCode.SESSION_ENDED || code == RejectCode.TOO_LONG) {
        // A command that is too long would be resent for ever, and later ones would wait for it.
        listener.onSessionEnded(text, code == RejectCode.SESSION_ENDED);
      } else if (!isClosed) {
        noteRejection(reason, isRefusal || (link.isRefused && isPermanentlyRejected));
      }
    }

    @Override
    public void onAlive(final long pushedThrough) {
      if (link == leader) {
        listener.onAlive(pushedThrough);
      }
    }

    @Override
    public void onReply(
        final ReplyKind kind,
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int replyLength) {
      if (link == leader && takesReply()) {
        link.onReply(nowNs);
        listener.onReply(kind, number, instance, buffer, offset, replyLength);
      }
    }

    @Override
    public void onPush(
        final long number,
        final long instance,
        final DirectBuffer buffer,
        final int offset,
        final int pushLength) {
      if (link == leader) {
        listener.onPush(number, instance, buffer, offset, pushLength);
      }
    }
  }
}
