package io.synod.server.internal.statemachine;

/**
 * The replicated state of one client's session: its identity, its last applied command and its
 * cached replies. It lets every node apply each command exactly once, even if the client resends it
 * after a failover (Ongaro's thesis, section 6.3). Only log entries change it, so it is the same on
 * every node.
 */
public final class ClientSession {
  private final long id;
  private final long clientId;
  private final long nonce;
  private final long timeoutNs;
  private final int window;
  private final String principal;
  private final SessionReplies replies;
  private long lastActiveNs;
  private long epoch;

  /** This field is not replicated state: it is read only while the entry that set it is applied. */
  private long pushOffset;

  /** Nor is this: it is the monotonic time at which this node, as leader, last heard the client. */
  private long heardNs = Long.MIN_VALUE;

  ClientSession(
      final long id,
      final long clientId,
      final long nonce,
      final long timeoutNs,
      final int window,
      final String principal,
      final SessionReplies replies,
      final long lastActiveNs) {
    this.id = id;
    this.clientId = clientId;
    this.nonce = nonce;
    this.timeoutNs = timeoutNs;
    this.window = window;
    this.principal = principal;
    this.lastActiveNs = lastActiveNs;
    this.replies = replies;
  }

  /**
   * Returns the session id, which is the position of the session-open entry in the log. It is
   * positive and is never reused.
   */
  public long id() {
    return id;
  }

  /** Returns the half of the client's random id that responses carry. */
  public long clientId() {
    return clientId;
  }

  /** Returns the half of the client's random id that no response reveals. */
  public long nonce() {
    return nonce;
  }

  /** Returns the inactivity, in nanoseconds of cluster time, after which the session may expire. */
  public long timeoutNs() {
    return timeoutNs;
  }

  /**
   * Returns the maximum number of in-flight commands. Command {@code n} therefore implicitly
   * confirms the reply to command {@code n - window}.
   */
  public int window() {
    return window;
  }

  /** Returns the name of the client that opened the session. */
  public String principal() {
    return principal;
  }

  /** Returns the cluster time of the session's latest command, keep-alive or open entry. */
  public long lastActiveNs() {
    return lastActiveNs;
  }

  /** Returns the sequence number of the last applied command, or 0 if there is none. */
  public long appliedThrough() {
    return replies.appliedThrough();
  }

  /** Returns the sequence number through which the client has confirmed all replies, or 0. */
  public long confirmedThrough() {
    return replies.confirmedThrough();
  }

  /**
   * Returns the sequence number of the last command whose reply is no longer cached. It exceeds
   * {@link #confirmedThrough()} if unconfirmed replies were evicted.
   */
  public long evictedThrough() {
    return replies.evictedThrough();
  }

  SessionReplies replies() {
    return replies;
  }

  /** Returns the highest connection epoch of this session in the log, or 0 if there is none. */
  public long epoch() {
    return epoch;
  }

  /** Records the epoch of a keep-alive entry. A lower epoch can arrive late and does not count. */
  void onEpoch(final long newer) {
    epoch = Math.max(epoch, newer);
  }

  /**
   * Returns the number of pushes to this session alone, minus the number of pushes to all sessions
   * before it was opened. See {@link SessionTable#pushedThrough}.
   */
  long pushOffset() {
    return pushOffset;
  }

  void pushOffset(final long offset) {
    pushOffset = offset;
  }

  void onPush() {
    pushOffset++;
  }

  long heardNs() {
    return heardNs;
  }

  void heardNs(final long nowNs) {
    heardNs = nowNs;
  }

  void onActive(final long clusterTimeNs) {
    lastActiveNs = clusterTimeNs;
  }

  /** Returns a hash of the session's replicated state. */
  long hash(final boolean withOutput) {
    long hash = Hash.add(Hash.add(Hash.add(0, id), clientId), nonce);
    hash = Hash.add(Hash.add(Hash.add(hash, timeoutNs), window), lastActiveNs);
    hash = Hash.add(hash, principal.hashCode());
    hash = Hash.add(Hash.add(Hash.add(hash, epoch), confirmedThrough()), appliedThrough());
    if (!withOutput) {
      return Hash.mix(hash);
    }
    hash = Hash.add(hash, evictedThrough());
    return Hash.mix(Hash.add(Hash.add(hash, pushOffset), replies.bytes()));
  }

  /** Returns true if the session has been inactive for its timeout at the given cluster time. */
  boolean hasTimedOut(final long clusterTimeNs) {
    return clusterTimeNs - lastActiveNs >= timeoutNs;
  }
}
