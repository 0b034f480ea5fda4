package io.synod.api;

import org.agrona.DirectBuffer;

/**
 * Keeps private events, such as execution reports, from the subscribers that must not read them.
 * Such a subscriber receives the event's number and time with an empty payload, so its feed still
 * has no gaps. Nodes and the processes that tail a node's queue see every event. If an application
 * has a filter, every client may subscribe.
 *
 * <p>The feed's thread calls the filter for each subscriber and each event, including old ones. The
 * result must depend only on the arguments, so a private event must name its recipient.
 */
@FunctionalInterface
public interface EventFilter {
  /**
   * Returns true if a subscriber may read an event. If this method throws, the node closes the
   * subscriber's connection.
   *
   * @param principal as in {@link CommandContext#principal()}.
   * @param buffer holds only the event, and is valid only during the call.
   */
  boolean isVisible(String principal, DirectBuffer buffer, int offset, int length);
}
