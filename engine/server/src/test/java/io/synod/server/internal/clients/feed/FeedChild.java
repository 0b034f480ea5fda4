package io.synod.server.internal.clients.feed;

import java.nio.file.Path;

/** Opens and extends a node's events in a process that has done nothing with Chronicle before. */
final class FeedChild {
  private FeedChild() {}

  public static void main(final String[] arguments) {
    try (EventQueue queue = EventQueueTest.open(Path.of(arguments[0]))) {
      System.out.println("next=" + queue.next());
      final EventQueueTest test = new EventQueueTest();
      test.append(queue, queue.next(), 5, 2000);
      System.out.println("read=" + test.read(queue, 1).size());
    }
  }
}
