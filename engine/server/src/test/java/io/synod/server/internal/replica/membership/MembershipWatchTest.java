package io.synod.server.internal.replica.membership;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.Configuration;
import org.junit.jupiter.api.Test;

/** In a simulation, a removed node rarely asks in the short time before its removal has settled. */
class MembershipWatchTest {
  private final Configuration first = Configuration.servers(1, 2, 3);
  private final Configuration next =
      first.next(
          9,
          first.members().subList(0, 2),
          Configuration.servers(1, 2).quorums(),
          first.agreed(),
          0);

  @Test
  void shouldReleaseARemovedNodeOnlyAfterTheChangeHasSettled() {
    assertFalse(new MembershipWatch.View(next, next, next, false, false).hasReleased(3));
    assertTrue(new MembershipWatch.View(next, next, next, true, false).hasReleased(3));
    assertFalse(new MembershipWatch.View(next, next, next, true, false).hasReleased(2));
  }
}
