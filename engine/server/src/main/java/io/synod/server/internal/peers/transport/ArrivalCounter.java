package io.synod.server.internal.peers.transport;

import io.synod.codec.frame.DropReason;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.peers.wire.DecoderListener;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.runtime.ErrorLogger;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Counts received and dropped peer messages. It logs a warning for the first drop of each sender
 * and reason.
 */
final class ArrivalCounter implements DecoderListener {
  private final TransportSettings settings;
  private final TransportCounts counts;
  private final ErrorLogger listener;
  private final int[] nodeIds = new int[Configuration.MAX_MEMBERS];
  private final List<EnumSet<DropReason>> told =
      Stream.generate(() -> EnumSet.noneOf(DropReason.class))
          .limit(Configuration.MAX_MEMBERS)
          .toList();

  ArrivalCounter(
      final TransportSettings settings, final TransportCounts counts, final ErrorLogger listener) {
    this.settings = settings;
    this.counts = counts;
    this.listener = listener;
  }

  /** Names the given peers in warnings from now on. A slot's new owner gets warnings of its own. */
  void connect(final List<Member> peers) {
    for (final Member peer : peers) {
      if (nodeIds[peer.slot()] != peer.id()) {
        nodeIds[peer.slot()] = peer.id();
        told.get(peer.slot()).clear();
      }
    }
  }

  @Override
  public void onReceived(final MessageKind kind, final int length) {
    counts.onReceived(kind, length);
  }

  @Override
  public void onDropped(final int slot, final DropReason reason, final long found) {
    counts.onDropped(reason);
    if (told.get(slot).add(reason)) {
      listener.onWarning(words(slot, reason, found));
    }
  }

  private String words(final int slot, final DropReason reason, final long found) {
    final int nodeId = nodeIds[slot];
    final String where = " (in the stream of node " + nodeId + ")";
    final String what =
        switch (reason) {
          case CORRUPTED ->
              "dropped a message with an invalid checksum: check the network hardware, and"
                  + " that node's version";
          case MALFORMED -> "dropped a malformed message";
          case UNSUPPORTED_VERSION ->
              "dropped a message of schema version "
                  + found
                  + ", which this build no longer reads: upgrade that node";
          case UNKNOWN_TYPE ->
              "ignored a message of type "
                  + found
                  + ", which this build does not know; this is expected during an upgrade";
          case FOREIGN_GROUP ->
              "dropped a message for group " + found + ", which this node does not run";
          case FOREIGN_CLUSTER ->
              String.format(
                  Locale.ROOT,
                  "dropped a message of another cluster: clusterId=%d, this node's is %d",
                  found,
                  settings.clusterId());
          case FOREIGN_CONFIGURATION ->
              "dropped a message of another bootstrap, restore or application: give every node the"
                  + " same application.name, and replace the node that is left from another cluster";
          case OTHER_DURABILITY ->
              "dropped a vote from a node with durability=replicated, which does not satisfy"
                  + " the agreed level: restart that node with durability=durable";
          case UNKNOWN_SENDER ->
              String.format(
                  Locale.ROOT,
                  "dropped a message from an unexpected node: nodeId=%d; stop it if it was"
                      + " removed, or else use the same members on every node",
                  found);
        };
    return what + where;
  }
}
