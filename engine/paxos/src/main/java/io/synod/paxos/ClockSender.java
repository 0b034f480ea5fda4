package io.synod.paxos;

/** Sends the messages by which nodes compare their wall clocks. A message may be lost. */
@FunctionalInterface
public interface ClockSender {
  /**
   * Asks a node for its wall clock, or answers that request.
   *
   * @param to the receiver.
   * @param isReply false for a request.
   * @param originNs the requester's monotonic time when it sent the request. A reply echoes it.
   * @param wallNs the sender's wall clock in nanoseconds since 1970, not negative.
   * @return false if the transport is back-pressured.
   */
  boolean clockProbe(int to, boolean isReply, long originNs, long wallNs);
}
