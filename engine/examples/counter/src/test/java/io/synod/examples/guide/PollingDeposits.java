package io.synod.examples.guide;

import io.synod.client.ClientContext;
import io.synod.client.ConnectionListener;
import io.synod.client.ReplyListener;
import io.synod.client.SynodClient;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends deposits from a poll loop, without allocating. Each reply holds the new balance. */
public final class PollingDeposits implements ReplyListener, ConnectionListener {
  private final UnsafeBuffer command = new UnsafeBuffer(new byte[Long.BYTES]);
  private final UnsafeBuffer claim = new UnsafeBuffer();
  private long balance;

  /** Deposits the amounts from 1 to {@code count}, and returns the balance. */
  public long run(ClientContext context, int count, IdleStrategy idle) {
    context.replyListener(this).connectionListener(this);
    try (SynodClient client = SynodClient.connect(context)) {
      long amount = 1;
      while (amount <= count || client.hasInFlightCommands()) {
        int work = 0;
        while (amount <= count && offer(client, amount) > 0) { // negative: poll and try again
          amount++;
          work++;
        }
        idle.idle(work + client.poll()); // sends the batch and calls the listeners
        if (client.isPermanentlyRejected()) {
          throw new IllegalStateException(client.connectionProblem());
        }
      }
    }
    return balance;
  }

  /** Copies a deposit into the client's buffer. Returns its sequence, or a negative result. */
  public long offer(SynodClient client, long amount) {
    command.putLong(0, amount);
    return client.offer(command, 0, Long.BYTES);
  }

  /** Encodes a deposit in the client's buffer. Returns its sequence, or a negative result. */
  public long claim(SynodClient client, long amount) {
    long sequence = client.tryClaim(Long.BYTES, claim);
    if (sequence > 0) {
      claim.putLong(0, amount); // write the whole command before the next poll()
    }
    return sequence;
  }

  @Override
  public void onReply(long sequence, long instance, DirectBuffer reply, int offset, int length) {
    balance = reply.getLong(offset); // the buffer is valid only during this call
  }

  @Override
  public void onConnected(int leaderId, long ballot) {
    System.out.println("connected to node " + leaderId);
  }

  @Override
  public void onDisconnected(String reason) {
    System.out.println("reconnecting: " + reason);
  }
}
