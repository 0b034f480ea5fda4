package io.synod.server.internal.peers.wire;

import io.synod.paxos.Member;
import java.util.List;

/** A node's connection to its peers. Messages may be lost, duplicated, reordered or corrupted. */
public interface PeerNetwork extends PeerOutput {
  /** The result of {@link #takeCrashHint} if there is no hint. */
  int NO_HINT = -1;

  /** Passes a bounded number of received messages to the decoder. */
  int poll(PeerDecoder decoder);

  /** The listener for the outcome of each received message. */
  DecoderListener decoderListener();

  /**
   * Sets the nodes with which this node exchanges messages. Links to other nodes are closed, and
   * messages to them are refused. This is never called during {@link #poll}.
   *
   * @param peers nodes with distinct slots and addresses. The list does not include this node.
   */
  void connect(List<Member> peers);

  /** Maintains the connections. Called once in each duty cycle. */
  int doWork(long nowNs);

  /** Whether a peer is connected. A failure of the peer may take seconds to show here. */
  boolean isConnected(int nodeId);

  /**
   * Returns the id of a peer whose process seems to have died, or {@link #NO_HINT}. Each hint is
   * returned once. A hint may be false, forged, late or missing.
   */
  int takeCrashHint();
}
