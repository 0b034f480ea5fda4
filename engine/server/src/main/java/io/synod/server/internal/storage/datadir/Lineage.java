package io.synod.server.internal.storage.datadir;

import io.synod.paxos.VoteStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The incarnations that have led to the present contents of a data directory. Each start raises the
 * number by a random step, so two runs from the same disk image get different numbers, and neither
 * has the other in its lineage.
 *
 * @param current the number of the last start, or 0 before the first.
 * @param earlier the numbers of the starts before it, oldest first. The oldest may be missing.
 */
public record Lineage(long current, List<Long> earlier) {
  /** The lineage of a directory on which no node has started. */
  public static final Lineage NONE = new Lineage(0, List.of());

  static final int MAX_EARLIER = 256;

  /** Returns the lineage after another start. The first incarnation is always 1. */
  public Lineage next(final long random) {
    if (current == 0) {
      return new Lineage(1, List.of());
    }
    return new Lineage(
        current + 1 + Math.floorMod(random, VoteStore.MAX_INCARNATION_STEP),
        Stream.concat(earlier.stream(), Stream.of(current))
            .skip(Math.max(0, earlier.size() + 1 - MAX_EARLIER))
            .toList());
  }

  /** See {@link VoteStore#hasForgotten}. A number before the oldest known one proves nothing. */
  public boolean lacks(final long incarnation) {
    final long oldest = earlier.isEmpty() ? current : earlier.get(0);
    return incarnation != current && incarnation > oldest && !isEarlier(incarnation);
  }

  /** Every heartbeat can lead here, so this does not box the number. */
  private boolean isEarlier(final long incarnation) {
    for (int i = 0; i < earlier.size(); i++) {
      if (earlier.get(i) == incarnation) {
        return true;
      }
    }
    return false;
  }

  /** Returns the lines of the {@link NodeManifest}, each after a line feed. */
  String format() {
    return "\nincarnation="
        + current
        + "\nearlierIncarnations="
        + earlier.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static Lineage parse(final Map<String, String> values) {
    final String earlier = values.getOrDefault("earlierIncarnations", "");
    return new Lineage(
        Long.parseLong(values.get("incarnation")),
        earlier.isEmpty()
            ? List.of()
            : Stream.of(earlier.split(",", -1)).map(Long::valueOf).toList());
  }
}
