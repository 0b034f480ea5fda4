package io.synod.server.internal.statemachine;

import org.agrona.DirectBuffer;

/**
 * Receives the unsolicited messages that the state machine pushes to clients. It is called on every
 * node, and a node without a connection to the client drops the message. The sink must copy the
 * bytes before it returns. {@link SessionTable#pushedThrough} gives a push's number in a session.
 */
public interface PushSink {
  /** Discards all pushes. */
  PushSink NONE =
      new PushSink() {
        @Override
        public void onPush(
            final ClientSession session,
            final long instance,
            final DirectBuffer buffer,
            final int offset,
            final int length) {}

        @Override
        public void onPushToAll(
            final long instance, final DirectBuffer buffer, final int offset, final int length) {}
      };

  /** Receives a push to one session, made while {@code instance} was applied. */
  void onPush(ClientSession session, long instance, DirectBuffer buffer, int offset, int length);

  /** Receives a push to all open sessions, made while {@code instance} was applied. */
  void onPushToAll(long instance, DirectBuffer buffer, int offset, int length);
}
