package io.synod.server.internal.peers.wire;

/** Receives the report of a peer whose answers differ from the leader's. */
@FunctionalInterface
public interface DissentHandler {
  /**
   * Takes a report, which the peer repeats while its answers differ.
   *
   * @param dissent identifies the difference. Nodes that differ in the same way report equal
   *     values.
   */
  void onDissent(int from, long dissent, long appliedThrough);
}
