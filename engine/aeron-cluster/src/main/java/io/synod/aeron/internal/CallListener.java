package io.synod.aeron.internal;

import org.agrona.DirectBuffer;

/**
 * Watches a service while a tool replays a recorded log. The arguments are valid only during a
 * call.
 */
public interface CallListener {
  /** Ignores everything. */
  CallListener NONE = new CallListener() {};

  /** Called before the service receives the event that ends at a position of the log. */
  default void onCall(final RecordedEvent event, final long position) {}

  /** Called if the service sends a message to a client. */
  default void onMessage(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {}

  /** Called on any thread if Synod has refused a call of the service. */
  default void onUnsupported(final String problem) {}

  /** Called after the callback, with its requests and with its exception or null. */
  default void onReturn(final RequestList requests, final RuntimeException failure) {}
}
