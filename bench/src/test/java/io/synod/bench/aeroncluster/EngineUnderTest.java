package io.synod.bench.aeroncluster;

import static io.synod.test.Await.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.aeron.Inbox;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A cluster of three with one client. */
abstract class EngineUnderTest implements AutoCloseable {
  final Inbox inbox = new Inbox();
  final List<String> answers = new ArrayList<>();

  void call(final String command, final int answerCount) {
    await(() -> poll() && offer(new UnsafeBuffer(command.getBytes(ISO_8859_1))));
    for (int i = 0; i < answerCount; i++) {
      answers.add(inbox.messages.isEmpty() ? inbox.next(this::poll) : inbox.messages.remove());
    }
  }

  /** The next leader has then got its state from a snapshot. */
  void restartFollowersFromASnapshot() {
    snapshot();
    restartFollowers();
  }

  void restartFollowers() {
    for (int id = 0; id < 3; id++) {
      if (id != leader()) {
        stop(id);
        start(id);
      }
    }
  }

  void failOver() {
    final int before = inbox.newLeaders;
    stop(leader());
    await(() -> poll() && inbox.newLeaders > before);
  }

  abstract boolean offer(DirectBuffer command);

  /** Polls and keeps the session alive. Always returns true. */
  abstract boolean poll();

  abstract int leader();

  /**
   * Changes the leader and runs an action three times. No node that leads meanwhile has restarted
   * for it.
   */
  abstract void underOtherLeaders(Runnable action);

  abstract void snapshot();

  abstract void stop(int id);

  abstract void start(int id);

  @Override
  public abstract void close();
}
