package io.synod.client.internal.core;

import io.synod.net.protocol.FrameChannel;
import org.agrona.collections.Hashing;

/**
 * An address at which the client may reach a node, with the current connection to it if there is
 * one. The link decides when to send a keep-alive, when the node has been silent for too long, and
 * when to try again. It never waits for TCP's timers, which back off to minutes.
 */
final class NodeLink {
  private enum State {
    /** There is no connection. */
    CLOSED,

    /** The connection is open, but the node has not authenticated the client yet. */
    HANDSHAKING,

    /** The link is a standby, unless {@link LeaderConnection} uses it as the admitted one. */
    AUTHENTICATED,

    /** A Connect has been sent and has not been answered. */
    ADMITTING
  }

  /** A node may need this many leader timeouts for a handshake, if many clients connect at once. */
  private static final int HANDSHAKE_TIMEOUTS = 20;

  /** A slow handshake keeps the client from starting others for this many paces. */
  private static final int PATIENT_PACES = 5;

  private static final int MAX_CONNECT_DOUBLINGS = 3;

  /** The first delay before another attempt is this fraction of {@link ClientConfig#paceNs}. */
  private static final int RETRY_DIVISOR = 16;

  private static final int MAX_RETRY_DOUBLINGS = 5;

  final String endpoint;

  /** True if the node at the endpoint forwards the bytes to another one. */
  final boolean isRelay;

  /** The node that the link leads to, or did last time. It is 0 if that is not known. */
  int nodeId;

  /** The leader that the node has named, or 0 for none. */
  int leaderId;

  /** The ballot in which the node says that it leads, or 0. */
  long ballot;

  /** True if the last connection ended because the two sides do not fit together. */
  boolean isRefused;

  /** How many replies of the next frame an earlier poll has delivered. */
  int deliveredReplies;

  private final ClientConfig config;
  private State state = State.CLOSED;
  private FrameChannel channel;
  private long maxSendIntervalNs;
  private int failures;
  private long downNs;
  private long retryNs;
  private long openedNs;
  private long sentNs;
  private long heardNs;
  private long repliedNs;
  private long quietSinceNs;
  private long keepAliveNs;
  private boolean awaitsAnswer;
  private boolean isBroken;
  private boolean isLingering;
  private long lingerStartNs;

  NodeLink(final ClientConfig config, final String endpoint, final boolean isRelay) {
    this.config = config;
    this.endpoint = endpoint;
    this.isRelay = isRelay;
  }

  /** Returns the connection, or null if there is none. */
  FrameChannel channel() {
    return channel;
  }

  boolean isOpen() {
    return state != State.CLOSED;
  }

  boolean isAuthenticated() {
    return state == State.AUTHENTICATED || state == State.ADMITTING;
  }

  boolean awaitsAdmission() {
    return state == State.ADMITTING;
  }

  /** Returns true if this link is the better one of two that lead to the same node. */
  boolean isBetterThan(final NodeLink other) {
    return !isRelay && other.isRelay;
  }

  /** Returns true if the link has no connection, and it is time for another attempt. */
  boolean mayOpen(final long nowNs) {
    return state == State.CLOSED && (failures == 0 || nowNs - retryNs >= 0);
  }

  /**
   * Returns true if no attempt has succeeded for a leader timeout, and one has failed or hangs. A
   * handshake may take longer than a session lives, so a relay must not wait for its end.
   */
  boolean isUnreachable(final long nowNs) {
    return !isAuthenticated()
        && (failures > 0 || hangs(nowNs))
        && nowNs - downNs >= config.leaderTimeoutNs();
  }

  /** Returns true if the current attempt has taken two leader timeouts without success. */
  boolean hangs(final long nowNs) {
    return state == State.HANDSHAKING && ageNs(nowNs) >= 2 * config.leaderTimeoutNs();
  }

  boolean hasFailed() {
    return failures > 0;
  }

  /**
   * Returns true for a while if the node has answered, but has not authenticated the client yet.
   */
  boolean isHandshaking(final long nowNs) {
    return state == State.HANDSHAKING
        && !channel.stream().isConnecting()
        && ageNs(nowNs) < PATIENT_PACES * config.paceNs();
  }

  /** Returns for how long the connection has been open. */
  long ageNs(final long nowNs) {
    return nowNs - openedNs;
  }

  void onOpened(final FrameChannel opened, final long nowNs) {
    state = State.HANDSHAKING;
    channel = opened;
    openedNs = nowNs;
    repliedNs = nowNs;
    if (failures == 0) {
      downNs = nowNs;
    }
  }

