package io.synod.server.internal.peers.transport;

/**
 * Decides in which duty cycles a socket is worth a system call.
 *
 * <p>Most sockets are idle most of the time. A socket that was empty often enough is polled only in
 * some cycles, and a socket that had a datagram is polled again in the next cycle. Skipped polls
 * make cycles shorter, so a datagram on an idle socket is hardly delayed. After a long cycle,
 * {@link TunedDutyCycle} runs a full cycle, which polls every socket.
 *
 * <p>If datagrams have recently arrived faster than polls, all waiting ones are read at once and
 * form one batch. A lone message would only be delayed by a second read that finds nothing.
 */
final class SocketPollPolicy {
  /** After this many datagrams have each arrived alone, the socket no longer counts as bursty. */
  static final int LONE_DATAGRAMS = 5;

  private final int idlePolls;
  private final int stride;
  private int emptyPolls;
  private int cyclesToSkip;
  private boolean hasFound;

  /** The number of datagrams that followed an empty poll, since two were last found in a row. */
  private int loneDatagrams = LONE_DATAGRAMS;

  /**
   * Creates a policy that polls in every cycle at first.
   *
   * @param idlePolls consecutive empty polls after which cycles are skipped; at least 1.
   * @param stride an idle socket is polled once in this many cycles; at least 1.
   */
  SocketPollPolicy(final int idlePolls, final int stride) {
    this.idlePolls = idlePolls;
    this.stride = stride;
  }

  /** Returns true if the socket should be polled in this cycle. Call this once per cycle. */
  boolean isDue() {
    if (cyclesToSkip > 0) {
      cyclesToSkip--;
      return false;
    }
    return true;
  }

  /** Returns true if the last poll found a datagram. */
  boolean hasFound() {
    return hasFound;
  }

  /** Returns true if the socket should be polled again immediately after a datagram. */
  boolean isBursty() {
    return loneDatagrams < LONE_DATAGRAMS;
  }

  /** Records the result of a poll. */
  void onPolled(final boolean isEmpty) {
    if (!isEmpty) {
      emptyPolls = 0;
      cyclesToSkip = 0;
      loneDatagrams = hasFound ? 0 : Math.min(loneDatagrams + 1, LONE_DATAGRAMS);
    } else if (++emptyPolls >= idlePolls) {
      emptyPolls = idlePolls;
      cyclesToSkip = stride - 1;
    }
    hasFound = !isEmpty;
  }
}
