package io.synod.simulator.internal.check;

import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.RepliesDecoder;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ClientMessages;
import io.synod.simulator.internal.cluster.Subject;

/**
 * Checks one stream from a node to a client. After the client is told that it is connected, the
 * replies to its commands must be sent in order and without gaps, however often the stream
 * back-pressures them. The client relies on this, because it does not resend commands while it
 * stays connected.
 */
public final class ReplyCheck {
  private final int node;
  private long session;
  private long last;
  private boolean isConnected;

  public ReplyCheck(final int node) {
    this.node = node;
  }

  /**
   * Called when the node stops leading. It sends no replies for commands that it applies from then
   * on.
   */
  public void onFollowing() {
    isConnected = false;
  }

  public void onSent(final ClientMessages message) {
    final ConnectedDecoder connected = message.connected();
    if (connected != null) {
      selectSession(connected.sessionId());
      last = Math.max(last, connected.appliedThrough());
      isConnected = true;
      return;
    }
    final RepliesDecoder replies = message.replies();
    if (replies != null && message.subject() != Subject.QUERY) {
      selectSession(replies.sessionId());
      message.forEachReply((sequence, offset, length) -> onReply(sequence));
    }
  }

  private void selectSession(final long named) {
    if (named != session) {
      session = named;
      last = 0;
      isConnected = false;
    }
  }

  private void onReply(final long sequence) {
    if (isConnected && sequence > last + 1) {
      throw new SimulationFailure(
          "a reply to a connected client was skipped: node="
              + node
              + " session="
              + session
              + " sequence="
              + (last + 1));
    }
    last = Math.max(last, sequence);
  }
}
