package io.synod.simulator.internal.check;

import io.synod.codec.client.ConnectedDecoder;
import io.synod.codec.client.LeaderDecoder;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.ClientMessages;
import java.util.Map;

/**
 * Checks one stream from a node to a client. After the client is told that it is connected, the
 * replies to its commands must be sent in order and without gaps, however often the stream
 * back-pressures them. The client relies on this, because it does not resend commands while it
 * stays connected. Only replies that it has confirmed, on any stream, may be left out.
 */
public final class ReplyCheck {
  private final int node;
  private final Map<Long, Long> confirmedBySession;
  private long session;
  private long last;
  private boolean isConnected;

  /** Creates a check that shares the confirmed sequence numbers with those of all other streams. */
  public ReplyCheck(final int node, final Map<Long, Long> confirmedBySession) {
    this.node = node;
    this.confirmedBySession = confirmedBySession;
  }

  /** Notes a message from the client. */
  public void onRequest(final ClientMessages message) {
    confirmedBySession.merge(session, message.confirmedThrough(), Math::max);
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
    last = Math.max(last, confirmedBySession.getOrDefault(session, 0L));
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
