package io.synod.server.internal.peers.wire;

/** Receives the messages by which a node asks its peers for a {@link MemberReport}. */
public interface MemberHandler {
  /** Ignores probes and reports. */
  MemberHandler NONE = new MemberHandler() {};

  /** Handles a request for this node's report, which must echo the nonce. */
  default void onMemberProbe(final int from, final long nonce) {}

  /** Handles the answer to the probe with the given nonce. */
  default void onMemberReport(final int from, final long nonce, final MemberReport report) {}
}
