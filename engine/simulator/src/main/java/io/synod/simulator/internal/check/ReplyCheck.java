package io.synod.simulator.internal.check;

import io.synod.codec.internal.client.ConnectedDecoder;
import io.synod.codec.internal.client.LeaderDecoder;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ClientMessages;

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

  public void onSent(final ClientMessages message) {
    final ConnectedDecoder connected = message.connected();
    if (connected != null) {
      session = connected.sessionId();
      last = connected.appliedThrough();
      isConnected = true;
    } else if (message.templateId() == LeaderDecoder.TEMPLATE_ID) {
      isConnected = false;
    } else if (message.replies() != null && !message.isOfQueries()) {
      message.forEachReply((sequence, offset, length) -> onReply(sequence));
    }
  }

  private void onReply(final long sequence) {
    if (!isConnected || sequence > last + 1) {
      throw new SimulationFailure(
          "a reply was skipped, or sent to a client that is not admitted: node="
              + node
              + " session="
              + session
              + " sequence="
              + (last + 1));
    }
    last = Math.max(last, sequence);
  }
}
