package io.synod.server.internal.runtime;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Chooses which connection to close if a resource runs out: the oldest one of the party that holds
 * the most. A party can therefore use all of a resource that nobody else wants, but cannot lock
 * others out. This class is not thread-safe.
 */
public final class FairShare<T> {
  private static final class Party<T> {
    private final Set<T> items = new LinkedHashSet<>();
    private long weight;
  }

  private record Charge(Object party, long weight) {}

  private final Map<T, Charge> charges = new LinkedHashMap<>();
  private final Map<Object, Party<T>> parties = new HashMap<>();
  private long total;

  /** Returns the party of an address. One IPv6 host can use all addresses of a /64 network. */
  public static long partyOf(final InetAddress address) {
    final ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    return address instanceof Inet6Address
        ? bytes.getLong()
        : Integer.toUnsignedLong(bytes.getInt());
  }

  /** Charges a party for an item, which replaces an earlier charge and becomes the newest item. */
  public void put(final T item, final Object party, final long weight) {
    remove(item);
    charges.put(item, new Charge(party, weight));
    final Party<T> holder = parties.computeIfAbsent(party, key -> new Party<>());
    holder.items.add(item);
    holder.weight += weight;
    total += weight;
  }

  /** Returns false if the item was not charged. */
  public boolean remove(final T item) {
    final Charge charge = charges.remove(item);
    if (charge != null) {
      final Party<T> holder = parties.get(charge.party());
      holder.items.remove(item);
      holder.weight -= charge.weight();
      total -= charge.weight();
      if (holder.items.isEmpty()) {
        parties.remove(charge.party());
      }
    }
    return charge != null;
  }

  public long total() {
    return total;
  }

  private long weightOf(final Object party) {
    return parties.containsKey(party) ? parties.get(party).weight : 0;
  }

  /** Returns a copy of all items, the oldest first. */
  public List<T> items() {
    return List.copyOf(charges.keySet());
  }

  /**
   * Returns the item that must go so that an item just charged can stay. That is the new item
   * itself unless another party holds more, so that a party does not displace its own items.
   */
  public T loser(final T newest) {
    final T victim = victim();
    return weightOf(charges.get(victim).party()) > weightOf(charges.get(newest).party())
        ? victim
        : newest;
  }

  /**
   * Returns the victim if the heaviest party is divided again, so that no part of it can lock out
   * its other parts. There must be an item.
   */
  public T victim(final Function<T, Object> partOf) {
    final FairShare<T> parts = new FairShare<>();
    for (final T item : parties.get(charges.get(victim()).party()).items) {
      parts.put(item, partOf.apply(item), charges.get(item).weight());
    }
    return parts.victim();
  }

  /** Returns the oldest item of the heaviest parties, or null if there is no item. */
  public T victim() {
    long heaviest = 0;
    for (final Party<T> party : parties.values()) {
      heaviest = Math.max(heaviest, party.weight);
    }
    for (final Map.Entry<T, Charge> entry : charges.entrySet()) {
      if (weightOf(entry.getValue().party()) == heaviest) {
        return entry.getKey();
      }
    }
    return null;
  }
}
