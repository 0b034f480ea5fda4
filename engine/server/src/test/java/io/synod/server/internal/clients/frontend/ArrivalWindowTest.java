package io.synod.server.internal.clients.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ArrivalWindowTest {
  private static final int FULL = ConnectionTable.READ_LENGTH;

  private final ArrivalWindow window = new ArrivalWindow(0);
  private long totalBytes;

  @Test
  void shouldNotCountTheTimeInWhichTheClientWasIdle() {
    read(50, 10);
    window.onEmpty(990);
    read(50, 1_000);
    assertWindow(990, 1_000);
  }

  @Test
  void shouldCountAPauseForAllReadsOfItsBacklog() {
    read(50, 10);
    read(FULL, 400);
    // The selector had reported the socket in the duty cycle of that read.
    window.onEmpty(400);
    read(50, 401);
    assertWindow(10, 401);
    read(50, 402);
    assertWindow(401, 402);
  }

  @Test
  void shouldKeepThePeriodOfAFrameThatIsOfferedAgain() {
    read(50, 10);
    window.onReceived(totalBytes, 500);
    assertWindow(0, 10);
  }

  @Test
  void shouldBoundTheWaitOfAClientWhoseSocketIsNeverEmpty() {
    for (int i = 1; i <= 1_000; i++) {
      read(FULL, i);
      window.onCommands(i, Math.max(0, i - 10), i);
    }
    assertEquals(15, (double) (window.toNs() - window.fromNs()), 5);
  }

  private void read(final int length, final long nowNs) {
    totalBytes += length;
    window.onReceived(totalBytes, nowNs);
    window.onRead(length, nowNs);
  }

  private void assertWindow(final long fromNs, final long toNs) {
    assertEquals(List.of(fromNs, toNs), List.of(window.fromNs(), window.toNs()));
  }
}
