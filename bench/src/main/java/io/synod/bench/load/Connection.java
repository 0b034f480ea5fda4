package io.synod.bench.load;

import org.agrona.DirectBuffer;

/**
 * A client of any system under test, so that one load generator can drive them all. A single thread
 * must both send and poll.
 */
public interface Connection extends AutoCloseable {
  /** The value of {@link #leaderId()} while the client is not connected to a leader. */
  int NO_LEADER = -1;

  @FunctionalInterface
  interface ReplyHandler {
    /**
     * Handles a reply. The same reply may be delivered more than once.
     *
     * @param sequence the number that {@link Connection#offer} returned for the command.
     * @param buffer holds the reply, and is valid only during the call.
     */
    void onReply(long sequence, DirectBuffer buffer, int offset, int length);
  }

  /**
   * Sends a command. The bytes are copied before the call returns.
   *
   * @return the command's sequence number, which starts at 1 and increases by one, or 0 or less if
   *     the command cannot be sent now.
   */
  long offer(DirectBuffer buffer, int offset, int length);

  /**
   * Runs one duty cycle, which delivers replies, sends keep-alives and finds the leader. Returns
   * the work count.
   */
  int poll(ReplyHandler handler);

  /** Sets the handler of the replies that a shared poller receives for this connection. */
  default void deliverTo(final ReplyHandler handler) {}

  /**
   * Describes the client's settings for a report, or returns an empty string if it has none of its
   * own.
   */
  default String settings() {
    return "";
  }

  /**
   * Returns the id of the leader as the client knows it, or {@link #NO_LEADER}. Ids start at 1. Any
   * thread may call this.
   */
  default int leaderId() {
    return NO_LEADER;
  }

  @Override
  void close();
}