  void onAuthenticated(final int id, final long sessionTimeoutNs, final long nowNs) {
    nodeId = id;
    maxSendIntervalNs = sessionTimeoutNs / 4;
    if (state == State.HANDSHAKING) {
      state = State.AUTHENTICATED;
      sentNs = nowNs;
    }
    isRefused = false;
  }

  void onAdmissionRequested() {
    state = State.ADMITTING;
  }

  /** Records whom the node names as the leader, which also answers a request for admission. */
  void onLeader(final int id, final long ownBallot) {
    leaderId = id;
    ballot = ownBallot;
    endAdmission();
  }

  /** Ends the back-off, because the connection has proved useful. */
  void onAdmitted(final long ownBallot) {
    failures = 0;
    ballot = ownBallot;
    endAdmission();
  }

  void onHeard(final long nowNs) {
    if (!isBroken) {
      isLingering = false;
    }
    heardNs = nowNs;
    quietSinceNs = nowNs;
    awaitsAnswer = false;
  }

  long heardNs() {
    return heardNs;
  }

  void onReply(final long nowNs) {
    repliedNs = nowNs;
  }

  /** Returns the time of the last reply to a request, or else of the connection's start. */
  long repliedNs() {
    return repliedNs;
  }

  void onSent(final long nowNs) {
    sentNs = nowNs;
  }

  void onWriteFailed() {
    isBroken = true;
  }

  boolean isBroken() {
    return isBroken;
  }

  /**
   * Takes the place of {@link #hasTimedOut} while the listeners are behind. Returns true if they
   * have had a quarter of the session's timeout for the last messages of a connection that is
   * silent or has ended. The session needs the remaining time for a new connection.
   */
  boolean pollLinger(final long nowNs) {
    if (!isLingering) {
      isLingering = awaitsAnswer || isBroken;
      lingerStartNs = nowNs;
    }
    return nowNs - lingerStartNs > maxSendIntervalNs;
  }

  /** Excludes a pause of the client from the node's silence. */
  void onStall(final long durationNs) {
    openedNs += durationNs;
    keepAliveNs += durationNs;
  }

  /**
   * Returns true if the caller must send a keep-alive now.
   *
   * @param isWaiting true if the client expects a message from this node.
   * @param idleIntervalNs the longest time without sending, if the node allows that much.
   */
  boolean pollKeepAlive(final boolean isWaiting, final long idleIntervalNs, final long nowNs) {
    if (!isWaiting) {
      quietSinceNs = nowNs;
    }
    final long intervalNs = Math.min(idleIntervalNs, maxSendIntervalNs);
    // A client that cancels its queries never waits for long, so the node's silence counts in any
    // case.
    final boolean isSilent =
        nowNs - quietSinceNs >= config.keepAliveIntervalNs() || nowNs - heardNs >= intervalNs;
    if (!isAuthenticated() || (nowNs - sentNs < intervalNs && (awaitsAnswer || !isSilent))) {
      return false;
    }
    if (!awaitsAnswer) {
      keepAliveNs = nowNs;
    }
    awaitsAnswer = true;
    sentNs = nowNs;
    return true;
  }

  /** Returns true if the node has not answered in time. The link must be open. */
  boolean hasTimedOut(final long nowNs) {
    final long timeoutNs = config.leaderTimeoutNs();
    if (isAuthenticated()) {
      return awaitsAnswer && nowNs - keepAliveNs > timeoutNs - config.keepAliveIntervalNs();
    }
    return ageNs(nowNs)
        > (channel.stream().isConnecting()
            ? timeoutNs << Math.min(failures, MAX_CONNECT_DOUBLINGS)
            : HANDSHAKE_TIMEOUTS * timeoutNs);
  }

  /** Closes the connection. Attempts that fail in quick succession back off exponentially. */
  void close(final long nowNs) {
    if (state == State.CLOSED) {
      return;
    }
    channel.close();
    channel = null;
    if (isAuthenticated()) {
      downNs = nowNs;
      if (ageNs(nowNs) > config.paceNs()) {
        failures = 0;
      }
    }
    final long delayNs =
        (config.paceNs() / RETRY_DIVISOR) << Math.min(failures, MAX_RETRY_DOUBLINGS);
    // The clocks of a crowd's clients differ in their low digits, which spreads their attempts.
    final long jitterNs = Math.floorMod(Hashing.hash(nowNs), delayNs / 2 + 1);
    retryNs = failures++ == 0 ? nowNs : nowNs + delayNs - jitterNs;
    state = State.CLOSED;
    awaitsAnswer = false;
    isBroken = false;
    isLingering = false;
    deliveredReplies = 0;
    leaderId = 0;
    ballot = 0;
  }

  private void endAdmission() {
    if (state == State.ADMITTING) {
      state = State.AUTHENTICATED;
    }
  }
}
