package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SocketPollPolicyTest {
  private static final int IDLE_POLLS = 3;
  private static final int STRIDE = 4;

  private final SocketPollPolicy policy = new SocketPollPolicy(IDLE_POLLS, STRIDE);

  @Test
  void shouldBeBurstyOnlyWhileDatagramsArriveFasterThanPolls() {
    final SocketPollPolicy socket = new SocketPollPolicy(1, 1);
    socket.onPolled(false);
    socket.onPolled(true);
    socket.onPolled(false);
    assertFalse(socket.isBursty());

    socket.onPolled(false);
    for (int i = 0; i < SocketPollPolicy.LONE_DATAGRAMS; i++) {
      assertTrue(socket.isBursty());
      socket.onPolled(true);
      socket.onPolled(false);
    }

    assertFalse(socket.isBursty());
  }

  @Test
  void shouldPollInEveryCycleUntilEnoughPollsWereEmpty() {
    assertEquals("XXX...X...X", emptyCycles(11));
  }

  @Test
  void shouldPollInEveryCycleAgainAfterADatagram() {
    emptyCycles(IDLE_POLLS + STRIDE - 1);
    assertTrue(policy.isDue());
    policy.onPolled(false);

    assertEquals("XXX...X", emptyCycles(7));
  }

  @Test
  void shouldPollInEveryCycleWhileDatagramsAreFrequent() {
    for (int i = 0; i < 100; i++) {
      assertEquals("XX", emptyCycles(IDLE_POLLS - 1));
      assertTrue(policy.isDue());
      policy.onPolled(false);
    }
  }

  /**
   * Runs cycles in which the socket is empty, and returns an X for each poll and a dot for each
   * skipped one.
   */
  private String emptyCycles(final int count) {
    final StringBuilder polls = new StringBuilder();
    for (int i = 0; i < count; i++) {
      final boolean due = policy.isDue();
      polls.append(due ? 'X' : '.');
      if (due) {
        policy.onPolled(true);
      }
    }
    return polls.toString();
  }
}
