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
 */
final class LogRetention {
  /** Means that no log needs to be retained. */
  static final long NONE = Long.MAX_VALUE;

  private final int nodeId;
  private final SnapshotSender sender;
  private final long retryNs;
  private final long expiryNs;
  private List<Member> peers = List.of();

  /** The instance after which each peer needs the log, or {@link #NONE}. */
  private long[] neededAfter = {};

  private long[] heardNs = {};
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
    for (int i = 0; i < after.length; i++) {
      final int index = Configuration.indexOf(peers, next.get(i).id());
      after[i] = index < 0 ? NONE : neededAfter[index];
      heard[i] = index < 0 ? 0 : heardNs[index];
    }
    peers = next;
    neededAfter = after;
    heardNs = heard;
  }

  /** Asks all peers to retain the log after an instance, at most once in a retry interval. */
  void request(final long after, final long nowNs) {
    if (hasSent && nowNs - sentNs < retryNs) {
      return;
    }
    hasSent = true;
    sentNs = nowNs;
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).id() != nodeId) {
        sender.retainLog(peers.get(i).id(), after);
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

  /** Returns the lowest instance after which a peer needs the log, or {@link #NONE}. */
  long neededAfter(final long nowNs) {
    long lowest = NONE;
    for (int i = 0; i < neededAfter.length; i++) {
      if (nowNs - heardNs[i] < expiryNs) {
        lowest = Math.min(lowest, neededAfter[i]);
      }
    }
    return lowest;
  }
}
