package io.synod.server.internal.observe.latency;

import java.util.Arrays;

/**
 * An event that may have delayed commits, such as a garbage collection or an election.
 *
 * @param number the position in the order in which the node recorded its events, from 1.
 * @param startUs the start in microseconds since the Unix epoch.
 * @param durationUs the duration in microseconds, or 0 if it is instantaneous or below the clock's
 *     resolution.
 * @param detail a number whose meaning depends on the kind.
 */
public record LatencyEvent(long number, Kind kind, long startUs, long durationUs, long detail) {
  /** The type of an event. */
  public enum Kind {
    /** A sleeping thread woke late, because the host was busy or paused. */
    PAUSE("machine pause", ""),
    /** A stop-the-world pause of the garbage collector. */
    GC("garbage collection", ""),
    /** An unusually long time between the starts of two duty cycles, for any reason. */
    GAP("duty cycle gap", ""),
    /** The time without a leader. The detail is the new leader's id. */
    ELECTION("election", "node %d leads"),
    /**
     * The journal started a new segment. The detail is the number of segments that it has started.
     */
    ROLL("segment roll", "journal segment %d"),
    /**
     * The state machine was saving or loading a snapshot, so nothing was applied. The detail is the
     * last applied instance.
     */
    SNAPSHOT("snapshot", "at instance %d");

    private final String label;
    private final String detail;

    Kind(final String label, final String detail) {
      this.label = label;
      this.detail = detail;
    }

    /**
     * Returns the kind with this label.
     *
     * @throws IllegalArgumentException if there is none.
     */
    public static Kind of(final String label) {
      return Arrays.stream(values())
          .filter(kind -> kind.label.equals(label))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("there is no latency event " + label));
    }

    /** Returns the name that reports and files use. */
    public String label() {
      return label;
    }
  }

  /** Returns the detail as text, or an empty string if this kind has none. */
  public String describe() {
    return String.format(java.util.Locale.ROOT, kind.detail, detail);
  }
}
