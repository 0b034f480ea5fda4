package io.synod.simulator.internal.client;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The messages that a node has received from its clients. If the node back-pressures a message, it
 * stays queued with all later messages of its stream, as in an Aeron term buffer.
 */
final class Inbox {
  private final Map<Integer, Deque<ClientNetwork.Parcel>> streams = new LinkedHashMap<>();
  private final Predicate<ClientNetwork.Parcel> consumer;

  Inbox(final Predicate<ClientNetwork.Parcel> consumer) {
    this.consumer = consumer;
  }

  void add(final ClientNetwork.Parcel parcel) {
    streams.computeIfAbsent(parcel.stream().id(), id -> new ArrayDeque<>()).add(parcel);
  }

  /** Offers the queued messages to the node, and returns how many it consumed. */
  int poll() {
    if (streams.isEmpty()) {
      return 0;
    }
    int taken = 0;
    final Iterator<Deque<ClientNetwork.Parcel>> all = streams.values().iterator();
    while (all.hasNext()) {
      final Deque<ClientNetwork.Parcel> stream = all.next();
      while (!stream.isEmpty() && consumer.test(stream.peek())) {
        stream.remove();
        taken++;
      }
      if (stream.isEmpty()) {
        all.remove();
      }
    }
    return taken;
  }
}
