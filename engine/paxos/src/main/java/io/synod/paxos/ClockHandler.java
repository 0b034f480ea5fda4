package io.synod.paxos;

/** Receives the messages that {@link ClockSender} sends. */
@FunctionalInterface
public interface ClockHandler {
  /** Ignores clock probes. */
  ClockHandler NONE = (from, isReply, originNs, wallNs) -> {};

  /** Handles a clock probe or its reply. See {@link ClockSender#clockProbe}. */
  void onClockProbe(int from, boolean isReply, long originNs, long wallNs);
}
