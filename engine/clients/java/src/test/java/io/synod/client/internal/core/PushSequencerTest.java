package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.client.PushListener;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class PushSequencerTest {
  private final UnsafeBuffer message = new UnsafeBuffer(new byte[0]);
  private final List<String> received = new ArrayList<>();
  private final PushListener listener =
      new PushListener() {
        @Override
        public void onPush(
            final long instance, final DirectBuffer buffer, final int offset, final int length) {
          received.add("at " + instance);
        }

        @Override
        public void onMissed(final long count) {
          received.add("missed " + count);
        }
      };

  @Test
  void shouldDeliverEachMessageOnceAndReportGapsInOrder() {
    final PushSequencer pushes = new PushSequencer(listener, true);
    pushes.onConnected(1, 0);
    push(pushes, 1);
    push(pushes, 2);
    push(pushes, 5);
    pushes.advanceTo(5);
    push(pushes, 4);
    pushes.advanceTo(7);
    pushes.onConnected(1, 8);
    push(pushes, 8);
    push(pushes, 9);

    assertEquals(
        List.of("at 1", "at 2", "missed 2", "at 5", "missed 2", "missed 1", "at 9"), received);
  }

  @Test
  void shouldNotReportEarlierMessagesOfAResumedSession() {
    final PushSequencer pushes = new PushSequencer(listener, false);
    pushes.onConnected(1, 70);
    push(pushes, 71);

    assertEquals(List.of("at 71"), received);
  }

  @Test
  void shouldReportMessagesPushedBeforeANewSessionConnected() {
    new PushSequencer(listener, true).onConnected(1, 3);

    assertEquals(List.of("missed 3"), received);
  }

  @Test
  void shouldCountFromALowerNumberOnlyOfANewLeader() {
    final PushSequencer pushes = new PushSequencer(listener, true);
    pushes.onConnected(2, 0);
    push(pushes, 1);
    push(pushes, 2);
    pushes.onConnected(1, 1);
    push(pushes, 2);
    pushes.onConnected(3, 0);
    push(pushes, 1);

    assertEquals(List.of("at 1", "at 2", "at 1"), received);
  }

  private void push(final PushSequencer pushes, final long number) {
    pushes.onPush(number, number, message, 0, 0);
  }
}
