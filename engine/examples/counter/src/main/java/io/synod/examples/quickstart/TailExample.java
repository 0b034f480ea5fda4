package io.synod.examples.quickstart;

import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;

/** Prints the events in a node's data.dir/feed with a plain Chronicle tailer. */
public final class TailExample {
  public static void main(String[] args) {
    try (ChronicleQueue queue = ChronicleQueue.singleBuilder(args[0]).readOnly(true).build();
        ExcerptTailer tailer = queue.createTailer()) {
      while (!Thread.currentThread().isInterrupted()) {
        tailer.readDocument(
            event -> {
              long number = event.read("number").int64();
              long clusterTimeNs = event.read("time").int64();
              byte[] payload = event.read("payload").bytes();
              System.out.println(number + " at " + clusterTimeNs + ": " + payload.length);
            });
      }
    }
  }
}
