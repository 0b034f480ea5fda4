package io.synod.examples.guide;

import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends a list of deposits exactly once, although its process may stop and start again. */
public final class ResumingDeposits {
  /** The state that the application stores between two processes. */
  public record Checkpoint(String token, long firstUnanswered) {
    /** The state before the first start. */
    public static final Checkpoint NONE = new Checkpoint("", 1);
  }

  private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
  private final IdleStrategy idle = new BackoffIdleStrategy();
  private long firstUnanswered;

  /** Sends the deposits until all have a reply or the process must stop. */
  public Checkpoint run(
      ClientContext context, Checkpoint saved, List<Long> deposits, BooleanSupplier mustStop) {
    firstUnanswered = saved.firstUnanswered();
    if (!saved.token().isEmpty()) {
      context.resume(saved.token()).resumeFrom(firstUnanswered);
    }
    context.replyListener((sequence, instance, reply, at, length) -> firstUnanswered++);

    try (SynodClient client = SynodClient.connect(context)) {
      long next = firstUnanswered; // the deposit at index i has sequence i + 1
      while (firstUnanswered <= deposits.size() && !mustStop.getAsBoolean()) {
        if (next <= deposits.size()) {
          command.putLong(0, deposits.get((int) next - 1));
          if (client.offer(command, 0, Long.BYTES) > 0) {
            next++;
          }
        }
        idle.idle(client.poll());
      }
      return new Checkpoint(client.detach(), firstUnanswered); // close() now does nothing
    }
  }
}
