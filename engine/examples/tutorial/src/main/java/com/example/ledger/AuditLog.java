package com.example.ledger;

import io.synod.client.FeedListener;
import io.synod.client.FeedSubscriber;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** Prints the published events from the first one on. Argument: LAST_EVENT */
public final class AuditLog {
  public static void main(String[] args) {
    long lastEvent = Long.parseLong(args[0]);
    FeedListener printer =
        (number, clusterTimeNs, buffer, offset, length) ->
            System.out.println("event " + number + ": " + Messages.describeEvent(buffer, offset));
    IdleStrategy idle = new BackoffIdleStrategy();
    try (FeedSubscriber feed = FeedSubscriber.connect(LedgerClient.cluster("audit"), 1, printer)) {
      while (feed.nextEventNumber() <= lastEvent) {
        idle.idle(feed.poll());
      }
    }
  }
}
