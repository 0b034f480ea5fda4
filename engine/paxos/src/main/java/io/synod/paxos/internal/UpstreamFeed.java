package io.synod.paxos.internal;

/**
 * Keeps a member supplied with chosen values by its {@link Member#upstream}, so that the leader
 * need not send them. This is meant for observers in a distant site.
 *
 * <p>The member asks once for all values after its chosen prefix. The upstream's {@link
 * CatchUpServer} keeps that request pending, and sends each value as soon as it is chosen. A value
 * therefore costs no round trip, and only the transport's flow control limits the throughput. The
 * request is repeated if a value is lost or none arrives, which also covers a restart of the
 * upstream.
 *
 * <p>If the upstream stays silent while this member lags, the {@link Learner} fetches from other
 * nodes until the upstream delivers again.
 */
final class UpstreamFeed {
  /** The length of a request that has no end for all practical purposes. */
  private static final long UNLIMITED = 1L << 48;

  /** The first timeout repeats the request, which a restarted upstream answers in the second. */
  private static final int SILENT_TIMEOUTS = 2;

  /**
   * The wait for the first value is longer, because a starting node has yet to open its links. It
   * would otherwise fetch its first snapshot from whichever node answers first.
   */
  private static final int FIRST_SILENT_TIMEOUTS = 8;

  private final ReplicaSettings settings;
  private final Log log;
  private final PeerSender peers;
  private final ReplicaCounts counts;
  private int upstream = Member.NO_UPSTREAM;

  /** The first instance of the last request, or 0 if a request is due. */
  private long requested;

  private long requestedNs;

  /** When a value last arrived that did not skip the first missing one. */
  private long progressNs;

  /** When this member last heard the upstream or had no reason to expect a value. */
  private long heardNs;

  private int silentTimeouts = FIRST_SILENT_TIMEOUTS;
  private boolean isWaiting;
  private boolean hasGap;
  private boolean isDown;

  UpstreamFeed(
      final ReplicaSettings settings,
      final Log log,
      final PeerSender peers,
      final ReplicaCounts counts) {
    this.settings = settings;
    this.log = log;
    this.peers = peers;
    this.counts = counts;
  }

  /** Follows the upstream that the latest configuration gives this node. */
  void onLatest(final Configuration latest) {
    final int index = latest.indexOf(settings.nodeId());
    final int next = index < 0 ? Member.NO_UPSTREAM : latest.members().get(index).upstream();
    if (next != upstream) {
      upstream = next;
      isDown = false;
      pause();
    }
  }

  boolean hasUpstream() {
    return upstream != Member.NO_UPSTREAM;
  }

  /** Returns true if this member has an upstream, but must fetch from other nodes for now. */
  boolean isDown() {
    return isDown;
  }

  /** Stops expecting values. The next call of {@link #doWork} sends a new request. */
  void pause() {
    requested = 0;
    isWaiting = false;
  }

  /** Handles a value before it is stored. A duplicate means that the missing ones will follow. */
  void onValue(final int from, final long instance, final long nowNs) {
    if (from == upstream) {
      heardNs = nowNs;
      silentTimeouts = SILENT_TIMEOUTS;
      isDown = false;
      hasGap = instance > log.chosenThrough() + 1;
      progressNs = hasGap ? progressNs : nowNs;
    }
  }

  /**
   * Sends the request if it is due.
   *
   * @param isLagging whether this member knows of a chosen value that it lacks.
   */
  int doWork(final long nowNs, final boolean isLagging) {
    if (!isLagging || !isWaiting) {
      heardNs = nowNs;
    }
    isWaiting = isLagging;
    isDown |= nowNs - heardNs >= silentTimeouts * settings.electionTimeoutNs();

    final long missing = log.chosenThrough() + 1;
    if (!isDue(missing, nowNs)) {
      return 0;
    }
    if (!peers.fetchChosen(upstream, missing, missing + UNLIMITED)) {
      counts.increment(ReplicaCounter.REPLICA_BACK_PRESSURE);
      return 0;
    }
    counts.increment(ReplicaCounter.CATCH_UP_REQUESTS);
    requested = missing;
    requestedNs = nowNs;
    progressNs = nowNs;
    hasGap = false;
    return 1;
  }

  /** A gap is reported only once, because the values after it are still in flight for a while. */
  private boolean isDue(final long missing, final long nowNs) {
    return requested == 0
        || nowNs - progressNs >= settings.electionTimeoutNs()
        || (hasGap && missing != requested && nowNs - requestedNs >= settings.retryIntervalNs());
  }
}
