package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.SnapshotSender;
import java.util.List;

/**
 * Keeps the log after a snapshot available until the node that fetches the snapshot has caught up.
 * Without it, a node whose transfer takes longer than the snapshot interval would find that log
 * compacted, and would fetch snapshots for ever. PostgreSQL's replication slots serve the same
 * purpose.
 *
 * <p>This class has both sides of the exchange. A node that catches up repeats its request to all
 * peers, because any of them may serve the log. A request expires if it is not repeated. {@link
 * LogCompactor} limits the disk space that the requests can occupy.
 *
 * <p>Every learner also reports its position regularly. A report does not expire, so a member that
 * is paused or partitioned can catch up from the log, and need not trust a snapshot.
 *
 * <p>The readers of this node's log and its archive hold back compaction too.
 */
final class LogRetention {
  /** Means that no log needs to be retained. */
  static final long NONE = Long.MAX_VALUE;

  private static final int RETRIES_PER_REPORT = 4;

  private final int nodeId;
  private final SnapshotSender sender;
  private final long retryNs;
  private final long expiryNs;
  private List<Member> peers = List.of();

  /** The instance after which each peer needs the log, or {@link #NONE}. */
  private long[] neededAfter = {};

  private long[] heardNs = {};

  /**
   * The position that each learner has last reported, at first 0. Other peers have {@link #NONE}.
   */
  private long[] reported = {};

  private long readerNeedsAfter = NONE;
  private long archivedThrough = NONE;
  private boolean hasReported;
  private long reportedNs;
  private boolean hasSent;
  private long sentNs;

  LogRetention(final SnapshotSettings settings, final SnapshotSender sender) {
    this.sender = sender;
    nodeId = settings.nodeId();
    retryNs = settings.retryNs();
    expiryNs = settings.expiryNs();
    reconfigure(settings.configuration());
  }

  /** Exchanges requests with the peers of a new latest configuration from now on. */
  void reconfigure(final Configuration latest) {
    final List<Member> next = latest.peers();
    final long[] after = new long[next.size()];
    final long[] heard = new long[next.size()];
    final long[] positions = new long[next.size()];
    for (int i = 0; i < after.length; i++) {
      final int index = Configuration.indexOf(peers, next.get(i).id());
      after[i] = index < 0 ? NONE : neededAfter[index];
      heard[i] = index < 0 ? 0 : heardNs[index];
      if (!next.get(i).isLearner() || next.get(i).id() == nodeId) {
        positions[i] = NONE;
      } else if (index >= 0) {
        positions[i] = reported[index];
      }
    }
    peers = next;
    neededAfter = after;
    heardNs = heard;
    reported = positions;
  }

  /** Asks all peers to retain the log after an instance, at most once in a retry interval. */
  void request(final long after, final long nowNs) {
    if (hasSent && nowNs - sentNs < retryNs) {
      return;
    }
    hasSent = true;
    sentNs = nowNs;
    send(after, true);
  }

  /** Tells all peers from time to time through which instance this learner has the log. */
  void report(final long position, final long nowNs) {
    if (!hasReported || nowNs - reportedNs >= RETRIES_PER_REPORT * retryNs) {
      hasReported = true;
      reportedNs = nowNs;
      send(position, false);
    }
  }

  private void send(final long after, final boolean isCatchingUp) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).id() != nodeId) {
        sender.retainLog(peers.get(i).id(), after, isCatchingUp);
      }
    }
  }

  void onRequest(final int from, final long after, final long nowNs) {
    final int index = Configuration.indexOf(peers, from);
    if (index >= 0) {
      neededAfter[index] = after;
      heardNs[index] = nowNs;
    }
  }

  void onReport(final int from, final long position) {
    final int index = Configuration.indexOf(peers, from);
    if (index >= 0) {
      reported[index] = position;
    }
  }

  /** Sets the instances after which this node's readers and its archive need the log. */
  void retainLocally(final long forReaders, final long forArchive) {
    readerNeedsAfter = forReaders;
    archivedThrough = forArchive;
  }

  /** Returns the instance after which the archive needs the log, or {@link #NONE}. */
  long archivedThrough() {
    return archivedThrough;
  }

  /** Returns the lowest reported position from which the log can be served, or {@link #NONE}. */
  long lowestReported(final long compactedThrough) {
    long lowest = NONE;
    for (final long position : reported) {
      if (position >= compactedThrough) {
        lowest = Math.min(lowest, position);
      }
    }
    return lowest;
  }

  /**
   * Returns the lowest instance after which the log is needed by a reader, or by a request that can
   * still be met. Returns {@link #NONE} if there is none.
   */
  long neededAfter(final long compactedThrough, final long nowNs) {
    long lowest = readerNeedsAfter;
    for (int i = 0; i < neededAfter.length; i++) {
      if (nowNs - heardNs[i] < expiryNs && neededAfter[i] >= compactedThrough) {
        lowest = Math.min(lowest, neededAfter[i]);
      }
    }
    return lowest;
  }
}
