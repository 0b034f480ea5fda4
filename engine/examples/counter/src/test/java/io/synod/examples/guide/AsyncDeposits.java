package io.synod.examples.guide;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.client.NotSentException;
import io.synod.client.OutcomeUnknownException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends deposits with an {@link AsyncClient}. Each reply holds the new balance. */
public final class AsyncDeposits {
  private AsyncDeposits() {}

  /** Deposits 100 twice, and returns the balance. */
  public static long depositTwice(String... endpoints) {
    ClientContext context = new ClientContext().clusterId(7).ingressEndpoints(endpoints);
    Duration timeout = Duration.ofSeconds(30);
    try (AsyncClient client = AsyncClient.launch(context)) {
      UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
      command.putLong(0, 100);

      CompletableFuture<DirectBuffer> first = client.send(command, 0, Long.BYTES, timeout);
      CompletableFuture<Void> printed =
          first.thenAccept(reply -> System.out.println("balance = " + reply.getLong(0)));

      DirectBuffer second = client.call(command, 0, Long.BYTES, timeout); // blocks
      printed.join(); // throws if the first command failed
      return second.getLong(0);
    }
  }

  /** Sends one deposit, and describes its outcome. */
  public static String deposit(AsyncClient client, DirectBuffer command, Duration timeout) {
    try {
      return "balance = " + client.call(command, 0, Long.BYTES, timeout).getLong(0);
    } catch (NotSentException e) {
      return "failed"; // never applied, so it is safe to send again
    } catch (OutcomeUnknownException e) {
      return "pending as " + e.sequence(); // do not resend: the ReplyListener gets the reply
    }
  }
}
