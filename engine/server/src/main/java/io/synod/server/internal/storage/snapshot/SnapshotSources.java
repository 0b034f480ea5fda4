package io.synod.server.internal.storage.snapshot;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.paxos.SnapshotSender;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * The nodes from which a {@link SnapshotFetcher} can fetch. One of them at a time is the source,
 * which gets all requests.
 */
final class SnapshotSources {
  private static final int NO_NODE = -1;

  private final int nodeId;
  private final SnapshotSender peers;
  private final IntSupplier leaderId;

  /** The peers of the latest configuration. This node is not among them before it has joined. */
  private List<Member> nodes;

  /** The index of the source in {@link #nodes}. */
  private int source = NO_NODE;

  private boolean hasAnswered;
  private boolean isUnreachable;

  /** Whether the latest round has passed over the leader. */
  private boolean isLeaderSkipped;

  /** The number of refusals since a node last offered or delivered the file. */
  private int refusals;

  SnapshotSources(
      final SnapshotSettings settings, final SnapshotSender peers, final IntSupplier leaderId) {
    this.peers = peers;
    this.leaderId = leaderId;
    nodeId = settings.nodeId();
    nodes = settings.configuration().peers();
  }

  /** Adopts the peers of a new latest configuration. The source remains if it is one of them. */
  void reconfigure(final Configuration latest) {
    final int sourceId = hasSource() ? id(source) : NO_NODE;
    nodes = latest.peers();
    source = Configuration.indexOf(nodes, sourceId);
  }

  boolean contains(final int node) {
    return Configuration.indexOf(nodes, node) >= 0;
  }

  boolean hasSource() {
    return source != NO_NODE;
  }

  boolean isSource(final int node) {
    return Configuration.indexOf(nodes, node) == source;
  }

  /** Whether an offer or a chunk has arrived since the source was selected. */
  boolean hasAnswered() {
    return hasAnswered;
  }

  /** Whether the transport has refused the latest request for a part. */
  boolean isUnreachable() {
    return isUnreachable;
  }

  /** Whether there have been as many refusals in a row as there are nodes. */
  boolean haveAllRefused() {
    return refusals >= nodes.size();
  }

  /** Selects a node that has offered a snapshot. */
  void select(final int node) {
    source = Configuration.indexOf(nodes, node);
    onAnswered();
  }

  /**
   * Selects the next source in round-robin order, or returns false if this node is alone. It skips
   * the leader in every second round if there is another source.
   */
  boolean selectNext() {
    final int size = nodes.size();
    if (size == 1 && id(0) == nodeId) {
      return false;
    }
    hasAnswered = false;
    do {
      source = (source + 1) % size;
      if (size > 2 && id(source) == leaderId.getAsInt()) {
        isLeaderSkipped = !isLeaderSkipped;
        if (isLeaderSkipped) {
          source = (source + 1) % size;
        }
      }
    } while (id(source) == nodeId);
    return true;
  }

  /** Asks the source which snapshot it has. */
  void askForOffer() {
    peers.fetchSnapshot(id(source), 0, 0);
  }

  /** Asks the source for the part at a position, and returns false if that cannot be sent. */
  boolean askForPart(final long instance, final long position) {
    isUnreachable = !peers.fetchSnapshot(id(source), instance, position);
    return !isUnreachable;
  }

  void onAnswered() {
    hasAnswered = true;
    refusals = 0;
  }

  void onRefused() {
    refusals++;
  }

  private int id(final int index) {
    return nodes.get(index).id();
  }
}
