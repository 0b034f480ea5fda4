package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The leader answers a known request id with success, so an id must stand for one set of edits. */
class ChangeRequestIdTest {
  @Test
  void shouldBecomeAnotherRequestIfAnEditIsAdded() {
    final MembershipChange change = new MembershipChange().promote(4);
    final long first = change.request().id();
    assertEquals(first, change.timeout(Duration.ofMinutes(1)).request().id());
    assertNotEquals(first, change.remove(1).request().id());
  }

  @Test
  void shouldKeepAChosenRequestId() {
    assertEquals(7, new MembershipChange().requestId(7).promote(4).request().id());
  }
}
