package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Mutants of the relay, through which clients reach the leader. */
final class RelayMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("client never relayed", "a client that reaches a follower makes progress")
              .edit("NodeLinks", "isUnreachable && config.relay()", "false")
              .caughtBy("no progress"));

  private RelayMutants() {}
}
