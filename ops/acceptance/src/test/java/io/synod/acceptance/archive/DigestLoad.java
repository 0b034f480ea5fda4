package io.synod.acceptance.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends random commands to a {@link DigestMachine} in one session. It computes the state after each
 * command itself, and checks every reply against that.
 */
final class DigestLoad implements AutoCloseable {
  /** A state of the machine. */
  record State(long count, long digest) {
    static State of(final DirectBuffer reply, final int offset) {
      return new State(
          reply.getLong(offset + DigestMachine.COUNT),
          reply.getLong(offset + DigestMachine.DIGEST));
    }
  }

  /** An acknowledged command. */
  record Reply(long instance, long timeNs) {}

  private static final int WINDOW = 16;
  private static final int MAX_LENGTH = 1000;

  /** The first state, and the state after each command that was sent. */
  private final List<State> states = new ArrayList<>();

  private final List<Reply> replies = new ArrayList<>();
  private final CompletableFuture<Void> end;
  private volatile boolean isRunning = true;

  DigestLoad(final ClientContext context, final State first, final long seed) {
    states.add(first);
    context.maxInFlightCommands(WINDOW).replyListener(this::onReply);
    end =
        CompletableFuture.runAsync(
            () -> send(context, new Random(seed)), task -> new Thread(task, "load").start());
  }

  /** Returns the replies so far, and throws if the load has failed. */
  synchronized List<Reply> replies() {
    end.getNow(null);
    return List.copyOf(replies);
  }

  /**
   * Checks that a state is the result of a prefix of the commands.
   *
   * @param acknowledged the number of acknowledged commands that the prefix must have. If that is
   *     all of them, it may also have commands whose replies were lost.
   */
  synchronized void assertPrefix(final State state, final long acknowledged) {
    final int length = Math.toIntExact(state.count() - states.get(0).count());
    assertEquals(acknowledged, Math.min(length, replies.size()), "acknowledged commands");
    assertTrue(length < states.size(), "the state has commands that were never sent");
    assertEquals(states.get(length), state);
  }

  @Override
  public void close() {
    isRunning = false;
    end.join();
  }

  private void send(final ClientContext context, final Random random) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[MAX_LENGTH]);
    try (SynodClient client = SynodClient.connect(context)) {
      while (isRunning) {
        random.nextBytes(command.byteArray());
        final int length = random.nextInt(1, MAX_LENGTH);
        if (client.offer(command, 0, length) > 0) {
          final State last = states.get(states.size() - 1);
          states.add(
              new State(last.count() + 1, DigestMachine.next(last.digest(), command, 0, length)));
        }
        client.poll();
        if (random.nextInt(4) == 0) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
      }
    }
  }

  private synchronized void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    replies.add(new Reply(instance, buffer.getLong(offset + DigestMachine.TIME_NS)));
    assertEquals(states.get(replies.size()), State.of(buffer, offset));
  }
}
