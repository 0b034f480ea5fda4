package io.synod.server.internal.runtime;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A queue in which parties take turns. A party is a path of keys, and the parties with a common
 * prefix share the turns of that prefix. The items of one party leave in the order of their
 * arrival. All paths must have the same length. This class is not thread-safe.
 */
public final class RoundRobin<T> {
  /** The first entry has the next turn. At the end of a path, the keys are the items. */
  private final Map<Object, RoundRobin<T>> turns = new LinkedHashMap<>();

  private T item;

  public boolean isEmpty() {
    return turns.isEmpty();
  }

  /** Returns the number of items that a party has in the queue. The path must be complete. */
  public int count(final List<?> party) {
    if (party.isEmpty()) {
      return turns.size();
    }
    return turns.containsKey(party.get(0)) ? turns.get(party.get(0)).count(rest(party)) : 0;
  }

  /** Adds an item, unless its party already has it in the queue. */
  public void add(final List<?> party, final T value) {
    if (party.isEmpty()) {
      turns.computeIfAbsent(value, key -> new RoundRobin<>()).item = value;
    } else {
      turns.computeIfAbsent(party.get(0), key -> new RoundRobin<>()).add(rest(party), value);
    }
  }

  /** Removes an item if its party has it in the queue. */
  public void remove(final List<?> party, final T value) {
    if (party.isEmpty()) {
      turns.remove(value);
    } else if (turns.containsKey(party.get(0))) {
      turns.get(party.get(0)).remove(rest(party), value);
      turns.computeIfPresent(party.get(0), (key, queue) -> queue.isEmpty() ? null : queue);
    }
  }

  /** Removes and returns the item that has the next turn, or returns null if there is none. */
  public T poll() {
    if (turns.isEmpty()) {
      return item;
    }
    final Object key = turns.keySet().iterator().next();
    final RoundRobin<T> queue = turns.remove(key);
    final T next = queue.poll();
    if (!queue.isEmpty()) {
      turns.put(key, queue);
    }
    return next;
  }

  private static List<?> rest(final List<?> party) {
    return party.subList(1, party.size());
  }
}
