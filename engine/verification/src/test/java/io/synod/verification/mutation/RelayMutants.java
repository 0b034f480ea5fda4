package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Mutants of the relay, through which clients reach the leader. */
final class RelayMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("client never relayed", "a client that reaches a follower makes progress")
              .edit("LeaderConnection", "return config.relay() &&", "return false &&")
              .caughtBy("no progress"),
          mutant("client relayed too late", "a client that reaches a follower keeps its session")
              .edit(
                  "LeaderConnection",
                  "nowNs - leaderLostNs) - relayDelayNs",
                  "nowNs - leaderLostNs) - 9 * relayDelayNs")
              .caughtBy("lost its session"),
          mutant("client stays relayed", "a client returns to the direct path")
              .edit(
                  "LeaderConnection",
                  "!isSearching() && !isRelayed(), nowNs",
                  "!isSearching(), nowNs")
              .caughtBy("still relayed"),
          mutant("relayed message needs a signature", "the relay checks a client's signature")
              .edit("IngressAdapter", "signatures == null || isRelayed", "signatures == null"),
          mutant("relay drops a refused reply", "a relay passes back pressure on")
              .edit(
                  "ClientRelay",
                  "offer(buffer, offset, length) > 0;",
                  "offer(buffer, offset, length) != 0;"),
          mutant("gap in a tunnel ignored", "a tunnel delivers a prefix of its messages")
              .edit(
                  "Tunnel",
                  "known = received - segment.position;",
                  "known = Math.max(0, received - segment.position);"));

  private RelayMutants() {}
}
