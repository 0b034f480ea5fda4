package io.synod.examples.quickstart;

import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import java.util.concurrent.locks.LockSupport;

/** Prints the events of a cluster, starting with the first. */
public final class FeedExample {
  public static void main(String[] nodes) {
    ClientContext cluster = new ClientContext().clusterId(1).ingressEndpoints(nodes);
    try (FeedSubscriber feed =
        FeedSubscriber.connect(
            cluster,
            1,
            (number, clusterTimeNs, buffer, offset, length) ->
                System.out.println("event " + number + " has " + length + " bytes"))) {
      while (!Thread.currentThread().isInterrupted()) {
        if (feed.poll() == 0) LockSupport.parkNanos(50_000);
      }
    }
  }
}
